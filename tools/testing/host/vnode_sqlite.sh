#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The SQLite sample: a request is one transaction, leaves nothing in the connection, and a query
# changes nothing.

. "$(dirname "$0")/../selftests/xos/lib.sh"

NODES=3 NET=75 adds=0
. "$(dirname "$0")/lib/vnode.sh"
for i in 1 2 3; do echo "heartbeat-ms = 250" >>"$d/$i/conf"; done
printf '%s\n' '[http]' "listen = $(address 1)" 'port = 7480' >>"$d/1/conf"
for i in 1 2 3; do start $i; done
create_ready db vn-sqlite.so time-max 60000 config foreign_keys=on
sql() { once 1 db sql "$1"; }
rows() { read_all db query 'SELECT group_concat(v) FROM t'; }
restart_from_snapshots() {
	for i in 1 2 3; do ctl $i vnode snapshot db || return 1; done
	crash_nodes 1 2 3
	for i in 1 2 3; do start $i; done
}

holds "an empty database is restored from its snapshot" restart_from_snapshots
run_ok "and can be written" sql 'CREATE TABLE t(v UNIQUE); CREATE TABLE child(v REFERENCES t(v))'
run_ok "a request may contain a transaction" sql 'BEGIN; INSERT INTO t VALUES(1); COMMIT'
run_ok "or roll one back" sql 'INSERT INTO t VALUES(2); BEGIN; INSERT INTO t VALUES(9); ROLLBACK'
run_ok "or a savepoint" sql 'SAVEPOINT s; SAVEPOINT inner_s; INSERT INTO t VALUES(3); RELEASE s'

while IFS='|' read -r why statement; do
	run_fail_with "$why" "refused as a whole: $statement" sql "INSERT INTO t VALUES(9); $statement"
done <<-'SQL'
	syntax error|SELEC 1
	UNIQUE|INSERT OR FAIL INTO t VALUES(8), (1)
	UNIQUE|INSERT OR ROLLBACK INTO t VALUES(1)
	syntax error|BEGIN; INSERT INTO t VALUES(8); COMMIT; SELEC 1
	parameter has no value|INSERT INTO t VALUES(?)
	BEGIN without COMMIT|BEGIN IMMEDIATE
	SAVEPOINT without RELEASE|SAVEPOINT s
	SAVEPOINT without RELEASE|SAVEPOINT s; RELEASE s; SAVEPOINT 'a"b'; ROLLBACK TO 'a"b'
	no transaction is active|COMMIT
	no transaction is active|ROLLBACK
	no such savepoint|ROLLBACK TO s
	FOREIGN KEY|INSERT INTO child VALUES(7)
	FOREIGN KEY|PRAGMA defer_foreign_keys=ON; INSERT INTO child VALUES(7)
	syntax error|PRAGMA foreign_keys=OFF; SELEC 1
	PRAGMA is not supported|PRAGMA query_only=ON
	PRAGMA is not supported|PRAGMA case_sensitive_like=ON
	ATTACH|ATTACH ':memory:' AS other
	differs between|INSERT INTO t SELECT 100 + count(*) FROM sqlite_stmt
	differs between|CREATE VIEW x AS SELECT * FROM pragma_data_version; SELECT * FROM x
	temporary|CREATE TEMP TABLE x(v)
	temporary|CREATE TABLE temp.x(v)
	temporary|CREATE TEMP VIEW x AS SELECT 1
	temporary|CREATE TEMP TRIGGER x AFTER INSERT ON t BEGIN DELETE FROM t; END
	temporary|CREATE VIRTUAL TABLE temp.x USING fts5(v)
SQL
is "$(rows)" 1,2,3 "none of them left or removed a row"
run_fail_with '"error":"UNIQUE' "a statement of 'execute' that fails is an error of the call" \
	ctl 1 vnode call db execute '["SELECT 1", "INSERT INTO t VALUES(1)"]'
run_ok "the requests take few enough locks for advice" ctl 1 vnode advise db

follower=$(($(await_leader db) % 3 + 1))
for statement in BEGIN 'SAVEPOINT s' ROLLBACK 'PRAGMA foreign_keys=OFF' 'PRAGMA user_version=9' \
	'PRAGMA query_only=ON' "ATTACH ':memory:' AS other" 'CREATE TEMP TABLE x(v)' VACUUM \
	'DELETE FROM t RETURNING v' 'SELECT 1; DELETE FROM t'; do
	run_fail_with 'Read-only' "no query: $statement" ctl $follower vnode call db query "$statement"
