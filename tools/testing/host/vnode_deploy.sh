#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The life of a deployed virtual node, managed from machines without a replica: placement, its name,
# an upgrade, a drain, a removed machine, deletion, and a restore into another grid.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib/grid.sh"

plan 42
grid_built
t=$XOS_TMP
grid up 4 --vnodes >"$t/grid.json" || bail "no grid"
cp "$g/services/vn-counter.so" "$t/sum.so"
{ cat "$t/sum.so" && head -c 300000 /dev/zero; } >"$t/sum-2.so"

vnode() { ctl "$1" -w 120000 vnode "${@:2}"; }
address() { jq -r ".nodes[$1].vnode" "$t/grid.json"; }
# The numbers of the machines that have a replica.
holders() { # name
	local i
	for i in 0 1 2 3; do
		ctl $i -j vnode show 2>/dev/null | jq -j "arrays | .[] | select(.name == \"$1\") | $i"
	done
}
held_by() { [ "$(holders "$1")" = "$2" ]; }
shows() { ctl "$1" -j vnode show "$2" | jq_true ".[0] | $3" >/dev/null; } # machine, name, condition
has_sum() { [ "$(vnode "$1" call sum get)" = '7 1' ]; }
published() { ctl 0 -j select 'has agent.vnoded' | jq_true ".found == $1" >/dev/null; }
wait_until 60 published 4 || bail "xosd does not publish vnoded"
ctl 0 -w 60000 config set vnode.replace-after 3600 >/dev/null || bail "replace-after cannot be set"

run_fail_with 'not a shared object' "a script is refused" vnode 0 deploy sum "$0"
run_fail_with 'cannot select machines' "a malformed query is refused" vnode 0 deploy sum "$t/sum.so" where 'cores >'
run_fail_with 'machine .* cannot start the service' "a library that is no service is refused" \
	vnode 0 deploy sum "$XOS_BIN/../libxos.so.0"
wait_until 60 held_by sum ''
run_ok "a service is deployed under that name" vnode 0 deploy sum "$t/sum.so"
matches "$(holders sum)" '^(012|123)$' "with a replica in each rack"
run_fail_with 'from 1 to 7' "too many replicas are refused" vnode 0 place sum replicas 9
run_fail_with 'no machine of that name' "and so is an unknown machine" vnode 0 move sum to m..9
noted() { ctl 0 doctor 2>&1 | tee "$t/notes" | grep -E "^note +placement +virtual node $1"; }
vnode 0 deploy crowded "$t/sum.so" where 'machine != "m1"' >/dev/null
holds "doctor names a virtual node that a rack can stop" wait_until 60 noted 'crowded stops if rack r0 .* 2 of its 3'
run_fail "but not one that is spread" grep 'virtual node sum' "$t/notes"
vnode 0 delete crowded
run_ok "its query is changed" vnode 0 place sum where 'machine != "m0"'
run_ok "and changed again" vnode 0 place sum where 'machine != "m3"'
holds "the replicas follow" wait_until 60 held_by sum 012
host=$(address 3)
is "$(curl -sf --noproxy '*' --retry 9 -H 'Idempotency-Key: 1' "http://${host%:*}:11403/sum/add" -d 7)" '7 1' \
	"a machine without a replica routes HTTP"
run_fail_with 'too few machines.* 3 of 4' "an impossible placement is refused" vnode 3 place sum replicas 4

run_fail_with 'exists already' "the name cannot be created again" \
	vnode 3 create sum service vn-counter.so members "$(address 3)"
racing=()
for i in 0 1 2 3; do
	vnode $i create race service vn-counter.so members "$(address $i)" 2>/dev/null &
	racing+=($!)
done
wait "${racing[@]}"
matches "$(holders race)" '^[0-3]$' "one of four simultaneous commands gets a name"
listed() { [ "$(ctl 3 -j vnode show all | jq -j '.[].name')" = "$1" ]; }
holds "any machine lists all virtual nodes" wait_until 60 listed racesum
run_ok "an abbreviation still means delete" vnode 3 de race

run_fail_with 'cannot run the new file' "a file that cannot read the state is refused" \
	vnode 3 upgrade sum vn-sqlite.so untried
run_ok "an upgrade copies its file" vnode 3 upgrade sum "$t/sum-2.so"
hash=$(sha256sum <"$t/sum-2.so" | cut -d' ' -f1)
holds "which is named by its hash" shows 3 sum ".service == \"sum-2.so@$hash\""
run_ok "a backup needs no local replica" wait_until 60 vnode 3 backup sum "$t/sum.backup"
run_fail_with 'exists already' "it cannot be restored beside the original" vnode 3 restore sum "$t/sum.backup"
ctl 3 -w 60000 backup "$t/keys.backup" no-vnodes >/dev/null

