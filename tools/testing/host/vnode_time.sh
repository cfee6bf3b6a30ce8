#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A service sees the time of the majority when one machine's clock is ahead. The majority is one
# day ahead of the real clock here, which also shows that the host does not use its own.

. "$(dirname "$0")/../selftests/xos/lib.sh"

# libfaketime cannot be loaded before the runtime of a sanitizer.
NODES=3 NET=144 adds=0 XOS_VNODE_BUILD=$XOS_TOP/build/release
. "$(dirname "$0")/lib/vnode.sh"
. "$(dirname "$0")/lib/clock.sh"

set_clock() { echo "+${2}d" >"$d/clock" && mv "$d/clock" "$d/$1/clock"; } # node, days ahead
days_ahead() { # node, virtual node, operation
	wait_until 60 read_into "$d/now" "$@" "SELECT strftime('%s', 'now')"
	echo $((($(cat "$d/now") - $(date +%s) + 43200) / 86400))
}
for i in 1 2 3; do
	set_clock $i 1
	spawn env LD_PRELOAD="$d/real-timerfd.so:$faketime_lib" FAKETIME_TIMESTAMP_FILE="$d/$i/clock" \
		FAKETIME_NO_CACHE=1 DONT_FAKE_MONOTONIC=1 NO_FAKE_STAT=1 \
		"$bin/vnoded" --config "$d/$i/conf" 2>>"$d/$i/log"
	wait_until 60 ctl $i vnode show >"$d/out"
done
for policy in active semi-active; do create_ready $policy vn-sqlite.so policy $policy; done

wrong=$(await_leader active)
set_clock "$wrong" 2
for policy in active semi-active; do
	is "$(days_ahead "$wrong" $policy sql)" 1 "$policy: a request has the time of the majority"
	is "$(for i in 1 2 3; do days_ahead $i $policy query; done | xargs)" "1 1 1" "$policy: so has a read"
done
done_testing
