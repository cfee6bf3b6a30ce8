#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# vnode_vip.sh with TLS and a client certificate, and with a vnoded that is stopped instead of killed.
# Then the paths on which a reply cannot be copied: it is sent only if no backup can reuse its nonces.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/handoff_lib.sh"
. "$(dirname "$0")/../selftests/xos/vnode_vip_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
plan $((VNODE_VIP_RESULTS + 12))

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

long_query="/db/sql select hex(zeroblob(100000))"
holds "the machine is back" machine_back "$first"
holds "another client connects" connect
matches "$(ask "$long_query" | plain)" "^200 yes - 20000[01] " "a reply that is too long for a copy is sent"
matches "$(ask /counter/add 0)" "^200 " "and the connection continues"

bytes_sent() { ns "$first" ss -Htin6 state established "( sport = :$port )" | grep -o 'bytes_sent:[0-9]*'; }
answered() { [ "$(counter "$first" answered)" -gt "$1" ]; }
# The reply becomes ready while the owner has no handoffd.
reply_without_agent() { # item
	local pid count

	first=$(owner)
	pid=agent_$first
	count=$(counter "$first" answered)
	echo "whole /queue/take 600000" >&5
	wait_until 60 taking || return
	sent=$(bytes_sent)
	stop "${!pid}" KILL
	put "$1" && wait_until 60 answered "$count"
}
holds "a reply is ready while handoffd is down" reply_without_agent three
is "$(bytes_sent)" "${sent:-unknown}" "it is not sent, because the backup could resume the connection"
grid_agent "$first"
is "$(hear | plain)" "200 yes - three" "it is sent when handoffd is back"
reply_without_agent four
matches "$(hear)" "^lost" "if handoffd stays down, the connection is reset"
is "$(counter "$first" copy_timeouts)" 1 "which is counted"
[ "$_failed" -eq 0 ] || cat "$XOS_TMP"/*.log | tail -n 60 | diag
grid_stop
