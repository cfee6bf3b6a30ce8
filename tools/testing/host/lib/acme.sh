# SPDX-License-Identifier: GPL-2.0-or-later
# Pebble, an ACME authority for tests, on the client of vip_lib.sh. No namespace has a route out.
# shellcheck shell=bash disable=SC2034,SC2154

unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
hash uacme pebble 2>/dev/null || skip_all "no uacme or pebble"
handoffd=$XOS_HELPERS/handoffd_nft
directory=https://198.51.100.2:14000/dir
unset {https,all}_proxy {HTTPS,ALL}_PROXY
mkdir "$XOS_TMP"/{bin,cl,orders}
certificate_make pebble IP:198.51.100.2,IP:127.0.0.1

# As under its unit, xosd and its worker have a system-call filter. They trust Pebble.
# The mount is private, because "ip netns exec" makes a mount namespace.
install /dev/stdin "$XOS_TMP/bin/xosd" <<-SH
	#!/bin/sh -e
	[ \$# = 2 ] || exec "$XOS_BIN/xosd" "\$@"
	mount --bind "$XOS_TMP/pebble.pem" /etc/ssl/certs/ca-certificates.crt
	TMPDIR=$XOS_TMP/orders exec /usr/bin/python3 -IS "$XOS_TOP/tools/testing/host/lib/unit_filter.py" \
		"$XOS_TOP/agents/xosd/xosd.service" "$XOS_BIN/xosd" "\$@"
SH
PATH=$XOS_TMP/bin:$PATH

. "$XOS_TOP/tools/testing/host/lib/pebble.sh"
