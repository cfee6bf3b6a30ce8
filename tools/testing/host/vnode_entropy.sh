#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A generator that is seeded in start() is refused until an entropy is chosen, and never
# repeats a key with fresh entropy.

. "$(dirname "$0")/../selftests/xos/lib.sh"

NODES=3 NET=142 adds=0 XOS_VNODE_SERVICES=$XOS_TMP/services
. "$(dirname "$0")/lib/vnode.sh"
build_lazy_service
cp "$build/lib/vn-counter.so" "$XOS_VNODE_SERVICES"
for i in 1 2 3; do start $i; done

run_fail_with 'policy hot entropy fresh' "check recommends fresh entropy" \
	"$bin/xosctl" -w 120000 vnode check "$d/services/vn-lazy.so" config seed requests <(echo generator)
# shellcheck disable=SC2086
found() { ctl 1 -w 120000 vnode create "$1" service vn-lazy.so "${@:2}" members $members; }
for policy in active semi-active warm cold; do
	run_fail_with 'needs the policy hot' "which $policy cannot have" found bad policy $policy entropy fresh
done
is "$(found plain; echo $?) $(field 1 plain warning)" "0 null" "no warning if start draws nothing"
is "$(found fresh config seed policy hot entropy fresh; echo $?) $(field 1 fresh warning)" "0 null" "or has fresh entropy"
run_fail_with 'random bytes in start.*entropy fixed' "otherwise create fails" found refused config seed
is "$(found later config seed entropy fixed; echo $?) $(field 1 later warning)" "0 null" "unless it is told to repeat them"
is "$(found hasty config seed nowait; echo $?)" 0 "without waiting, the virtual node is created"
is_refused() { [[ $(field 1 hasty failure) =~ 'random bytes in start' ]]; }
holds "but its service does not run" wait_until 60 is_refused
run_ok "until the entropy is chosen" wait_until 60 ctl 1 vnode entropy hasty fixed
holds "and then it does" wait_until 60 ready hasty
create_ready grows vn-counter.so config seed
run_fail_with 'random bytes in start' "an upgrade to such a file needs the choice too" \
	ctl 1 -w 120000 vnode upgrade grows vn-lazy.so untried

keys() { for name in fresh later; do once "$1" $name generator; done >>"$d/keys"; }
shows() { [ "$(field 1 later "$1")" = "$2" ]; }
for name in fresh later; do wait_until 60 open_session $name; done
keys 1
run_fail_with 'needs the policy hot' "an active service cannot switch to it" ctl 1 vnode entropy later fresh
wait_until 60 ctl 1 vnode policy later hot >"$d/out"
run_ok "a hot one can" wait_until 60 ctl 1 vnode entropy later fresh
run_ok "and shows it" wait_until 60 shows entropy fresh
run_fail_with 'entropy fixed' "it cannot leave the policy hot then" ctl 1 vnode policy later active
keys 1
for group in fresh later; do
	leader=$(await_leader $group)
	crash_nodes "$leader"
	keys $((leader % 3 + 1))
	start "$leader"
done
read_all fresh get >"$d/out"
for i in 1 2 3; do wait_until 60 ctl $i vnode snapshot fresh >"$d/out"; done
for _ in 1 2; do
	state=$(read_all later get)
	crash_nodes 1 2 3
	for i in 1 2 3; do start $i; done
	is "$(read_all later get)" "$state" "the log replays across the switch"
	keys 1
done
is "$(grep -xE '[0-9]+' "$d/keys" | sort -u | wc -l)" 12 "no key repeats after failovers and restarts"
run_ok "the service can return to fixed entropy" wait_until 60 ctl 1 vnode entropy later fixed
run_ok "and to another policy" wait_until 60 ctl 1 vnode policy later active
done_testing
