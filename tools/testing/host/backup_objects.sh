#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# Backup, restore and salvage work on whole objects, include permissions, namespaces and topics,
# and report what they lack.

. "$(dirname "$0")/lib/grid.sh"

plan 76

grid_built
d=$XOS_TMP
redis() { # node, command
	timeout 60 redis-cli -h "$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf")" \
		-p $((8400 + $1)) "${@:2}"
}
objects() {
	printf '%s\n' 'get u:k' 'hgetall u:h' 'lrange u:l 0 -1' 'smembers u:s' 'lrange u:big 0 -1' \
		'hgetall u:ttl' | redis 0 | xargs
}
elements() { ctl 0 key range prefix '\xffe' | wc -l; }
messages() { timeout 60 "$XOS_BIN/xosctl" -r "$g/0/run" topic subscribe "$@" | xargs; }
# Run xosctl under strace, where LeakSanitizer does not work.
traced() { # strace options, "--", arguments
	local options=()
	while [ "$1" != -- ]; do options+=("$1") && shift; done
	ASAN_OPTIONS=detect_leaks=0 strace -o "$d/trace" "${options[@]}" \
		"$XOS_BIN/xosctl" -r "$g/0/run" "${@:2}"
}

run_ok "a grid comes up" grid up 1 --replicas 1
{
	printf '%s\n' 'set u:k v' 'hset u:h a 1 b 2' 'rpush u:l b c' 'lpush u:l a' 'sadd u:s x y' \
		'hset u:ttl f v' 'expire u:ttl 100000' 'hset other f v' 'set secret s3'
	seq 300 | xargs -n 100 echo rpush u:big
} | redis 0 >"$d/out"
before=$(objects)

# --- a prefix ---------------------------------------------------------------------------------
is "$(ctl 0 backup "$d/prefix" prefix u:)" "314 items, all as they were at one moment" \
	"a prefix backup has the elements of its own collections"
redis 0 del u:k u:h u:l u:s u:big u:ttl >"$d/out"
run_ok "it restores right after the keys were deleted" ctl 0 restore "$d/prefix"
is "$(objects)" "$before" "with all elements"
matches "$(redis 0 ttl u:ttl)" '^(99[0-9]{3}|100000)$' "and the expiry time"

printf '%s\n' 'hdel u:h a' 'hset u:h c 3' 'lpop u:l' 'set u:s string' 'del u:k' 'sadd u:k m' \
	'sadd u:new m' 'hset other g w' | redis 0 >"$d/out"
ctl 0 backup "$d/changed" >"$d/out"
changed=$(objects)
run_ok "replace overwrites collections and other types" ctl 0 restore "$d/prefix" replace
is "$(objects) $(redis 0 exists u:new)" "$before 0" "exactly"
run_ok "a prefix of a full backup restores" ctl 0 restore "$d/changed" prefix u: replace
is "$(objects) $(redis 0 hlen other)" "$changed 2" "whole objects too, and nothing else"

# --- databases, flushes and idempotency IDs ---------------------------------------------------
printf '%s\n' 'select 15' 'set d:k saved' 'hset d:h f v' 'set outside saved' | redis 0 >"$d/out"
ctl 0 backup "$d/databases" prefix d: >"$d/out"
redis 0 -n 15 del d:h >"$d/out"
redis 0 -n 15 mset d:k changed d:new v outside changed >"$d/out"
run_fail_with 'there are keys already' "a restore of a prefix checks every database" ctl 0 restore "$d/databases"
ctl 0 restore "$d/databases" replace >"$d/out" 2>&1
is "$(printf '%s\n' 'select 15' 'mget d:k d:new outside' 'hget d:h f' 'flushdb' | redis 0 | xargs)" "OK saved changed v OK" \
	"a prefix covers every database"

{
	echo 'hset f:z a 1 b 2'
	seq -f 'f:%g v' 20000 | xargs -n 400 echo mset
	printf '%s\n' 'flushdb async' 'set f:later v'
} | redis 0 -n 2 >"$d/out"
ctl 0 backup "$d/unpaid" >"$d/out" 2>&1 &
is "$(ctl 0 -j backup "$d/flushed" prefix f: | jq .items)" 1 "a backup of a prefix omits the keys of an asynchronous flush"
wait $!
pay() { ctl 0 txn run id "$1" - <<<'add account 5' | tail -n 1 | cut -f 1; }
pay first >"$d/out"
ctl 0 backup "$d/paid" >"$d/out" 2>&1
pay second >"$d/out"
ctl 0 restore "$d/unpaid" replace >"$d/out" 2>&1
is "$(redis 0 -n 2 dbsize)" 1 "so does a full one"
is "$(pay second) $(ctl 0 key get account)" "committed 5" "a transaction that a restore has undone runs again"
ctl 0 restore "$d/paid" replace >"$d/out" 2>&1
is "$(pay first) $(ctl 0 key get account)" "committed before 5" "one that a restore has brought back does not"
redis 0 -n 2 flushdb >"$d/out"
redis 0 del account >"$d/out"

