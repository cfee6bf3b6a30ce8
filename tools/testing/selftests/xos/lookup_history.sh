#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
# quick: no
#
# Clients mostly read, so that kernels answer, while others write and agents join, leave, die and
# stop for longer than their lease. The simulator's checkers judge the history (tools/testing/chaos).

. "$(dirname "$0")/lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
[ -x "$XOS_BIN/xos-chaos" ] || bail "not built (make chaos)"
. "$(dirname "$0")/lookup_grid_lib.sh"
plan 9

hits() { ns g xosctl -j lookup show | jq 'map(select(.port == 7400 or .port == 7401).stats["read-hits"]) | add'; }
hits_above() { [ "$(hits)" -gt "$1" ]; }
kernels_answer() { wait_until 120 hits_above $(($(hits) + $(scaled 200))); }
members() { ctl 0 -j ring show | jq_true ".complete and .count == $1"; }
taken_over() { # stopped node
	# shellcheck disable=SC2016 # jq's variable
	ctl 0 -j ring show | jq_true --arg port ":$((7400 + $1))" \
		'.complete and ([.. | .addr? | strings | select(endswith($port))] | length == 0)'
}

run_ok "xos_lookup loads" mod_load xos_lookup
grid_lease 3000
holds "three agents form a grid" grid up 3
nodes=()
for i in 0 1 2 3; do nodes+=("$(grid_address):$((8400 + i))"); done
spawn ip netns exec "$(ns_name g)" xos-chaos --until "$XOS_TMP/stop" --clients 4 --reads 90 \
	"${nodes[@]}" >"$XOS_TMP/verdict" 2>&1
clients=$!
holds "kernels answer" kernels_answer

grid add
holds "and after a node has joined" kernels_answer

grid kill 2
kernels_answer
grid start 2
wait_until 120 members 4
holds "and after an agent was killed" kernels_answer

wait_until 120 ctl 0 config set grid.rebuild-seconds 5
kill -STOP "$(pid_of 3)"
holds "a stopped agent loses its arc" wait_until 120 taken_over 3
kernels_answer
kill -CONT "$(pid_of 3)"
wait_until 120 members 4
ctl 3 -w 120000 ring leave >/dev/null
holds "kernels answer after it has returned and left" kernels_answer

diag "$(hits) hits at two of the nodes"
run_unload "the module can be removed" xos_lookup
touch "$XOS_TMP/stop"
holds "the history is linearisable" wait $clients
diag <"$XOS_TMP/verdict"
