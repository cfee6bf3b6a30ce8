# SPDX-License-Identifier: GPL-2.0-or-later
# For tests with a grid of agents on this machine. $g is its folder;
# what is up there goes down at the end.
# shellcheck shell=bash

# shellcheck source-path=SCRIPTDIR/../../selftests/xos
. "$(dirname "${BASH_SOURCE[0]}")/../../selftests/xos/lib.sh"

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../../.." && pwd)
g=$XOS_TMP/grid
# shellcheck disable=SC2016
at_exit '[ -f "$g/nodes" ] && grid_down'

grid_built() {
	[ -x "$XOS_BIN/xosd" ] || bail "$XOS_BIN/xosd is not built (make agents)"
}
grid() {
	case $1 in
	down) XOS_GRID_STOP=${XOS_GRID_STOP:-120} grid_down ;;
	*) "$top/scripts/grid" "$@" --dir "$g" ;;
	esac
}
# Links keep the logs, with what the agents write while they stop, for the end of the test.
grid_down() {
	local kept
	kept=$(mktemp -d "$XOS_TMP/.logs.XXXXXX")
	(cd "$g" && cp -l --parents ./*/*log "$kept") 2>/dev/null || scan_logs "$g"
	"$top/scripts/grid" down --dir "$g"
}
# Compile lib/NAME.c into $XOS_TMP/NAME, with the libxos of the build under test.
build_client() { # name, options of the compiler
	[[ $XOS_BIN != */asan/bin ]] || set -- "$@" -fsanitize=address,undefined
	"${CC:-$("$top/scripts/compiler")}" "${@:2}" -I"$top/agents" -I"$top/agents/libxos" -o "$XOS_TMP/$1" \
		"$top/tools/testing/host/lib/$1.c" "$XOS_BIN"/../agents/{libxos,common/wire,common/base}.a ||
		bail "$1.c does not compile"
}
ctl() { # node, arguments
	local i=$1
	shift
	"$XOS_BIN/xosctl" -r "$g/$i/run" "$@"
}
grant_all() { # name
	local right
	for right in write publish subscribe call; do wait_until 60 ctl 0 acl add "$1" $right || return; done
}
counter() { # node, name
	ctl "$1" -j -s status | jq ".counters.$2"
}
complete() { # node, how many
	ctl "$1" -j ring show | jq_true ".complete and .count == $2" >/dev/null
}
