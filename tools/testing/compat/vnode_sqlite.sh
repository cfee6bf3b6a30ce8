#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0
#
# A deployed SQLite service keeps the release's file under new agents, until it is upgraded as the
# upgrade guide says. The trial passes although the new file takes fewer locks.

. "$(dirname "$0")/lib/release.sh"

NET=174 XOS_VNODE_SERVICES=$XOS_TMP/services
. "$compat/lib/vnode.sh"
mkdir "$XOS_VNODE_SERVICES"
for v in old new; do cp "${version[$v]}/lib/vn-sqlite.so" "$XOS_VNODE_SERVICES/$v.so"; done

add_row() { once 1 "$1" sql "CREATE TABLE IF NOT EXISTS t(v); INSERT INTO t VALUES($2)"; }
schedulers=(sat lsa pds)

boot old 1 2 3
for s in "${schedulers[@]}"; do
	create_ready "$s" old.so scheduler "$s"
	must "$s: the release adds a row" add_row "$s" 1
done
crash_nodes 1 2 3
boot new 1 2 3
must "the groups move to revision 5" eventually at_revision 1 5
for s in "${schedulers[@]}"; do
	must "$s: the old file adds a row" add_row "$s" 2
	must "$s: and another" add_row "$s" 3
	matches "$(ctl 1 -w 120000 vnode upgrade "$s" new.so)" '^tried: [1-9].*all as before$' \
		"$s: the new file passes its trial"
	must "$s: and adds a row" add_row "$s" 4
done
crash_nodes 1 2 3
boot new 1 2 3
for s in "${schedulers[@]}"; do
	is "$(read_all "$s" query 'SELECT group_concat(v) FROM t')" 1,2,3,4 "$s: all rows survive a restart"
done
lacks "no replica diverged" 'service(: | does not run| died)|differs (between|from the log)' "$d"/?/log
done_testing
