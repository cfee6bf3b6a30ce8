# SPDX-License-Identifier: GPL-2.0-or-later
# For benchmarks of virtual nodes: vnoded without xosd, on this host. Sourced after peers.sh.
# shellcheck shell=bash disable=SC2154,SC2034

dir=$top/build/bench-vnode
load=$top/build/release/bench/vnode_load
dirs=("$dir/1/run" "$dir/2/run" "$dir/3/run")
pids=()
# for which xosctl waits, in milliseconds
wait_ms=30000

ours_stop() {
	[ ${#pids[@]} -eq 0 ] || { kill "${pids[@]}" && wait "${pids[@]}"; } 2>/dev/null || true
	rm -rf "$dir"
}
trap '[ $? = 0 ] || tail -qn 3 "$dir"/?/log >&2; peers_stop; ours_stop' EXIT

node_addr() { echo "127.53.36.$1"; }

node_prepare() { # number
	mkdir -p "$dir/$1/run" "$dir/$1/data"
	cat >"$dir/$1/conf" <<-CONF
		[grid]
		name = bench
		insecure = yes
		group-key = $dir/group.key
		[node]
		listen = $(node_addr "$1")
		data-dir = $dir/$1/data
		run-dir = $dir/$1/run
		user =
		group =
		[vnode]
		services = $top/build/release/lib
		host = $XOS_BIN/xos-vnhost
	CONF
}

ctl() { # number, words...
	"$XOS_BIN/xosctl" -w $wait_ms -r "$dir/$1/run" "${@:2}"
}

until_done() { # seconds, command...
	local end=$((SECONDS + $1))

	until "${@:2}" >/dev/null 2>&1; do
		[ $SECONDS -lt $end ] || { say "in vain: ${*:2}" && return 1; }
		sleep 0.05
	done
}

node_start() { # number
	"$XOS_BIN/vnoded" --config "$dir/$1/conf" >>"$dir/$1/log" 2>&1 &
	pids[$1]=$!
	until_done 20 ctl "$1" vnode show || { tail -n 5 "$dir/$1/log" >&2; exit 1; }
}

leads() { # name
	local i
	for i in "${!pids[@]}"; do
		ctl "$i" -j vnode show | jq -en "input | .[] | select(.name == \"$1\" and .leader and .host == \"ready\")" >/dev/null &&
			echo "$i" && return
	done
	return 1
}

create() { # name, members...
	create_of vn-counter.so "" "$@"
}

create_of() { # service, configuration, name, members...
	local addrs=() i
	for i in "${@:4}"; do addrs+=("$(node_addr "$i")"); done
	ctl "$4" vnode create "$3" service "$1" config "$2" time-max 20000 members "${addrs[@]}" >&2
	until_done 60 leads "$3"
}

caught_up() { # name, members...
	local i
	test "$(for i in "${@:2}"; do
		ctl "$i" -j vnode show | jq ".[] | select(.name == \"$1\") | [.applied, .term]" -c
	done | sort -u | wc -l)" = 1
}

nodes_start() { # numbers...
	local i

	mkdir -p "$dir"
	(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$dir/group.key")
	for i in "$@"; do node_prepare "$i"; node_start "$i"; done
}
