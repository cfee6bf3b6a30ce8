#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
#
# Two hundred virtual nodes on three vnoded, as they are installed: they share their connections,
# and all go on when a machine dies. xosctl vnode monitor tells of it.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 16

NODES=3 NET=62
XOS_VNODE_BUILD=$XOS_TOP/build/release
groups=200
. "$(dirname "$0")/lib/vnode.sh"
# On a busy machine, 200 elections take longer than four default heartbeats and start each other again.
for i in 1 2 3; do
	printf 'groups-max = 256\nheartbeat-ms = 250\nreplace-after = 5\n' >>"$d/$i/conf"
	start $i
done

each() { # function
	local n
	for n in $(seq $groups); do "$1" "$n" || return 1; done
}
made() { create "v$1" vn-counter.so nowait; }
adds() { ctl 1 vnode call "v$1" add "$1" >"$d/out"; }
has_sum() { [ "$(ctl 2 vnode call "v$1" get)" = "$1 1" ]; }
all_led() { # seen at, not by
	ctl "$1" -j vnode show | jq_true --arg gone "$(address "$2"):7430" \
		"map(select(.host == \"ready\" and (.[\"leader-addr\"] // \$gone) != \$gone)) | length == $groups"
}
said() { grep -qE "$1" "$d/events"; }

run_ok "$groups virtual nodes are made" each made
run_ok "each gets a leader" wait_until 180 all_led 1 0
run_ok "and does a request" each adds
connections=$(ss -Htn state established src "$(address 1)" | wc -l)
holds "a vnoded has $connections connections for all of them" test "$connections" -ge 2 -a "$connections" -le 4
kib=$(awk '/^VmRSS/ { print $2 }' "/proc/${pids[1]}/status")
holds "and less than 2 MiB for each ($((kib / groups)) KiB)" test $((kib / groups)) -lt 2048

spawn "$bin/xosctl" -r "$d/1/run" vnode monitor >"$d/events" 2>&1
run_ok "monitor tells what there is" wait_until 30 said "^exists vnode v$groups leader .* host ready"
ctl 1 vnode policy v1 semi-active
run_ok "and what changes" wait_until 30 said '^change vnode v1 .* policy semi-active'
snapshot=$(ctl 2 -j vnode snapshot v2 | jq .snapshot)
holds "a snapshot is made on demand" test "$snapshot" -gt 0 -a "$snapshot" = "$(field 2 v2 snapshot)"

kill -KILL "${pids[3]}"
wait "${pids[3]}" 2>"$d/out"
run_ok "a machine that dies is suspected" wait_until 30 said "^change node $(address 3):7430 suspected"
run_ok "all have leaders without it" wait_until 180 all_led 2 3
run_ok "and their states" each has_sum
run_ok "later it has failed" wait_until 90 said "^change node $(address 3):7430 failed"
start 3
run_ok "it comes back with all replicas" wait_until 180 all_led 3 0
run_ok "which is told" wait_until 30 said "^change node $(address 3):7430 up"
ctl 1 vnode delete v1
run_ok "so is a virtual node that goes" wait_until 30 said '^destroy vnode v1$'
made 0
run_ok "and one that comes" wait_until 30 said '^create vnode v0 '
