#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.4.0
#
# Groups stay at revision 4 beside a replica of the release, and its log replays to the same state.
# At revision 5 its idempotency keys get a lifetime.

. "$(dirname "$0")/lib/release.sh"

NET=202
. "$compat/lib/vnode.sh"
for i in 1 2 3; do
	printf '%s\n' 'keys-max = 4' '[http]' "listen = $(address $i)" 'port = 7480' >>"$d/$i/conf"
done

post() { # path, key, body
	eventually curl -sf -m 60 -o body -H "Idempotency-Key: $2" -d "$3" "http://$(address 1):7480/$1" && cat body
}
others() { for n in 1 2 3 4 5; do post till/add "$1-$n" 0 >"$d/out"; done; }
insert() { post db/execute "$1" "[[\"INSERT INTO t VALUES(?)\", \"x'41'\"]]" >"$d/out"; }

boot old 1 2 3
create_ready till vn-counter.so
create_ready db vn-sqlite.so
post db/sql table 'CREATE TABLE t(v)' >"$d/out"
insert old
post till/add twice 100 >"$d/out"
others old
is "$(post till/add twice 100)" "200 7" "the release executes a request again after it has evicted the key"

crash_nodes 1 2
boot new 1 2
insert mixed
is "$(post till/add payment 1000)" "1200 8" "new agents serve beside the release"
holds "at revision 4" at_revision 1 4

crash_nodes 3
boot new 3
must "the groups move to revision 5" eventually at_revision 1 5
insert new
others new
is "$(post till/add payment 1000)" "1200 8" "a key from before outlasts the later ones"

crash_nodes 1 2 3
boot new 1 2 3
is "$(read_all till get)" "1200 13" "the log replays to the same sum"
is "$(read_all db query 'SELECT group_concat(typeof(v)) FROM t')" blob,blob,text \
	"and only the last string is stored as text"
lacks "no replica diverged" 'service(: | does not run| died)|differs (between|from the log)' "$d"/?/log
done_testing
