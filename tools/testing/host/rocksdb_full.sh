#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
#
# A node with RocksDB on a disk that fills up, with its own keys or with the files of another program.

if [ "$(id -u)" = 0 ] && [ -z "${XOS_OWN_MOUNTS:-}" ]; then
	XOS_OWN_MOUNTS=1 exec unshare --mount "$0"
fi

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/rocksdb.sh"

export XOS_BIN=$top/build/release/bin
disk=$XOS_TMP/disk
keys=30000
mkdir -p "$disk"
mount -t tmpfs -o size=900m tmpfs "$disk" 2>/dev/null || skip_all "mounting a tmpfs needs root"
# shellcheck disable=SC2016 # expanded at the end
at_exit 'grid kill 0; umount -l "$g/0/data" "$disk"'

value=$(head -c 60000 /dev/zero | tr '\0' v)
is_full() { ctl 0 status | grep 'the disk is full'; }
not_full() { ! is_full; }
restart() { grid kill 0 && grid start 0 >/dev/null && wait_until 120 ctl 0 key get short:1; }
# It writes until the node has refused a whole turn.
fill() {
	local n before
	before=$(redis 0 dbsize)
	for ((n = before - keys + 1; n <= before - keys + 500; n++)); do
		echo "SET long:$n $value"
	done | timeout 5 redis-cli -h "$(redis_host)" -p 8400 >/dev/null
	[ "$(redis 0 dbsize)" = "$before" ] && is_full
}
delete_long() { keys_delete 0 long 30000 && [ "$(redis 0 dbsize)" = $keys ]; }
busy() { [ "$(tables_kib 0)" -gt 100000 ]; }
shrunk() { [ "$(tables_kib 0)" -lt 30000 ]; }

grid up 1 --replicas 1 >/dev/null || bail "no grid"
grid kill 0
cp -a "$g/0/data" "$disk"
mount --bind "$disk/data" "$g/0/data"
grid start 0 >/dev/null
run_ok "a node serves" wait_until 60 ctl 0 key put short:1 1
run_ok "it is filled" keys_set 0 short $keys
run_ok "on a small disk it postpones the conversion" wait_until 60 logged 0 'postponed: it needs free disk space'
mount -o remount,size=1200m "$disk"
run_ok "on a larger one it converts" wait_until 120 converted 0

run_ok "its own keys fill the disk" wait_until 900 fill
run_ok "which hold more than half of it" test "$(tables_kib 0)" -gt 600000
run_ok "it restarts" restart
run_ok "and accepts deletes" wait_until 120 delete_long
run_ok "the table files shrink" wait_until 240 shrunk
run_ok "it has space again" wait_until 60 not_full

# The space runs out while RocksDB writes tables.
run_ok "it takes more keys" keys_set 0 more $keys
spawn redis-benchmark -h "$(redis_host)" -p 8400 -q -t set -n 100000000 -c 8 -P 16 -r 20000 -d 3000 >/dev/null 2>&1
load=$!
wait_until 60 busy
cat /dev/zero >"$disk/other" 2>/dev/null
run_ok "another program fills the disk" wait_until 60 is_full
sleep 5
kill "$load" 2>/dev/null
is "$(keys_wrong 0 more $keys)" 0 "the node serves reads"
rm "$disk/other"
run_ok "it recovers without a restart" wait_until 60 not_full
run_ok "and accepts writes" wait_until 60 keys_set 0 last $keys
run_fail "the store never failed" logged 0 'store failed'
cat /dev/zero >"$disk/other" 2>/dev/null
run_ok "it restarts on a disk without any space" restart
is "$(for set in short more last; do keys_wrong 0 $set $keys; done | xargs)" "0 0 0" "no key is lost"
done_testing
