#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: what a write costs as a three-node grid grows, with redis-benchmark (64 clients, random keys,
# values of 100 bytes). growth_disk: bytes written per write and node, at 100 x XOS_BENCH_OPS keys.
# growth_cpu: CPU time of all nodes per write, beside the mean for a grid with a tenth of the keys,
# which is measured before and after. growth_join: the rate of writes while three more nodes join,
# beside the rate before. An error reply fails the run.
set -eu

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-grid
keys=$((100 * ops))

peer_has redis-benchmark || exit 1
trap '"$top/scripts/grid" down --dir "$dir" >&2; "$top/scripts/grid" down --dir "$dir-small" >&2' EXIT

host_of() { # grid
	sed -n 's/^listen = //p' "$1/0/xosd.conf" | head -n 1
}

# Three quarters of a key space of redis-benchmark, in three ascending passes: random order takes hours.
grid_filled() { # grid, keys
	"$top/scripts/grid" up 3 --dir "$1" >&2
	awk -v space=$(($2 * 4 / 3)) 'BEGIN {
		for (pass = 0; pass < 3; pass++)
			for (i = pass; i < space; i += 4)
				printf "*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$100\r\n%0100d\r\n", i, i
	}' | redis-cli -h "$(host_of "$1")" -p 8400 --pipe >&2
}

writes() { # row, grid, keys, operations
	(set -o pipefail && redis_row "$1" "$(host_of "$2")" 8400 64 "$4" -t set -d 100 -r $(($3 * 4 / 3)))
}

written() { # pids
	local pid
	for pid in "$@"; do cat "/proc/$pid/io"; done |
		awk '$1 == "write_bytes:" { sum += $2 } END { printf "%.0f\n", sum }'
}

# Enough writes for several flushes of the largest table, which is partly filled at the start.
cost() { # row, grid, keys
	local n=$((keys < 1000000 ? keys : 1000000)) cpu bytes pids
	mapfile -t pids < <(cat "$2"/?/pid)
	writes "$@" $((n / 8)) >/dev/null
	cpu=$(cpu_us "${pids[@]}")
	bytes=$(written "${pids[@]}")
	writes "$@" $n >/dev/null
	echo "{\"name\": \"$1_cpu\", \"value\": $((($(cpu_us "${pids[@]}") - cpu) / n)), \"unit\": \"us\"}"
	echo "{\"name\": \"$1_disk\", \"value\": $((($(written "${pids[@]}") - bytes) / n / 3)), \"unit\": \"B\"}"
}

shopt -s inherit_errexit
grid_filled "$dir" $keys
grid_filled "$dir-small" $((keys / 10))
small=$(cost growth_small "$dir-small" $((keys / 10)))
large=$(cost growth "$dir" $keys)
small+=$(cost growth_small "$dir-small" $((keys / 10)))
"$top/scripts/grid" down --dir "$dir-small" >&2
beside "a tenth of the keys" "$(median growth_cpu <<<"$large")" \
	"$(jq -sc 'map(select(.unit == "us")) | .[0] + {value: (map(.value) | add / 2 | floor)}' <<<"$small")"
median growth_disk <<<"$large"

before=$(writes growth_before_join "$dir" $keys $((10 * ops)))
for _ in 1 2 3; do "$top/scripts/grid" add --dir "$dir" >/dev/null; done &
joins=$!
during=
while kill -0 $joins 2>/dev/null || [ -z "$during" ]; do
	during+=$(writes growth_join "$dir" $keys $((2 * ops)))
done
wait $joins
beside "before the joins" \
	"$(jq -sc '{name: .[0].name, unit: .[0].unit, value: (length / (map(1 / .value) | add) | floor)}' <<<"$during")" \
	"$before"
