#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Random numbers in a service (lib/vn-dice.c) are equal on all replicas, never repeat, and depend
# on a secret of the group that survives restarts, snapshots and backups and is shown nowhere.

. "$(dirname "$0")/../selftests/xos/lib.sh"

XOS_VNODE_SERVICES=$XOS_TMP/services
NODES=3 NET=74 adds=0
. "$(dirname "$0")/lib/vnode.sh"
build_service vn-dice
for i in 1 2 3; do start $i; done

sources='getrandom getentropy arc4random srand open openat fopen fdopen kept-fd kept-file'
for policy in active semi-active hot; do
	create_ready $policy vn-dice.so policy $policy entropy fixed
	unequal=
	for source in $sources $sources; do
		drawn=$(once 1 $policy draw "$source")
		echo "$drawn" >>"$d/drawn"
		[ "$(ctl 2 vnode call $policy last)" = "$drawn" ] || unequal+=" $source"
	done
	run_ok "$policy: replicas draw the same numbers" test -z "$unequal"
	read_all $policy seed >"$d/seed.$policy"
done
is "$(cat "$d/drawn" "$d"/seed.* | grep -xE '[0-9a-f]{32}' | sort -u | wc -l)" 63 \
	"no value repeats, also not between the start() functions of different groups"
is "$(once 1 active long)" "1048576 1048576 1048576" "/dev/urandom does not end"

run_ok "one replica makes a snapshot" ctl 3 vnode snapshot active
drawn=$(once 1 active draw kept-file)
crash_nodes 1 2 3
for i in 1 2 3; do start $i; done
is "$(read_all active last) $(read_all active seed)" "$drawn $(cat "$d/seed.active")" \
	"replays from the log and from a snapshot draw the same"
is "$(($(sum_of active diverged) + $(sum_of semi-active diverged)))" 0 "no replica diverged"

backup() { ctl "$(await_leader active)" vnode backup active "$d/backup"; }
run_ok "a backup is made" wait_until 60 backup
is "$(stat -c %a "$d/backup")" 600 "that only its owner can read"
ctl 1 vnode delete active >"$d/out"
run_ok "it is restored" ctl 1 vnode restore active "$d/backup"
wait_until 60 read_into "$d/restored" 1 active seed
is "$(cat "$d/restored")" "$(cat "$d/seed.active")" "with the same secret"

# Find the secret in the backup: the 32 bytes from which the key stream of start() follows.
secret=$(python3 "$top/tools/testing/host/lib/vnode_secret.py" "$d/backup" "$(cat "$d/seed.active")")
matches "$secret" '^[0-9a-f]{64}$' "start() draws ChaCha20 output under HMAC-SHA256 of the secret"
for i in 1 2 3; do
	ctl $i -d -s -s vnode show
	ctl $i -j -s -s vnode counters
	ctl $i status
	cat "$d/$i/log"
done >"$d/shown"
od -An -v -tx1 "$d/shown" | tr -d ' \n' >"$d/shown.hex"
run_fail "the secret is in no log or status" grep -qi "${secret:0:16}" "$d/shown" "$d/shown.hex"
done_testing
