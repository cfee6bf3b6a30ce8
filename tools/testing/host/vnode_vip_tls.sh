#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# vnode_vip.sh with TLS and a client certificate, and with a vnoded that is stopped instead of killed.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/handoff_lib.sh"
. "$(dirname "$0")/../selftests/xos/vnode_vip_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
plan $((VNODE_VIP_RESULTS + 3))

handoffd=$XOS_HELPERS/handoffd_nft
vnoded_signal=TERM
grid_make s1 s2 s3
ns n ip -6 route del local $vip dev lo
ns n sysctl -qw net.ipv6.conf.all.forwarding=1
holds "the agents form a group" grid_start
holds "certificates are issued" vnode_tls
vnode_vip
is "$(ns cl curl -sg --noproxy '*' -m 60 --cacert "${client_tls[0]}" -o /dev/null -w '%{http_code}' \
	"https://[$vip]:$port/counter/get")" 403 "a client without a certificate is refused"
[ "$_failed" -eq 0 ] || cat "$XOS_TMP"/*.log | tail -n 60 | diag
grid_stop
