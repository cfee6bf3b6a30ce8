#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
# time-limit: 240
#
# The records of a namespace with the default backend last through rolling restarts, and those
# that were withdrawn or have expired stay away.

. "$(dirname "$0")/lib/grid.sh"

plan 15

grid_built

must() { wait_until 60 ctl "$@" >/dev/null || bail "node $1: ${*:2}"; }
ready() { ctl "$1" -j ring show | jq_true '.complete and .count == 3 and all(.nodes[]; .leased)' >/dev/null; }
answers() { reply=$(ctl "$1" -j dir "${@:2}"); }
keys() { # node, arguments of dir
	wait_until 30 answers "$@" && jq -r '[.records[].key] | sort | join(" ")' <<<"$reply"
}
# The keys that a full scan and an index return.
found() { echo "$(keys "$1" query svc), $(keys "$1" query svc 'port >= 8000')"; }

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
for i in 0 1 2; do must $i dir provide svc "api$i" "port=808$i" ttl 1d; done
must 0 dir provide svc brief port=8083 ttl 1s
must 1 dir provide svc gone port=8084 ttl 1d
must 1 dir withdraw svc gone
sleep 1

roll TERM
is "$(found 1)" "api0 api1 api2, api0 api1 api2" "the live records last through a rolling restart"
run_ok "a provider renews its record" ctl 0 dir provide svc api0 port=7000 ttl 1d
run_ok "and another withdraws its own" ctl 1 dir withdraw svc api1

roll KILL
for i in 0 1 2; do
	is "$(found $i)" "api0 api2, api2" "node $i finds the same after each node was killed"
done
is "$(ctl 0 -j dir get svc api2 | jq -r '.records[].attributes.port')" 8082 "also by key"

# The choice of the backend.
backend() { ctl 0 -j dir namespace | jq -r --arg name "$1" '.[] | select(.name == $name) | .backend'; }
is "$(ctl 0 dir namespace add chosen backend kad parts 2 2>&1)$(backend chosen)" kad "kad can be chosen"
for option in 'replicas 2' 'availability 99.9%' 'parts 8' 'read one'; do
	# shellcheck disable=SC2086
	matches "$(ctl 0 dir namespace add "${option% *}" $option 2>&1) $(backend "${option% *}")" \
		'^Warning: .* backend kad.* kad$' "'$option' selects it, with a warning"
done
is "$(ctl 0 dir namespace add nodes ttl 2min 2>&1)$(backend nodes)" kad "the namespace nodes keeps its backend"

run_ok "all go down" grid down
