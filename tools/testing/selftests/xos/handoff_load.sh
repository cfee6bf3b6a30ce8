#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900
# families: 44 66
#
# Connections of plain clients behind a stateful firewall, under load in both
# directions, are moved round between the members again and again, over links that
# lose, delay and reorder packets and carry 1280 bytes: no reset, no wrong byte. Then
# a member drains.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"
path_ms=0

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"

conns=$(scaled 40)
rounds=$(scaled 4)
many=${XOS_MANY:-$(scaled 600)}
# A member and a client have a descriptor for each connection.
[ "$many" -lt 1000 ] || ulimit -n $((many + 1000))

grid_make s1 s2 s3
grid_client_addresses 8
run_ok "the clients have a firewall" grid_firewall
run_ok "xos_handoff loads" mod_load xos_handoff
holds "the agents form a group" grid_start
for s in s1 s2 s3; do
	grid_serve $s "$XOS_HELPERS/handoff_load" server $vip $port
done
holds "with a service on each" wait_until 60 grid_serving s1 s2 s3

# Round after round every member drains in turn.
rounds_run() {
	local i s
	for ((i = 0; i < rounds; i++)); do
		for s in s1 s2 s3; do
			drain $s || return
			undrain $s || return
		done
	done
}

# Until load_end: who ended while members drain would be sent resets for what comes late, as by any server.
load() { # connections, bytes a second, kind of client
	rm -f "$XOS_TMP/load"
	# shellcheck disable=SC2046,SC2016
	spawn ip netns exec "$(ns_name cl)" bash -c 'exec "$0" "$@" >"$XOS_TMP/load" 2>"$XOS_TMP/lost"' \
		"$XOS_HELPERS/handoff_load" "${3:-client}" $vip $port "$1" "$2" 20000 $(grid_clients 8)
	load_pid=$!
}

connected() { # connections
	wait_until $((60 + $1 / 20)) grep -qs connected "$XOS_TMP/load"
}

load_end() {
	kill -USR1 "$load_pid"
	wait "$load_pid"
	local status=$?
	tail -n 1 "$XOS_TMP/load" | diag >&2
	[ $status -eq 0 ] || evidence >&2
	return $status
}

# Members drain in turn until all clients have connected, so that drains meet handshakes.
drain_while_connecting() {
	local i=0 s end=$((SECONDS + 120))
	while [ $SECONDS -lt $end ]; do
		s=s$((i++ % 3 + 1))
		drain $s && undrain $s || return
		! grep -qs connected "$XOS_TMP/load" || return 0
	done
	return 1
}

# A client is connected before its member is: a drain does not wait for the last segment of a handshake.
accepted() {
	local s
	[ -z "$(comm -23 <(ns cl ss -Htn6 "( dport = :$port )" | awk '/^(ESTAB|CLOSE-WAIT)/ { print $4 }' | sort) \
		<(for s in s1 s2 s3; do ns $s ss -Htn6 "( sport = :$port )"; done | awk '{ print $5 }' | sort))" ]
}

all_connect() { drain_while_connecting && wait_until 120 accepted; }

scenario() { # what, bytes a second, kind of client
	local before rsts
	rsts=$(resets)
	load "$conns" "$2" "${3:-client}"
	holds "$1: $conns clients connect while members drain" all_connect
	# Wherever a connection is now, its member drains in each round.
	before=$(moves)
	holds "$1: drained round and round" rounds_run
	is $(($(resets) - rsts)) 0 "$1: no member sent a reset"
	holds "$1: all are whole" load_end
	holds "$1: $(($(moves) - before)) moves" test $(($(moves) - before)) -ge $((conns * rounds))
}

quick || scenario "clean links" 20000
scenario "the server has ended its half" 20000 talker
ns rt tc qdisc add dev vcl root netem delay 20ms 10ms 25% loss 1% reorder 10% 50% limit 5000
ns cl tc qdisc add dev eth0 root netem delay 20ms 10ms 25% loss 1% reorder 10% 50% limit 5000
scenario "loss, delay, reordering" 20000
ns rt tc qdisc del dev vcl root
ns cl tc qdisc del dev eth0 root
ns rt ip link set vcl mtu 1280
ns cl ip link set eth0 mtu 1280
scenario "MTU 1280" 20000
run_ok "the firewall has let answers in" test "$(firewall_passed)" -ge $((4 * conns))

# Where the connections are, as the members' TCP sees it.
spread() {
	local s
	for s in "${members[@]}"; do
		echo "$s $(ns "$s" ss -Htn6 state established "( sport = :$port )" | wc -l)"
	done | tr '\n' ' '
}

# Many at once: one member has them all, then none.
alone() {
	drain s2 && drain s3 && load "$many" 10 && connected "$many" && wait_until 120 accepted
}
all_moved() {
	undrain s2 && undrain s3 && member_set s1 state draining && wait_until $((120 + many / 10)) drained s1
}
holds "s1 alone has $many connections" alone
before=$(moves)
start=$(date +%s%3N)
diag "$(spread)"
holds "it drains" all_moved
diag "in $(($(date +%s%3N) - start)) ms: $(spread)"
# The contact node hears it twice a second.
progress() { ctl n -j member show | jq_true '.[] | select(.name == "s1") | .left == 0 and .moved > 0 and .rate > 0'; }
run_ok "the contact node shows how it went" wait_until 60 progress
diag "$(ctl n member show | grep s1)"
holds "all are whole" load_end
moved=$(($(moves) - before))
is $moved "$many" "with one move each"

[ "$_failed" -eq 0 ] || cat "$XOS_TMP"/*.log | sort | uniq -c | tail -n 20 | diag
is "$(ns n "$XOS_BIN/xosctl" -j conn show | jq '.gates | length')" 0 "the contact node has no gates"
grid_stop
run_unload "the module can be removed" xos_handoff
done_testing
