#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: last
#
# A grid of the release is upgraded one xosd at a time while a client commits
# transactions. It must serve in every state, also while one agent is down and
# the only quorum is an old and a new agent, and must lose or repeat nothing.

. "$(dirname "$0")/lib/dataset.sh"

# Commit numbered transactions through each node in turn; the id makes a retry safe.
load() {
	local n=1 node=0

	while [ ! -e stop ] || [ -e pending ]; do
		touch pending
		node=$(((node + 1) % 3))
		if printf 'add load/count 1\nwrite load/item/%s x\n' $n |
			ctl old $node -w 5000 txn run id "load-$n" - >/dev/null 2>>log; then
			echo $((n++)) >>acknowledged
			rm pending
		fi
		sleep 0.25
	done
}
acknowledged() { wc -l <acknowledged; }
reached() { [ "$(acknowledged)" -ge "$1" ]; }
load_advances() { eventually reached $(($(acknowledged) + 3)); }

push() { python3 -B "$XOS_TOP/tools/testing/host/lib/redis_push.py" "$(grid_address)" "$@"; }

upgrade_node() { # kind, node
	must "$1: node $2 stops" grid_stop TERM "$2"
	must "$1: the others serve without it" load_advances
	must "$1: it starts as the new version" grid_start new "$2"
	must "$1: the grid serves" load_advances
}

rolling_upgrade() { # kind
	local kind=$1 client

	must "$kind: a grid of the release starts" grid_up old "$kind"
	must "$kind: it stores a data set" write_set old 1 before
	must "$kind: and reads it" record_set old 2 before
	rm -f stop
	: >acknowledged
	spawn load
	client=$!

	upgrade_node "$kind" 1
	check_set new 1 before "$kind: the new node reads what old nodes wrote"
	must "$kind: it stores a data set" write_set new 1 mixed
	must "$kind: and reads it" record_set new 1 mixed
	check_set old 0 mixed "$kind: an old node reads what the new node wrote"
	must "$kind: an old node publishes to many channels of the new one" push many subscribe 500 1 0
	must "$kind: and to many patterns" push many psubscribe 200 1 0
	must "$kind: the new node publishes to an old one" push many subscribe 3 2 1
	must "$kind: old nodes leave no client's cache stale" push cache 1 1 1
	# In a secure grid node 0, still old, issues its certificate.
	must "$kind: a new node joins through an old one" grid new add
	must "$kind: and takes its share" eventually grid_serves
	upgrade_node "$kind" 0
	if [ "$kind" = group-key ]; then
		must "$kind: a node of the release joins through a new one" grid old add
		must "$kind: and takes its share" eventually grid_serves
		check_set old 4 before "$kind: it reads the data"
		upgrade_node "$kind" 4
	fi
	upgrade_node "$kind" 2

	touch stop
	must "$kind: the client finishes" eventually ended $client
	is "$(reply ctl new 0 key get load/count) $(reply ctl new 3 key range prefix load/item/ | wc -l)" \
		"$(acknowledged) $(acknowledged)" "$kind: each acknowledged transaction was applied once"
	check_set new 3 before "$kind: the data from before the upgrade is whole"
	check_set new 2 mixed "$kind: so is the data from during the upgrade"
}

rolling_upgrade secure
if full; then
	grid old down
	rolling_upgrade group-key
fi
done_testing
