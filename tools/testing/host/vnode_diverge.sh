#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A replica that does something else than the leader is found and rebuilt (lib/vn-fickle.c).
# One that only began at another snapshot is not, under any scheduler.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 25

NODES=3 NET=61
XOS_VNODE_SERVICES=$XOS_TMP/services
. "$(dirname "$0")/lib/vnode.sh"
mkdir "$d/services"
cp "$build"/lib/vn-{bank,sqlite}.so "$d/services"
cc -Wall -shared -fPIC -I"$top/agents/libxos" -o "$d/services/vn-fickle.so" \
	"$top/tools/testing/host/lib/vn-fickle.c" || bail "the service cannot be built"
for i in 1 2 3; do
	# who leads shall not change by chance
	echo "heartbeat-ms = 250" >>"$d/$i/conf"
	start $i
done
create fickle vn-fickle.so >"$d/out"
run_ok "a virtual node gets a leader" wait_until 30 ready fickle
leader=$(await_leader fickle)
victim=$((leader % 3 + 1))

host_pid() { pgrep -P "$(pgrep -P "${pids[$victim]}")"; }
runs_after() { # so many divergences
	[ "$(field $victim fickle diverged) $(field $victim fickle host)" = "$1 ready" ]
}
goes_wrong() { # operation, how many there were then, state then
	ctl "$leader" vnode call fickle "$1" "$(host_pid)" >"$d/out"
	run_ok "$1: the replica is found, and runs again" wait_until 30 runs_after "$2"
	is "$(ctl $victim vnode call fickle get 0)" "$3" "with the state of the others"
}
wait_until 30 runs_after 0
goes_wrong reply 1 1
goes_wrong state 2 2
goes_wrong locks 3 2
is "$(counter $victim order_installed)" 3 "which came from the leader each time"
is "$(cat "$d"/?/log | grep -c 'differs from the log')" 3 "each was said, and by no other replica"
ctl 1 vnode delete fickle

# Requests at once, so that they overtake each other.
load() { # name, operation, argument with {} for a number
	seq 1 7 | sed 'p;p;p' | xargs -P 8 -I{} "$top/build/release/bin/xosctl" -r "$d/1/run" vnode call "$@" >"$d/out"
}
all_agree() { # name
	[ "$(for i in 1 2 3; do
		echo "$(field $i "$1" applied) $(field $i "$1" running) $(field $i "$1" host) $(field $i "$1" diverged)"
	done | sort -u | cut -d' ' -f2-)" = "0 ready 0" ]
}
loads() { # name, operation, argument
	load "$@" && ctl 2 vnode snapshot "$1" >"$d/out" && kill -KILL "$(host_pid)" && load "$@"
}
begins_later() { # service, scheduler, first request, further ones
	create "$2" "vn-$1.so" scheduler "$2" >"$d/out"
	wait_until 30 ready "$2"
	ctl 1 vnode call "$2" "${3%% *}" "${3#* }" >"$d/out"
	run_ok "$1 under $2: a host begins anew at a snapshot of its own" loads "$2" "${4%% *}" "${4#* }"
	run_ok "and all agree" wait_until 30 all_agree "$2"
	ctl 1 vnode delete "$2"
}
victim=2
for scheduler in sat mat lsa pds ord; do
	begins_later bank $scheduler 'set 0 100' 'move 0 {} 1'
done
for scheduler in seq sat mat; do
	begins_later sqlite $scheduler 'sql create table t (a, b)' 'sql insert into t values ({}, random())'
done
