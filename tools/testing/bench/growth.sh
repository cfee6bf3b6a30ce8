#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: what a write costs as a three-node grid grows, with redis-benchmark (64 clients, random keys,
# values of 100 bytes). growth_disk: bytes written per write and node, at 100 x XOS_BENCH_OPS keys.
# growth_cpu: CPU time of all nodes per write, beside that at a tenth of the keys. growth_join: the
# rate of writes while three more nodes join, beside the rate before. An error reply fails the run.
set -eu

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-grid
keys=$((100 * ops))

peer_has redis-benchmark || exit 1
trap '"$top/scripts/grid" down --dir "$dir" >&2' EXIT
"$top/scripts/grid" up 3 --dir "$dir" >&2
host=$(sed -n 's/^listen = //p' "$dir/0/xosd.conf" | head -n 1)
mapfile -t pids < <(cat "$dir"/?/pid)

# MSET writes ten random keys, so this creates about three quarters of a key space.
fill() { # keys
	redis-benchmark -h "$host" -p 8400 -c 16 -n $(($1 * 18 / 100)) -r $(($1 * 4 / 3)) -d 100 -t mset -q >/dev/null
}

writes() { # row, keys, operations
	local row
	row=$(set -o pipefail && redis_row "$1" "$host" 8400 64 "$3" -t set -d 100 -r $(($2 * 4 / 3)))
	echo "$row"
}

written() {
	local pid
	for pid in "${pids[@]}"; do cat "/proc/$pid/io"; done |
		awk '$1 == "write_bytes:" { sum += $2 } END { printf "%.0f\n", sum }'
}

# Enough writes for several flushes of the largest table.
cost() { # row, keys
	local n=$((keys / 2)) cpu bytes
	cpu=$(cpu_us "${pids[@]}")
	bytes=$(written)
	writes "$1" "$2" $n >/dev/null
	echo "{\"name\": \"$1_cpu\", \"value\": $((($(cpu_us "${pids[@]}") - cpu) / n)), \"unit\": \"us\"}"
	echo "{\"name\": \"$1_disk\", \"value\": $((($(written) - bytes) / n / 3)), \"unit\": \"B\"}"
}

fill $((keys / 10))
small=$(cost growth_small $((keys / 10)))
fill $keys
large=$(cost growth $keys)
beside "a tenth of the keys" "$(median growth_cpu <<<"$large")" "$(median growth_small_cpu <<<"$small")"
median growth_disk <<<"$large"

before=$(writes growth_before_join $keys $((10 * ops)))
for _ in 1 2 3; do "$top/scripts/grid" add --dir "$dir" >/dev/null; done &
joins=$!
during=
while kill -0 $joins 2>/dev/null || [ -z "$during" ]; do
	during+=$(writes growth_join $keys $((2 * ops)))
done
wait $joins
beside "before the joins" \
	"$(jq -sc '{name: .[0].name, unit: .[0].unit, value: (length / (map(1 / .value) | add) | floor)}' <<<"$during")" \
	"$before"
