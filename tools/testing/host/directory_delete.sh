#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# A namespace that is deleted and added again is empty, also at a node that missed both changes.
# Neither that nor a restore lets a watch miss changes silently.

. "$(dirname "$0")/lib/grid.sh"

plan 27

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
# A dir-record without the flag "counted" that expires in the far future.
record='\x58\x4f\x01\x00\x16\x01\x00\x00\x00\x00\x00\x4c\x3e\xbd\x4c\x3e\x00\x01\x00\x00\x00\x01'
record+='\x6f\x00\x02\x00\x00\x00\x01\x6b\x00\x03\x00\x00\x00\x10\x00\x00\x00\x00\x00\x00\x00\x00'
record+='\x00\x00\x00\x00\x00\x00\x00\x00\x00\x04\x00\x00\x00\x08\x01\x00\x00\x00\x00\x00\x00\x00'
record+='\x00\x05\x00\x00\x00\x04\x00\x01\x00\x00'
must ctl 0 key put '\xffd\x01ork' "$record"
must ctl 0 key put '\xffdata' mine
must ctl 0 backup "$XOS_TMP/backup"
grid down
grid up 1 --replicas 1 >/dev/null || bail "no second grid"
must ctl 0 restore "$XOS_TMP/backup" replace
must add ring1 backend ring
has "a backup does not carry the records into another grid" 0 ring1 0
has "unlike those of a namespace that exists" 0 ring2 1
run_ok "and those of the first release" ctl 0 key get '\xffd\x01ork'
is "$(ctl 0 key get '\xffdata')" mine "a user's key with the directory's prefix is restored"

watch() { timeout 30 "$XOS_BIN/xosctl" -r "$g/0/run" dir watch ring2 "$@"; }
stale() { run_fail_with 'no longer kept' "$1" watch after "$position"; }
# Start a watch, and set $position to that of a new record. The watch ends with the log or the grid.
follow() { # key
	ctl 0 -d -j dir watch ring2 >"$XOS_TMP/$1" 2>&1 &
	must grep synced "$XOS_TMP/$1"
	must ctl 0 dir provide ring2 "$1" n=7 ttl 1h
	must grep create "$XOS_TMP/$1"
	position=$(grep create "$XOS_TMP/$1" | jq .position)
}

must ctl 0 dir namespace set ring2 quota 3
must ctl 0 backup "$XOS_TMP/second"
follow x
must ctl 0 restore "$XOS_TMP/second" replace
is "$(ctl 0 -j restore "$XOS_TMP/second" replace dry-run | jq .differing)" 0 "a new log is no difference"
must load 0 ring2 2
run_ok "a restore ends a watch" wait_until 30 grep 'no longer kept' "$XOS_TMP/x"
stale "and does not reuse its position"
run_fail_with 'is full' "restored records count against the quota" ctl 0 dir provide ring2 k3 n=1

must ctl 0 dir namespace set ring2 quota 9
follow y
must ctl 0 restore "$XOS_TMP/second" prefix '\xffd\x05ring2r' replace
stale "the log also restarts after the records are written"

follow z
wait_until 60 delete ring2 >/dev/null
must add ring2 backend ring
must load 0 ring2 2
stale "a namespace that is added again does not reuse positions"

# The head of the backup with other records, as after a write during a restore.
must ctl 0 dir namespace set ring2 quota 2
must ctl 0 restore "$XOS_TMP/second" prefix '\xffd\x05ring2h' replace
run_fail_with 'is full' "a restore counts the records that it leaves" ctl 0 dir provide ring2 k3 n=1

must delete kad1
must add kad1 backend kad index n readers bob
must delete kad2
must add kad2 backend kad index n
must load 0 kad1 2
must load 0 kad2 1
must ctl 0 restore "$XOS_TMP/second" replace
has "kad: a restore of other indexes discards the records" 0 kad2 0
has "kad: they stay if only the readers and the quota differ" 0 kad1 2
matches "$(ctl 0 dir namespace | grep '^kad1 ')" 'index n quota 3 readers @client writers @readers$' "kad: which are those of the backup"
