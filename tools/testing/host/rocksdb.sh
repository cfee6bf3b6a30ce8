#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
#
# Nodes convert their databases to RocksDB while they serve. Afterwards they survive kills, repair
# damage, can be salvaged, and return the space of deleted keys.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/rocksdb.sh"

grid_built
keys=50000

ended() { [ "$(grid status | jq ".nodes[$1].pid")" = null ]; }
serves() { ctl "$1" -j ring show | jq_true '.complete and .count == 3 and all(.nodes[]; .leased)'; }
kill_all() { for node in 0 1 2; do grid kill $node; done; }
start_all() {
	for node in 0 1 2; do grid start $node >/dev/null; done
	wait_until 120 serves 0 && wait_until 120 serves 1 && wait_until 120 serves 2
}
all_converted() { converted 0 && converted 1 && converted 2; }
has_tables() { [ "$(tables_kib "$1")" -gt 4000 ]; }
shrunk() { [ "$(tables_kib "$1")" -lt 2000 ]; }
starts_in_vain() { may_exit grid start "$1" && wait_until 60 ended "$1"; }
repaired() { serves "$1" && [ "$(counter "$1" ring_ranges_repaired)" -ge 1 ]; }
collections() { printf '%s\n' 'HGETALL hash' 'LRANGE list 0 -1' 'ZRANGE sorted 0 -1' | redis "$1" | xargs; }

grid up 3 >/dev/null || bail "no grid"
printf '%s\n' 'HSET hash a 1' 'RPUSH list x y' 'ZADD sorted 2 b 1 c' | redis 0 >/dev/null
run_ok "a grid is filled" keys_set 0 first $keys
run_ok "its nodes convert their databases" wait_until 120 all_converted
run_ok "and log that" wait_until 30 logged 0 'the database uses RocksDB'
run_ok "it takes more keys" keys_set 1 second $keys
kill_all
run_ok "after a kill of all nodes it serves" start_all
is "$(keys_wrong 2 first $keys) $(keys_wrong 0 second $keys)" "0 0" "all values are right"
is "$(redis 1 dbsize) $(redis 1 --scan --pattern 'first:*' | sort -u | wc -l)" "$((2 * keys + 3)) $keys" \
	"the keys are counted and listed"
is "$(collections 1)" "a 1 x y c b" "the collections are whole"

run_ok "the rows reach table files" wait_until 60 has_tables 1
kill_all
run_ok "xosctl salvages the data directories" "$XOS_BIN/xosctl" salvage "$XOS_TMP/salvaged" "$g"/[01]/data
run_ok "with the last key" grep -aq "$(printf %0100d $keys)" "$XOS_TMP/salvaged"

# The log no longer has these rows.
mv "$g/0/data/store.db" "$XOS_TMP/store.db"
rmdir "$g/0/data/replicated"
run_ok "a node does not start without store.db" starts_in_vain 0
run_ok "and keeps the rows" has_tables 0
rm -f "$g"/0/data/store.db{-wal,-shm}
mv "$XOS_TMP/store.db" "$g/0/data/store.db"

run_ok "the grid starts again" start_all
grid kill 1
for table in "$g"/1/data/store.db.rocksdb/*.sst; do
	printf XXXX | dd of="$table" bs=1 seek=$(($(stat -c %s "$table") / 2)) conv=notrunc status=none
done
run_ok "a node does not start with a damaged table" starts_in_vain 1
run_ok "and logs why" logged 1 'the store is damaged: the next start repairs it'
grid start 1 >/dev/null
run_ok "it copies the lost ranges from the others" wait_until 240 repaired 1
run_ok "and keeps the damaged files" test -s "$g/1/data/damaged/store.db.rocksdb/CURRENT"
is "$(keys_wrong 1 second $keys)" 0 "the values are still right"

keys_delete 0 first $keys
keys_delete 2 second $keys
is "$(redis 0 dbsize)" 3 "the keys are deleted"
run_ok "the table files shrink" wait_until 240 shrunk 0
is "$(collections 0)" "a 1 x y c b" "the collections remain"
done_testing