done

counts='SELECT last_insert_rowid(), changes(), total_changes()'
is "$(sql "INSERT INTO t VALUES(4); $counts")" $'4\t1\t1' "a request sees its own row ID and changes"
is "$(sql "$counts") $(read_all db query "$counts")" $'0\t0\t0 0\t0\t0' "and no other request's"
run_ok "settings of the database are allowed" sql 'PRAGMA foreign_keys=ON; PRAGMA user_version=5'
run_ok "so are schema changes and virtual tables" \
	sql "ALTER TABLE child RENAME TO c; CREATE VIRTUAL TABLE f USING fts5(v); INSERT INTO f VALUES('a b')"
run_ok "and VACUUM" sql VACUUM
is "$(sql 'PRAGMA foreign_keys=OFF; BEGIN; PRAGMA foreign_keys; COMMIT') $(sql 'PRAGMA foreign_keys')" "0 1" \
	"a script turns foreign keys off only for itself"
ctl 1 vnode call db execute '["PRAGMA foreign_keys=OFF", "DROP TABLE nosuch"]' &>"$d/out"
is "$(sql 'PRAGMA foreign_keys')" 1 "also one that fails"

holds "all replicas restart from snapshots" restart_from_snapshots
is "$(rows) $(read_all db query 'PRAGMA user_version') $(read_all db query "SELECT v FROM f('b')")" \
	"1,2,3,4 5 a b" "the data is there"
is "$(ctl 1 vnode show db | grep -Eo 'host ready|random bytes')" "host ready" "a restore draws no random bytes"
run_fail_with 'FOREIGN KEY' "foreign keys are still enforced" sql 'INSERT INTO c VALUES(7)'

web() { # path, curl's arguments...: the body
	curl -s -m 120 --retry 20 --retry-delay 1 -o "$d/body" -H "Idempotency-Key: $SRANDOM" \
		"http://$(address 1):7480/db/$1" "${@:2}" && cat "$d/body"
}
is "$(web execute -d '["CREATE TABLE j(a TEXT UNIQUE, b)", ["INSERT INTO j VALUES(?, ?)", "é\"\n", null],
	["INSERT INTO j VALUES(:a, :b)", {"a": "blob", "b": [0, 255]}], ["INSERT INTO j VALUES(?, ?)", "blob", 1],
	["INSERT INTO j VALUES(?, ?)", "real", 0.1], ["INSERT INTO j VALUES(?, ?)", "few"]]' |
	jq -c '[.results[] | .last_insert_id // .error]')" \
	'[0,1,2,"UNIQUE constraint failed: j.a",3,"the number of parameters does not match the statement"]' \
	"each statement with parameters has its own result"
is "$(web query -G --data-urlencode 'q=SELECT * FROM j WHERE 1 & 1')" \
	'{"results":[{"columns":["a","b"],"types":["text",""],"values":[["é\"\n",null],["blob","AP8="],["real",0.1]]}]}' \
	"rows come as JSON, with NULL and blobs"
