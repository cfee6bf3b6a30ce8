# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# Machines for "xosctl init" and "xosctl join". Machine N is called mN, has the address 127.0.81.N,
# and keeps its files and its home in the directory N.

. "$(dirname "${BASH_SOURCE[0]}")/release.sh"

declare -A pid

machine_files() { # machines
	local i

	for i in "$@"; do
		mkdir -p "$i/data"
		chmod 700 "$i/data"
		printf '%s\n' '[node]' "machine = m$i" "listen = 127.0.81.$i" "data-dir = $PWD/$i/data" \
			"run-dir = $PWD/$i/run" 'user =' >"$i/conf"
	done
}

on() { # version, machine, words
	HOME=$PWD/$2 "${build[$1]}/bin/xosctl" -w 30000 -r "$PWD/$2/run" "${@:3}"
}

start() { # version, machine, options
	spawn "${build[$1]}/bin/xosd" --config "$2/conf" "${@:3}" 2>>"$2/log"
	# shellcheck disable=SC2034 # for the tests
	pid[$2]=$!
}

invite() { on "$1" "$2" -j invite | jq -ren input.join; } # version, machine

join() { # version, machine, line of invite
	HOME=$PWD/$2 XOS_RUN_DIR=$PWD/$2/run PATH=${build[$1]}/bin:$PATH bash -c "${3:?} config $2/conf"
}