# --- an interrupted restore -------------------------------------------------------------------
redis 0 rpush u:big extra >"$d/out"
big=$(redis 0 lrange u:big 0 -1 | xargs)
interrupted() {
	local n
	for n in $(seq 4 20); do
		traced -e trace=sendto -e "inject=sendto:signal=KILL:when=$n" -- \
			restore "$d/prefix" prefix u:big replace
		[ -z "$(ctl 0 key range prefix '\xffrestore/')" ] || return 0
	done
	return 1
}
run_ok "a restore is killed inside a large list" interrupted
is "$(redis 0 lrange u:big 0 -1 | xargs)" "$big" "the previous list is still whole"
run_ok "the restore runs again" ctl 0 restore "$d/prefix" replace
is "$(objects)$(ctl 0 key range prefix '\xffrestore/')" "$before" "and completes"
ctl 0 key put '\xffe-a-binary-key-of-a-client' v
ctl 0 restore "$d/changed" replace >"$d/out"
is "$(elements)" 309 "a full replace leaves no element of the previous collections"

# --- a list with gaps in its indexes ----------------------------------------------------------
{
	seq 1000 | xargs -n 100 echo rpush gaps
	printf '%s\n' 'lrem gaps 1 400' 'linsert gaps before 700 new'
} | redis 0 >"$d/out"
run_ok "a strict backup takes a list with gaps" ctl 0 backup "$d/gaps" strict prefix gaps
run_ok "and restores it" ctl 0 restore "$d/gaps" replace
is "$(redis 0 lrange gaps 0 -1 | xargs)" "$(seq 1000 | sed '400d; 700i new' | xargs)" "in order"
redis 0 del gaps >"$d/out"

# --- what 'replace' names ---------------------------------------------------------------------
{
	seq -f 'hset n:h%g f v' 25
	printf '%s\n' 'rpush n:l a b' 'sadd n:s a' 'xadd n:x 1 f v' "zadd n:z $(seq -s ' ' 600)"
} | redis 0 >"$d/out"
ctl 0 backup "$d/names" prefix n: >"$d/out"
{
	seq -f 'del n:h%g' 21
	printf '%s\n' 'hset n:h25 f w' 'lpop n:l' 'lpush n:l a' 'rpush n:l c' 'rpop n:l' 'zincrby n:z 1 2' 'set n:zzz precious'
} | redis 0 >"$d/out"
is "$(ctl 0 restore "$d/names" replace dry-run | grep -v ^add | sed 's/.*; //' | xargs)" \
	'change key n:h25 change key n:z remove key n:zzz 24 differ' "a dry run names only the collections that differ"
matches "$(ctl 0 restore "$d/names" replace 2>&1 | grep -v 'add key' | tr '\n' ' ')" \
	'^xosctl: remove key n:zzz xosctl: add 1 more keys.* overwrite 8 collections' "no other change hides a removal"
redis 0 set n:zzz precious >"$d/out"
matches "$(ctl 0 -d restore "$d/names" replace 2>&1 | tr '\n' ' ')" '^xosctl: remove key n:zzz xosctl: overwrite key n:h1 ' \
	"-d names overwritten keys last"
# Fail one request after the other, until the first one that writes.
restore_failing() {
	local n
	for n in $(seq 4 40); do
		traced -e trace=sendto -e "inject=sendto:error=EPERM:when=$n" -- \
			restore "$d/names" replace 2>&1 | tr '\n' ' ' | grep 'is incomplete' && return
	done
}
seq -f 'set n:a%g v' 30 | redis 0 >"$d/out"
matches "$(restore_failing)" 'remove 10 more keys' "a restore that fails counts the changes that it did not name"
redis 0 keys 'n:*' | xargs echo del | redis 0 >"$d/out"

