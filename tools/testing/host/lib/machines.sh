# SPDX-License-Identifier: GPL-2.0-or-later
# Machines that are set up as the manual says, with "xosctl init" and "xosctl join".
# Machine N is called mN, has the address 127.0.80.N, and keeps its files and its home in $g/N.
# The agents switch to $machine_user, if that is set.
# shellcheck shell=bash

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/grid.sh"

export PATH=$XOS_BIN:$PATH
declare -A pid

address() { echo "127.0.80.$1"; }
on() { HOME=$g/$1 XOS_RUN_DIR=$g/$1/run xosctl "${@:2}"; } # machine, arguments

machine_files() { # machine
	local d=$g/$1
	mkdir -p "$d"
	printf '%s\n' '[node]' "data-dir = $d/data" "run-dir = $d/run" "user = ${machine_user:-}" >"$d/xosd.conf"
	printf '%s\n' '[grid]' "credentials = $d/data/credentials" '[node]' "listen = $(address "$1")" \
		"data-dir = $d/vnoded" "run-dir = $d/run" "user = ${machine_user:-}" \
		'[vnode]' "services = $top/build/release/lib" "host = $XOS_BIN/xos-vnhost" >"$d/vnoded.conf"
}

agent_start() { # machine, [agent]
	local agent=${2:-xosd}
	spawn "$agent" --config "$g/$1/$agent.conf" >>"$g/$1/$agent.log" 2>&1
	pid[$1.$agent]=$!
}
agent_stop() { stop "${pid[$1.${2:-xosd}]}" "${3:-TERM}"; } # machine, [agent, [signal]]

# Sets $join_line.
machine_init() { # machine, options of init
	machine_files "$1"
	join_line=$(on "$1" init machine "m$1" listen "$(address "$1")" config "$g/$1/xosd.conf" "${@:2}" |
		grep '^xosctl join') || bail "xosctl init failed"
	agent_start "$1"
}

# $machine_config has more lines for its xosd.conf.
machine_join() { # machine, options of join
	machine_files "$1"
	printf %s "${machine_config:-}" >>"$g/$1/xosd.conf"
	HOME=$g/$1 XOS_RUN_DIR=$g/$1/run wait_until 90 bash -c \
		"$join_line machine m$1 listen $(address "$1") config $g/$1/xosd.conf ${*:2}" >/dev/null ||
		bail "xosctl join failed"
	agent_start "$1"
}

machines_serve() { # machine, how many
	on "$1" -j ring show | jq_true ".complete and (.nodes | length == $2 and all(.leased))" >/dev/null
}

# Renew a user on machine 1. That warns until xosd has read the new issuer.
user_follows() { # user
	on 1 user renew "$1" keep out "$XOS_TMP/$1" &>"$XOS_TMP/out" && ! grep -q Warning "$XOS_TMP/out"
}

doctor_omits() { # machine, pattern
	on "$1" doctor >"$XOS_TMP/doctor"
	grep -q certificates "$XOS_TMP/doctor" && ! grep "$2" "$XOS_TMP/doctor"
}

machines_up() { # how many
	local i
	grid_built
	machine_init 1
	for ((i = 2; i <= $1; i++)); do machine_join "$i"; done
	wait_until 180 machines_serve "$1" "$1" || bail "the grid does not serve"
}
