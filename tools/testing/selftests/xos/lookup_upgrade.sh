#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Agents of release 0.2.0 on this xos_lookup, upgraded one at a time. Their cipher for reads is no
# longer supported, so they use the stream; kernels answer between new agents.

. "$(dirname "$0")/lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
old=$XOS_TOP/build/last-release
[ -x "$old/xosd" ] || skip_all "the last release is not built (make last-release)"
. "$(dirname "$0")/lookup_grid_lib.sh"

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
# Unlike new agents, they drop CAP_IPC_LOCK before they share their tables.
ulimit -l unlimited
XOS_BIN=$old holds "agents of the release form a grid" grid up 3
is "$(responders .capacity)" "[4096,4096,4096]" "they attach and share their item tables"
holds "they read what was written" all_read first

ulimit -l 0
holds "one is upgraded" upgrade 0
is "$(responders .capacity)" "[4096,4096,4096]" "started by root, it needs no RLIMIT_MEMLOCK"
holds "both versions read what was written" all_read second
is "$(responders .sessions)" "[0,0,0]" "there is no session with an old agent"

holds "another one is upgraded" upgrade 1
holds "kernels answer between the new agents" wait_until 60 warm 0 k
holds "all see a write through the old agent" all_read third
is "$(by_kernels 2)" 0 "that agent has read on the stream"
is "$(responders '.stats["read-drop-auth"]')" "[0,0,0]" "no request had the wrong cipher"
run_unload "the module can be removed" xos_lookup
done_testing
