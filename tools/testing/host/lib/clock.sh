# SPDX-License-Identifier: GPL-2.0-or-later
# For tests of certificate expiry, after grid.sh: a wall clock that the test moves, for the
# release build of the agents and xosctl.
# shellcheck shell=bash disable=SC2154

faketime_lib=$(compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1' | head -n 1)
[ -n "$faketime_lib" ] || bail "libfaketime is not installed (scripts/setup check)"
[ -x "$top/build/release/bin/xosd" ] || bail "build/release/bin/xosd is not built (make agents)"
cc -shared -fPIC -o "$XOS_TMP/real-timerfd.so" "$top/tools/testing/host/lib/real-timerfd.c" ||
	bail "real-timerfd.c does not build"

# Every program under the moved clock sees the new day at once.
day() { # days from today
	echo "+${1}d" >"$XOS_TMP/clock.new"
	mv "$XOS_TMP/clock.new" "$XOS_TMP/clock"
}

# Print a directory of wrappers that run the programs of a build under the moved clock.
wrap() { # name, directory of the programs
	local program
	mkdir -p "$XOS_TMP/$1"
	for program in xosd vnoded xosctl; do
		cat >"$XOS_TMP/$1/$program" <<-SCRIPT
			#!/bin/sh
			LD_PRELOAD=$XOS_TMP/real-timerfd.so:$faketime_lib NO_FAKE_STAT=1 \\
				FAKETIME_TIMESTAMP_FILE=$XOS_TMP/clock FAKETIME_NO_CACHE=1 \\
				DONT_FAKE_MONOTONIC=1 exec $2/$program "\$@"
		SCRIPT
		chmod +x "$XOS_TMP/$1/$program"
	done
	echo "$XOS_TMP/$1"
}

day 0
XOS_BIN=$(wrap current "$top/build/release/bin")

# Later steps depend on each wait, so the first that fails ends the test.
await() { # description, command
	wait_until 90 "${@:2}" && ok "$1" && return
	tail -n 8 "$g"/*/*log | diag
	bail "timed out: $1"
}
vo() { "$XOS_BIN/xosctl" vo "$@" dir "$g/vo" passphrase-fd 3 3<"$g/vo.passphrase"; }
credentials() { echo "$g/$1/data/credentials"; }
each() { # command of scripts/grid, nodes
	local i
	for i in "${@:2}"; do grid "$1" "$i"; done
}
reads() { # node, key, value
	[ "$(ctl "$1" -w 2000 key get "$2")" = "$3" ]
}
all_read() { # key, value
	reads 0 "$@" && reads 1 "$@" && reads 2 "$@"
}
problems() { # node
	ctl "$1" -j status | jq -r '.problems[]? | select(.name | test("certificate"))
		| "\(.agent) \(if .critical then "critical" else "warning" end) \(.text)"'
}
reports() { # node, regular expression
	problems "$1" | grep -qE "$2"
}
quiet() { # nodes
	local i
	for i in "$@"; do
		ctl "$i" status >/dev/null && [ -z "$(problems "$i")" ] || return 1
	done
}
identities() {
	local i
	for i in 0 1 2; do ctl "$i" -j status | jq_true -r .id || return 1; done
}
