#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0+
# quick: last
#
# An upgraded node repairs a database and a snapshot of the release. With the last release, its peers
# are not upgraded yet.

. "$(dirname "$0")/lib/grid.sh"

value=needle$(printf %020000d 7)
db=$g/1/data/store.db

must "a grid of the release starts" grid_up old group-key
for key in a z; do eventually ctl old 0 key put $key short; done
eventually ctl old 0 key put filler "$(printf %040000d 7)"
must "it stores a long value" eventually ctl old 0 key put k "$value"
must "which reaches the database" eventually grep -aqs needle "$db" "$db-wal"
must "node 1 stops" grid_stop TERM 1
if ! release_is_last; then
	must "so do the others" grid_stop TERM 0 2
	for i in 0 2; do must "node $i is upgraded" grid new start $i; done
fi
cp -a "$g/1/data" snapshot
grep -abo needle "$db" | while IFS=: read -r at _; do
	printf XXXX | dd of="$db" bs=1 seek="$at" conv=notrunc status=none
done
run_fail_with damage "upgraded, it finds damage" bounded "${build[new]}/bin/xosd" --config "$g/1/xosd.conf"
must "and serves after the next start" grid_start new 1
must "having copied the lost range" counted new 1 ring_ranges_repaired

must "it stops again" grid_stop TERM 1
rm -r "$g/1/data"
mv snapshot "$g/1/data"
must "restored from the snapshot, it serves" grid_start new 1
must "having noticed the rollback" counted new 1 witness_rollbacks
must "and copied its arc" counted new 1 ring_claims_done
is "$(reply ctl new 1 key get k | cksum)" "$(cksum <<<"$value")" "the value is intact"

done_testing
