#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 900
#
# A vip of the last release's handoffd.conf is upgraded one machine at a time, in the documented order,
# and then imported into a grid. Connections move between the two versions in both directions, and
# none breaks.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"
path_ms=0
handoffd=$XOS_BIN/handoffd
file_vip=$vip
[ -z "${XOS_ONE_PORT:-}" ] || file_vip=$vip_host:$port

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
old=$XOS_TOP/build/last-release/handoffd
[ -x "$old" ] || skip_all "the last release is not built (make last-release)"

old_ctl() { "${old%/*}/xosctl" -r "$XOS_TMP/run/n" "$@"; }
# Until the import, the old contact node owns the group.
member_set() { # namespace, "state", value
	local verb=drain
	[ "$3" = draining ] || verb=undrain
	${changes:-old_ctl} member $verb "$1" vip "$file_vip"
}
file_agent() { # namespace
	local more_conf
	more_conf="vip = $file_vip contact $(grid_addr n) standby $(grid_addr n2)"
	[[ $1 = s* ]] || more_conf+=$'\n'"contact-address = $front$subnet dev eth0"
	grid_agent "$1"
}
file_group() {
	local s
	for s in n n2 s1 s2; do handoffd=$old file_agent $s; done
	wait_until 60 old_ctl member add n2 vip "$file_vip" addr "$(grid_addr n2)" weight 0 || return
	for s in s1 s2; do
		old_ctl member add $s vip "$file_vip" addr "$(grid_addr $s)" && wait_until 60 old_runs $s || return
	done
}
old_runs() { [ -S "$XOS_TMP/run/$1/handoff-app.sock" ]; }
# Each agent is asked by the xosctl of its release.
ctl() { # namespace, arguments of xosctl
	local v=agent_$1 exe
	exe=$(readlink "/proc/${!v}/exe")
	ns "$1" "${exe%/*}/xosctl" -r "$XOS_TMP/run/$1" "${@:2}"
}
# One xosd stands in for those of all machines.
xosd_start() {
	local s
	printf '%s\n' '[grid]' 'name = test' 'insecure = yes' "group-key = $XOS_TMP/group.key" 'replicas = 1' 'create = yes' \
		'[node]' "data-dir = $XOS_DATA/handoff-$$/xosd" "run-dir = $XOS_TMP/run/n" 'user =' >"$XOS_TMP/xosd.conf"
	spawn ip netns exec "$(ns_name n)" "$XOS_BIN/xosd" --config "$XOS_TMP/xosd.conf" </dev/null 2>>"$XOS_TMP/xosd.log"
	xosd=$!
	for s in n2 s1 s2; do ln -s ../n/xosd.sock "$XOS_TMP/run/$s/"; done
}
imported() { ctl n -j vip show | jq_true ".[0] | .via == \"$front\" and .announced and (.placement | length) == 4"; }
all_alive() { ctl n -j member show | jq_true 'all(.life == "alive" and .healthy)'; }
upgrade() { # namespace
	agent_stop "$1" TERM
	file_agent "$1"
	wait_until 60 grid_knows "$1" && wait_until 60 grid_serving s1 s2 && wait_until 60 all_alive
}
upgraded() {
	local s

	for s in n n2 s1 s2; do
		[ "$(ctl $s -j vip agent | jq -r .version)" != "$(cat "$XOS_TOP/VERSION")" ] || echo $s
	done | xargs
}
move_all() { # from, to
	undrain "$2" && drain "$1" &&
		[ "$(ns "$2" ss -Htn6 state established "( sport = :$port )" | wc -l)" -eq 4 ]
}
clients() { ctl "$1" -j conn show | jq -c '.clients[] | [.client, .member]' | sort; }
same_clients() { [ "$(clients n | grep . || echo none)" = "$(clients n2)" ]; }
reaches() { ns "$1" timeout "$(slowed 5)" bash -c ": </dev/tcp/$vip/$2"; } # namespace, port

grid_make s1 s2
grid_standby n2 2001:db8:5::99
grid_client_addresses 4
run_ok "xos_handoff loads" mod_load xos_handoff
holds "agents of the release form a group" file_group
for s in s1 s2; do grid_serve $s "$XOS_HELPERS/handoff_load" server $vip $port; done
wait_until 60 grid_serving s1 s2
wait_until 60 all_alive
mapfile -t addresses < <(grid_clients 4)
spawn ip netns exec "$(ns_name cl)" "$XOS_HELPERS/handoff_load" client $vip $port 4 5000 1000 \
	"${addresses[@]}" >"$XOS_TMP/load" 2>&1
load=$!
run_ok "clients connect" wait_until 60 grep -q connected "$XOS_TMP/load"

holds "a member drains" move_all s1 s2
holds "and is upgraded" upgrade s1
is "$(upgraded)" s1 "the group has both versions"
holds "connections move from old to new" move_all s2 s1
holds "and from new to old" move_all s1 s2
holds "the other member drains" move_all s2 s1
holds "and is upgraded" upgrade s2
holds "so is the standby" upgrade n2
run_ok "it has the table of the old contact node" wait_until 60 same_clients
holds "the contact node is upgraded" upgrade n
is "$(upgraded)" "n n2 s1 s2" "the group has one version"
run_ok "the agents report that the import needs xosd" wait_until 60 grep -q 'until xosd runs' "$XOS_TMP/n.log"
xosd_start
holds "with xosd the grid imports the vip" wait_until 120 imported
changes="ctl n -w $(slowed 10000)"
holds "and its member commands move the connections" move_all s1 s2
kill -USR1 $load
wait $load
is $? 0 "all connections are whole: $(tail -n 1 "$XOS_TMP/load")"
is "$(resets)" 0 "no member sent a reset"
for s in s1 s2; do
	may_exit spawn ip netns exec "$(ns_name $s)" python3 -Sc 'import socket, time
s = socket.create_server(("::", 22), family=socket.AF_INET6, dualstack_ipv6=True)
time.sleep(600)'
	holds "$s listens on another port" wait_until 60 eval "ns $s ss -Hltn 'sport = :22' | grep -q ."
done
if [ -n "${XOS_ONE_PORT:-}" ]; then
	run_ok "clients reach the vip's port" reaches cl $port
	run_fail_with refused "but not the other one" reaches cl 22
else
	run_ok "a vip without a port leads there too" reaches cl 22
fi
[ "$_failed" -eq 0 ] || tail -n 15 "$XOS_TMP"/*.log | diag
stop "$xosd"
grid_stop
run_unload "the module can be removed" xos_handoff
done_testing