is "$(web 'query?associative&blob_array' -d "[[\"SELECT ? AS x\", [202, 254]]]" | jq -c '.results[0].rows')" \
	'[{"x":[202,254]}]' "or as objects"
is "$(web query -d "[[\"SELECT typeof(?1), ?1\", \"x'41'\"]]" | jq -c '.results[0].values')" \
	"[[\"text\",\"x'41'\"]]" "a string that resembles a blob literal is text"
is "$(web query -d "SELECT 'a' || char(9, 10, 13, 92, 0, 27) || 'é', NULL, 'NULL', '', x'41ff', x'', 1.5")" \
	"$(printf '%s\t' 'a\t\n\r\\\x00\x1bé' NULL '\x4eULL' '' 'A\xff' '')1.5" "no value poses as a column, a row or NULL"
is "$(sql 'SELECT 1799519141.801408, 0.1 + 0.2, 0.1, 2.0, -9e999')" \
	$'1799519141.801408\t0.30000000000000004\t0.1\t2.0\t-9e999' "reals in plain rows are exact"

sql 'CREATE TABLE a(v CHECK(v > 0))' >"$d/out"
add='"INSERT INTO a VALUES(1)"' bad='"INSERT INTO a VALUES(0)"'
while IFS='|' read -r expected list; do
	for operation in execute request; do
		errors=$(web $operation -d "[$list]" | jq '[.results[].error | values] | length')
		is "$errors $(sql 'SELECT count(*) FROM a; DELETE FROM a')" "$expected" "$operation: errors and rows of $list"
	done
done <<-SQL
	0 2|"BEGIN", $add, $add, "COMMIT"
	3 0|"BEGIN", $add, $bad, $add, "COMMIT"
	4 0|"BEGIN", $add, "COMMIT", $bad
	3 0|"BEGIN", $add, $bad, "ROLLBACK"
	0 0|"BEGIN", $add, "ROLLBACK"
	3 0|$add, ["/* ; */ -- ;\\n begin immediate"], $add
	1 0|"START TRANSACTION", $add, "END"
	3 0|"SELECT ';'; BEGIN", $add, $bad
	3 0|"SAVEPOINT s", $add, $bad, "RELEASE s"
	0 1|"SAVEPOINT s", $add, "ROLLBACK TO s", $add, "RELEASE s"
	2 0|"SAVEPOINT s", $add
	1 0|["INSERT INTO a VALUES(:v)", {"v": 1}, {"v": 2}]
	1 2|$add, $bad, "BEGIN; SAVEPOINT s; ROLLBACK TO s; INSERT INTO a VALUES(1); COMMIT"
	1 1|$add, $bad, "SELECT '; BEGIN' AS [; END]; SAVEPOINT s; RELEASE s -- ; BEGIN"
	1 1|$add, $bad, "SAVEPOINT a; SAVEPOINT b; RELEASE SAVEPOINT [A]"
	1 1|$add, $bad, "CREATE TRIGGER x AFTER INSERT ON a BEGIN SELECT 1; END; DROP TRIGGER x"
SQL
is "$(web execute -d "[\"BEGIN\", $add, \"COMMIT\", $bad]" | jq -r '[.results[].error] | join("|")')" \
	"rolled back, because statement 4 failed: CHECK constraint failed: v > 0|rolled back|rolled back|CHECK constraint failed: v > 0" \
	"a COMMIT that is undone is reported as such"
is "$(web query -d "[\"SELECT CAST(x'e9' AS TEXT), '6Q=='\"]" | jq -c '.results[0].values')" '[[{"base64":"6Q=="},"6Q=="]]' \
	"text that is not UTF-8 differs from other text"
printf 'CREATE VIEW latin AS SELECT 1 AS caf\xe9' | web sql --data-binary @- >"$d/out"
is "$(web query -d '["SELECT * FROM latin"]' | jq -r '.results[0].columns[0]')" 'caf\xe9' "such a name is escaped"
is "$(web request -H 'Content-Type: text/plain' -d 'SELECT 7' | jq -c '.results[0].values')" '[[7]]' \
	"a plain text body is one statement"
for operation in query request; do
	is "$(web $operation -d $'\xef\xbb\xbf["SELECT 7"]\r\n' | jq -c '.results[0].values')" '[[7]]' \
		"$operation: JSON may begin with a byte order mark"
done
is "$(web query -w '%{http_code} ' -d 'SELECT 1; SELECT 2' | cut -d' ' -f1)" 400 "a query of two statements is the client's error"
matches "$(web 'request?timings&transaction' -d '["DELETE FROM j", "SELEC 1"]' | jq -c '.results[0]')" '^."error":"rolled back[^}]*.$' \
	"a transaction that fails reports no changed rows"
matches "$(web 'request?transactoin=true' -d '["DELETE FROM j", "SELEC 1"]')" "unknown parameter 'transactoin'" \
	"a misspelt parameter is refused"
is "$(web query -d '["DELETE FROM j", "SELECT count(*) FROM j"]' | jq -c '[.results[] | .values // (.error | type)]')" \
	'["string",[[3]]]' "a transaction that fails, and a query, change nothing"

{
	echo 'PRAGMA foreign_keys=OFF; BEGIN TRANSACTION; CREATE TABLE big(v REFERENCES t(v));'
	seq -f "INSERT INTO big VALUES('%02000.0f');" 1500
	echo 'COMMIT;'
} >"$d/dump"
is "$(web load --data-binary "@$d/dump")$(web query -d 'SELECT count(*) FROM big')" 1500 "a dump of 3 MB is loaded"
is "$(read_all db query 'PRAGMA foreign_keys')" 1 "and leaves the settings as they were"
is "$(web query -d 'SELECT count(*) FROM (SELECT DISTINCT v || rowid FROM big)')" 1500 "a query needs no temporary file"
run_ok "nor does an index that is larger than the cache" sql 'CREATE INDEX big_v ON big(v)'
run_ok "nor VACUUM" sql VACUUM
sql 'DROP TABLE big; PRAGMA foreign_keys=OFF; PRAGMA recursive_triggers=ON' >"$d/out"
sql VACUUM >"$d/out"
web backup >"$d/file"
run_ok "xosctl adds nothing to a binary reply" cmp "$d/file" <(ctl 1 vnode call db backup)
sql 'DELETE FROM j' >"$d/out"
is "$(web load --data-binary "@$d/file")$(web query -d 'SELECT count(*) FROM j')" 3 "a database file is saved and loaded"
page=$(web query -d "SELECT rootpage - 1 FROM sqlite_schema WHERE name = 'j'")
dd if=/dev/zero of="$d/file" bs=4096 seek="$page" count=1 conv=notrunc status=none
matches "$(web load --data-binary "@$d/file") $(web query -d 'SELECT count(*) FROM j')" 'malformed 3$' \
	"a file with a damaged page replaces nothing"
holds "all replicas restart again" restart_from_snapshots
is "$(read_all db query 'PRAGMA foreign_keys') $(read_all db query 'PRAGMA recursive_triggers')" "0 1" \
	"settings that a request has changed survive"

# The first execution has a used connection, and the replay a new one.
sql "CREATE TABLE p(a, b); CREATE INDEX pa ON p(a); CREATE INDEX pb ON p(b); CREATE TABLE seen(v);
	INSERT INTO p VALUES(1, 3), (2, 2), (3, 1); ANALYZE p" >"$d/out"
sql "UPDATE sqlite_stat1 SET stat = '3 1 unordered' WHERE idx = 'pb'" >"$d/out"
sql "INSERT INTO f VALUES('c'); SELECT * FROM f" >"$d/out"
for i in 1 2 3; do ctl $i vnode snapshot db >"$d/out"; done
for statement in 'SELECT count(*) FROM sqlite_stmt' 'PRAGMA data_version' 'EXPLAIN SELECT * FROM f' 'SELECT f FROM f' \
	'INSERT INTO seen SELECT a FROM p WHERE a > 0 AND b > 0' 'INSERT INTO seen SELECT name FROM pragma_table_list' \
	'INSERT INTO seen SELECT sum(unused) FROM dbstat' ANALYZE; do
	web request -d "[\"$statement\"]" >"$d/out"
done
seen=$(read_all db query 'SELECT group_concat(v) FROM seen')
crash_nodes 1 2 3
for i in 1 2 3; do start $i; done
is "$(read_all db query 'SELECT group_concat(v) FROM seen')" "${seen:-rows}" "statements that see the connection are replayed"

# A replay starts with empty caches, so SQLite itself would lock more often than it did at first.
sql "CREATE TABLE r(id INTEGER PRIMARY KEY AUTOINCREMENT, v); CREATE INDEX rv ON r(v);
	CREATE TRIGGER rf AFTER INSERT ON r BEGIN INSERT INTO f VALUES(hex(randomblob(4))); END" >"$d/out"
add_rows() { for _ in 1 2 3 4 5; do sql 'INSERT INTO r(v) VALUES(random())' || return; done; }
for scheduler in lsa pds; do
	add_rows >"$d/out"
	for i in 1 2 3; do ctl $i vnode snapshot db >"$d/out"; done
	holds "the scheduler changes to $scheduler" wait_until 60 ctl 1 vnode scheduler db $scheduler
	holds "$scheduler: rows are added" add_rows
	seen=$(read_all db query 'SELECT group_concat(v) FROM r')
	crash_nodes 1 2 3
	for i in 1 2 3; do start $i; done
	is "$(read_all db query 'SELECT group_concat(v) FROM r')" "${seen:-rows}" "$scheduler: and replayed"
done

compared() { sql 'INSERT INTO t VALUES(random())' && [ $(($(counter 1 states_compared) + $(counter 2 states_compared))) -gt 0 ]; }
run_ok "replicas compare their databases" wait_until 120 compared
is "$(sum_of db diverged)" 0 "no replica diverged"

matches "$(web load -d "PRAGMA writable_schema=ON; UPDATE sqlite_schema SET sql = 'CREATE TABLE r(' WHERE name = 'r'")" \
	'malformed database schema' "a dump that damages the schema is refused"
is "$(web load -d "CREATE TABLE 'g_stat'(id INTEGER PRIMARY KEY, value BLOB); PRAGMA writable_schema=ON;
	INSERT INTO sqlite_schema VALUES('table', 'g', 'g', 0, 'CREATE VIRTUAL TABLE g USING fts4(v)');
	PRAGMA writable_schema=OFF; INSERT INTO f VALUES('loaded'); SELECT 1")" 1 "one that adds a virtual table that way is loaded"
holds "and snapshots still work" restart_from_snapshots
is "$(read_all db query "SELECT count(*), f.v FROM r, f('loaded')")" $'20\tloaded' "with all rows"

python3 -c 'import sqlite3, sys
sqlite3.connect(sys.argv[1]).executescript("PRAGMA encoding=UTF16le; CREATE TABLE u AS SELECT 16")' "$d/utf16"
matches "$(web load --data-binary "@$d/utf16")" 'another text encoding' "a file in UTF-16 does not replace tables in UTF-8"
python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).execute("CREATE TABLE u AS SELECT 8")' "$d/utf8"
matches "$(head -c -1 "$d/utf8" | web load --data-binary @-)" truncated "nor does a file that lacks its last byte"
matches "$(printf 'DROP TABLE r;\0SELECT 1' | web load --data-binary @-)" 'NUL byte' "a dump with a NUL inside is refused"
matches "$(web load -d 'BEGIN; CREATE TABLE half(a); ROLLBACK; -- due to errors')" 'ends with ROLLBACK' "the dump of a damaged database is refused"
matches "$(head -c 4096 /dev/zero | web load --data-binary @-)" 'NUL byte' "and so is a zeroed file"
matches "$(web execute -d '["DELETE FROM r\u0000 WHERE 0"]')" 'NUL byte' "and an escaped NUL in a statement"
is "$(printf 'SELECT 1\0\0' | web sql --data-binary @-)" 1 "but NULs may end a statement"
is "$(read_all db query 'SELECT count(*) FROM r')" 20 "the tables remain"
ctl 1 vnode delete db >"$d/out"
create_ready db vn-sqlite.so time-max 60000
matches "$(head -c 4096 "$d/utf16" | web load --data-binary @-)" malformed "a file without its last page is refused"
is "$(read_all db query 'PRAGMA encoding')" UTF-8 "and changes no encoding"
web load --data-binary "@$d/utf16" >"$d/out"
holds "a new database takes that file" restart_from_snapshots
is "$(read_all db query 'SELECT * FROM u')" 16 "and keeps it"
is "$(web query -d '["SELECT name FROM sqlite_schema", "SELECT char(97, 233, 98)"]' | jq -c '[.results[].values[][]]')" '["u","aéb"]' \
	"its text is UTF-8 in JSON"

# Under hot, followers start the service again, and SQLite creates a mutex only at its first start.
ctl 1 vnode delete db >"$d/out"
create_ready db vn-sqlite.so time-max 60000 scheduler lsa policy hot
sql 'CREATE TABLE r(v)' >"$d/out"
holds "the policy changes from hot to active" wait_until 60 ctl 1 vnode policy db active
add_rows >"$d/out"
is "$(read_all db query 'SELECT count(*) FROM r')" 5 "rows are added under lsa"
all_finished() { [ "$(sum_of db running)" = 0 ]; }
holds "followers finish these requests" wait_until 60 all_finished
crash_nodes 1 2 3
for i in 1 2 3; do start $i; done
is "$(read_all db query 'SELECT count(*) FROM r')" 5 "and so does a replay of them"

sql 'INSERT INTO r VALUES(zeroblob(5000000))' >"$d/out"
wait_until 60 ctl 1 vnode policy db hot
run_fail "under hot, a large database cannot be written" sql 'DELETE FROM r'
holds "the log names the limit" grep -q 'state has more than 4 MiB, the limit of the policy hot' "$d"/[123]/log
wait_until 60 ctl 1 vnode policy db active
holds "another policy can write it" sql 'DELETE FROM r'
done_testing