# --- a damaged collection ---------------------------------------------------------------------
ctl 0 key put 'bad' '\xf5xR\x01\x02\x00\x00\x00\x00\x00\x00\x00\x00IIIIIIIIIIIIIIII\x00\x00\x00\x00\x00\x00\x00\x02\x00\x00\x00\x00\x00\x00\x00\x00' stored
ctl 0 key put '\xffeIIIIIIIIIIIIIIIIf' v
matches "$(redis 0 hgetall bad)" 'ERR the key is damaged' "reading a damaged hash gives an error"
run_fail_with "the hash 'bad' is incomplete" "a backup names it" ctl 0 backup "$d/bad"
run_fail_with "was not written" "a strict one is not kept" ctl 0 backup "$d/none" strict
run_fail_with "the hash 'bad' is incomplete" "verify names it" ctl 0 backup verify "$d/bad"
is "$(redis 0 del bad)" 1 "it can be deleted"
run_fail_with "nothing was restored" "restore refuses it" ctl 0 restore "$d/bad" replace
run_ok "but not the other keys" ctl 0 restore "$d/bad" prefix u: replace
run_ok "'partial' accepts it" ctl 0 restore "$d/bad" prefix bad partial
is "$(redis 0 hgetall bad | xargs)" "f v" "with the fields that are left"

# --- the file ---------------------------------------------------------------------------------
traced -y -e trace=fsync,rename,renameat,renameat2 -- backup "$d/synced" prefix u: >"$d/out"
matches "$(tr '\n' ' ' <"$d/trace")" "fsync.[0-9]+<$d/synced.part>.* rename.* fsync.[0-9]+<$d>" \
	"the file is synced before the rename, its directory after"
cp "$d/prefix" "$d/later"
printf '\x06' | dd of="$d/later" bs=1 seek=11 conv=notrunc status=none
run_fail_with "format version 6.*later release" "a later format is refused" ctl 0 restore "$d/later"
head -c -1 "$d/prefix" >"$d/short"
run_fail_with "not a whole backup" "verify refuses a truncated file" ctl 0 backup verify "$d/short"
run_fail_with 'has no file "keys"' "and a directory without a backup" ctl 0 backup verify "$d"

# --- permissions, namespaces, topics ----------------------------------------------------------
ctl 0 key put '\xffe-a-binary-key-of-a-client' v
ctl 0 dir namespace add rooms backend ring
ctl 0 dir provide rooms r1 seats=4 ttl 1h >"$d/out"
for m in one two three; do ctl 0 topic publish news $m; done >"$d/out"
messages news as reader oldest count 1 >"$d/out"
ctl 0 acl add @client write u:
ctl 0 acl add @client items=1000 u:
settings() { ctl 0 acl show && ctl 0 dir namespace && ctl 0 topic list; }
saved=$(settings)
run_ok "a full backup" ctl 0 backup "$d/full"
matches "$("$XOS_BIN/xosctl" -r "$d/nowhere" backup verify "$d/full")" \
	'2 permission rules, 1 namespaces, 1 topics with 3 messages, 1 subscriptions' \
	"verify lists its contents without a grid"

grid down

run_ok "a new grid of two nodes comes up" grid up 2 --replicas 1
run_ok "a prefix restore into it" ctl 0 restore "$d/full" prefix other
matches "$(ctl 0 restore "$d/full" prefix other replace 2>&1)" 'this grid has none' \
	"warns that the grid has no permission rules"
redis 0 del other >"$d/out"

# Both nodes have just cached that there are no rules.
spy() {
	while [ ! -e "$d/restored" ]; do
		redis 1 get secret
		redis 0 get secret
		sleep 0.2
	done
}
redis 1 get secret >"$d/out"
spawn spy >"$d/spied"
run_ok "the full backup restores" ctl 0 restore "$d/full"
redis 1 get secret >>"$d/spied"
touch "$d/restored"
wait $!
is "$(grep -ac s3 "$d/spied")" 0 "no client read protected data at any time"
matches "$(redis 1 get secret) $(ctl 1 key get secret)" '^NOPERM.* s3$' "though the data is there"
is "$(settings)" "$saved" "rules, quotas, namespaces and topics are back"
matches "$(ctl 1 dir get rooms r1)" 'seats' "so are directory records"
is "$(ctl 1 key get '\xffe-a-binary-key-of-a-client')" v "and a key that only looks like an element"
is "$(messages news as reader count 2)" "two three" "a named subscriber continues where it was"

