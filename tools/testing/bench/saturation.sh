#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: instructions, messages and syncs per write in simulated grids of 12 and 192 nodes with 256 clients
# at each node ("xos-cost full"), each beside the smaller grid. These counts do not depend on the host's load.
set -euo pipefail

top=$(cd "$(dirname "$0")/../../.." && pwd)
log=$(mktemp)
trap 'rm -f "$log"' EXIT

for nodes in ${XOS_BENCH_NODES:-12 192}; do
	writes=$((nodes * 768))
	counts=$(valgrind --tool=callgrind --callgrind-out-file=/dev/null --log-file="$log" --instr-atstart=no \
		'--toggle-collect=xos_cost_measured*' "$top/build/release/bin/xos-cost" "$nodes" full $writes)
	jq --argjson n $(($(sed -n 's/.*Collected : //p' "$log") / writes)) \
		'if $n > 0 then .instructions = $n else error("install valgrind, then rebuild xos-cost") end' <<<"$counts"
done | jq -sc '.[0] as $first | .[] | ("instructions", "messages", "syncs") as $key |
	{name: "saturation_\($key)_n\(.nodes)", value: .[$key], unit: "/write",
	 peer: "\($first.nodes) nodes", peer_value: $first[$key]}'
