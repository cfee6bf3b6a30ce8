#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A file passes the checks of an upgrade and fails after the switch: everywhere, only at the leader,
# or only at a follower. All replicas return to the old file, and no request is lost.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 12

NODES=3 NET=63
XOS_VNODE_SERVICES=$XOS_TMP/services
. "$(dirname "$0")/lib/vnode.sh"

build_service vn-gate
for i in 1 2 3; do
	cp -r "$XOS_VNODE_SERVICES" "$d/$i/services"
	sed -i "s|^services = .*|services = $d/$i/services|" "$d/$i/conf"
	start $i
done
create_ready gate vn-gate.so
count=$(once 1 gate count)

checked() { [ "$(grep -l "$1: at the gate" "$d"/[123]/log | wc -l)" = 3 ]; }
all_run() { # file
	local i
	for i in 1 2 3; do [ "$(field $i gate service) $(field $i gate host)" = "$1 ready" ] || return 1; done
}
upgrade_fails() { # file, the nodes at which it does not start
	local i upgrade gate

	mkfifo "$d/$1.gate"
	for i in 1 2 3; do
		cp "$XOS_VNODE_SERVICES/vn-gate.so" "$d/$i/services/$1"
		ln "$d/$1.gate" "$d/$i/services"
	done
	ctl 1 -w 60000 vnode upgrade gate "$1" untried >"$d/upgrade" &
	upgrade=$!
	wait_until 60 checked "$1" || bail "$1 is not checked at each replica"
	for i in "${@:2}"; do touch "$d/$i/services/$1.fail"; done
	exec {gate}<>"$d/$1.gate"
	while kill -0 $upgrade 2>/dev/null; do
		once 2 gate count >"$d/out" && count=$((count + 1))
		sleep 0.2
	done
	wait $upgrade
	matches "$? $(cat "$d/upgrade")" '^2 .*was rolled back' "$1: the command reports the rollback"
	holds "all replicas run the old file" wait_until 60 all_run vn-gate.so
	count=$((count + 1))
	is "$(once 3 gate count)" $count "with every request"
	exec {gate}>&-
}
upgrade_fails all.so 1 2 3
upgrade_fails leader.so "$(await_leader gate)"
upgrade_fails follower.so $(($(await_leader gate) % 3 + 1))

for policy in cold hot; do
	cp "$XOS_VNODE_SERVICES/vn-gate.so" "$d/$policy.so"
	wait_until 60 ctl 1 vnode policy gate $policy
	run_ok "an upgrade under the policy $policy copies its file without xosd" \
		ctl 2 -w 60000 vnode upgrade gate "$d/$policy.so" untried
done
stop "${pids[3]}" TERM
copy=$(echo "$d"/3/data/deployed/hot.so@*)
echo damage >>"$copy"
start 3
holds "a damaged copy is fetched again" wait_until 60 cmp -s "$d/hot.so" "$copy"
for i in 1 2 3; do stop "${pids[$i]}" TERM; done
