# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# A grid in $g whose agents may be of either version. The release's scripts/grid
# manages it, so the configuration files are those of the release.

. "$(dirname "${BASH_SOURCE[0]}")/release.sh"

g=$XOS_TMP/grid
export XOS_GRID_WAIT=${XOS_GRID_WAIT:-600}
# shellcheck disable=SC2016
at_exit '[ ! -f "$g/nodes" ] || grid old down'

grid() { # version, arguments
	local agent stopping=

	if [ "$2" = down ]; then
		scan_logs "$g"
		stopping=$(grid "$1" status | jq '.nodes[].pid // empty')
	fi
	XOS_BIN=${build[$1]}/bin "$release/scripts/grid" "${@:2}" --dir "$g" || return $?
	# The script kills a slow agent, but does not wait until that has released its ports.
	for agent in $stopping; do eventually ended "$agent" || return 1; done
}
ctl() { # version, node, arguments
	"${build[$1]}/bin/xosctl" -w 30000 -r "$g/$2/run" "${@:3}"
}
# xosctl belongs to the release of its agent.
version_of() { # node
	if runs new "$(cat "$g/$1/pid")"; then echo new; else echo old; fi
}
grid_address() {
	sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf"
}
redis() { # node, arguments
	bounded redis-cli -h "$(grid_address)" -p $((8400 + $1)) "${@:2}"
}
# Commands from standard input that may be repeated: print the replies of a pass without an error.
redis_all() { # node, options
	reply _redis_pass "$(cat)" "$@"
}
_redis_pass() {
	local out

	out=$(redis "${@:2}" <<<"$1") || return 1
	# With --no-raw, redis-cli adds the duration of a slow command.
	sed '/^([0-9.]*s)$/d' <<<"$out"
	! grep -aE '^(\(error\) |(ERR|TRYAGAIN|TIMEOUT|CLUSTERDOWN|WRONGTYPE|NOPERM|OOM) )' <<<"$out" >&2
}

counted() { # version, node, counter, [minimum]
	ctl "$1" "$2" -j -s status | jq -en "input | .counters.$3 >= ${4:-1}"
}

db_format() { od -An -j63 -N1 -tu1 "$g/$1/data/store.db" | xargs; } # node

# Every node sees a complete ring in which every arc is leased.
grid_serves() {
	local nodes i

	nodes=$(cat "$g/nodes") || return 1
	for ((i = 0; i < nodes; i++)); do
		ctl "$(version_of "$i")" "$i" -w 3000 -j ring show |
			jq -en "input | .complete and .count == $nodes and all(.nodes[]; .leased)" || return 1
	done
}

# A selection reaches every machine; that takes some gossip after a start.
all_machines() { # version, node
	ctl "$1" "$2" -j select count | jq -en "input | .found == $(cat "$g/nodes")"
}

grid_stop() { # signal, nodes
	local i

	for i in "${@:2}"; do kill "-$1" "$(cat "$g/$i/pid")" || return 1; done
	for i in "${@:2}"; do eventually ended "$(cat "$g/$i/pid")" || return 1; done
}

grid_start() { # version, nodes
	local i

	for i in "${@:2}"; do grid "$1" start "$i" || return 1; done
	for i in "${@:2}"; do
		eventually runs "$1" "$(cat "$g/$i/pid")" || return 1
	done
	eventually grid_serves
}

# Upgrade a grid of three after a full stop.
grid_upgrade() { # [signal]
	grid_stop "${1:-TERM}" 0 1 2 && grid_start new 0 1 2
}

# Every node has the highest feature level that it supports.
grid_level_reached() {
	local i

	for ((i = 0; i < $(cat "$g/nodes"); i++)); do
		has_own_level ctl "$(version_of "$i")" "$i" || return 1
	done
}

# Start a grid of three. Its kind is "secure" or "group-key".
grid_up() { # version, kind
	if [ "$2" = secure ]; then
		grid "$1" up 3 --secure
	else
		grid "$1" up 3
	fi && eventually grid_serves && eventually grid_level_reached
}
