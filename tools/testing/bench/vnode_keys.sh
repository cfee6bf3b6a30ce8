#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: calls with idempotency keys to a virtual node of three replicas on this host, from 64
# clients, first with an empty table of keys and then with XOS_BENCH_KEYS live ones (1,000,000).
# For both: the rate, the CPU time and the written bytes of a vnoded per call, its memory, and the
# time, CPU time and bytes of a snapshot. Then the time of a restart. XOS_BENCH_OPS scales the runs.
set -eu

. "$(dirname "$0")/lib/peers.sh"
. "$(dirname "$0")/lib/vnodeds.sh"
keys=${XOS_BENCH_KEYS:-$((ops * 100))}
# Several snapshots fall into a run.
calls=$((ops * 5))
wait_ms=600000

row() { jq -nc --arg name "$1" --arg unit "$3" "{name: \$name, value: ($2 | . * 100 | round / 100), unit: \$unit}"; }
shown() { ctl "$1" -j vnode show | jq ".[0].$2"; } # number, key
now_us() { echo "${EPOCHREALTIME/[.,]/}"; }
cpu_us() { awk '{ ns += $1 } END { printf "%.0f\n", ns / 1000 }' "/proc/${pids[$1]}"/task/*/schedstat; }
written() { awk '$1 == "write_bytes:" { print $2 }' "/proc/${pids[$1]}/io"; }
call() { "$load" "$1" keyed 64 "$2" till "${dirs[@]}"; } # row, calls

measure() { # name of the case
	local leader cpu bytes

	leader=$(leads till) cpu=$(cpu_us "$leader") bytes=$(written "$leader")
	call "keys_$1_calls" "$calls"
	row "keys_$1_call_cpu" "($(cpu_us "$leader") - $cpu) / $calls" us
	row "keys_$1_call_written" "($(written "$leader") - $bytes) / $calls" B
}

measure_state() { # name of the case
	local leader cpu bytes began

	until_done 600 leads till
	leader=$(leads till)
	row "keys_$1_live" "$(shown "$leader" idempotency_keys)" keys
	row "keys_$1_table" "$(shown "$leader" idempotency_bytes) / 1048576" MiB
	row "keys_$1_resident" "$(awk '$1 == "VmRSS:" { print $2 }' "/proc/${pids[$leader]}/status") / 1024" MiB
	# Let a snapshot that is in progress end first.
	ctl "$leader" vnode snapshot till >&2
	ctl "$leader" vnode call till add 1 >/dev/null
	cpu=$(cpu_us "$leader") bytes=$(written "$leader") began=$(now_us)
	ctl "$leader" vnode snapshot till >&2
	row "keys_$1_snapshot" "($(now_us) - $began) / 1000" ms
	row "keys_$1_snapshot_cpu" "($(cpu_us "$leader") - $cpu) / 1000" ms
	row "keys_$1_snapshot_written" "($(written "$leader") - $bytes) / 1048576" MiB
}

nodes_start 1 2 3
create till 1 2 3
measure_state empty
measure empty
for ((left = keys - calls; left > 0; left -= 500000)); do
	call fill $((left < 500000 ? left : 500000)) >&2
done
measure_state full
measure full

live=$(shown "$(leads till)" idempotency_keys)
has_all_keys() { [ "$(shown 3 idempotency_keys)" = "$live" ]; }
kill "${pids[3]}"
wait "${pids[3]}" || true
began=$(now_us)
node_start 3
until_done 600 has_all_keys
row keys_full_restart "($(now_us) - $began) / 1000" ms
