#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A request that ends or hangs the service is skipped, and no other request is, under every
# policy and scheduler (lib/vn-poison.c). vnode_replay.sh covers requests that fail only later.

. "$(dirname "$0")/../selftests/xos/lib.sh"

# The sanitizers would handle the signals themselves, and make each restart expensive.
XOS_VNODE_BUILD=$XOS_TOP/build/release XOS_VNODE_SERVICES=$XOS_TMP/services
NODES=3 NET=72 adds=0
. "$(dirname "$0")/lib/vnode.sh"
allow_service_crashes
build_service vn-poison
for i in 1 2 3; do start $i; done

# Each way to fail, with the number of increments that it leaves behind.
while read -r policy scheduler ways; do
	name=$policy-$scheduler count=0 skips=0
	create_ready "$name" vn-poison.so config "$d" time-max 400 policy "$policy" scheduler "$scheduler"
	for way in $ways; do
		once 1 "$name" inc >"$d/out"
		once 2 "$name" inc >"$d/out"
		run_fail_with 'crashed or hung' "$name: ${way%:*} fails" once 3 "$name" "${way%:*}"
		count=$((count + 2 + ${way#*:})) skips=$((skips + 1))
		is "$(read_all "$name" get)" $count "$name: and takes nothing back"
	done
	is "$(field "$(await_leader "$name")" "$name" skipped) $(sum_of "$name" diverged)" "$skips 0" \
		"$name: nothing else was skipped, and no replica diverged"
	ctl 1 vnode delete "$name" >"$d/out"
done <<-WAYS
	active sat exit:0 _exit:0 errx:0 kill:0 stack:0 rwlock:0 wait:1 joined:1 spin:0
	active seq exit:0 block:0
	semi-active mat exit:0 kill:0
	active lsa exit:0 wait:1
	warm pds exit:0
	cold ord exit:0 kill:0
	hot sat exit:0 kill:0 block:0
WAYS
done_testing
