#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0
#
# The directory records of release 0.1.0 are converted, after an upgrade and after a restore. They
# keep their content and their versions, enter all indexes, and count toward a quota.

. "$(dirname "$0")/lib/grid.sh"

records() { reply ctl new 0 -j dir query jobs "$1" | jq -c '.records[] | [.key, .provider, .version, .attributes]'; }
found() { test "$(ctl new 0 dir query jobs "$1" count)" = "complete, $2 found"; } # query, records
converted() { wait_until 300 counted new 0 directory_migrated "$1"; }             # records since the start

must "a grid of the release starts" grid old up 1 --replicas 1
must "it gets a namespace" eventually ctl old 0 dir namespace add jobs backend ring index n ttl 1h
must "and records" ctl old 0 -b - < <(seq -f 'dir provide jobs k%g n=1' 19)
must "one of which has an attribute named key" ctl old 0 dir provide jobs own key=other n=2
must "it writes a backup" ctl old 0 backup old.backup
must "it stops" grid_stop TERM 0
must "and is upgraded" grid_start new 0
records true >expected
is "$(wc -l <expected)" 20 "all records are there"

check() { # conversions so far
	must "the records are converted" converted "$1"
	records true >actual
	same_file expected actual "without a visible change"
	run_ok "their index is complete" found 'n == 1' 19
	run_ok "the attribute named key is found" found 'key == other' 1
	must "the namespace gets a quota" ctl new 0 dir namespace set jobs quota 21
	run_ok "which admits one more record" ctl new 0 dir provide jobs last n=3
	run_fail_with 'is full' "and no other" ctl new 0 dir provide jobs more n=3
	must "a converted record is withdrawn" ctl new 0 dir withdraw jobs own
	run_ok "which removes it from the indexes" found 'key == other or n == 2' 0
	run_ok "and from the count" ctl new 0 dir provide jobs more n=3
}

check 20
must "the backup of the release is restored" ctl new 0 restore old.backup replace
check 40
done_testing
