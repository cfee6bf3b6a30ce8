#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Five nodes as a cache: settings, statistics, and the hit rate beside Redis. REQUESTS=n sets the load.

. "$(dirname "$0")/lib/grid.sh"

grid_built
grid up 5 >/dev/null || bail "no grid"
host=$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf")
at() { redis-cli -h "$host" -p $((8400 + $1)) "${@:2}"; }
step() { /usr/bin/python3 "$top/tools/testing/host/lib/redis_cache.py" "$host" 8399 5 "$@"; }
replies() { [[ $(at "${@:2}") =~ $1 ]]; } # pattern, node, command
at_most() { [ "$(at "$2" dbsize)" -le "$1" ]; }
spawn redis-server --bind "$host" --port 8399 --protected-mode no --save '' --dir "$XOS_TMP" >/dev/null
wait_until 60 at -1 ping || bail "redis-server does not start"

run_ok "hits and misses count as in Redis" step lookups
for policy in ${POLICIES:-allkeys-lru}; do
	result=$(step zipf "$policy" "${REQUESTS:-5000}" 2>&1)
	is $? 0 "the hit rate is at most 5 points below Redis's"
	echo "# $result"
done

at 0 config set maxmemory 0 >/dev/null
at 0 eval "for i = 1, 50 do redis.call('set', i, string.rep('v', 1000)) end" 0 >/dev/null
is "$(at 0 config set maxmemory 20000 maxmemory-policy noeviction)" OK "CONFIG SET"
matches "$(ctl 3 config show)" 'redis.maxmemory-policy[ =]+noeviction' "changes the settings of the grid"
run_ok "so another node refuses writes" wait_until 60 replies "^OOM command not allowed" 4 set k v
run_fail_with 'must be noeviction' "an unknown policy is refused" ctl 1 config set redis.maxmemory-policy lru
grid kill 0
wait_until 120 ctl 1 config set redis.maxmemory-policy allkeys-random
run_ok "the limit outlives the node that received it" wait_until 120 at_most 21 2
run_ok "INFO has the size of the data" wait_until 60 replies 'used_memory:1?[0-9]{4}[^0-9]' 3 info memory
done_testing
