#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900
#
# One of six nodes has a full disk, then a disk that hangs, and then stands still and is not replaced.
# Every other machine reports that, and all services continue.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/bad-disk.sh"

grid up 6 >/dev/null || bail "no grid"
wait_until 60 ctl 1 config set grid.rebuild-seconds 3600 >/dev/null || bail "no setting"
addr=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
grid kill 0
LD_PRELOAD=$bad_disk grid start 0 >/dev/null

redis() { timeout 60 redis-cli -h "$addr" -p $((8400 + $1)) "${@:2}"; }
replies() { [ "$(redis 1 "${@:2}")" = "$1" ]; } # reply, command
healthz() { curl -s -o /dev/null -w '%{http_code}' "http://$addr:$((9400 + $1))/healthz"; }
all_say() { for i in 1 2 3 4 5; do ctl $i status | tr '\n' ' ' | grep -E "$1" >/dev/null || return; done; }
writes_and_all_say() { replies OK mset $'\001' v $'\375' v && all_say "$1"; }
fill() { seq -f 'set k%04g 0123456789012345678901234567890123456789' 1500 | redis 1 --pipe; }
has_fewer() { [ "$(redis 1 dbsize)" -lt "$1" ]; }
is_unsafe() { [[ $(ctl 1 node drain "$1" wait 0 2>&1) == *'m0 is unable to write'* ]]; }

run_ok "a healthy grid survives a loss" wait_until 120 all_say 'survives the loss of .*1 machine'

touch "$XOS_BAD_DISK/full-write"
run_ok "every machine reports a full disk" wait_until 120 writes_and_all_say \
	'WARNING.*2 of 3 replicas that accept writes: machine m0 .* has a full disk.*survives no loss'
is "$(healthz 0)" 200 "the full node passes its health check"
partner=$(ctl 1 -j ring show | jq -r 'first(.nodes[] | select(.class == 1)).machine')
run_ok "another owner of its keys must not stop" wait_until 60 is_unsafe "$partner"
ctl 1 node undrain "$partner" >/dev/null
rm "$XOS_BAD_DISK/full-write"
run_ok "it counts again when it has space" wait_until 120 all_say 'survives the loss of .*1 machine'

touch "$XOS_BAD_DISK/hang"
run_ok "every machine reports a disk that hangs" wait_until 120 writes_and_all_say \
	'WARNING.*machine m0 .* has a disk that hangs.*survives no loss'
is "$(healthz 0) $(healthz 1)" "503 200" "only that node fails its health check"
matches "$(redis 0 sentinel master mymaster)" s_down "and Sentinel agrees"
run_fail_with 'disk hangs' "it refuses to leave" ctl 0 ring leave
rm "$XOS_BAD_DISK/hang"
run_ok "it counts again afterwards" wait_until 120 all_say 'survives the loss of .*1 machine'

kill -STOP "$(cat "$g/0/pid")"
matches "$(ctl 1 status)" 'nodes [2-5]/6 up' "status finds the others right after the first node stops"
run_ok "status says when a dead node is replaced" wait_until 120 all_say \
	'm0 .* is down.*rebuild its keys in about [0-9]+ s.*node remove.*survives no loss'
for how in sync async; do
	run_ok "keys are written" wait_until 60 fill
	run_ok "FLUSHALL $how" wait_until 60 replies OK flushall $how
	run_ok "leaves none" wait_until 60 replies 0 dbsize
done
wait_until 60 fill >/dev/null
wait_until 60 replies OK set brief v px 100
run_ok "DBSIZE counts, and keys expire" wait_until 120 replies 1500 dbsize
run_ok "a backup is made" wait_until 120 ctl 1 backup "$XOS_TMP/backup" strict
run_ok "so is an RDB snapshot" wait_until 120 redis 1 --rdb "$XOS_TMP/dump.rdb"
spawn redis 2 subscribe news >"$XOS_TMP/news"
is_delivered() { redis 1 publish news hello >/dev/null && grep -q hello "$XOS_TMP/news"; }
run_ok "messages are delivered" wait_until 60 is_delivered
run_ok "maxmemory is set" wait_until 60 replies OK config set maxmemory 30000 maxmemory-policy allkeys-lru
run_ok "and keys are evicted" wait_until 120 has_fewer 1000
run_ok "the node has not been replaced meanwhile" all_say 'survives no loss'

kill -CONT "$(cat "$g/0/pid")"
run_ok "it counts again when it continues" wait_until 120 all_say 'survives the loss of .*1 machine'
wait_until 60 replies OK config set maxmemory 0
wait_until 60 ctl 1 config set grid.rebuild-seconds 5 >/dev/null
touch "$XOS_BAD_DISK/hang"
run_ok "a hung disk is still reported after its replacement" wait_until 120 writes_and_all_say \
	'm0 .* is down .its disk hangs.*survives the loss of .*1 machine'
run_ok "and its machine can be removed" ctl 1 node remove m0
grid kill 0
done_testing
