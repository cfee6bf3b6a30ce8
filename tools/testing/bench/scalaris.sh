#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: read-modify-writes and quorum reads through a grid of four agents with r = 4, values
# of 100 bytes, durable. Beside them what was recorded of Scalaris (four Erlang VMs on one
# machine with two cores, r = 4, in memory, in another run), where there is a figure.
# Then what one of them sends between the agents, with one client, so that nothing is shared. Bytes
# and packets are those of the loopback device: whatever else uses that counts against us.
set -euo pipefail

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-grid

trap '"$top/scripts/grid" down --dir "$dir" >&2' EXIT
"$top/scripts/grid" up 4 --replicas 4 --dir "$dir" >&2
dirs=("$dir/0/run" "$dir/1/run" "$dir/2/run" "$dir/3/run")

declare -A recorded=([rmw_4]=451 [rmw_64]=753 [read_4]=1963 [read_64]=5514)

measure() { # row, what, clients
	local figure=${recorded[$1_$3]:-}
	for _ in $(seq $(($3 < 64 ? 1 : 5))); do
		"$load" "$1_r4_c$3" "$2" "$3" "$(ops_of "$3")" "${dirs[@]}"
	done | median "$1_r4_c$3" |
		jq -c --argjson figure "${figure:-null}" \
			'. + (if $figure then {peer: "scalaris (recorded, other run)", peer_value: $figure} else {} end)'
}

warm_up write_r4_new_c64 "${dirs[@]}"
for clients in 1 4 16 64 256; do
	measure rmw rmw $clients
	measure read get $clients
done

traffic() {
	local run
	for run in "${dirs[@]}"; do "$XOS_BIN/xosctl" -r "$run" -j -s status; done |
		jq -sc --argjson lo "$(ip -j -s link show lo)" \
			'$lo[0].stats64.tx as {$bytes, $packets} | {$bytes, $packets, messages: map(.counters.node_received) | add}'
}

before=$(traffic)
"$load" traffic rmw 1 "$(ops_of 1)" "${dirs[@]}" >/dev/null
traffic | jq -c --argjson before "$before" --argjson n "$(ops_of 1)" \
	'to_entries[] | {name: "rmw_r4_\(.key)", value: ((.value - $before[.key]) * 10 / $n | round / 10), unit: "/write",
		peer: "scalaris (recorded, other run)", peer_value: {bytes: 14200, packets: 46, messages: 80}[.key]}'
