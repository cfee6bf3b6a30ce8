#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: voluntary context switches and CPU time per second of all threads of an idle xosd in a grid
# of nine: the mean of the nodes, and the busiest one.
set -eu

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-idle
nodes=9 seconds=30 limit=40

trap '[ ! -f "$dir/nodes" ] || "$top/scripts/grid" down --dir "$dir" >&2' EXIT

sample() {
	local i
	for ((i = 0; i < nodes; i++)); do
		awk -v us="${EPOCHREALTIME/[.,]/}" '
			/^voluntary_ctxt_switches/ { wakeups += $2 }
			FILENAME ~ /schedstat$/ { ns += $1 }
			END { printf "{\"us\": %s, \"wakeups\": %d, \"cpu\": %.0f}\n", us, wakeups, ns / 1e6 }' \
			"/proc/$(<"$dir/$i/pid")"/task/*/{status,schedstat} || return
	done
}

"$top/scripts/grid" up $nodes --dir "$dir" >&2
sleep $seconds
before=$(sample)
sleep $seconds
after=$(sample)
jq -sc --argjson n $nodes --argjson limit $limit '
	def rows($key; $unit): map((.[1][$key] - .[0][$key]) * 1e6 / (.[1].us - .[0].us)) |
		{name: "idle_\($key)", value: (add / length)}, {name: "idle_\($key)_busiest", value: max} |
		{name, value: (.value * 10 | round / 10), unit: $unit};
	[.[:$n], .[$n:]] | transpose | rows("wakeups"; "1/s"), rows("cpu"; "ms/s") |
	if .name == "idle_wakeups" then . + {peer: "limit", peer_value: $limit} else . end' <<<"$before$after"
