#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: system calls and syncs of three servers together for each request of keys.sh, beside those of etcd.
# The kernel's tracepoints count them, which needs root. Tracing each call would change the batches.
set -eu

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-grid
counts=$top/build/bench-syscalls.csv
events=raw_syscalls:sys_enter,syscalls:sys_enter_fsync,syscalls:sys_enter_fdatasync

if ! perf stat -e $events true &>/dev/null; then
	say "perf cannot use tracepoints here, so system calls are not counted"
	echo '{"name": "syscalls", "value": null, "unit": "calls"}'
	exit
fi
trap 'peers_stop; "$top/scripts/grid" down --dir "$dir" >&2' EXIT
"$top/scripts/grid" up 3 --dir "$dir" >&2
dirs=("$dir/0/run" "$dir/1/run" "$dir/2/run")
warm_up fill "${dirs[@]}" >/dev/null
peer=
if etcd_build; then
	peer=etcd
	etcd_up 127.0.0.1
	"$etcd_load" fill put 64 "$ops" "${endpoints[@]}" >/dev/null
fi

count() { # pids, load generator, row, what, clients, operations, servers...
	perf stat -x, -o "$counts" -e $events -p "${1// /,}" -- "${@:2}" >/dev/null
	awk -F, -v row="$3" -v n="$6" '
		/raw_syscalls/ { calls += $1 }
		/sync/ { syncs += $1 }
		END {
			format = "{\"name\": \"%s_%s\", \"value\": %.2f, \"unit\": \"calls\"}\n"
			printf format format, row, "syscalls", calls / n, row, "syncs", syncs / n
		}' "$counts"
}

for clients in 1 64; do
	n=$((3 * $(ops_of $clients)))
	for what in put get rmw; do
		row=${what}_c$clients
		rows=$(count "$(cat "$dir"/?/pid | xargs)" "$load" $row $what $clients $n "${dirs[@]}")
		[ -z "$peer" ] ||
			rows+=$(count "${peer_pids[*]}" "$etcd_load" etcd_$row $what $clients $n "${endpoints[@]}")
		for name in ${row}_syscalls ${row}_syncs; do
			beside "$peer" "$(median "$name" <<<"$rows")" "$(median "etcd_$name" <<<"$rows")"
		done
	done
done
