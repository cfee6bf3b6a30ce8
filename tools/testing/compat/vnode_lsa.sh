#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0
#
# The SQLite service executes requests of revision 3 as the release did, in a replay.
# Under the scheduler lsa, one more lock operation would make it hang.

. "$(dirname "$0")/lib/release.sh"

NET=171
. "$compat/lib/vnode.sh"

add_table() { once 1 db sql "CREATE TABLE t$1(v)"; }
# Revision 4 refuses this statement.
add_row() { once 1 db sql "INSERT INTO t1 SELECT $1 + 0 * count(*) FROM sqlite_stmt"; }
work() { add_table "$1" && add_row "$1"; }
rows() { read_all db query 'SELECT group_concat(v) FROM t1'; }

boot old 1 2 3
create_ready db vn-sqlite.so scheduler lsa
must "the release changes the schema and reads sqlite_stmt" work 1
must "and does so again" work 2

crash_nodes 1 2 3
boot new 1 2 3
is "$(rows)" 1,2 "new agents replay its log"
must "the group moves to revision 5" eventually at_revision 1 5
run_fail_with 'this table differs' "which refuses to store sqlite_stmt" add_row 9
# The leader serves reads outside the log. They must not change the locks of the next write.
for n in 3 4 5 6; do
	must "it changes the schema" add_table $n
	is "$(rows)" "$(seq -s, $((n - 1)))" "serves reads"
	must "and a write" once 1 db sql "INSERT INTO t1 VALUES($n)"
done

crash_nodes 1 2 3
boot new 1 2 3
is "$(rows)" 1,2,3,4,5,6 "the log replays across the change"
lacks "no replica diverged" 'service(: | does not run| died)|differs (between|from the log)' "$d"/?/log
done_testing
