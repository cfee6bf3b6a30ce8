#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: the rate of writes to 100 x XOS_BENCH_OPS keys while two nodes join, while the nodes even out
# a fifth more keys that were added at one end, while one of the two leaves, and while the keys of the
# other, which is killed, are taken over. Each is beside the rate before it, measured from idle.
# _time: how long the change took. _client_cpu: the CPU time that the same client needs for a write. If its
# ratio is far from 1, the speed of the machine has changed.
set -eu

. "$(dirname "$0")/lib/filled.sh"
dir=$top/build/bench-grid
keys=$((100 * ops))
# Of the rate before a change. They must span several compactions, as the change does.
samples=40

peer_has redis-benchmark || exit 1
trap '"$top/scripts/grid" down --dir "$dir" >&2' EXIT

ring_wait() { # nodes
	for _ in $(seq 1800); do
		if "$XOS_BIN/xosctl" -r "$dir/0/run" ring show | grep -q "^ring: $1 nodes, .*, complete"; then
			return 0
		fi
		[ -d "$dir/0" ] || break
		sleep 1
	done
	say "the ring did not become complete with $1 nodes"
	return 1
}

moves_join() {
	for _ in 1 2; do XOS_GRID_WAIT=1800 "$top/scripts/grid" add --dir "$dir"; done
}

skew() {
	awk -v n=$((keys / 5)) 'BEGIN { for (i = 0; i < n; i++) printf "SET new:%012d %0100d\r\n", i, i }' |
		redis-cli -h "$(host_of "$dir")" -p 8400 --pipe >&2
}

moves_rebalance() {
	for _ in $(seq 1800); do
		sleep 1
		if "$XOS_BIN/xosctl" -r "$dir/0/run" -j ring balance | jq -en 'input | length > 0 and all(."most-percent" <= 105)'; then
			return 0
		fi
		[ -d "$dir/0" ] || break
	done
	say "the keys were not evened out"
	return 1
}

moves_leave() {
	"$XOS_BIN/xosctl" -r "$dir/4/run" -y ring leave
	ring_wait 4
}

moves_takeover() {
	"$XOS_BIN/xosctl" -r "$dir/0/run" config set grid.rebuild-seconds 3
	"$top/scripts/grid" kill 3 --dir "$dir"
	ring_wait 3
}

# Purges and compactions that an earlier change has left would lower the rate before the next one.
idle_wait() {
	local pids used
	mapfile -t pids < <("$top/scripts/grid" status --dir "$dir" | jq '.nodes[].pid // empty')
	for _ in $(seq 200); do
		used=$(cpu_us "${pids[@]}")
		sleep 3
		[ $(($(cpu_us "${pids[@]}") - used)) -gt 600000 ] || return 0
	done
	say "the nodes did not become idle"
	return 1
}

sample() { # row
	local TIMEFORMAT='%3U %3S' user system row
	{ time row=$(writes "$1" "$dir" $keys $((2 * ops)) 2>&3); } 3>&2 2>"$dir/time"
	read -r user system <"$dir/time"
	jq -c ".cpu_ms = $((10#${user//[.,]/} + 10#${system//[.,]/}))" <<<"$row"
}

client_cpu() { # samples
	jq -sc "{name: (.[0].name + \"_client_cpu\"), value: (map(.cpu_ms) | add * 1000 / length / $((2 * ops)) | round),
		unit: \"us\"}" <<<"$1"
}

mean() { # samples
	jq -sc '.[0] + {value: (length / (map(1 / .value) | add) | floor)} | {name, value, unit}' <<<"$1"
}

grid_filled "$dir" $keys
for change in moves_join moves_rebalance moves_leave moves_takeover; do
	idle_wait
	before=$(for _ in $(seq $samples); do sample "${change/moves_/moves_before_}"; done)
	[ $change != moves_rebalance ] || skew
	$change >/dev/null &
	changing=$! began=$SECONDS during=
	while kill -0 $changing 2>/dev/null || [ -z "$during" ]; do
		during+=$(sample $change)
	done
	wait $changing
	beside before "$(mean "$during")" "$(mean "$before")"
	beside before "$(client_cpu "$during")" "$(client_cpu "$before")"
	echo "{\"name\": \"${change}_time\", \"value\": $((SECONDS - began)), \"unit\": \"s\"}"
done
