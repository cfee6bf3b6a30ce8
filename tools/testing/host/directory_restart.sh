#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
# time-limit: 240
#
# The records of both backends last through rolling restarts, and those that were withdrawn or
# have expired stay away.

. "$(dirname "$0")/lib/grid.sh"

plan 22

grid_built

must() { wait_until 60 ctl "$@" >/dev/null || bail "node $1: ${*:2}"; }
ready() { ctl "$1" -j ring show | jq_true '.complete and .count == 3 and all(.nodes[]; .leased)' >/dev/null; }
answers() { reply=$(ctl "$1" -j dir "${@:2}"); }
keys() { # node, arguments of dir
	wait_until 30 answers "$@" && jq -r '[.records[].key] | sort | join(" ")' <<<"$reply"
}
# The keys that a full scan and an index return.
found() { echo "$(keys "$1" query "$2"), $(keys "$1" query "$2" 'port >= 8000')"; } # node, namespace
# A provider sends its records to a restarted holder well before its periodic lookup.
finds() { test "$(found "$1" "$2")" = "$3"; }

# This fails until the old process has ended, which is after it has released its lock.
restarts() { grid start "$1"; } # node
roll() { # signal
	local i

	for i in 0 1 2; do
		kill "-$1" "$(<"$g/$i/pid")"
		wait_until 60 restarts $i || bail "node $i does not start again"
		wait_until 60 ready $i || bail "node $i does not return"
	done
}

run_ok "a grid comes up" grid up 3
must 0 dir namespace add svc index port
must 0 dir namespace add soft backend kad index port replicas 1
for ns in svc soft; do
	for i in 0 1 2; do must $i dir provide $ns "api$i" "port=808$i" ttl 1d; done
	must 0 dir provide $ns brief port=8083 ttl 1s
	must 1 dir provide $ns gone port=8084 ttl 1d
	must 1 dir withdraw $ns gone
done
must 0 dir provide nodes batch queue=7 ttl 1d
sleep 1

roll TERM
is "$(found 1 svc)" "api0 api1 api2, api0 api1 api2" "the live records last through a rolling restart"
run_ok "also on kad" wait_until 10 finds 1 soft "api0 api1 api2, api0 api1 api2"
for ns in svc soft; do
	run_ok "$ns: a provider renews its record" ctl 0 dir provide $ns api0 port=7000 ttl 1d
	run_ok "$ns: and another withdraws its own" ctl 1 dir withdraw $ns api1
done

roll KILL
for i in 0 1 2; do
	is "$(found $i svc)" "api0 api2, api2" "node $i finds the same after each node was killed"
	run_ok "also on kad" wait_until 10 finds $i soft "api0 api2, api2"
done
is "$(ctl 0 -j dir get svc api2 | jq -r '.records[].attributes.port')" 8082 "also by key"
run_ok "a machine keeps its attributes in the namespace nodes" wait_until 10 ctl 1 select true where 'queue == 7 min 1'

# The choice of the backend.
backend() { ctl 0 -j dir namespace | jq -r --arg name "$1" '.[] | select(.name == $name) | .backend'; }
is "$(ctl 0 dir namespace add chosen backend kad parts 2 2>&1)$(backend chosen)" kad "kad can be chosen"
for option in 'replicas 2' 'availability 99.9%' 'parts 8' 'read one'; do
	# shellcheck disable=SC2086
	run_fail_with "need 'backend kad'" "'$option' does not select it" ctl 0 dir namespace add other $option
done
is "$(ctl 0 dir namespace add nodes ttl 2min 2>&1)$(backend nodes)" kad "the namespace nodes keeps its backend"

run_ok "all go down" grid down
