#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0
#
# A virtual node keeps the clock and random rules of revision 2 while any replica needs them,
# moves to revision 3 afterwards, and replays each request with the rules that it first had.

. "$(dirname "$0")/lib/release.sh"

declare -A programs=([old]=${build[old]}/bin [new]=${build[new]}/bin)
NODES=4 NET=143 adds=0 XOS_VNODE_BUILD=${build[new]} XOS_VNODE_SERVICES=$XOS_TMP/services
unset build
. "$compat/../host/lib/vnode.sh"
build_lazy_service
build_service vn-dice

boot() { # version, node
	sed -i "s,^host = .*,host = ${programs[$1]}/xos-vnhost," "$d/$2/conf"
	bin=${programs[$1]} start "$2"
}
work() {
	for op in jansson library once generator; do
		once 1 active $op
		once 1 semi-active $op
	done
	once 1 dice draw kept-file
} >"$d/out"
state() { { read_all active get && read_all semi-active get && read_all dice last; } | xargs; }
agreed='^[0-9]+ [0-9]+ [0-9a-f]{32}$'
at_revision() { [ "$(ctl "$1" -j vnode show | jq -c 'map(.revision) | unique')" = "[$2]" ]; }

for node in 1 2 3 4; do boot old $node; done
for policy in active semi-active; do create_ready $policy vn-lazy.so config seed policy $policy; done
create_ready dice vn-dice.so
seed=$(read_all dice seed)
for node in 1 2 3; do
	work
	before=$(state)
	matches "$before" "$agreed" "the replicas agree with $((node - 1)) of 3 upgraded"
	if [ $node = 3 ]; then
		run_ok "they keep revision 2" at_revision 1 2
		run_fail_with 'upgrade it first' "fresh entropy is refused" \
			create fresh vn-lazy.so policy hot entropy fresh
	fi
	crash_nodes $node
	boot new $node
	is "$(state)" "$before" "node $node replays the log of the release"
done
run_ok "all groups move to revision 3" eventually at_revision 2 3
work
before=$(state)
matches "$before" "$agreed" "and agree"
run_fail_with 'older vnoded' "a replica of the release is refused now" \
	ctl 1 -w 60000 vnode replica add dice "$(address 4)"
run_ok "a replica takes a snapshot" eventually ctl 2 vnode snapshot dice
crash_nodes 1 2 3
for node in 1 2 3; do boot new $node; done
is "$(state) $(read_all dice seed)" "$before $seed" "the log replays across the change, and start keeps its bytes"
work
matches "$(state)" "$agreed" "the snapshot has the revision"
run_fail "no replica diverged" grep -hE 'does not run|differ' "$d"/?/log
done_testing
