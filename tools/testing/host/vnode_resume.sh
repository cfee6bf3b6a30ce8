#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A service whose environment changes on all machines (lib/vn-drift.c). After a planned stop it
# continues unchanged. After a power cut it stops, can be backed up without loss, and resumes on command.

. "$(dirname "$0")/../selftests/xos/lib.sh"

XOS_VNODE_SERVICES=$XOS_TMP/services
NODES=4 NET=103 adds=0
. "$(dirname "$0")/lib/vnode.sh"
build_service vn-drift
version=$XOS_VNODE_SERVICES/version
echo a >"$version"
for i in 1 2 3 4; do
	echo "heartbeat-ms = 150" >>"$d/$i/conf"
	start $i
done

names_command() { [[ $(field "$1" "$2" failure) = *"'xosctl vnode resume $2'"* ]]; }
all_name_command() { names_command 1 "$1" && names_command 2 "$1" && names_command 3 "$1"; }
refuses() { ctl 1 vnode "${@:2}" | grep "vnode resume $1"; }
back_up() { ctl "$(leads "$1")" vnode backup "$1" "$d/$1.backup"; }
restore() { "$bin/xosctl" -w 60000 -r "$d/4/run" vnode restore "$1" "$d/$1.backup" 2>&1; }
compared() { echo $(($(counter 1 states_compared) + $(counter 2 states_compared) + $(counter 3 states_compared))); }
# Two comparisons may belong to an audit that began earlier.
audited() { once 1 state nothing && [ "$(compared)" -gt $(($1 + 2)) ]; }

create_ready state vn-drift.so config "$version"
once 1 state state >"$d/out"
read_all state get >"$d/out"
kill -TERM "${pids[@]:1:3}"
for i in 1 2 3; do wait "${pids[$i]}" || not_ok "node $i ended with an error"; done
echo b >"$version"
for i in 1 2 3; do start $i; done
is "$(read_all state get)" a "after a planned stop the state is unchanged"
run_fail_with 'nothing to resume' "and there is nothing to resume" ctl 1 vnode resume state

# "state" has a snapshot and differs only in its state. "reply" has none, and followers without a host.
create_ready reply vn-drift.so config "$version" policy cold
once 1 reply reply >"$d/out"
once 1 state state >"$d/out"
wait_until 60 audited "$(compared)"
crash_nodes 1 2 3
echo c >"$version"
for i in 1 2 3; do start $i; done

while read -r name before after; do
	run_fail "$name: after a power cut the changed value is not served" ctl 1 vnode call "$name" get
	run_ok "$name: every replica names the command" wait_until 120 all_name_command "$name"
	run_ok "$name: so does the log" grep "the $name at index .* differs.*vnode resume $name" "$d/1/log"
	for command in "call $name get" "skip $name 3" "policy $name hot"; do
		# shellcheck disable=SC2086
		run_ok "$name: so does '$command'" wait_until 60 refuses "$name" $command
	done
	run_ok "$name: a backup succeeds" wait_until 60 back_up "$name"
	# A cold replica that is elected meanwhile would replay in the old environment, and serve.
	crash_nodes 1 2 3
	echo b >"$version"
	is "$(restore "$name")$(ctl 4 vnode call "$name" get)" "$before" \
		"$name: in the old environment it restores the old value"
	ctl 4 vnode delete "$name"
	echo c >"$version"
	for i in 1 2 3; do start $i </dev/null; done
	matches "$(restore "$name"; echo "status $?")" 'replays with other results.*status 2' "$name: in the new one the restore is not whole"
	is "$(ctl 4 vnode call "$name" get)" "$after" "$name: and serves"
	ctl 4 vnode delete "$name"
	run_ok "$name: one command resumes the service" wait_until 60 ctl 2 -w 60000 vnode resume "$name"
	once 3 "$name" state >"$d/out"
	is "$(read_all "$name" get)" "${after}c" "$name: with every request, at every replica"
done <<END
state ab ac
reply b c
END
crash_nodes 1 2 3
for i in 1 2 3; do start $i; done
is "$(read_all state get) $(read_all reply get)" "acc cc" "the decision survives a restart"

echo b >"$version"
create_ready sleep vn-drift.so config "$version"
before=$(compared)
once 1 sleep sleep >"$d/out"
wait_until 60 audited "$before"
crash_nodes 1 2 3
echo c >"$version"
for i in 1 2 3; do start $i; done
run_ok "a replay that sleeps where it did not before names the command" wait_until 120 all_name_command sleep
run_ok "which resumes it" wait_until 60 ctl 2 -w 60000 vnode resume sleep
is "$(read_all sleep get)" . "with its request"
done_testing
