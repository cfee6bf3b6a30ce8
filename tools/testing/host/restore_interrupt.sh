#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
#
# A restore in place is finished or undone without a second command, whatever is killed.
# shellcheck disable=SC2016 # expanded by the program's shell

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

grid up 3 --vnodes >grid.json || bail "no grid"
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 3

vnode() { ctl 1 -w 120000 vnode "$@"; }
operation() { ctl 1 -j operation | jq -r ".[-1] | $1"; }
operation_is() { [ "$(operation "$1")" = true ]; }
xosd_pid() { grid status | jq '.nodes[0].pid'; }
worker() { pgrep -P "$(pgrep -P "$(xosd_pid)")"; }
get() {
	case $1 in
	sum) vnode call sum get | cut -d' ' -f1 ;;
	app) vnode exec app -- cat "$XOS_TMP/app/value" </dev/null ;;
	esac
}
put() { # name, value
	case $1 in
	sum) vnode call sum add $(($2 - $(get sum))) ;;
	app) vnode exec app -- sh -c 'echo $1 >$0; sync $0' "$XOS_TMP/app/value" "$2" </dev/null ;;
	esac
}
has() { [ "$(get "$1")" = "$2" ]; }
replicated() { vnode show "$1" | grep 'voters 3'; }

# The points at which the job is held. It stops at each request, and continues until the condition holds.
deleting() { operation_is '.phase // "" | test("^(deleting|starting)")'; }
deleted() { vnode deleted | grep -w "$name"; }
created() { operation_is '.phase // "" | test("^(starting|keeping)")'; }
defined() { created && program_is 1 app '.state == "running"'; }
keeping() { operation_is '.phase // "" | test("^keeping")'; }
hold() { # name, point
	local parent tracer
	name=$1 parent=$(worker)
	if ! { wait_until 120 replicated "$name" && wait_until 60 put "$name" 2; }; then bail "$name does not serve"; fi
	spawn strace -fo trace -p "$parent" -e trace=sendto -e inject=sendto:signal=STOP 2>tracer
	tracer=$!
	wait_until 60 grep attached tracer
	spawn "$XOS_BIN/xosctl" -r "$g/0/run" -w 60000 vnode restore "$name" "$name.backup" replace >out 2>&1
	command=$!
	wait_until 60 pgrep -P "$parent" || bail "no job: $(<out)"
	job=$(pgrep -P "$parent")
	until "$2" >/dev/null 2>&1; do kill -CONT "$job" || bail "the job has ended: $(<out)"; done
	kill -STOP "$job"
	stop $tracer
}
ends() { # state, value, description
	wait_until 120 operation_is '.ended != null'
	wait_until 20 has "$name" "$2"
	is "$(operation .state) $(get "$name")" "$1 $2" "$3"
}

{ vnode deploy sum vn-counter.so replicas 3 &&
	vnode run app replicas 3 data "$XOS_TMP/app" size 32M stop-signal KILL -- sleep 9999; } >out 2>&1 ||
	bail "no virtual nodes: $(<out)"
for name in sum app; do
	if ! { put $name 1 && vnode backup $name $name.backup; } >out 2>&1; then bail "no backup: $(<out)"; fi
done

hold sum deleted
matches "$(ctl 1 status)" 'operation [0-9]+ .* on m0: restore +running \(deleting sum\)' "status shows a restore"
stop $command KILL
rm sum.backup
kill -CONT "$job"
ends 'done' 1 "it needs neither its command nor the name of its file"
prints_nothing "and erases the previous state" vnode deleted
vnode backup sum sum.backup >out

hold sum deleting
kill -KILL "$job"
ends failed 2 "a job that is killed at the deletion is undone"
wait $command
matches "$? $(<out)" '^2 .*previous state of sum is back.*interrupted' "which the command reports"

hold sum keeping
kill -STOP $command
kill -KILL "$(worker)" "$job"
ends 'done' 1 "a worker that is killed at the end finishes, although the command is suspended"
kill -CONT $command
holds "which succeeds later" wait $command

hold app created
ctl 1 operation cancel "$(operation .id)" >cancelled
kill -CONT "$job"
ends cancelled 2 "a restore that is cancelled while it loads is undone"

hold app defined
wait_until 60 put app 3
kill -KILL "$job"
ends 'done' 3 "a replacement that has served stays, with what was written to it"

hold sum deleted
kill -KILL "$(xosd_pid)" "$job"
wait_until 60 grid start 0
ends failed 2 "an xosd that restarts undoes its restore"
is "$(counter 0 operations_adopted)" 1 "and counts that"

signal_majority() { cat "$g"/[12]/{,vnoded.}pid | xargs kill "-$1"; }
hold sum deleting
signal_majority STOP
kill -CONT "$job"
wait_until 120 grep Error out
signal_majority CONT
ends failed 2 "a restore that loses the majority is undone when that returns"

hold app created
grid kill 0
kill -KILL "$job"
ends failed 2 "another machine undoes the restore of one that has failed"

vnode delete app force purge >out 2>&1
wait_until 60 volumes_released
done_testing
