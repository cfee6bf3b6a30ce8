#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# A service gets ENOENT from a nested call only if the callee does not exist. The caller is on
# node 1, the callee first on node 2 and then on node 3.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 7

NODES=3 NET=39
. "$(dirname "$0")/lib/vnode.sh"

# Stop a node, call the shop, and start the node after more than the shortest search.
buy_during_outage() { # node, amount
	local buyer

	crash_nodes "$1"
	once 1 shop buy "counter $2" >"$d/receipt" &
	buyer=$!
	sleep 3
	start "$1"
	wait $buyer
}
moved() { [ -z "$(field 2 counter name)" ] && ready_at 3 counter; }

for i in $(seq $NODES); do start "$i"; done
# Without xosd, a vnoded queries only the machines with which it shares a virtual node.
create_ready link vn-counter.so
members=$(address 1) create_ready shop vn-shop.so time-max 100000
members=$(address 1) create_ready hasty vn-shop.so time-max 4000
ctl 2 -w 60000 vnode create counter service vn-counter.so members "$(address 2)" >"$d/out" ||
	bail "$(cat "$d/out")"

run_fail_with 'No such file' "a name that all peers deny does not exist" once 1 shop buy 'none 1'
buy_during_outage 2 5
is "$(cat "$d/receipt")" "5 1" "a call waits for the only peer that knows the callee"

ctl 2 -w 60000 vnode replica add counter "$(address 3)" >"$d/out" || bail "$(cat "$d/out")"
buy_during_outage 3 6
is "$(cat "$d/receipt")" "11 2" "a call waits for a callee without a leader"

ctl 3 -w 60000 vnode replica remove counter "$(address 2)" >"$d/out" || bail "$(cat "$d/out")"
run_ok "the callee leaves the node where it was found" wait_until 60 moved
is "$(once 1 shop buy 'counter 7')" "18 3" "calls follow it"

ctl 3 -w 60000 vnode delete counter >"$d/out" || bail "$(cat "$d/out")"
run_fail_with 'No such file' "a deleted callee does not exist" once 1 shop buy 'counter 1'

crash_nodes 2
run_fail_with 'timed out' "a peer that stays silent gives a timeout" once 1 hasty buy 'counter 1'
