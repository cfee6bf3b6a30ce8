#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
#
# A grid of two machines is rebuilt on one, and gets its replicas back when another joins.

. "$(dirname "$0")/lib/machines.sh"
. "$(dirname "$0")/lib/program.sh"

start_vnoded() {
	printf '%s\n' '[programs]' "runner = $g/runner.sock" "listen = $(address "$1")" >>"$g/$1/vnoded.conf"
	agent_start "$1" vnoded
}
run() { on 1 vnode run "$1" data "$PWD/$1" size 32M "${@:2}" stop-signal KILL -- sleep 9999; } # name, options
placed() { on 3 vnode show "$1" | tr '\n' ' ' | grep -E "$2"; }                                # name, pattern

age-keygen -o key 2>out || bail "age is not installed"
machine_init 1 replicas 2
machine_join 2
spawn xos-runner "$g/runner.sock" root
for i in 1 2; do start_vnoded $i; done
fill() {
	wait_until 180 on 1 key put k saved && wait_until 90 vnodeds_found 1 2 &&
		on 1 vnode deploy sum vn-counter.so replicas 2 && on 1 vnode call sum add 5 &&
		run pair replicas 2 && on 1 vnode exec pair -- sh -c "echo kept >$PWD/pair/file" </dev/null &&
		run pinned replicas 1 where 'machine == m2' && on 1 backup all encrypt "$(age-keygen -y key)"
}
fill >out 2>&1 || bail "cannot fill the grid: $(tail -n 3 out)"
for agent in vnoded xosd; do for i in 1 2; do agent_stop $i $agent; done; done
rm -rf "$g"/[12]

machine_init 3 from all identity key replicas 1
start_vnoded 3
holds "one machine restores everything" timeout 400 xosctl init resume config "$g/3/xosd.conf"
matches "$(on 3 key get k) $(on 3 vnode call sum get) $(on 3 vnode exec pair -- cat "$PWD/pair/file" </dev/null)" \
	'^saved 5 .*kept$' "the keys, the service and the volume"
run_ok "a program keeps its replica count" placed pair 'voters 1.*desired replicas 2'
run_ok "and one whose machine is gone its query" placed pinned 'voters 1.*where machine == m2'
TMPDIR=$PWD holds "a restore in place needs no more machines" on 3 vnode restore pair all identity key replace

machine_join 2
start_vnoded 2
for name in sum pair; do run_ok "$name grows with the grid" wait_until 180 placed $name 'voters 2'; done
run_ok "the other program moves to its machine" wait_until 180 eval "on 3 -j vnode status pinned | jq_true '.current | length == 1 and (.[0] | startswith(\"$(address 2):\"))'"
holds "the keys get their replicas" wait_until 120 on 3 config set replicas 2

done_testing
