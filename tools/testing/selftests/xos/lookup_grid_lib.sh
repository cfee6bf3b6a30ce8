# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# A grid of scripts/grid in a network namespace of the test.

g=$XOS_TMP/grid
export XOS_GRID_WAIT=$((120 * XOS_SLOWDOWN))

# Before the grid starts: its lease, and the default heartbeat interval, under XOS_SLOWDOWN.
grid_lease() { # milliseconds
	printf -v XOS_GRID_CONF 'lease-ms = %d\nheartbeat-ms = %d' "$(slowed "$1")" "$(slowed 250)"
	export XOS_GRID_CONF
}

grid() { ns g "$XOS_TOP/scripts/grid" "$@" --dir "$g" >/dev/null; }
ctl() { ns g xosctl -r "$g/$1/run" "${@:2}"; }
pid_of() { cat "$g/$1/pid"; }
grid_address() { sed -n '/^listen = /{s///p;q}' "$g/0/xosd.conf"; }
redis() { ns g redis-cli -h "$(grid_address)" -p $((8400 + $1)) "${@:2}"; }
by_kernels() { ctl "$1" -j lookup reads | jq '.["by-kernels"]'; }

# Of 20 reads of a key through a node, kernels answer the last.
warm() { # node, key
	local before
	redis "$1" -r 20 -i 0.01 get "$2" >/dev/null
	before=$(by_kernels "$1")
	redis "$1" get "$2" >/dev/null
	[ "$(by_kernels "$1")" -gt "$before" ]
}

ns_add g
