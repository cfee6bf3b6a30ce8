#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0
#
# Claims, consumer groups and rules across the upgrade that introduces owners.

. "$(dirname "$0")/lib/grid.sh"

plan 20

claims() { # version, node, expected
	test "$3" = "$(ctl "$1" "$2" -j claim list |
		jq -r '[.[] | "\(.machine):\(.job):\(.parts.memory)"] | sort | join(" ")')"
}
claim() { # version, node, job, bytes, machines
	ctl "$1" "$2" select "machine in (m1, m2) limit ${5:-2} min ${5:-2} claim 1h as $3 take memory = $4B"
}
upgrade() { grid_stop KILL "$1" && grid_start new "$1" && eventually all_machines new "$1"; }

must "a grid of the release starts" grid_up old group-key
must "it grants a claim" eventually claim old 0 kept 5
must "and another" eventually claim old 0 ended 1
must "it stores a message" eventually ctl old 0 topic publish t m
must "and a group" eventually ctl old 0 topic fetch t g redeliver 1s

must "node 1 is upgraded" upgrade 1
run_ok "its stored claims are whole" eventually claims old 0 "m1:ended:1B m1:kept:5B m2:ended:1B m2:kept:5B"
run_ok "an old node resizes a job on both versions" eventually claim old 0 kept 4
run_ok "so does a new node" eventually claim new 1 kept 3
run_ok "an old node renews that" eventually ctl old 0 claim renew kept 1h min 2
run_fail "a request for too many machines is refused" claim new 1 kept 1 3
redelivered() { ctl new 1 topic fetch t g wait 5s redeliver 1s | awk '$2 > 1 && $3 == "m"' | grep -q .; }
run_ok "the group continues" eventually redelivered
run_ok "and can be removed" eventually ctl new 1 topic ungroup t g

must "node 2 stops" grid_stop KILL 2
run_ok "a job is released meanwhile" eventually ctl new 1 claim release ended
must "node 2 returns upgraded" grid_start new 2
run_ok "and keeps only the other job" eventually claims new 1 "m1:kept:3B m2:kept:3B"

must "a user is restricted" eventually ctl old 1 acl add default read public/
must "the old xosctl removes that rule at a new node" eventually ctl old 1 acl del default
locked_out() { redis 0 get public/k | grep -q NOPERM; }
run_ok "an old node then allows the user nothing" eventually locked_out
