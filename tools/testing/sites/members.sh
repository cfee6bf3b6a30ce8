#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# In a grid that is larger than the sample of a survey, every node learns of a failure and of a
# removal without walking the ring.

. "$(dirname "$0")/../host/lib/grid.sh"

nodes=15
plan 7

grid_built
metrics() { timeout 30 curl -s "http://$host:$((9400 + $1))/metrics"; }
# Nodes 1 to 12 get no command that would make them walk.
all_show() {
	for i in $(seq 12); do metrics "$i" | grep -E "$1" >/dev/null || return; done
}
none_shows() {
	local page
	for i in $(seq 12); do
		page=$(metrics "$i") && ! grep -E "$1" <<<"$page" || return
	done
}
walks() { for i in $(seq 12); do metrics "$i" | grep '^xos_members_walks'; done; }

run_ok "a grid of $nodes comes up" grid up $nodes
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
run_ok "each node surveys it" wait_until 120 all_show '^xos_members_surveys_total [1-9]'
before=$(walks)
grid kill 14
run_ok "all nodes name a dead one" wait_until 180 all_show '^xos_peer_down\{machine="m14"'
run_ok "it is removed" wait_until 120 ctl 0 -w 120000 node remove m14
run_ok "all nodes learn that" wait_until 180 none_shows '^xos_peer_down\{'
run_ok "and that no key lacks a replica" wait_until 180 none_shows '^xos_grid_under_replicated_ranges [1-9]'
is "$(walks)" "$before" "none of them has walked the ring"
