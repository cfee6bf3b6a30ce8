#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Libraries that initialise themselves on first use do not change what a request sees, so a
# service replays to the same state. Dependence on the machine and blocking calls are reported.

. "$(dirname "$0")/../selftests/xos/lib.sh"

NODES=3 NET=141 adds=0 XOS_VNODE_SERVICES=$XOS_TMP/services
. "$(dirname "$0")/lib/vnode.sh"
build_lazy_service
read -ra python_flags < <(pkg-config --cflags --libs python3-embed)
build_service vn-python "${python_flags[@]}"

check() { # service, requests...
	printf '%s\n' "${@:2}" | "$bin/xosctl" -w 120000 vnode check "$d/services/$1.so" requests - 2>&1 | xargs -d '\n'
}
good='^deterministic .* rejected 0'
matches "$(check vn-lazy jansson library once spin uuid identity openmp futex)" "$good" \
	"check: lazy seeds, libuuid, OpenMP and the futex instructions of a library are deterministic"
matches "$(check vn-python 'run import os, time, random, logging; r = time.time(), time.monotonic_ns(), os.urandom(16)')" \
	"$good" "so are Python's imports"
matches "$(check vn-python 'real import os, time, random; r = time.time(), os.urandom(16)' 'real import bisect')" \
	"$good" "also where the leader decides the time"
matches "$(check vn-python 'real import time; r = [time.time() for _ in range(3000)]')" \
	"$good" "and decides it 3,000 times in one request"
for op in cpus file; do
	matches "$(check vn-lazy $op)" '^not deterministic.*between two hosts' "check finds a result that depends on: $op"
done

for i in 1 2 3; do start $i; done
declare -A before
use_libraries() { for op in jansson library once uuid; do once 1 "$1" $op; done >"$d/out"; }
for policy in active semi-active; do
	create_ready $policy vn-lazy.so policy $policy time-max 60000
	use_libraries $policy
	read_all $policy get >"$d/out"
	for i in 1 2 3; do wait_until 60 ctl $i vnode snapshot $policy >"$d/out"; done
	use_libraries $policy
	before[$policy]=$(read_all $policy get)
	matches "${before[$policy]}" '^[0-9]+$' "$policy: the replicas agree"
done
crash_nodes 1 2 3
for i in 1 2 3; do start $i; done
for policy in active semi-active; do
	is "$(read_all $policy get)" "${before[$policy]}" "$policy: the state is the same after a crash of all"
done
is "$(once 1 active identity) $(once 1 active openmp) $(once 1 active futex)" "65534 385 0" \
	"IDs are fixed, and OpenMP and futexes work under confinement"
is "$(sum_of active diverged) $(sum_of semi-active diverged)" "0 0" "no replica diverged"

ctl 1 -w 60000 vnode create stuck service vn-lazy.so time-max 500 members "$(address 1)" >"$d/out"
wait_until 60 open_session stuck
explains() { ! once 1 stuck "$1" >"$d/out" && grep -q "stuck: .*$2" "$d/1/log"; }
run_ok "the log names a call that blocks" wait_until 60 explains sleeps 'blocks in readv() in libc'
run_ok "and a thread that does not end" wait_until 60 explains pool 'outlives its request'
done_testing
