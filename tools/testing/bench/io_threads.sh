#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: the CPU time of xosd's protocol thread for a GET over TLS, from 64 clients without pipelining
# at one node of three, with no I/O thread and with one. io_threads_gain is their ratio, beside its
# floor and its goal. Each figure is the median of three runs.
set -eu

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-io-threads
floor=1.4 goal=2.5

peer_has redis-benchmark || exit 1
trap '[ ! -f "$dir/nodes" ] || "$top/scripts/grid" down --dir "$dir" >&2' EXIT

requests() { # command, number
	# It never ends if it loses a connection.
	timeout 600 redis-benchmark -h "$host" -p 8500 --tls --cacert "$user/authorities.pem" --cert "$user/certificate.pem" \
		--key "$user/key.pem" -c 64 -d 100 -r 1000 -t "$1" -n "$2" -q >/dev/null
}
# The schedstat of a process is that of its first thread.
protocol_ns() { cut -d' ' -f1 "/proc/$(<"$dir/0/pid")/schedstat"; }
cost_ns() { # requests
	local before
	before=$(protocol_ns)
	requests get "$1" && echo $(($(protocol_ns) - before))
}

user=$dir/0/user
for threads in 0 1; do
	XOS_IO_THREADS=$threads "$top/scripts/grid" up 3 --secure --dir "$dir" >&2
	host=$(sed -n 's/^listen = //p' "$dir/0/xosd.conf" | head -n 1)
	"$XOS_BIN/xosctl" vo issue client bench out "$user" dir "$dir/vo" passphrase-fd 3 3<"$dir/vo.passphrase" >&2
	"$XOS_BIN/xosctl" -r "$dir/0/run" acl add bench write >&2
	requests set "$ops"
	rows=
	for _ in 1 2 3; do
		# The handshakes are no part of a GET.
		handshakes=$(cost_ns 64)
		all=$(cost_ns $((10 * ops + 64)))
		rows+="{\"name\": \"tls_get_io_threads_$threads\", \"value\": $(((all - handshakes) / (10 * ops))), \"unit\": \"ns\"}"
	done
	result[threads]=$(median "tls_get_io_threads_$threads" <<<"$rows")
	"$top/scripts/grid" down --dir "$dir" >&2
done
jq -sc --argjson floor $floor --argjson goal $goal '.[],
	({value: (.[0].value / .[1].value * 100 | round / 100), unit: "x"} |
	 . + {name: "io_threads_gain", peer: "floor", peer_value: $floor},
	 . + {name: "io_threads_gain_goal", peer: "goal", peer_value: $goal})' <<<"${result[*]}"
