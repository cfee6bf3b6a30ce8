#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# A namespace that is deleted and added again is empty, also at a node that missed both changes.

. "$(dirname "$0")/lib/grid.sh"

plan 15

grid_built

must() { wait_until 60 "$@" >/dev/null || bail "$*"; }
# A change that times out may still have taken effect.
add() { ctl 0 dir namespace add "$@" || ctl 0 dir namespace | grep "^$1 "; }
delete() { ctl 0 dir namespace delete "$1" 2>&1 | grep 'no namespace' || [ "${PIPESTATUS[0]}" = 0 ]; }
load() { seq -f "dir provide $2 k%g n=1 ttl 1h" "$3" | ctl "$1" -b -; } # node, namespace, records
found() { test "$(ctl "$1" dir query "$2" "${4:-true}" count)" = "complete, $3 found"; }
has() { run_ok "$1" wait_until 30 found "${@:2}"; }

run_ok "a grid comes up" grid up 3
for b in ring kad; do
	must add ${b}1 backend $b index n readers alice
	must add ${b}2 backend $b
	must load 2 ${b}1 40
	must load 2 ${b}2 1
done

kill -STOP "$(cat "$g/2/pid")"
for b in ring kad; do
	wait_until 60 delete ${b}1 >/dev/null
	wait_until 60 add ${b}1 backend $b index n quota 2 >/dev/null
done
kill -CONT "$(cat "$g/2/pid")"

for b in ring kad; do
	has "$b: the old records are gone" 0 ${b}1 0
	has "$b: from the index too" 1 ${b}1 0 'n == 1'
	has "$b: and at their provider" 2 ${b}1 0
	run_ok "$b: they do not count against the quota" wait_until 30 ctl 2 dir provide ${b}1 new n=1 ttl 1h
	must ctl 0 dir namespace set ${b}1 quota 3
	has "$b: a later change keeps new records" 0 ${b}1 1 'n == 1'
	has "$b: another namespace keeps its records" 0 ${b}2 1
done

wait_until 60 delete ring1 >/dev/null
must ctl 0 backup "$XOS_TMP/backup"
grid down
grid up 1 --replicas 1 >/dev/null || bail "no second grid"
must ctl 0 restore "$XOS_TMP/backup" replace
must add ring1 backend ring
has "a backup does not carry the records into another grid" 0 ring1 0
has "unlike those of a namespace that exists" 0 ring2 1
