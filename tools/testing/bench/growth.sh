#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: what a write costs at 1000 x XOS_BENCH_OPS keys, beside a grid with a tenth of the keys.
# The load alternates between the two. growth_cpu: CPU time of all nodes per write. growth_disk:
# bytes written per write and node. growth_memory: the peak resident size of a node.
set -eu

. "$(dirname "$0")/lib/filled.sh"
dir=$top/build/bench-grid
keys=$((1000 * ops))
# About 16 flushes of the table, and four compactions of RocksDB's first level.
count=$((100 * ops))
turns=200

peer_has redis-benchmark || exit 1

down() { # grid
	[ ! -f "$1/nodes" ] || "$top/scripts/grid" down --dir "$1" >&2
}
trap 'down "$dir"; down "$dir-small"' EXIT

proc_sum() { # file, field, pids
	local pid
	for pid in "${@:3}"; do cat "/proc/$pid/$1"; done |
		awk -v field="$2:" '$1 == field { sum += $2 } END { printf "%.0f\n", sum }'
}

row() { # name, value, unit
	echo "{\"name\": \"$1\", \"value\": $2, \"unit\": \"$3\"}"
}

used() { # grid; prints CPU time and bytes written so far
	local pids
	mapfile -t pids < <(cat "$1"/?/pid)
	echo "$(cpu_us "${pids[@]}") $(proc_sum io write_bytes "${pids[@]}")"
}

cost() { # row, grid, what it had used before
	local cpu bytes pids
	mapfile -t pids < <(cat "$2"/?/pid)
	read -r cpu bytes < <(used "$2")
	row "$1_cpu" $(((cpu - ${3% *}) / count)) us
	row "$1_disk" $(((bytes - ${3#* }) / count / 3)) B
	row "$1_memory" $(($(proc_sum status VmHWM "${pids[@]}") / 1024 / 3)) MiB
}

# The speed of a shared host changes within seconds. A grid that waits for three seconds would flush.
alternate() { # turns
	for _ in $(seq "$1"); do
		writes growth "$dir" $keys $((count / turns))
		writes growth_small "$dir-small" $((keys / 10)) $((count / turns))
	done >/dev/null
}

grid_filled "$dir" $keys
grid_filled "$dir-small" $((keys / 10))
# The tables and RocksDB's upper levels hold random keys at the start, as they do at the end.
alternate $((turns / 2))
large=$(used "$dir") small=$(used "$dir-small")
alternate $turns
rows=$(cost growth "$dir" "$large" && cost growth_small "$dir-small" "$small")
for what in cpu disk memory; do
	beside "a tenth of the keys" "$(median "growth_$what" <<<"$rows")" "$(median "growth_small_$what" <<<"$rows")"
done
