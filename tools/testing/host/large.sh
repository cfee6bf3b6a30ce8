#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Large values and large transactions through xosctl, HTTP, backup, restore and salvage.
# FULL=1 uses the greatest sizes: 16 MiB and 100,000 keys.

. "$(dirname "$0")/lib/remote.sh"

plan 20

keys=600 bytes=1500000 patience=60
[ -z "${FULL:-}" ] || keys=100000 bytes=16777216 patience=240
d=$XOS_TMP

# Each of these may be repeated after a timeout.
put() { ctl "$1" key put "$2" - <"$3"; }
has() { ctl "$1" key get "$2" raw | cmp -s - "$3"; }
commit() { ctl "$1" txn run "$2" >"$d/out"; }
count() { [ "$(ctl "$1" key range prefix "$2" | wc -l)" = "$3" ]; }

grid_built
run_ok "a grid of five comes up" grid_up_remote
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
head -c $bytes /dev/urandom >"$d/value"
head -c 100000 /dev/urandom >"$d/page"
run_ok "a value of $bytes bytes is written" wait_until $patience put 0 big "$d/value"
run_ok "and read through another node" wait_until $patience has 1 big "$d/value"
wait_until $patience put 2 page "$d/page"

seq -f "write many/%06.0f $(printf 'v%.0s' {1..250})" $keys >"$d/writes"
run_ok "a transaction writes $keys keys" wait_until $patience commit 1 "$d/writes"
seq -f 'read many/%06.0f' $keys >"$d/reads"
run_ok "another one reads them" wait_until $patience commit 2 "$d/reads"
is "$(grep -c 'vvv$' "$d/out")" $keys "and finds them all"

# With FULL=1, the request and the second response have more than 32 MiB of JSON.
http_txn() { # members of each step
	jq -nc "{steps: [range($keys) | {key: \"http/\\(.)\", $1}]}" |
		curl -sf --json @- -o "$d/out" "http://$host:9400/v1/txn/run"
}
run_ok "HTTP writes as many" wait_until $patience http_txn 'kind: "write", value: ("v" * 310)'
wait_until $patience http_txn 'kind: "read"'
is "$(jq '[.results[].value | length] | add' "$d/out")" $((keys * 310)) "and reads them"
wait_until $patience http_txn 'kind: "delete"'

head -c 16777217 /dev/zero >"$d/over"
run_fail_with "longer than 16777216" "a longer value is refused" put 0 big "$d/over"
seq -f 'delete over/%.0f' 100001 >"$d/over"
run_fail_with "100000 keys" "so are more keys" ctl 0 txn run "$d/over"

run_ok "a backup is made" wait_until $patience ctl 2 backup "$d/backup"
wait_until $patience put 0 big "$d/page"
wait_until $patience ctl 0 key del page
run_ok "and restored" wait_until $patience ctl 1 restore "$d/backup" replace
run_ok "with the large value" wait_until $patience has 0 big "$d/value"
run_ok "and the smaller one" wait_until $patience has 0 page "$d/page"
run_ok "and all keys" wait_until $patience count 0 many/ $keys
run_ok "a range shows large values, and not their chunks" wait_until $patience count 1 '' $((keys + 2))

# This leaves chunks of two versions.
put 0 big/changed "$d/page"
redis-cli -h "$host" -p 8400 append big/changed more >/dev/null
printf more >>"$d/page"
# A later durable write also makes the decision durable.
wait_until $patience commit 0 "$d/writes"

for i in {0..4}; do grid kill "$i"; done
run_ok "the data directories are salvaged" wait_until 30 ctl 0 salvage "$d/salvaged" "$g"/{0..4}/data
for i in {0..4}; do grid start "$i"; done
wait_until $patience ctl 0 key del big
wait_until $patience ctl 0 key del big/changed
run_ok "the result is restored" wait_until $patience ctl 0 restore "$d/salvaged" replace prefix big
run_ok "with the large value" wait_until $patience has 2 big "$d/value"
run_ok "and one that was changed in part" wait_until $patience has 2 big/changed "$d/page"
