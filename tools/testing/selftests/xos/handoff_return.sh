#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
# families: 64 44 66 46
#
# A router lets nobody but the contact node use the address of a distributed server (BCP 38). The
# members find out that their answers do not get through and send them by the contact node.
# Connections live on, move, and end well; errors reach the member.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"
path_ms=0

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
plan 19

conns=$(scaled 10)

grid_make s1 s2
grid_client_addresses 8
run_ok "xos_handoff loads" mod_load xos_handoff
holds "the agents form a group" grid_start
for s in s1 s2; do
	grid_serve $s "$XOS_HELPERS/handoff_load" server $vip $port
done
holds "with a service on each" wait_until 60 grid_serving s1 s2

# shellcheck disable=SC2046
spawn_load() {
	spawn ip netns exec "$(ns_name cl)" "$XOS_HELPERS/handoff_load" client $vip $port "$conns" 20000 1000 $(grid_clients 8) >"$XOS_TMP/load" 2>&1
	load_pid=$!
	wait_until 60 grep -q connected "$XOS_TMP/load"
}
tunnelled() { ctl "$1" -j vip show | jq_true '.[0].tunnel' >/dev/null; }
direct() { ! tunnelled "$1"; }
# Who has no connection does not see that answers are lost.
served() {
	local s n=0
	for s in s1 s2; do
		[ "$(ns $s ss -Htn6 state established "( sport = :$port )" | wc -l)" -gt 0 ] || continue
		n=$((n + 1))
		tunnelled $s || return
	done
	[ $n -gt 0 ]
}
counter() { # namespace, name
	ctl "$1" -j vip kernel | jq ".vips[0].stats[\"$2\"]"
}

holds "$conns connections" spawn_load
sleep 3
run_ok "whose answers go directly" direct s1
is "$(counter s1 reversed) $(counter n returned)" "0 0" "and not by the contact node"

mac=$(ns n ip -j link show eth0 | jq -r '.[0].address')
ns rt nft "table inet bcp38 { chain f { type filter hook forward priority 0;
	$nft_ip saddr $vip ether saddr != $mac counter drop; }; }"
holds "a filter comes up: the members go by the contact node" wait_until 60 served
new_connection() {
	ns cl "$XOS_HELPERS/handoff_load" client $vip $port 2 100000 2 $client "$(client_addr 1)"
}
run_ok "new connections are served" new_connection
run_ok "also those of a client on the contact node" \
	ns n "$XOS_HELPERS/handoff_load" client $vip $port 2 100000 1 "$(lan_addr "$vip_family" 10)"
returned() { test $(($(counter s1 reversed) + $(counter s2 reversed))) -gt 10 -a "$(counter n returned)" -gt 20; }
run_ok "answers went that way" wait_until 60 returned
before=$(moves)
holds "a member drains" drain s1
undrain s1
holds "and the other" drain s2
undrain s2
run_ok "so that $(($(moves) - before)) connections have moved" test $(($(moves) - before)) -ge "$conns"

# The contact node tells the member itself that a packet is too large for the way on.
ns n ip route replace default via "$(lan_addr "$vip_family" 1)" mtu 1300
run_ok "a smaller MTU behind the contact node does no harm" new_connection
mtu_known() { ns "$1" ip route get $client from $vip | grep -q 'mtu 1300'; }
run_ok "as it tells the member" wait_until 60 eval 'mtu_known s1 || mtu_known s2'

is "$(resets)" 0 "no member sent a reset"
kill -USR1 "$load_pid"
wait "$load_pid"
is $? 0 "all connections are whole: $(tail -n 1 "$XOS_TMP/load")"
frags=$(ns s1 nstat -asz IpFragCreates Ip6FragCreates | awk '/Frag/ { n += $2 } END { print n }')
run_ok "TCP leaves room for the tunnel: $frags fragments" test "$frags" -lt 200
[ "$_failed" -eq 0 ] || {
	evidence
	head -n 5 "$XOS_TMP/load" | diag
	for s in n s1 s2; do
		ctl $s -s vip kernel | sed "s/^/$s: /"
	done | diag
	sort "$XOS_TMP"/*.log | uniq -c | tail -n 40 | diag
}
grid_stop
run_unload "the module can be removed" xos_handoff
true
