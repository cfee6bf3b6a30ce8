#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# redis-cli --rdb from five nodes while a client writes. redis-server must load one moment of the data.

. "$(dirname "$0")/lib/grid.sh"

grid_built
export PYTHONDONTWRITEBYTECODE=1
cd "$XOS_TMP" || bail "no scratch directory"
grid up 5 >out || bail "no grid"
host=$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf")
at() { redis-cli -h "$host" -p $((8400 + $1)) "${@:2}"; }
loaded() { at -1 "$@"; }
data() { python3 "$top/tools/testing/host/lib/redis_data.py" "$1" "$host" "${@:2}"; }
prints() { [[ $("${@:2}") =~ $1 ]]; }

data fill 8400 || bail "no data"
is "$(at 1 eval "local long = string.rep('n', 65536)
	redis.call('mset', '', 1, '\255\0', 2, long, string.rep('v', 300000))
	redis.call('hset', 'names', long, 1, '\255', 2)
	for i = 1, 600 do redis.call('set', 'key' .. i, i) end
	return 1" 0)" 1 "the grid has unusual names"
for first in $(seq 1 600 4200); do
	at 1 eval "for i = $first, $first + 599 do
		redis.call('hset', 'parts-hash', i, i)
		redis.call('rpush', 'parts-list', i)
		redis.call('zadd', 'parts-zset', i, i)
		redis.call('xadd', 'parts-stream', i, 'f', i)
	end" 0 >out
done
is "$(at 2 llen parts-list)" 4200 "and collections that take several steps"

# The writer's keys are the first and the last of the dump.
spawn redis-cli -h "$host" -p 8402 -r 20000 -i 0.02 eval "local n = redis.call('incr', '!count')
	redis.call('select', 15)
	redis.call('sadd', 'counted', n)" 0 >out
writer=$!
wait_until 60 prints 1 at 3 exists '!count'
run_ok "redis-cli --rdb succeeds" wait_until 240 at 4 --rdb dump.rdb
stop $writer
spawn redis-server --bind "$host" --port 8399 --protected-mode no --save '' --sanitize-dump-payload yes >log
run_ok "redis-server loads the file" wait_until 60 prints '^[0-9]' loaded dbsize
is "$(loaded -n 15 scard counted)" "$(loaded get '!count')" "it has whole transactions"
same() { at 0 del '!count' && loaded del '!count' && data compare 8399 8401; }
run_ok "and all keys" wait_until 60 same

matches "$(printf 'SYNC\r\n' | at 0 --pipe 2>&1)" 'cannot feed a Redis replica' "a replica is refused"
ctl 0 acl add default read key
refused() { at 0 --rdb denied.rdb 2>&1 | grep -q NOPERM; }
run_ok "and so is a user who may not read every key" wait_until 60 refused
done_testing
