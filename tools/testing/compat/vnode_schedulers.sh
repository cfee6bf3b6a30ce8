#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: last
# quick: none
#
# Concurrent requests under each scheduler and policy, with switches between them, have the same
# results in a replay of the release's log and beside a replica of the release.

. "$(dirname "$0")/lib/release.sh"

NET=173
. "$compat/lib/vnode.sh"

CLIENTS=4 BURST=5
switches=(scheduler:{pds,mat,pds,lsa,pds,ord,seq,sat} policy:{semi-active,warm,cold,hot,active})
added=0

# The counter's reply is "SUM PLACE". Each client records "NUMBER SUM PLACE".
add_burst() { # first number
	local n

	wait_until 60 open_session counter || return
	for n in $(seq $BURST); do
		echo "$(($1 + n)) $(retry "${sessions[counter]}" "$n" add $(($1 + n)))"
	done >"$d/history.$1"
}
add_concurrently() {
	local clients=()

	for _ in $(seq $CLIENTS); do
		add_burst $added &
		clients+=($!)
		added=$((added + BURST))
	done
	wait "${clients[@]}"
}
switch_and_add() { # switches...
	local switch

	for switch in "$@"; do
		eventually ctl 1 vnode "${switch%:*}" counter "${switch#*:}" >"$d/out" || return
		add_concurrently
	done
}
check_order() { # description
	read_all counter log >"$d/out"
	cp "$d/read.1" "$d/final"
	is "$(cat "$d"/read.[23])" "$(cat "$d/final" "$d/final")" "$1"
	is "$(wc -l <"$d/final") $(misplaced 0)" "$added 0" "each number is where its reply put it"
}

boot old 1 2 3
create_ready counter vn-counter.so
must "the release switches between them" switch_and_add "${switches[@]}"
crash_nodes 1 2
boot new 1 2
check_order "new replicas replay its log"
must "a mixed group switches between them" switch_and_add "${switches[@]}"
check_order "its replicas agree"
crash_nodes 1 2 3
boot new 1 2 3
check_order "the log replays without a replica of the release"
is "$(field 1 counter snapshot)" 0 "from its first entry"
lacks "no replica diverged" 'service(: | does not run| died)|differs (between|from the log)' "$d"/?/log
done_testing
