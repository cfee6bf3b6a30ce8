#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# An acknowledged request is never skipped, however it fails on replay (lib/vn-poison.c), and a
# request that gets no CPU is not taken for one that hangs.

. "$(dirname "$0")/../selftests/xos/lib.sh"

XOS_VNODE_BUILD=$XOS_TOP/build/release XOS_VNODE_SERVICES=$XOS_TMP/services
NODES=3 NET=73 adds=0
. "$(dirname "$0")/lib/vnode.sh"
allow_service_crashes
build_service vn-poison
for i in 1 2 3; do
	echo "heartbeat-ms = 200" >>"$d/$i/conf"
	start $i
done

keeper() { pgrep -P "${pids[$1]}"; }
host_pid() { pgrep -P "$(keeper "$1")"; }
fails_with() { [[ $(field "$1" "$2" failure) =~ $3 ]]; }
any_fails_with() { fails_with 1 "$@" || fails_with 2 "$@" || fails_with 3 "$@"; }
installed_more() { [ "$(counter "$1" order_installed)" -gt "$2" ]; }
running() { [ "$(field "$1" "$2" running)" = 1 ]; }
renew() { # name
	ctl 1 vnode delete "$name" >"$d/out"
	name=$1
	create_ready "$name" vn-poison.so config "$d" time-max 300
	for _ in 1 2 3; do once 1 "$name" inc >"$d/out"; done
	leader=$(await_leader "$name")
}
name=none

for how in crash hang; do
	renew $how
	installed=$(counter "$leader" order_installed) mark=$d/$how.$(keeper "$leader")
	touch "$mark"
	kill -KILL "$(host_pid "$leader")"
	run_ok "$how on replay at the leader: it takes another replica's snapshot" \
		wait_until 120 installed_more "$leader" "$installed"
	run_ok "$how: and logs why" grep "(inc) .* on replay and was acknowledged" "$d/$leader/log"
	is "$(read_all $how get) $(sum_of $how skipped)" "3 0" "$how: nothing is skipped"
	rm "$mark"
done

renew everywhere
crash_nodes 1 2 3
touch "$d/crash.all"
for i in 1 2 3; do start $i; done
run_ok "where no replica can replay, they stop and say why" \
	wait_until 120 any_fails_with everywhere 'request [0-9]+ \(inc\) crashed.*acknowledged'
rm "$d/crash.all"
is "$(read_all everywhere get) $(sum_of everywhere skipped)" "3 0" "they recover when the cause is gone"

# The host is stopped for several times the limit, while its request has used next to no CPU time.
ctl 1 vnode delete "$name" >"$d/out"
name=starved
create_ready starved vn-poison.so config "$d" time-max 1000 policy cold
leader=$(await_leader starved)
once "$leader" starved work >"$d/work" &
worker=$!
wait_until 60 running "$leader" starved
stopped=$(host_pid "$leader")
kill -STOP "$stopped"
sleep 3
touch "$d/go.all"
kill -CONT "$stopped"
wait $worker
is "$(cat "$d/work")" 1 "a request that gets no CPU is not skipped"

renew frozen
kill -STOP "$(host_pid "$leader")"
is "$(once "$leader" frozen inc)" 4 "a leader's host that stays stopped does not stop the service"
is "$(read_all frozen get) $(sum_of frozen skipped)" "4 0" "it is restarted, and nothing is skipped"

# Only the leader gets a bad request into its log, and dies. When it is back it has the longest log, so
# the request is committed in a later term, and the log does not say whether it was answered.
follows() { [ "$(field "$1" "$name" leader)" = false ]; }
has_leader() { leader=$(leads "$name"); }
strand_request() {
	local before caller

	for _ in 1 2 3 4 5; do
		wait_until 60 has_leader
		next=$((leader % 3 + 1)) last=$(((leader + 1) % 3 + 1))
		wait_until 60 quiet
		before=$(counter "$leader" order_proposed)
		crash_nodes $next $last
		ctl "$leader" vnode call "$name" exit >"$d/out" &
		caller=$!
		wait_until 60 follows "$leader"
		[ "$(counter "$leader" order_proposed)" = "$before" ] || break
		kill $caller 2>"$d/out"
		start $next && start $last
	done
	crash_nodes "$leader"
	wait $caller || true
}
quiet() { [ "$(sum_of "$name" answered)" = 9 ]; }

renew restarted
strand_request
start "$leader" && start "$next"
is "$(once "$leader" restarted inc)" 4 "a leader that was killed knows that it did not reply, and skips"
start "$last"

renew rebooted
strand_request
rm "$d/$leader"/run/*.replied
start "$leader" && start "$next"
run_ok "after a reboot it does not know: it stops and names the command" \
	wait_until 120 fails_with "$leader" rebooted "may have acknowledged it.*vnode skip rebooted [0-9]+"
index=$(field "$leader" rebooted failure | grep -o '[0-9]\+' | head -n 1)
for i in $(seq $((index - 1))); do ctl "$leader" vnode skip rebooted "$i"; done >"$d/refused"
is "$(grep -c 'was acknowledged and is never skipped' "$d/refused")" 3 "which refuses acknowledged requests"
run_fail_with 'no open request 999' "and one that does not exist" ctl "$leader" vnode skip rebooted 999
run_ok "and accepts the failing one" wait_until 60 ctl "$next" vnode skip rebooted "$index"
is "$(once "$next" rebooted inc)" 4 "the service goes on with all that was acknowledged"
done_testing
