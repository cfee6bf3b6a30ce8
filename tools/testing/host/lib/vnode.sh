# SPDX-License-Identifier: GPL-2.0-or-later
#
# For tests with real vnoded: sourced behind the selftests' lib.sh, with
# NODES (how many), NET (127.53.NET.*) and adds (numbers of each client) set. Replicas are made
# on the first three.
# shellcheck shell=bash

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../../.." && pwd)
build=${XOS_VNODE_BUILD:-${XOS_BIN%/bin}}
bin=$build/bin
[ -x "$bin/vnoded" ] || bail "$bin/vnoded is not built (make agents)"
d=$XOS_TMP
# Security is on: the agents are nodes of a virtual organisation.
(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$d/passphrase")
vo() { "$bin/xosctl" vo "$@" dir "$d/vo" passphrase-fd 3 3<"$d/passphrase"; }
vo init vnode-test >"$d/out" 2>&1 || bail "$(cat "$d/out")"

for i in $(seq "$NODES"); do
	mkdir -p "$d/$i/run" "$d/$i/data"
	# There is no xosd to grant clients anything.
	touch "$d/$i/data/open-calls"
	vo issue node "n$i" out "$d/$i/credentials" >"$d/out" 2>&1 || bail "$(cat "$d/out")"
	cat >"$d/$i/conf" <<-CONF
		[grid]
		credentials = $d/$i/credentials
		[node]
		listen = 127.53.$NET.$i
		port = 7430
		data-dir = $d/$i/data
		run-dir = $d/$i/run
		user =
		group =
		[vnode]
		services = ${XOS_VNODE_SERVICES:-$build/lib}
		host = $bin/xos-vnhost
	CONF
done
address() { echo "127.53.$NET.$1"; }
members="127.53.$NET.1 127.53.$NET.2 127.53.$NET.3"

pids=()
start() { # node
	spawn "$bin/vnoded" --config "$d/$1/conf" 2>>"$d/$1/log"
	pids[$1]=$!
	wait_until 60 ctl "$1" vnode show >"$d/out" 2>&1
}
ctl() { # node, words...
	local node=$1
	shift
	"$bin/xosctl" -w 5000 -r "$d/$node/run" "$@" 2>&1
}
field() { ctl "$1" -j vnode show | jq -r ".[] | select(.name == \"$2\") | .[\"$3\"]"; }
counter() { ctl "$1" -j vnode counters | jq ".$2 // 0"; } # node, name
ready_at() { # node, name
	[ "$(field "$1" "$2" leader) $(field "$1" "$2" host)" = "true ready" ]
}
leads() { # name
	local i
	for i in $(seq "$NODES"); do
		[ "$(field "$i" "$1" leader)" = true ] && echo "$i" && return
	done
	return 1
}
# Print the leader. On a busy machine an election can begin at any time.
await_leader() { # name
	local end=$((SECONDS + 60))
	until leads "$1"; do
		[ $SECONDS -lt $end ] || return 1
		sleep 0.1
	done
}
ready() { # name
	local i
	i=$(leads "$1") && [ "$(field "$i" "$1" host)" = ready ]
}
create() { # name, service, more...
	local name=$1 service=$2
	shift 2
	# shellcheck disable=SC2086
	ctl 1 vnode create "$name" service "$service" "$@" members $members
}

# Clients of a counter: numbers that tell who added them, one after the other.
retry() { # session, number, words...: until it is acknowledged, at any node
	local out
	for _ in $(seq 200); do
		out=$(ctl $((RANDOM % NODES + 1)) vnode call counter session "$1" "$2" "${@:3}") && {
			echo "$out"
			return
		}
		sleep 0.05
	done
	echo "gave up: $out"
}
client() { # number
	local s n=0
	until s=$(ctl $((RANDOM % NODES + 1)) vnode session counter); do sleep 0.1; done
	while unfinished $((++n)); do
		echo "$1$(printf %04d "$n") $(retry "$s" "$n" add "$1$(printf %04d "$n")")"
	done >"$d/history.$1"
}
# Has a client a request of this number to do? While $d/killing stands it goes on, however fast it is.
unfinished() { # number
	[ ! -e "$d/stop" ] && { [ "$1" -le "$adds" ] || { [ -e "$d/killing" ] && [ "$1" -le $((20 * adds)) ]; }; }
}
# Replicas are killed and started again until all clients are done: twice at least. Who is next is
# what the function says. Sets kills; $d/killing has to be made before the clients start.
kill_meanwhile() { # function, pids of the clients...
	local victim
	kills=0
	while kill -0 "${@:2}" 2>"$d/out"; do
		victim=$("$1")
		kill -KILL "${pids[$victim]}"
		wait "${pids[$victim]}" 2>"$d/out"
		kills=$((kills + 1))
		[ $kills -lt 2 ] || rm -f "$d/killing"
		sleep 0.3
		start "$victim"
		sleep 0.7
	done
	diag "$kills replicas were killed"
	run_ok "replicas were killed meanwhile" test $kills -ge 2
}
# Two leaders of the counter, then any replica.
leader_or_any() {
	if [ $((kills % 3)) -lt 2 ]; then leads counter || echo 2; else echo $((RANDOM % 3 + 1)); fi
}
# A reply is "SUM PLACE": how many do not stand at that place of $d/final? So many were there before.
misplaced() { # before
	local number place n=0
	while read -r number _ place; do
		[ "$(sed -n "$((place - $1))p" "$d/final")" = "$number" ] || n=$((n + 1))
	done < <(cat "$d"/history.*)
	echo $n
}

# Compile lib/NAME.c into $XOS_VNODE_SERVICES.
build_service() { # name, libraries...
	mkdir -p "$XOS_VNODE_SERVICES"
	cc -Wall -shared -fPIC -I"$top/agents/libxos" -o "$XOS_VNODE_SERVICES/$1.so" \
		"$top/tools/testing/host/lib/$1.c" "${@:2}" || bail "$1.c does not compile"
}
build_lazy_service() {
	build_service lazy-library
	build_service vn-lazy -fopenmp "$XOS_VNODE_SERVICES/lazy-library.so" -ljansson -luuid -lnettle
}
# Send a request exactly once, repeating it while its outcome is unknown; print the reply or the error.
declare -A sessions
once() { # node, virtual node, operation and arguments...
	local out n status=1 end=$((SECONDS + 120))

	n=$(($(cat "$d/number.$2") + 1))
	echo $n >"$d/number.$2"
	while [ $SECONDS -lt $end ]; do
		out=$(ctl "$1" vnode call "$2" session "${sessions[$2]}" $n "${@:3}") && status=0 && break
		[[ $out =~ $undecided ]] || break
		sleep 0.1
	done
	echo "$out"
	return $status
}
# The last two are texts of the first release.
undecided='outcome is unknown|try again|no replica leads|had no leader|no response in'
open_session() { # virtual node
	echo 0 >"$d/number.$1"
	sessions[$1]=$(ctl 1 vnode session "$1")
}
# Create a virtual node with a session for once().
create_ready() { # name, service, more...
	create "$@" >"$d/out" || bail "$1 cannot be created: $(cat "$d/out")"
	wait_until 60 ready "$1" || bail "$1 gets no leader"
	wait_until 60 open_session "$1" || bail "$1 does not serve"
}
crash_nodes() { # nodes...
	local i
	for i in "$@"; do kill -KILL "${pids[$i]}"; done
	for i in "$@"; do wait "${pids[$i]}" 2>"$d/out" || true; done
}
# Run a read-only operation at each replica until all answer; print the distinct replies.
read_all() { # virtual node, operation and arguments...
	local i
	for i in 1 2 3; do
		wait_until 60 read_into "$d/read.$i" "$i" "$@" || echo "no reply at $i" >"$d/read.$i"
	done
	sort -u "$d"/read.[123]
}
read_into() { ctl "$2" vnode call "${@:3}" >"$1"; }
sum_of() { # virtual node, key of "vnode show"
	echo $(($(field 1 "$1" "$2") + $(field 2 "$1" "$2") + $(field 3 "$1" "$2")))
}
