#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
#
# xosctl, libxos, the HTTP API and Redis see the same values, and each frees the collections that it replaces.

. "$(dirname "$0")/lib/remote.sh"

grid_built
build_client values-client
grid_up_remote >/dev/null || bail "the grid does not start"
host=$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf")
redis() { timeout 60 redis-cli -h "$host" -p 8401 "$@"; }
api() { curl -s --max-time 60 --json "$2" "http://$host:9400/v1/$1"; }
lib() { "$XOS_TMP/values-client" "$g/0/run" "$@"; }
txn() { printf '%s\n' "$@" | ctl 0 txn run timeout 60000; }
# The value in base64, once for each different result.
seen() {
	{
		redis --raw get "$1" | head -c -1 | base64 -w0 && echo
		ctl 0 key get "$1" raw | base64 -w0 && echo
		lib get "$1" | base64 -w0 && echo
		{
			ctl 0 -j key range prefix "$1" | jq '.[0]'
			printf '%s\n' "read $1" "range $1 $1!" | ctl 0 -j txn run | jq '.[0, 2]'
			api keys/get "{\"key\": \"$1\"}"
		} | jq -r '.value_base64 // (.value | @base64)'
	} | sort | uniq -c | xargs
}
everywhere() { is "$(seen "$1")" "7 $(printf %b "$2" | base64 -w0)" "$3"; } # key, value, description

# --- strings -------------------------------------------------------------------------------
redis set session alice ex 3600 >/dev/null
everywhere session alice "a string with an expiry time has no header"
run_ok "a condition compares the string" txn 'swap session alice bob'
redis set hits 41 ex 3600 >/dev/null
txn 'add hits 1' >/dev/null
matches "$(redis get hits) $(redis ttl hits)" '^42 3[0-9]{3}$' "an addition keeps the expiry time"
ctl 0 key put expired '\xf5xR\x01\x01\x00\x00\x00\x00\x00\x00\x00\x01old' stored
run_fail_with 'no such key' "an expired string is absent" ctl 0 key get expired
prints_nothing "also in a range" ctl 0 key range prefix expired
run_ok "and for a condition" txn 'create expired new'

like='\xf5xR\x01\x01\x01\x01\x01\x01\x01\x01\x01\x01text'
ctl 0 key put like/put "$like"
txn "write like/write $like" "create like/create $like" >/dev/null
lib write like/a a like/b b like/lib "$(printf %b "$like")" like/c c
api keys/put "{\"key\": \"like/http\", \"value_base64\": \"$(printf %b "$like" | base64 -w0)\"}" >/dev/null
printf %b "$like" | redis -x set like/redis >/dev/null
for writer in put write create lib http redis; do
	everywhere like/$writer "$like" "bytes that resemble a header stay whole: $writer"
done
run_ok "a condition matches them" txn "swap like/put $like other"
ctl 0 key put early '\xf5xR\x0fdata' stored
is "$(ctl 0 key get early)" '\xf5xR\x0fdata' "such bytes of an earlier release can be read"
rest=$(api keys/range '{"from": "like/", "to": "like0", "limit": 2}' | jq '{from: .resume, to: "like0"}')
is "$(api keys/range "$rest" | jq -c '[.items[0].key, .resume]')" '["like/c",null]' "a range tells where it goes on"

# --- collections ---------------------------------------------------------------------------
redis hset c/hash field value >/dev/null
run_fail_with 'holds a Redis hash' "reading a collection gives its type" ctl 0 key get c/hash
run_fail_with 'holds a Redis hash' "also in libxos" lib get c/hash
for step in 'read c/hash' 'add c/hash 1' 'append c/hash x' 'create c/hash x'; do
	run_fail_with 'Redis collection' "'$step' fails" txn "$step"
done
is "$(ctl 0 key range prefix c/)" $'c/hash\t\\(hash)' "a listing shows the type"
is "$(api keys/range '{"from": "c/", "to": "c0"}' | jq -c '.items[] | [.type, .writer]')" '["hash",null]' \
	"without a version that a write could expect"
matches "$(txn 'range c/ c0')" $'1 items\n  c/hash\t.\\(hash\\)' "so does a range in a transaction"
is "$(lib range c/ c0)" 'c/hash NULL c/hash NULL ' "libxos lists it in both"
run_fail_with '256 publish' "too many messages in a transaction are explained" eval "seq -f 'publish b m%g' 257 | ctl 0 txn run"

ctl 0 backup "$XOS_TMP/backup" >/dev/null 2>&1
redis del session like/lib >/dev/null
redis set hits 0 >/dev/null
ctl 0 restore "$XOS_TMP/backup" replace >/dev/null 2>&1
matches "$(redis hget c/hash field) $(redis ttl hits)" '^value 3[0-9]{3}$' "a backup has collections and expiry times"
everywhere like/lib "$like" "and bytes that resemble a header"

long=$(printf 'n%.0s' {1..2000})
redis >/dev/null <<-EOF
	$(printf 'hset c/%s a 1 b 2\n' put del write delete lib-put lib-del http-put http-del many)
	rpush c/list a b
	sadd c/set a b
	xadd c/stream * a b
	zadd c/zset $(seq 300 | sed 's/.*/& m&/' | xargs)
	set $long value
EOF
head -c 200000 /dev/zero | redis -x hset c/large field >/dev/null
ctl 0 key put c/put v
for key in del list set stream zset large; do ctl 0 key del c/$key; done
ctl 0 key del "$(ctl 0 key range prefix nnn | cut -f1)"
txn 'write c/write v' 'delete c/delete' >/dev/null
{ seq -f 'write c/many%g v' 200 && echo 'delete c/many'; } | ctl 0 txn run timeout 60000 >/dev/null
lib write c/a a c/b b c/lib-put v c/lib-del - c/c c
api keys/put '{"key": "c/http-put", "value": "v"}' >/dev/null
api keys/delete '{"key": "c/http-del"}' >/dev/null
is "$(redis mget c/{put,write,lib-put,http-put} | xargs) $(redis exists c/{del,delete,lib-del,http-del,many,list,large})" \
	"v v v v 0" "every interface replaces and deletes collections"
one_element() { [ "$(ctl 0 key range from '\xffe' to '\xffh' | cut -f2)" = value ]; }
run_ok "which frees their elements" wait_until 120 one_element
is "$(redis hget c/hash field)" value "and no others"
for i in 1 2 3; do head -c 40000 /dev/zero | ctl 0 key put "wide/$i" -; done
run_fail "libxos does not pass a part of a range off as all of it" lib range wide/ wide0
done_testing
