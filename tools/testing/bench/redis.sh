#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: collections and scripts with 64 clients at one agent of a grid of three, beside one
# redis-server that syncs each write; the CPU time of SCAN; and the fail-over time of a Sentinel client.
# The run fails unless redis-benchmark completes its default list of tests.
set -eu

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-grid
script="return redis.call('incr', KEYS[1])"
value=$(printf %0100d 0)

peer_has redis-benchmark || exit 1
trap 'peers_stop; "$top/scripts/grid" down --dir "$dir" >&2' EXIT
"$top/scripts/grid" up 3 --dir "$dir" >&2
host=$(sed -n 's/^listen = //p' "$dir/0/xosd.conf" | head -n 1)
peer=
if peer_has redis-server && redis_up "$host"; then peer=redis; fi

command_row() { # row, port, command
	redis_row "$1" "$host" "$2" 64 $((2 * ops)) -r 100000 "${@:3}"
}

# Half of the clients push to one list; the row is the rate of the others, which pop.
queue_row() { # row, port
	redis_row "$1" "$host" "$2" 32 $((2 * ops)) lpush queue "$value" >/dev/null &
	redis_row "$1" "$host" "$2" 32 $((2 * ops)) brpop queue 0
	wait $!
}

measure() { # function, row, further arguments
	local ours its=""
	ours=$("$1" "resp_$2_c64" 8400 "${@:3}")
	[ -z "$peer" ] || its=$("$1" "redis_resp_$2_c64" 8399 "${@:3}")
	beside redis "$ours" "$its"
}

# CPU time of the servers for each key of a whole SCAN with the default count.
scan_row() { # row, port, pids
	local keys=$((20 * ops)) before
	seq -f 'SET scan:%.0f v' $keys | redis-cli -h "$host" -p "$2" --pipe >&2
	sleep 2
	before=$(cpu_us "${@:3}")
	[ "$(redis-cli -h "$host" -p "$2" --scan | wc -l)" -ge $keys ] || return
	echo "{\"name\": \"$1\", \"value\": $((($(cpu_us "${@:3}") - before) * 1000 / keys)), \"unit\": \"ns\"}"
	redis-cli -h "$host" -p "$2" flushall >&2
}

mapfile -t agents < <(cat "$dir"/*/pid)
ours=$(scan_row resp_scan_cpu 8400 "${agents[@]}")
its=
[ -z "$peer" ] || its=$(scan_row redis_resp_scan_cpu 8399 "${peer_pids[@]}")
beside redis "$ours" "$its"

sha=$(redis-cli -h "$host" -p 8400 script load "$script")
[ -z "$peer" ] || redis-cli -h "$host" -p 8399 script load "$script" >/dev/null

measure command_row zadd zadd zset __rand_int__ member:__rand_int__
measure command_row zadd_spread zadd zset:__rand_int__ 1 member:__rand_int__
measure queue_row lpush_brpop
measure command_row xadd xadd stream '*' field "$value"
measure command_row xadd_spread xadd stream:__rand_int__ '*' field "$value"
measure command_row script evalsha "$sha" 1 counter
measure command_row script_spread evalsha "$sha" 1 counter:__rand_int__

began=$SECONDS
redis-benchmark -h "$host" -p 8400 -n $((ops / 5)) -q >&2
echo "{\"name\": \"resp_default_list\", \"value\": $((SECONDS - began)), \"unit\": \"s\"}"

if /usr/bin/python3 -c 'import redis' 2>/dev/null; then
	/usr/bin/python3 "$top/tools/testing/bench/lib/sentinel_gap.py" "$host" \
		"$top/scripts/grid" kill 0 --dir "$dir"
else
	say "there is no redis-py (scripts/setup check): no row for Sentinel"
fi
