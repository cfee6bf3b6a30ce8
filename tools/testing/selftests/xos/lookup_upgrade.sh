#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
#
# Agents of the last release on this xos_lookup, upgraded one at a time. Kernels answer reads
# between the two versions in both directions.

. "$(dirname "$0")/lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
old=$XOS_TOP/build/last-release
[ -x "$old/xosd" ] || skip_all "the last release is not built (make last-release)"
. "$(dirname "$0")/lookup_grid_lib.sh"

# Each agent is asked by the xosctl of its release.
ctl() { # node, arguments
	local exe
	exe=$(readlink "/proc/$(pid_of "$1")/exe")
	ns g "${exe%/*}/xosctl" -r "$g/$1/run" "${@:2}"
}
# Each node reads often enough to request sessions.
all_read() { # value
	local i

	wait_until 60 ctl 2 key put k "$1" || return
	for i in 0 1 2; do
		[ "$(redis $i -r 20 -i 0.01 get k | uniq -c | xargs)" = "20 $1" ] || return
	done
}
upgrade() { grid kill "$1" && grid start "$1" && wait_until 60 ctl "$1" key get k; }
responders() { ns g xosctl -j lookup show | jq -c "sort_by(.port) | map($1)"; }

run_ok "xos_lookup loads" mod_load xos_lookup
grid_lease 10000
ulimit -l 0
XOS_BIN=$old holds "agents of the release form a grid" grid up 3
is "$(responders .capacity)" "[4096,4096,4096]" "they attach and share their item tables"
holds "they read what was written" all_read first
holds "and kernels answer them" wait_until 60 warm 2 k

has_level() { ctl "$1" -j status | jq -e '."feature-level" == ."feature-level-supported"'; }
holds "the grid has the release's level" wait_until 60 has_level 1
holds "one is upgraded" upgrade 0
is "$(responders .capacity)" "[4096,4096,4096]" "started by root, it needs no RLIMIT_MEMLOCK"
holds "both versions read what was written" all_read second
holds "kernels of old agents answer the new one" wait_until 60 warm 0 k

holds "another one is upgraded" upgrade 1
holds "kernels of new agents answer the old one" wait_until 60 warm 2 k
holds "all see a write through the old agent" all_read third

holds "the last one is upgraded" upgrade 2
holds "kernels answer between the new agents" wait_until 60 warm 0 k
holds "all see a further write" all_read fourth
run_unload "the module can be removed" xos_lookup
done_testing
