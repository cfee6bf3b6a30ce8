#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
#
# Walks of the ring miss a node that leaves or changes its class. No machine advises its removal.

. "$(dirname "$0")/lib/grid.sh"

grid_built
walk() { for _ in $(seq 2000); do ctl 0 status && sleep 0.05; done; }

grid up 5 >/dev/null || bail "no grid"
spawn walk >"$XOS_TMP/status"
walker=$!
for node in 2 1; do run_ok "m$node leaves" wait_until 120 ctl $node ring leave; done
stop $walker
run_ok "status ran meanwhile" grep -q 'nodes ./. up' "$XOS_TMP/status"
run_fail "without advice to remove a node" grep 'node remove' "$XOS_TMP/status" "$g"/?/log
done_testing
