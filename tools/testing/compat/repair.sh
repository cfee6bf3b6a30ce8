#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0
#
# The first upgraded node repairs a database and a snapshot of the release, from nodes that still run it.

. "$(dirname "$0")/lib/grid.sh"

value=needle$(printf %020000d 7)
db=$g/1/data/store.db
counted() { [ "$(ctl new 1 -j -s status | jq ".counters.$1")" -ge 1 ]; }
fails_to_start() { ! bounded "${build[new]}/bin/xosd" --config "$g/1/xosd.conf"; }

must "a grid of the release starts" grid_up old group-key
for key in a z; do ctl old 0 key put $key short; done
ctl old 0 key put filler "$(printf %040000d 7)"
must "it stores a long value" ctl old 0 key put k "$value"
must "which reaches the database" eventually grep -aqs needle "$db" "$db-wal"
must "node 1 stops" grid_stop TERM 1
cp -a "$g/1/data" snapshot
grep -abo needle "$db" | while IFS=: read -r at _; do
	printf XXXX | dd of="$db" bs=1 seek="$at" conv=notrunc status=none
done
must "upgraded, it finds damage" fails_to_start
must "and serves after the next start" grid_start new 1
must "having copied the lost range" counted ring_ranges_repaired

must "it stops again" grid_stop TERM 1
rm -r "$g/1/data"
mv snapshot "$g/1/data"
must "restored from the snapshot, it serves" grid_start new 1
must "having noticed the rollback" counted witness_rollbacks
must "and copied its arc" counted ring_claims_done
is "$(ctl new 1 key get k | cksum)" "$(cksum <<<"$value")" "the value is intact"

done_testing