for m in four five; do ctl 0 topic publish news $m; done >"$d/out"
ctl 0 topic publish later x >"$d/out"
last=$(ctl 0 -j topic subscribe news as reader count 2 | jq -s '.[-1].number')
matches "$(ctl 0 restore "$d/full" replace dry-run)" 'change topic news' "a topic with other messages is named"
ctl 0 config set topics.messages 5000 >"$d/out"
ctl 0 backup "$d/settings" >"$d/out"
ctl 0 config set topics.backlog-mib 50 >"$d/out"
is "$(ctl 0 restore "$d/settings" replace dry-run 2>&1 | grep -o '[^ ]* is not in the backup')" \
	'topics.backlog-mib is not in the backup' "and so is a later setting"
for name in topics.messages topics.backlog-mib; do ctl 0 config unset $name; done >"$d/out"
run_ok "replace takes topics back" ctl 0 restore "$d/full" replace
is "$(ctl 0 topic list | grep -c later) $(messages news oldest count 3)" "0 one two three" \
	"to the messages of the backup"
ctl 0 topic publish news six >"$d/out"
is "$(ctl 0 -j topic subscribe news as reader count 3 | jq -rs "[.[].message, .[0].number > $last] | join(\" \")")" \
	"two three six true" "and no message number is used again"

ctl 0 acl add alice read
ctl 0 key range | cut -f1 | grep -v '^\\xff[eg][^-]' |
	xargs -d '\n' -n 1 "$XOS_BIN/xosctl" -r "$g/0/run" key del
run_fail_with "other permission rules" "other rules need 'replace'" ctl 0 restore "$d/full"
run_ok "'keys-only' restores" ctl 0 restore "$d/full" keys-only
matches "$(ctl 0 acl show)" alice "and keeps them"
ctl 0 restore "$d/changed" replace >"$d/out" 2>&1
matches "$(ctl 0 acl show)" alice "a backup without rules does not open a grid"

# --- salvage ----------------------------------------------------------------------------------
for i in 0 1; do grid kill $i && cp -r "$g/$i/data" "$d/disk$i"; done
grid down
for i in 0 1; do
	run_fail_with "no data for the keys (from|before) '.*was not written" \
		"salvage of disk $i alone names the missing range" ctl 0 salvage "$d/rest" "$d/disk$i"
done
run_fail "and leaves no file" test -e "$d/rest" -o -e "$d/rest.part" -o -e "$d/rest.merge"
is "$(ctl 0 -j salvage "$d/rest" "$d/disk0" partial 2>"$d/out" | jq '.missing | length')" 1 \
	"'partial' accepts the loss"
run_fail_with "no data for" "which the file records" ctl 0 backup verify "$d/rest"
run_ok "both disks cover all keys" ctl 0 salvage "$d/both" "$d/disk1" "$d/disk0"
matches "$(ctl 0 backup verify "$d/both")" '3 permission rules' "and the permissions"

run_ok "a third grid comes up" grid up 1 --replicas 1
gap=$(ctl 0 -j salvage "$d/rest" "$d/disk0" partial 2>"$d/out" |
	jq -r '.missing[0] | .from_base64 // (.from | @base64)' | base64 -d | od -An -v -tx1 | tr -d '\n' | sed 's/ /\\x/g')
ctl 0 dir namespace add rg backend ring
ctl 0 dir provide rg k role=x permanent >"$d/out"
ctl 0 backup "$d/rg" >"$d/out" 2>&1
run_fail_with 'such as the records of namespace rg' "records that are in the way are named" ctl 0 restore "$d/rg"
# A flush record that nothing removes.
ctl 0 key put '\xffo' x
run_fail_with 'FLUSHDB is still deleting' "so is a running flush" ctl 0 restore "$d/rg"
ctl 0 key del '\xffo'
ctl 0 dir withdraw rg k >"$d/out"
run_ok "a namespace without records is not in the way" ctl 0 restore "$d/rg"
ctl 0 dir namespace delete rg
run_fail_with 'still removing .* namespace rg' "the remains of a deleted one are, until they are collected" \
	ctl 0 restore "$d/rg"
matches "$(ctl 0 restore "$d/rg" replace dry-run 2>&1)" 'add record k of namespace rg' "a preview does not mistake them for records"
ctl 0 key put "$gap\\x01" mine
ctl 0 restore "$d/rest" replace keys-only >"$d/out" 2>&1
is "$? $(ctl 0 key get "$gap\\x01")" "2 mine" "replace removes nothing where salvage had no data, and is not whole"
grid kill 0
run_fail_with "another grid" "disks of two grids are refused" \
	ctl 0 salvage "$d/mixed" "$d/disk0" "$g/0/data"
