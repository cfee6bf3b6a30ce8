#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The desired state on five machines, observed through "node drain".

. "$(dirname "$0")/lib/machines.sh"

drained() { on "$1" attr show | grep -q '^drained'; }
serving() { on "$1" attr show >/dev/null && ! drained "$1"; }
finds() { [ "$(on "$1" -j select "$2" | jq -r '[.. | .machine? // empty] | sort | join(" ")')" = "$3" ]; }
same_copy() { cmp <(tail -c +65 "$g/$1/desired-state") <(tail -c +65 "$g/$2/desired-state"); }
# Each drain makes a new version, and reports another reason until the agents of m2 have stored it.
unsafe() { # reason
	local out
	! out=$(on 5 node drain m2 wait 3 2>&1) || touch "$XOS_TMP/was-safe"
	[[ ! -e $XOS_TMP/was-safe && $out =~ $1 ]]
}

machines_up 5
agent_start 2 vnoded
run_ok "a running agent is an attribute of its machine" wait_until 60 finds 4 'has agent.vnoded' m2

run_fail_with 'no machine "m9"' "drain checks the name" on 1 node drain m9
wait_until 60 on 1 select 'machine == m2 limit 1 min 1 claim 10min as old take cores = 1'
run_ok "a claim keeps a machine busy" wait_until 60 unsafe 'not safe to stop.*claims remain'
run_ok "its job can renew it" wait_until 60 on 1 select 'true renew 10min as old min 1'
on 1 claim release old >/dev/null
run_fail "a new job cannot claim the machine" on 1 select 'machine == m2 limit 1 min 1 claim 1min as new'
matches "$(on 5 node drain m2)" 'safe to stop' "without claims it is safe to stop"
on 5 node undrain m2 >/dev/null
spawn python3 "$(dirname "$0")/lib/drop_request.py" "$g/5/run/xosd.sock" "$XOS_TMP/xosd.sock" guard >"$XOS_TMP/proxy.out"
wait_until 60 test -S "$XOS_TMP/xosd.sock"
is "$("$XOS_BIN/xosctl" -r "$XOS_TMP" node drain m2 wait 150 2>&1; cat "$XOS_TMP/proxy.out")" \
	$'m2 is drained and safe to stop\ndropped' "a drain repeats an update that times out"
matches "$(on 3 node show)" 'm2 [^m]*drained' "node show marks it"
run_ok "vnoded has the same state" wait_until 60 same_copy 2/vnoded 5/data

writers=()
for i in 1 3 4 5; do
	on $i node drain m$i wait 0 force >/dev/null 2>&1 &
	writers+=($!)
done
wait "${writers[@]}"
run_ok "concurrent updates all take effect" wait_until 60 finds 1 'has drained' 'm1 m2 m3 m4 m5'
run_ok "other drained machines count as stopped" wait_until 60 unsafe 'have 0 of 3 replicas.*m1 is drained'
for i in 1 3 4; do on 1 node undrain m$i >/dev/null; done

agent_stop 5 xosd KILL
wait_until 60 on 1 key put probe 1
matches "$(on 1 node undrain m5 2>&1)" 'm5 is unreachable' "a command names the machine that it missed"
for i in 1 2 3 4; do agent_stop $i; done
run_ok "vnoded creates a virtual node while xosd is down" \
	on 2 -w 60000 vnode create sum service vn-counter.so members "$(address 2)"
agent_start 2
run_ok "an agent starts from its copy without the store" wait_until 90 drained 2
run_fail "and an update fails" on 2 node undrain m2
printf XXXX | dd of="$g/3/data/desired-state" bs=1 seek=80 conv=notrunc status=none
for i in 1 3 4 5; do agent_start $i; done
run_ok "the machine that was away catches up" wait_until 120 serving 5
run_ok "a damaged copy is replaced" wait_until 120 same_copy 3/data 2/data
run_ok "and reported" grep -q 'desired-state is damaged' "$g/3/xosd.log"
run_ok "the virtual node is registered afterwards" wait_until 120 grep -aqP 'vnode\x00sum\x00' "$g/4/data/desired-state"
run_ok "undrain succeeds" wait_until 90 on 4 node undrain m2
run_ok "and the machine takes claims again" \
	wait_until 60 on 1 select 'machine == m2 limit 1 min 1 claim 1min as new'

done_testing
