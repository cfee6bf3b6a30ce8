#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: objects that many nodes share, and publish/subscribe. Documentation/measurements.rst has the
# method and the settings. An error of any client fails the run.
set -euo pipefail

. "$(dirname "$0")/lib/growing.sh"
PATH=$PATH:/usr/sbin
all="shared_publish shared_group shared_script shared_incr shared_directory topics_speedup"
all+=" publish_vs_jetstream fanout_busiest"
seconds=${XOS_BENCH_SECONDS:-5}
turns=${XOS_BENCH_TURNS:-3}
nodes=${XOS_BENCH_GRID:-12}
ulimit -n hard

new_grid() { # nodes
	[ ! -f "$dir/nodes" ] || grid down
	grid up "$1"
	grow "$1"
	shared_grid=
}

clients() { # row, load, clients, seconds, first node, last node
	local at base=8400
	[ "$2" != jetstream ] || base=8360
	if [[ $2 = job || $2 = record ]]; then
		mapfile -t at < <(seq -f "$dir/%g/run" "$5" "$6")
		"$load" "$1" "$2" "$3" "$4s" "${at[@]}"
	else
		mapfile -t at < <(seq $((base + $5)) $((base + $6)))
		"${load%/*}/message_load" "$1" "$2" "$3" "$4s" "$(host_of "$dir")" "${at[@]}"
	fi
}

# The rate, and the CPU time per operation of all nodes (_cpu) and of the busiest (_busiest).
measure() { # as clients
	local before row
	before=$(cpu_of_each)
	row=$(clients "$@")
	echo "$row"
	cpu_rows "$1" "$before" "$(jq .operations <<<"$row")"
}

compare() { # rows, ours, peer, the peer's
	beside "$3" "$(median "$2" <<<"$1")" "$(median "$4" <<<"$1")"
}

# The single node changes with each run, because it may or may not store the object.
# Its runs come first, because a node keeps forwarding for six seconds after the others have stopped.
shared() { # row, load
	local rows turn
	if [ -z "${shared_grid:-}" ]; then
		new_grid "$nodes"
		shared_grid=yes
	else
		sleep 6 # The previous row may have used the same key.
	fi
	if [ "$2" = record ]; then
		"$XOS_BIN/xosctl" -r "$dir/0/run" dir namespace add bench backend ring >&2
	fi
	clients warm "$2" 60 1 0 0 >/dev/null
	rows=$(
		for ((turn = 0; turn < turns; turn++)); do
			measure "$1_one" "$2" 60 "$seconds" $((turn % nodes)) $((turn % nodes))
		done
		for ((turn = 0; turn < turns; turn++)); do
			measure "$1" "$2" 60 "$seconds" 0 $((nodes - 1))
		done
	)
	compare "$rows" "$1" "one node" "$1_one"
	compare "$rows" "$1_cpu" "one node" "$1_one_cpu"
}

topics_run() { # nodes
	measure "topics_n$1" topics $((256 * $1)) $((4 * seconds)) 0 $(($1 - 1))
}

# The two grids run alternately, because the speed of a shared machine drifts.
topics_speedup() {
	local rows few many
	new_grid 3
	topics_run 3 >/dev/null
	grow "$nodes"
	dir=$second_dir new_grid 3
	dir=$second_dir topics_run 3 >/dev/null
	rows=$(
		for _ in $(seq "$turns"); do
			dir=$second_dir topics_run 3
			topics_run "$nodes"
		done
	)
	dir=$second_dir grid down
	few=$(median topics_n3_busiest <<<"$rows")
	many=$(median "topics_n${nodes}_busiest" <<<"$rows")
	jq -sc '.[], {name: "topics_speedup", value: (.[0].value / .[1].value * 100 | round / 100), unit: "x"}' \
		<<<"$few $many"
}

publish_vs_jetstream() {
	local rows
	new_grid 3
	if peer_has nats-server; then nats_up "$(host_of "$dir")"; fi
	both() {
		clients publish_vs_jetstream publish 64 "$seconds" 0 2
		[ ${#peer_pids[@]} -eq 0 ] || clients jetstream_publish jetstream 64 "$seconds" 0 2
	}
	both >/dev/null
	rows=$(for _ in $(seq "$turns"); do both; done)
	compare "$rows" publish_vs_jetstream JetStream jetstream_publish
	peers_stop
}

fanout_busiest() {
	local rows
	rows=$("$XOS_BIN/xos-scale-ring" -f 30 && "$XOS_BIN/xos-scale-ring" -f 1000)
	jq -sc <<<"$rows" '
		{name: "fanout_busiest", value: .[1].busiest, unit: "/pub", peer: "30 nodes", peer_value: .[0].busiest}'
}

for row in ${XOS_BENCH_ROWS:-}; do
	[[ " $all " = *" $row "* ]] || { say "unknown row '$row'; choose from: $all" && exit 2; }
done
for row in ${XOS_BENCH_ROWS:-$all}; do
	case $row in
	shared_group) shared "$row" job ;;
	shared_directory) shared "$row" record ;;
	shared_*) shared "$row" "${row#shared_}" ;;
	*) "$row" ;;
	esac
done
