#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: what a write costs simulated grids of 16 to 256 nodes (tools/testing/cost), each beside
# the smallest; and the questions of a search, beside half of log2 of the nodes. Counts, not times.
set -euo pipefail

top=$(cd "$(dirname "$0")/../../.." && pwd)

for nodes in ${XOS_BENCH_NODES:-16 64 256}; do
	"$top/build/release/bin/xos-cost" "$nodes" grow $((nodes * 500))
done | jq -sc '.[0] as $first | .[] | . as $it |
	({messages: "/write", syncs: "/write", load: "x mean"} | to_entries[] |
		{name: "scale_\(.key)_n\($it.nodes)", value: $it[.key], unit: .value,
		 peer: "\($first.nodes) nodes", peer_value: $first[.key]}),
	{name: "scale_hops_n\(.nodes)", value: .hops, unit: "hops", peer: "log2(n)/2", peer_value: (.nodes | log2 / 2)}'
