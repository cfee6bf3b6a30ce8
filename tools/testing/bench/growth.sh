#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: what a write costs at 1000 x XOS_BENCH_OPS keys, beside the mean for a grid with a tenth of the
# keys, which is measured before and after. growth_cpu: CPU time of all nodes per write. growth_disk:
# bytes written per write and node. growth_memory: the peak resident size of a node.
set -eu

. "$(dirname "$0")/lib/filled.sh"
dir=$top/build/bench-grid
keys=$((1000 * ops))
# About three flushes of the table.
count=$((50 * ops))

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

cost() { # row, grid, keys
	local cpu bytes pids
	mapfile -t pids < <(cat "$2"/?/pid)
	# The table is partly filled at the start, as it is at the end.
	writes "$@" $((count / 5)) >/dev/null
	cpu=$(cpu_us "${pids[@]}")
	bytes=$(proc_sum io write_bytes "${pids[@]}")
	writes "$@" $count >/dev/null
	row "$1_cpu" $((($(cpu_us "${pids[@]}") - cpu) / count)) us
	row "$1_disk" $((($(proc_sum io write_bytes "${pids[@]}") - bytes) / count / 3)) B
	row "$1_memory" $(($(proc_sum status VmHWM "${pids[@]}") / 1024 / 3)) MiB
}

grid_filled "$dir" $keys
grid_filled "$dir-small" $((keys / 10))
small=$(cost growth_small "$dir-small" $((keys / 10)))
large=$(cost growth "$dir" $keys)
down "$dir"
small+=$(cost growth_small "$dir-small" $((keys / 10)))
for what in cpu disk memory; do
	beside "a tenth of the keys" "$(median "growth_$what" <<<"$large")" \
		"$(jq -sc --arg name "growth_small_$what" \
			'map(select(.name == $name)) | .[0] + {value: (map(.value) | add / 2 | floor)}' <<<"$small")"
done
