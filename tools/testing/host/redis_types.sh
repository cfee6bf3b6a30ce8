#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
#
# Redis's data types on a grid of agents: generated commands must get the replies of
# a real redis-server, and its data must survive xosctl import, backup and restore.
# XOS_DIFF is "FIRST_SEED SEEDS COMMANDS" for lib/redis_diff.py.

. "$(dirname "$0")/lib/grid.sh"

plan 14

grid_built
export PYTHONDONTWRITEBYTECODE=1
lib=$top/tools/testing/host/lib
read -ra size <<<"${XOS_DIFF:-0 2 200}"

run_ok "a grid of five comes up" grid up 5
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
spawn redis-server --bind "$host" --port 8399 --save '' --appendonly no --daemonize no \
	--protected-mode no --dir "$XOS_TMP" --logfile "$XOS_TMP/redis.log"
wait_until 20 redis-cli -h "$host" -p 8399 ping || bail "redis-server does not answer"

redis() { redis-cli -h "$host" -p 8399 "$@"; }
# A busy machine can make any one attempt time out.
same_data() { wait_until 120 python3 "$lib/redis_data.py" compare "$host" 8399 8401; }
import() { ctl 0 import from "$host:8399" "$@"; }

run_ok "generated commands get the same replies" \
	python3 "$lib/redis_diff.py" "$host" 8399 8400 "${size[@]}"

redis flushall >/dev/null
wait_until 120 sh -c "redis-cli -h $host -p 8400 flushall | grep -qx OK"
python3 "$lib/redis_data.py" fill "$host" 8399
redis config set requirepass secret >/dev/null
echo secret >"$XOS_TMP/password"
run_fail_with 'NOAUTH' "an import needs the source's password" import to "$host:8400"
run_ok "with it, all keys are copied" \
	wait_until 240 import password-file "$XOS_TMP/password" to "$host:8400"
redis --no-auth-warning -a secret config set requirepass '' >/dev/null
run_ok "with their types, expiry times and consumer groups" same_data

run_ok "a second import finds the keys equal" wait_until 120 import to "$host:8400"
redis set string changed >/dev/null
run_fail_with "differs.*'replace'" "it keeps one that differs, and fails" import to "$host:8400"
wait_until 240 import to "$host:8400" replace
run_ok "unless it replaces them" same_data

run_ok "a backup of all types is complete" wait_until 120 ctl 0 backup "$XOS_TMP/backup"
wait_until 120 sh -c "redis-cli -h $host -p 8400 flushall | grep -qx OK"
wait_until 240 ctl 2 restore "$XOS_TMP/backup" replace
run_ok "and restores them" same_data

redis flushall >/dev/null
redis setrange huge 20000000 'longer than the limit' >/dev/null
run_fail_with "was not copied: target: ERR" "a key that cannot be copied is named" \
	import to "$host:8400"
run_fail_with 'cannot connect to the target' "so is a server that does not answer" \
	import to "$host:8398"

run_ok "300 connections that have each read a large value stay open" \
	python3 "$lib/redis_pool.py" "$host" 8400

run_ok "the grid goes down" grid down
