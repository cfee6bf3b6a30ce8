#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: single-key writes, reads and read-modify-writes through a grid of three
# agents with r = 3 on this host, through libxos and the control sockets, durable (a real
# sync on the disk that build/ lies on); and the same of an etcd of three members on that
# disk, through its gRPC interface. Then the writes again with certificates between the servers (_tls;
# before, etcd has no TLS and the agents have it with a group key). Clients are
# on the same host and have none. _cpu: of all three servers, for an operation. XOS_BENCH_OPS scales the runs.
# hot: all clients add to one key, through three agents and through one.
# XOS_BENCH_ETCD names the program of a second etcd release, for the rows _other.
set -eu

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-grid

down() {
	peers_stop
	[ ! -f "$dir/nodes" ] || "$top/scripts/grid" down --dir "$dir" >&2
}
trap down EXIT
dirs=("$dir/0/run" "$dir/1/run" "$dir/2/run")
peer=
if etcd_build; then peer=etcd; fi

measure() { # row, what, clients
	local n its_n turns=1 row=$1_c$3 rows="" name
	n=$(ops_of "$3")
	its_n=$((n / 2))
	# By turns, each of about the same time: the speed of a shared host changes within seconds.
	[ "$3" -lt 64 ] || turns=5 n=$((3 * n))
	for _ in $(seq $turns); do
		# What a run leaves to be written in the background is not the next one's.
		sync
		rows+=$(with_cpu "$(cat "$dir"/?/pid | xargs)" "$load" "$row" "$2" "$3" "$n" "${dirs[@]}")
		sync
		[ -z "$peer" ] ||
			rows+=$(with_cpu "${peer_pids[*]}" "$etcd_load" "etcd_$row" "$2" "$3" "$its_n" "${endpoints[@]}")
	done
	for name in "$row" "${row}_cpu"; do
		beside "$peer" "$(median "$name" <<<"$rows")" "$(median "etcd_$name" <<<"$rows")"
	done
}

hot() { # clients
	beside "through one node" "$("$load" "hot_c$1" hot "$1" "$(ops_of "$1")" "${dirs[@]}")" \
		"$("$load" "hot_one_c$1" hot "$1" "$(ops_of "$1")" "${dirs[0]}")"
}

up() { # suffix of the rows, "_tls" for certificates
	"$top/scripts/grid" up 3 ${2:+--secure} --dir "$dir" >&2
	if [ -n "$peer" ]; then
		etcd_up 127.0.0.1 ${2:+--peer-auto-tls}
		"$etcd_load" fill put 64 "$((5 * ops))" "${endpoints[@]}" >/dev/null
	fi
	warm_up "write$1_new_c64" "${dirs[@]}"
}

for tls in "" _tls; do
	up "$tls" "$tls"
	for clients in 1 16 64 256; do
		measure "write$tls" put $clients
		[ -z "$tls" ] || continue
		measure read get $clients
		measure rmw rmw $clients
		hot $clients
	done
	down
done
if [ -n "$peer" ] && [ -n "${XOS_BENCH_ETCD:-}" ]; then
	etcd=$XOS_BENCH_ETCD
	peer="etcd $("$etcd" --version | sed -n 's/^etcd Version: //p')"
	up _other ""
	measure write_other put 64
	measure read_other get 64
	measure rmw_other rmw 64
fi
