#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Selection, topics, the directory and a virtual node with default settings and certificates, on
# five machines in three sites at 200 ms and 1 % loss.
#
# XOS_ROUNDS=N is for an idle machine: the grid also forms over these links, the requests are
# repeated N times without retries, and there must be no failover.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

rounds=${XOS_ROUNDS:-0}
: "${SITES_SECURE=1}"
sites_up east/r1 east/r2 east/r3 west/r1 north/r1
plan $((rounds ? 10 : 7))

add_distance() {
	link_set east "west north" "${XOS_RTT_MS:-200}" 1
	link_set west north "${XOS_RTT_MS:-200}" 1
}

# Each of these takes a machine and a number that is new in each round.
selects() { [[ $(ctl "$1" select 'has agent.vnoded' | tail -n 1) = 'complete, 5 found'* ]]; }
claims() { ctl "$1" select 'limit 5 min 5 claim 1h as job'; }
delivers() {
	ctl "$1" topic publish news "m$2" && wait_until 20 grep -qx "m$2" "$XOS_TMP/news"
}
finds() { # namespace, machine, number
	local found
	ctl "$2" dir provide "$1" "key$3" "round=$3" &&
		found=$(ctl $(($2 % 5 + 1)) dir query "$1" "round == $3") && [[ $found = *"key$3"* ]]
}
calls() { ctl "$1" vnode call sum add 1; }

replica() { ctl "$1" -j vnode show | jq_true -r ".[0].$2"; }
holders() { for i in 1 2 3 4 5; do replica $i term &>/dev/null && printf %s $i; done; }
failovers() { grep -hE 'neighbour .* failed|taking over' "$SITES_DIR"/*/xosd.log; }

((!rounds)) || add_distance
grid_start 1 2 3 4 5
for i in 1 2 3 4 5; do node_start $i vnoded; done
wait_until 120 selects 1 || bail "xosd does not publish vnoded"
for backend in ring kad; do
	wait_until 60 ctl 1 dir namespace add $backend backend $backend || bail "no namespace"
done
ctl 1 -w 120000 vnode deploy sum "$XOS_BIN/../lib/vn-counter.so" >/dev/null || bail "cannot deploy"
matches "$(holders)" '^[123]45$' "the virtual node has a replica in each site"
spawn "$XOS_BIN/xosctl" -r "$SITES_DIR/5/run" topic subscribe news &>"$XOS_TMP/news"
add_distance

holds "a selection is complete" wait_until 120 selects 4
holds "a job claims all machines" wait_until 120 claims 4
holds "a record of backend ring is found" wait_until 120 finds ring 4 0
holds "a record of backend kad is found" wait_until 120 finds kad 4 0
holds "a message reaches another site" wait_until 120 delivers 4 0
holds "the virtual node responds" wait_until 120 calls 4
((rounds)) || exit 0

before="$(replica 4 term) $(failovers)"
errors=
for ((n = 1; n <= rounds; n++)); do
	for request in selects claims delivers "finds ring" "finds kad" calls; do
		$request $((n % 5 + 1)) $n >/dev/null || errors+="$request $n; "
	done
done
run_ok "every request succeeds at its first attempt" test -z "$errors"
is "$(replica 4 term) $(failovers)" "$before" "without an election or a takeover"

leader=$(replica 4 '"leader-addr"')
leader=${leader%:*}
leader=${leader##*.}
node_kill "$leader" vnoded
holds "another site replaces a dead leader" wait_until 60 calls $((leader == 4 ? 5 : 4))
