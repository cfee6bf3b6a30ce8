#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# A grid whose disks are full refuses new data through every interface, and names the cause.
# Settings and deletions work.

. "$(dirname "$0")/lib/remote.sh"
. "$(dirname "$0")/lib/bad-disk.sh"

LD_PRELOAD=$bad_disk grid_up_remote >/dev/null || bail "no grid"
host=$(<"$g/address")
redis() { timeout 60 redis-cli -h "$host" -p 8400 "$@"; }
http_status() { curl -s -m 60 --noproxy '*' -o /dev/null -w '%{http_code}' --json "$2" "http://$host:9400/v1/$1"; }
txn() { printf '%s\n' "$@" | ctl 0 txn run; }
is_full() { ctl "$1" -j status | jq_true 'any(.problems[]; .name == "disk_full")'; }
fill() { # nodes
	local i
	for i; do touch "$g/$i/data/low-space"; done
	for i; do wait_until 60 is_full "$i" >/dev/null || bail "node $i does not report a full disk"; done
}
must() { wait_until 60 "$@" >/dev/null || bail "$*"; }
refuses() { run_fail_with 'disk of a replica is full' "$@"; } # name, command

must ctl 0 dir namespace add jobs backend ring index n
must ctl 0 dir provide jobs old n=1 permanent
must ctl 0 topic create news group readers
for i in 1 2 3; do must ctl 0 topic publish news "message $i"; done
must ctl 0 backup schedule every 24h keep 3 dir "$XOS_TMP/backups"
must redis mset a 1 b 2 c 3
must redis hset hash f 1 g 2
must redis rpush list 1 2 3
must redis setrange large 200000 v

fill 2
is "$(redis set minority 1)" OK "a write succeeds while a majority has space"

fill 3
matches "$(redis set new 1)" '^OOM the disk' "without one, Redis replies OOM"
matches "$(redis append a more)" '^OOM the disk' "also if a value would grow"
matches "$(head -c 200000 /dev/zero | redis -x set new)" '^OOM the disk' "for a large value"
matches "$(printf 'multi\ndel a\nset new 1\nexec\n' | redis)" 'OOM the disk' "and for a transaction"
refuses "xosctl names the cause" ctl 0 key put new 1
refuses "for a transaction too" txn 'delete a' 'write new 1'
is "$(http_status txn/run '{"steps": [{"kind": "write", "key": "new", "value": "1"}]}')" 507 "HTTP replies 507"
is "$(redis mget a new | xargs)" 1 "none of these has taken effect"

fill 0 1 4
refuses "a topic refuses a message" ctl 0 topic publish news more
refuses "the directory refuses a record" ctl 0 dir provide jobs new n=2 permanent

run_ok "a setting changes" ctl 0 config set grid.rebuild-seconds 3600
run_ok "a permission is granted" ctl 0 acl add alice write
run_ok "fewer backups are kept" ctl 0 backup schedule keep 2
run_ok "the schedule is turned off" ctl 0 backup schedule off
run_ok "xosctl deletes a key" ctl 0 key del a
is "$(redis del b large) $(redis hdel hash f) $(redis lpop list)" "2 1 1" "Redis deletes keys and elements"
run_ok "a record is withdrawn" ctl 0 dir withdraw jobs old
run_ok "a namespace is deleted" ctl 0 dir namespace delete jobs
number=$(ctl 0 topic fetch news readers count 1 | grep -o '^[0-9]*')
run_ok "a consumer fetches a message and acknowledges it" ctl 0 topic ack news readers "$number"
run_ok "its group is deleted" ctl 0 topic ungroup news readers
run_ok "and the topic" ctl 0 -y topic delete news
is "$(redis flushall) $(redis dbsize)" "OK 0" "FLUSHALL deletes the rest"

rm "$g"/*/data/low-space
run_ok "writes succeed when there is space" wait_until 60 ctl 0 key put new 1
done_testing
