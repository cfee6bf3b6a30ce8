# SPDX-License-Identifier: GPL-2.0-or-later
# For benchmarks beside programs that others made: start them, and put their figures into
# our rows. Without the packages of scripts/packages/bench.txt it says so and the rows have
# no peer.
# shellcheck shell=bash

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../../.." && pwd)
export XOS_BIN=$top/build/release/bin
# shellcheck disable=SC2034 # for those who source this
load=$top/build/release/bench/key_load
ops=${XOS_BENCH_OPS:-10000}
peer_pids=()
peer_dirs=()

say() { echo "bench: $*" >&2; }

# As many operations as make sense for so many clients.
ops_of() { # clients
	echo $(($1 == 1 ? (ops + 9) / 10 : ops))
}

peers_stop() {
	[ ${#peer_pids[@]} -eq 0 ] || { kill "${peer_pids[@]}" && wait "${peer_pids[@]}"; } 2>/dev/null || true
	peer_pids=()
	[ ${#peer_dirs[@]} -eq 0 ] || rm -rf "${peer_dirs[@]}"
	peer_dirs=()
}

# Programs of the peer, all of them there?
peer_has() { # programs
	local program
	for program in "$@"; do
		command -v "$program" >/dev/null && continue
		say "there is no $program (scripts/setup bench): rows without this peer"
		return 1
	done
}

# Our row, and the same measured of the peer: both are printed, ours with the ratio. A value may be null.
beside() { # peer, our row, its row
	jq -nc --arg peer "$1" --argjson ours "$2" --argjson its "${3:-null}" \
		'$ours + (if $ours.value and $its.value then {peer: $peer, peer_value: $its.value} else {} end)'
	[ -z "${3:-}" ] || echo "$3"
}

# Of the rows with a name the one in the middle; nothing when there is none.
median() { # name
	jq -sc --arg name "$1" 'map(select(.name == $name)) | sort_by(.value) | .[length / 2 | floor] // empty'
}

# Write until the logs of a new grid have gone round: before that each segment is made and filled with
# zeros first. The row tells what that costs.
warm_up() { # row, run-dirs...
	"$load" "$1" put 64 "$((12 * ops))" "${@:2}"
}

# Microseconds of the processor that processes have had, with all their threads.
cpu_us() { # pids
	local pid
	for pid in "$@"; do cat "/proc/$pid/stat"; done |
		awk -v hz="$(getconf CLK_TCK)" '{ sum += $14 + $15 } END { printf "%.0f\n", sum * 1e6 / hz }'
}

# The row of a load, and a second one: what each of its operations cost the servers.
with_cpu() { # pids, load generator, row, what, clients, operations, further arguments
	local servers before
	read -ra servers <<<"$1"
	before=$(cpu_us "${servers[@]}")
	"${@:2}" || return
	echo "{\"name\": \"$3_cpu\", \"value\": $((($(cpu_us "${servers[@]}") - before) / $6)), \"unit\": \"us\"}"
}

# --- etcd: three members on this disk ----------------------------------------------------

etcd=etcd
etcd_dir=$top/build/bench-etcd
etcd_load=$top/build/bench-peer/etcd_load
endpoints=()

# The load generator speaks gRPC as etcd's own library does, from Debian's sources of it.
etcd_build() {
	local source=$top/tools/testing/bench/peer/etcd_load.go client=go.etcd.io/etcd/clientv3
	# etcd 3.5 has moved the package.
	[ -d /usr/share/gocode/src/$client ] || client=go.etcd.io/etcd/client/v3
	peer_has etcd go && [ -d /usr/share/gocode/src/$client ] || return 1
	[ ! "$etcd_load" -nt "$source" ] || return 0
	mkdir -p "${etcd_load%/*}"
	sed "s,go.etcd.io/etcd/clientv3,$client," "$source" >"$etcd_load.go"
	GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=${etcd_load%/*}/cache GOFLAGS="" \
		go build -p 2 -o "$etcd_load" "$etcd_load.go"
}

# Start a member; its process is peer_pids[NUMBER].
etcd_member() { # number, new or existing
	local peers=$etcd_scheme://$etcd_host:$((8380 + $1)) clients=http://$etcd_host:$((8370 + $1)) members="" i
	for i in 0 1 2; do members+=${members:+,}m$i=$etcd_scheme://$etcd_host:$((8380 + i)); done
	"$etcd" --name "m$1" --data-dir "$etcd_dir/$1" --initial-cluster "$members" --initial-cluster-state "$2" \
		--listen-peer-urls "$peers" --initial-advertise-peer-urls "$peers" \
		--listen-client-urls "$clients" --advertise-client-urls "$clients" \
		"${etcd_args[@]}" >>"$etcd_dir/log$1" 2>&1 &
	peer_pids[$1]=$!
}

# Before any other peer.
etcd_up() { # host, further arguments
	local i
	etcd_host=$1
	etcd_args=("${@:2}")
	etcd_scheme=http
	[[ $* != *--peer-auto-tls* ]] || etcd_scheme=https
	rm -rf "$etcd_dir"
	mkdir -p "$etcd_dir"
	peer_dirs+=("$etcd_dir")
	endpoints=()
	for i in 0 1 2; do
		etcd_member $i new
		endpoints+=("http://$etcd_host:$((8370 + i))")
	done
	"$etcd_load" warm put 3 30 "${endpoints[@]}" >/dev/null
}

# The longest wait of sixteen clients of the others, when the leader gets a signal. Then it is back.
etcd_gap() { # row, signal
	local others=() leader i
	leader=$("$etcd_load" leader leader 1 1 "${endpoints[@]}")
	for i in 0 1 2; do [ "$i" = "$leader" ] || others+=("${endpoints[$i]}"); done
	{ sleep 0.5 && kill "-$2" "${peer_pids[$leader]}"; } &
	# its library tells each try that fails
	"$etcd_load" "$1" gap 16 800 "${others[@]}" 2>>"$etcd_dir/load.log"
	kill -KILL "${peer_pids[$leader]}" 2>/dev/null || true
	wait "${peer_pids[$leader]}" 2>/dev/null || true
	etcd_member "$leader" existing
	"$etcd_load" warm put 3 30 "${endpoints[@]}" >/dev/null
}

# --- libraft: a load generator with three members of its own -------------------------------

raft_load=$top/build/bench-peer/raft_load

raft_build() {
	local source=$top/tools/testing/bench/peer/raft_load.c
	if [ ! -e /usr/include/raft/uv.h ]; then
		say "there is no libraft-dev (scripts/setup bench): rows without this peer"
		return 1
	fi
	[ ! "$raft_load" -nt "$source" ] || return 0
	mkdir -p "${raft_load%/*}"
	cc -O2 -o "$raft_load" "$source" -lraft -luv
}

# --- NATS JetStream: three servers, and a stream from the subject "in" to "out" -------------

nats_dir=$top/build/bench-nats

# Repeat a request until the servers have elected a leader and it succeeds.
nats_request() { # host, subject, JSON
	local reply
	for _ in $(seq 60); do
		reply=$(exec 2>&1 3<>"/dev/tcp/$1/8360" &&
			printf '%s\r\n' 'CONNECT {}' 'SUB reply 1' "PUB \$JS.API.$2 reply ${#3}" "$3" >&3 &&
			timeout 3 grep -m 1 '^{' <&3) && [[ $reply != *'"error"'* ]] && return
		sleep 1
	done
	say "NATS did not accept $2: $reply"
	return 1
}

# Like a subscriber of a Redis channel, the consumer acknowledges nothing and keeps its position in memory.
nats_up() { # host
	local i
	rm -rf "$nats_dir"
	mkdir -p "$nats_dir"
	peer_dirs+=("$nats_dir")
	for i in 0 1 2; do
		nats-server --name "n$i" --addr "$1" --port $((8360 + i)) --jetstream --store_dir "$nats_dir/$i" \
			--cluster_name bench --cluster "nats://$1:$((8365 + i))" \
			--routes "nats://$1:8365,nats://$1:8366,nats://$1:8367" >"$nats_dir/log$i" 2>&1 &
		peer_pids+=($!)
	done
	nats_request "$1" STREAM.CREATE.s '{"name": "s", "subjects": ["in"], "storage": "file", "num_replicas": 3}'
	nats_request "$1" CONSUMER.DURABLE.CREATE.s.c '{"stream_name": "s", "config": {"durable_name": "c",
		"deliver_subject": "out", "ack_policy": "none", "num_replicas": 1, "mem_storage": true}}'
}

# --- redis-server: one, that syncs each write ---------------------------------------------

redis_dir=$top/build/bench-redis

redis_up() { # host
	rm -rf "$redis_dir"
	mkdir -p "$redis_dir"
	peer_dirs+=("$redis_dir")
	redis-server --bind "$1" --port 8399 --save '' --appendonly yes --appendfsync always --daemonize no \
		--dir "$redis_dir" >"$redis_dir/log" 2>&1 &
	peer_pids+=($!)
	for _ in $(seq 100); do
		redis-cli -h "$1" -p 8399 ping >/dev/null 2>&1 && return 0
		sleep 0.1
	done
	return 1
}

# A row by redis-benchmark, from its line of comma-separated values.
redis_row() { # row, host, port, clients, operations, further arguments
	redis-benchmark -h "$2" -p "$3" -c "$4" -n "$5" --csv "${@:6}" | tail -n 1 | tr -d '"' |
		jq -Rc --arg row "$1" 'split(",") | {name: $row, value: (.[1] | tonumber), unit: "1/s",
			p50_us: (.[4] | tonumber * 1000), p99_us: (.[6] | tonumber * 1000)}'
}
