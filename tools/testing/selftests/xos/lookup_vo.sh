#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 300
#
# Agents without any capability, of one virtual organisation: their kernel answers lookups with the
# keys that they made among themselves.

. "$(dirname "$0")/lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
plan 7

id=7400
g=$(mktemp -d /tmp/xos-grid.XXXXXX)
at_exit "rm -rf '$g'"
as_agent() { setpriv --reuid $id --regid $id --clear-groups --inh-caps=-all --bounding-set=-all "$@"; }
vo() { as_agent "$XOS_BIN/xosctl" vo "$@" dir "$g/vo" passphrase-fd 3 3<"$g/passphrase"; }
ctl() { # node, arguments
	local i=$1
	shift
	as_agent "$XOS_BIN/xosctl" -r "$g/$i" "$@"
}
agent_start() { # node
	vo issue node "n$1" out "$g/$1/credentials" || return
	as_agent tee "$g/$1/conf" >/dev/null <<-CONF
		[grid]
		credentials = $g/$1/credentials
		$([ "$1" -eq 0 ] && echo "create = yes" || echo "join = [::1]:7400")
		[node]
		machine = m$1
		listen = ::1
		port = $((7400 + $1))
		data-dir = $g/$1/data
		run-dir = $g/$1
		user =
	CONF
	as_agent mkdir "$g/$1/data"
	spawn setpriv --reuid $id --regid $id --clear-groups --inh-caps=-all --bounding-set=-all \
		"$XOS_BIN/xosd" --config "$g/$1/conf"
}
grid_start() {
	local i
	as_agent mkdir "$g/0" "$g/1" "$g/2" && vo init test || return
	for i in 0 1 2; do agent_start $i || return; done
	wait_until 60 complete
}
complete() { ctl 0 -j ring show | jq_true '.complete and .count == 3'; }
responder() { # what jq shows of that of node 1
	"$XOS_BIN/xosctl" -j lookup show | jq -r "map(select(.port == 7401))[0] | $1"
}
owners() { ctl 0 -j lookup get some/key via '[::1]:7401'; }
# A table may know fewer than all, or its lease may have ended: then the agent answers.
kernel_answers() {
	local next
	next=$(responder '"\(.stats.answered + 1) \(.stats["drop-mac"])"')
	by_kernel=$(owners)
	test "$(responder '"\(.stats.answered) \(.stats["drop-mac"])"')" = "$next"
}

chown $id:$id "$g"
(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$g/passphrase")
run_ok "xos_lookup loads" mod_load xos_lookup
xosctl lookup allow $id
holds "three agents make a grid" grid_start
is "$("$XOS_BIN/xosctl" -j lookup show | jq length)" 3 "each has lent its socket to the module"
holds "the module comes to answer by itself" wait_until 60 kernel_answers
is "$(jq length <<<"$by_kernel")" 3 "it says that a key has three owners"
run_unload "the module can be removed" xos_lookup
is "$(owners)" "$by_kernel" "the agent says the same"
