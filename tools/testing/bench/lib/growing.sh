# SPDX-License-Identifier: GPL-2.0-or-later
# A grid that grows, and the CPU time of its nodes.
# shellcheck shell=bash

# shellcheck source=tools/testing/bench/lib/filled.sh
. "$(dirname "${BASH_SOURCE[0]}")/filled.sh"
first_dir=$top/build/bench-grid
second_dir=$first_dir-2
dir=$first_dir

grid() { "$top/scripts/grid" "$@" --dir "$dir" >/dev/null; }
trap 'peers_stop; for dir in "$first_dir" "$second_dir"; do [ ! -f "$dir/nodes" ] || grid down; done' EXIT

# Transfers and the repair after them are no part of a request, so wait for five quiet seconds.
grow() { # nodes
	local ring before="" quiet=0
	while [ "$(<"$dir/nodes")" -lt "$1" ]; do grid add; done
	for _ in $(seq 600); do
		ring=$("$XOS_BIN/xosctl" -r "$dir/0/run" ring show) || ring=repairing
		[[ $ring = "$before" && $ring != *repairing* ]] || quiet=0
		[ $((++quiet)) -le 5 ] || return 0
		before=$ring
		sleep 1
	done
	say "the $1 nodes did not finish balancing"
	return 1
}

cpu_of_each() {
	local file
	for file in "$dir"/*/pid; do cpu_us "$(<"$file")"; done | jq -s .
}

cpu_rows() { # row, an earlier cpu_of_each, operations since then
	cpu_of_each | jq -c --argjson before "$2" --arg row "$1" --argjson n "$3" \
		'[., $before] | transpose | map((.[0] - .[1]) / $n) | {cpu: add, busiest: max} | to_entries[] |
		 {name: "\($row)_\(.key)", value: (.value * 100 | round / 100), unit: "us"}'
}
