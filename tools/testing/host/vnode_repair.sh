#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Two of five machines lose data while their virtual nodes serve. The replicas are repaired, except
# for one that the administrator has deleted.

. "$(dirname "$0")/../selftests/xos/lib.sh"

NODES=5 NET=105 adds=0
. "$(dirname "$0")/lib/vnode.sh"
members+=" $(address 4) $(address 5)"
for i in 1 2 3 4 5; do
	echo "heartbeat-ms = 150" >>"$d/$i/conf"
	start $i
done
add() { once 1 first add 1 && once 1 second add 1; } >"$d/out"
repairs() {
	local i n=0
	for i in 1 2 3 4 5; do n=$((n + $(counter $i members_repaired))); done
	[ $n -ge "$1" ]
}
knows() { [ -n "$(field "$1" "$2" host)" ]; }
all_vote() { [ "$(field 4 "$1" voters) $(field 5 "$1" voters)" = "5 5" ]; }

create_ready first vn-counter.so
create_ready second vn-counter.so policy cold
add
crash_nodes 4
cp -a "$d/4/data" "$d/old"
start 4
# These requests need node 4.
crash_nodes 2 3
add
start 2 && start 3
crash_nodes 4 5
rm -r "$d/4/data" "$d/5/data/log"
mv "$d/old" "$d/4/data"
start 4 && start 5
add
run_ok "four replicas are repaired" wait_until 120 repairs 4
run_ok "and vote" wait_until 60 all_vote first
is "$(counter 4 order_fenced)" 2 "the rollbacks are counted"
run_ok "the damaged files are kept" test -s "$d/5/data/damaged.1/store.db"
is "$(once 4 first add 1), $(once 5 second add 1)" "4 4, 4 4" "no request is lost"

wait_until 60 knows 5 first
ctl 5 vnode delete first here
crash_nodes 5
rm -r "$d/5/data/log"
start 5
run_ok "a second loss is repaired too" wait_until 120 knows 5 second
wait_until 60 all_vote second
run_fail "but a deleted replica is not recreated" knows 5 first
kill -TERM "${pids[@]}"
for i in 1 2 3 4 5; do wait "${pids[$i]}" || not_ok "node $i ended with an error"; done
done_testing
