#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
# time-limit: 180
#
# The directory on real agents: what one node provides others find, with both
# backends, until it is withdrawn, or its time is over; and selection in two steps.

. "$(dirname "$0")/lib/grid.sh"

plan 35

grid_built

# A node that stalls for a second makes a result partial. Print the first one that is not.
definite() { reply=$(ctl "$1" -j "${@:2}") && jq_true '.outcome != "partial"' <<<"$reply"; }
result() { # node, arguments
	wait_until 60 definite "$@"
	echo "$reply"
}
keys() { result "$1" dir query "${@:2}" | jq -r '[.records[].key] | join(" ")'; } # node, arguments of query
all_there() { test "$(keys 1 nodes)" = "m0 m1 m2 m3 m4"; }

run_ok "a grid of five comes up" grid up 5
run_ok "each node says how its machine is" wait_until 30 all_there
is "$(result 2 dir query nodes 'load1 >= 0 and disk-free > 1MiB and memory-free > 1MiB' limit 2 |
	jq -r '"\(.outcome) \(.found) \(.matched)"')" "limit-reached 2 5" "and is found by that"

# Namespaces.
run_ok "a namespace in the key store" ctl 0 dir namespace add jobs backend ring index price,state
run_ok "and one in memory" ctl 1 dir namespace add soft backend kad ttl 1h parts 2 replicas 2
is "$(ctl 4 -j dir namespace | jq -r '[.[].name] | join(" ")')" "jobs soft nodes" "are there at every node"
run_fail "a name is taken once" ctl 2 dir namespace add soft
matches "$(ctl 2 dir namespace add slow backend tape 2>&1)" "invalid namespace" "there is no backend 'tape'"
matches "$(ctl 2 dir provide nowhere k a=1 2>&1)" "there is no such namespace" "nothing is provided nowhere"
run_fail_with "'Port' is given more than once" "an attribute has one value" ctl 0 dir provide jobs k port=80 Port=443
run_fail_with "'key' is reserved" "and does not hide the record's key" ctl 0 dir provide jobs k KEY=other

# Both backends do the same.
seen() { test "$(keys "$1" "$2" 2>/dev/null)" = "$3"; }
for ns in jobs soft; do
	wait_until 15 ctl 1 dir provide $ns a state=open price=0.25
	ctl 2 dir provide $ns b state=open price=0.5
	ctl 3 dir provide $ns c state=done price=12
	run_ok "$ns: records of three nodes are found by a fourth" wait_until 15 seen 4 $ns "a b c"
	is "$(keys 0 $ns 'price < 0.5 or state == done')" "a c" "$ns: by their attributes"
	is "$(keys 0 $ns 'price in 0.3..20 order by price desc')" "c b" "$ns: in order"
	ctl 4 dir provide $ns a state=mine price=99
	is "$(result 0 dir get $ns a | jq -r '[.records[].attributes.price] | sort | join(" ")')" "0.25 99" \
		"$ns: nobody replaces the record of another node"
	ctl 4 dir withdraw $ns a
	ctl 4 dir withdraw $ns b 2>/dev/null
	is "$(keys 2 $ns)" "a b c" "$ns: or withdraws it"
	ctl 1 dir provide $ns a state=done price=7
	is "$(keys 3 $ns 'state == open')" "b" "$ns: its own node changes it"
	ctl 2 dir withdraw $ns b
	is "$(keys 3 $ns)" "a c" "$ns: and withdraws it"
	ctl 2 dir provide $ns short price=1 ttl 2s
	run_ok "$ns: when its time is over a record is gone" wait_until 30 seen 0 $ns "a c"
done
run_fail "a record that is not there" ctl 0 dir get jobs nobody

# Watching.
ctl 0 -j dir watch soft 'price >= 0' >"$XOS_TMP/watch" &
watcher=$!
wait_until 60 grep -q exists "$XOS_TMP/watch"
ctl 3 dir provide soft new price=3
run_ok "who watches sees what comes" wait_until 15 grep -q '"event":"create","key":"new"' "$XOS_TMP/watch"
kill $watcher

# Two steps. Attributes spread by gossip, which may lag behind a join.
wait_until 60 ctl 0 select 'cores >= 1' min 5
is "$(result 0 select 'rack == r0' where 'load1 >= 0 order by machine desc limit 1 show machine' |
	jq -r '.machines[] | "\(.machine) \(.shown.machine)"')" "m3 m3" "machines by themselves, then by the directory"
is "$(result 0 select 'cores >= 1' from jobs where 'price > 10' | jq -r '[.machines[].machine] | join(" ")')" \
	"m3" "in a namespace of one's own"
matches "$(ctl 0 select 'cores >= 1' limit 1 claim 1min as job where 'load1 >= 0' 2>&1)" "1 found" \
	"what both steps leave can be claimed"

# Who is dead says nothing new, and what it said in the key store stays.
run_ok "a machine is killed" grid kill 3
run_ok "others still find its job" wait_until 30 seen 0 jobs "a c"

run_ok "all go down" grid down
