#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0
#
# A virtual node of a release without group secrets replays its log to the same state after an
# upgrade, and gets a secret.

. "$(dirname "$0")/lib/release.sh"

XOS_VNODE_SERVICES=$XOS_TMP/services
NET=76
. "$compat/lib/vnode.sh"
build_service vn-dice

# The sample is upgraded with the agents.
boot_all() { # version
	cp "${version[$1]}/lib/vn-sqlite.so" "$XOS_VNODE_SERVICES"
	boot "$1" 1 2 3
}
keyed() { [ "$(field "$1" "$2" keyed)" = true ]; }
draw_all() { # virtual node: print the sources whose values differ between replicas
	local source drawn

	for source in getrandom getentropy arc4random srand open fopen kept-fd kept-file; do
		drawn=$(once 1 "$1" draw $source) && [ -n "$drawn" ] &&
			[ "$(read_all "$1" last)" = "$drawn" ] || echo "$source"
	done
}
rows() { read_all db query 'SELECT group_concat(v) FROM t'; }

boot_all old
create_ready dice vn-dice.so
create_ready db vn-sqlite.so
prints_nothing "replicas of the release draw alike" draw_all dice
seed=$(read_all dice seed) last=$(read_all dice last)
matches "$seed" '^[0-9a-f]{16,}$' "also at the start of the service"
# The release keeps the first row of a request that fails, and a transaction across requests.
once 1 db sql 'CREATE TABLE t(v); INSERT INTO t VALUES(1); SELEC' >"$d/out"
once 1 db sql BEGIN >"$d/out"
once 1 db sql 'INSERT INTO t VALUES(2)' >"$d/out"

crash_nodes 1 2 3
boot_all new
is "$(read_all dice last) $(rows)" "$last 1,2" "new agents replay the log of the release"
for name in dice db; do
	run_ok "$name gets a secret" eventually keyed 3 $name
done
prints_nothing "and replicas still draw alike" draw_all dice
is "$(once 1 dice long)" "1048576 1048576 1048576" "/dev/urandom no longer ends"
run_fail_with 'syntax error' "a request is one transaction now" \
	once 1 db sql 'INSERT INTO t VALUES(9); SELEC'
is "$(rows)" 1,2 "whose rollback keeps what the open transaction had acknowledged"

last=$(read_all dice last)
run_ok "one replica makes a snapshot" eventually ctl 2 vnode snapshot dice
crash_nodes 1 2 3
boot_all new
is "$(read_all dice last) $(read_all dice seed) $(rows)" "$last $seed 1,2" \
	"the log replays across the change, and start() draws what it always did"
prints_nothing "the snapshot has the secret" draw_all dice
lacks "no replica ever diverged" 'service (does not run|died)|differs (between|from the log)' "$d"/?/log
done_testing