find_leader() {
	first=$(ctl 0 -j vnode show sum | jq -r '.[0]["leader-addr"][-1:]')
	[[ $first = [012] ]]
}
wait_until 60 find_leader || bail "sum has no leader"
second=$(((first + 1) % 3))
run_ok "the leader's machine is drained" ctl 3 -w 60000 node drain "m$first"
holds "and another one leads" shows 3 sum ".[\"leader-addr\"] != \"$(address "$first")\""
majority_at_risk() { ctl 3 node drain "m$second" wait 3 2>&1 | grep -q 'sum would lose its majority'; }
holds "a second one is not safe to stop" wait_until 60 majority_at_risk
for i in "$first" $second; do ctl 3 node undrain "m$i" >/dev/null; done

# m3 is chosen while its vnoded is stopped, and reported as safe to stop while the vnoded that chose it is.
# On a slow host a timeout rejects it first.
m3_first='machine == "m2" or machine == "m3" order by machine desc'
replace_after_is() { ctl 3 config get vnode.replace-after | grep -qw "$1"; }
drain_chosen() { # line in the log of m0
	local seconds=$((3601 + SECONDS)) setting

	wait_until 60 grep -q "$1" "$g/0/vnoded.log"
	kill -STOP "$(cat "$g/0/vnoded.pid")"
	# m0 will receive this version of the desired state first, and the drain only later.
	ctl 3 -w 60000 config set vnode.replace-after $seconds >/dev/null 2>&1 &
	setting=$!
	wait_until 60 replace_after_is $seconds || bail "replace-after cannot be changed"
	kill -CONT "$(cat "$g/3/vnoded.pid")"
	ctl 3 node drain m3 >/dev/null || bail "m3 cannot be drained"
	kill -CONT "$(cat "$g/0/vnoded.pid")"
	wait $setting
}
vnode 0 deploy solo "$t/sum.so" replicas 1 where 'machine == "m0"' >/dev/null
kill -STOP "$(cat "$g/3/vnoded.pid")"
vnode 0 place solo where "$m3_first" nowait
drain_chosen 'solo: changing the replicas'
holds "a replica does not move to a machine that is drained meanwhile" wait_until 60 held_by solo 2
ctl 3 node undrain m3 >/dev/null
wait_until 60 ctl 0 vnode place solo where 'machine == "m3"' nowait
wait_until 60 held_by solo 3
vnode 0 delete solo
kill -STOP "$(cat "$g/3/vnoded.pid")"
vnode 0 deploy late "$t/sum.so" replicas 1 where "$m3_first" >/dev/null &
deploying=$!
drain_chosen 'deploy virtual node late'
wait $deploying
is "$? $(holders late)" '0 2' "nor is one deployed there"
if grep -q 'late: .* selecting again' "$g/0/vnoded.log"; then
	run_fail "the check for a drain is not audited as its removal" grep 'remove drain' "$g/0/log"
else
	skip "the store refuses the registration" "m3 was rejected earlier"
fi
ctl 3 node undrain m3 >/dev/null
vnode 0 delete late

vnode 3 create other service vn-counter.so members "$(address 0)" "$(address 1)" "$(address 2)"
vnode 3 place sum where ''
rm "$g"/3/vnode/deployed/*
grid kill 2
wait_until 120 ctl 0 node remove m2 >/dev/null 2>&1 || bail "m2 cannot be removed"
replaced() { shows 0 sum '.voters == 3 and .replicas == 3' && held_by sum 013; }
holds "the replica of a removed machine is replaced" wait_until 120 replaced
holds "the new one has fetched the file" wait_until 60 cmp "$t/sum-2.so" "$g/3/vnode/deployed/sum-2.so@$hash"
reported() { { ctl 0 status; ctl 1 status; } 2>&1 | grep -q 'vnode place other'; }
holds "a replica that was placed by hand is reported instead" wait_until 120 reported
run_ok "that virtual node is deleted although a replica is down" vnode 3 delete other
grid start 2
holds "the replaced replica retires on its return" wait_until 60 held_by sum 013
holds "so does the deleted one" wait_until 120 held_by other ''
holds "and the machine forwards calls" wait_until 60 has_sum 2
scan_logs "$g"
grid down

grid up 2 --replicas 1 --vnodes >/dev/null || bail "no second grid"
ctl 0 -w 60000 restore "$t/keys.backup" >/dev/null || bail "the keys cannot be restored"
wait_until 60 vnode 0 show all
is "$(vnode 0 show all | grep -cw sum)" 0 "a restore of the keys registers no virtual node"
run_ok "the backup alone restores it" vnode 0 restore sum "$t/sum.backup" partial
grown() { shows 0 sum '.voters == 2 and (.placement | test("no machine"))' && has_sum 1; }
holds "it grows as far as there are machines" wait_until 120 grown

kill -STOP "$(cat "$g/1/vnoded.pid")"
vnode 0 delete sum here
run_ok "after the loss of its majority it is restored again" vnode 0 -w 30000 restore sum "$t/sum.backup" partial
kill -CONT "$(cat "$g/1/vnoded.pid")"
superseded() { ctl 1 status 2>&1 | grep -q 'a restore has replaced it'; }
holds "the old replica keeps its data and is reported" wait_until 60 superseded
holds "and its machine serves the new group" wait_until 120 grown
