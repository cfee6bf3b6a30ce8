#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# families: 66 44
#
# The contact node of a vip dies under load: its standby has the client table,
# takes the address over, and no living connection notices. Then the first one
# comes back, is the standby, and takes over in turn. A standby that loses its own link
# changes nothing, and a member whose server is down gets no new clients.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
plan 27

conns=$(scaled 20)
front=$(lan_addr "$vip_family" 99)

grid_make s1 s2 s3
grid_standby n2 "$front"
grid_client_addresses 8
run_ok "xos_handoff loads" mod_load xos_handoff
holds "the agents form a group" grid_start
for s in s1 s2 s3; do
	grid_serve $s "$XOS_HELPERS/handoff_load" server $vip $port
done
holds "with a service on each" wait_until 60 grid_serving s1 s2 s3
has_front() { ns "$1" ip addr show dev eth0 | grep -q "$front/"; }
run_ok "the contact node has the address that the router sends to" wait_until 30 has_front n
run_fail "its standby has not" has_front n2

# An agent that is killed during a path probe leaves the probe's entry, so only clients are compared.
entries() {
	ns "$1" "$XOS_BIN/xosctl" -j conn show | jq -c --arg net "$client_net" \
		'.clients[] | select((.implicit | not) and (.client | contains($net))) | [.client, .member]' | sort
}
same_tables() { [ "$(entries n)" = "$(entries n2)" ]; }

# shellcheck disable=SC2046
spawn_load() {
	spawn ip netns exec "$(ns_name cl)" "$XOS_HELPERS/handoff_load" client $vip $port "$conns" 5000 1000 $(grid_clients 8) >"$XOS_TMP/load" 2>&1
	load_pid=$!
	wait_until 60 grep -q connected "$XOS_TMP/load"
}

wait_until 60 all_healthy
holds "$conns connections" spawn_load
holds "some of them move" drain s1
undrain s1
run_ok "the standby has the client table: $(entries n | wc -l) entries" wait_until 60 same_tables
# What the weights would say is not what the table says.
member_set s2 weight 90
rsts=$(resets)

agent_counts() { ctl "$1" -j vip agent | jq_true "$2"; }
all_alive() { ctl n -j member show | jq_true 'all(.life == "alive")'; }
grid_link set n2 down
run_ok "a standby notices that its link is down" wait_until 30 agent_counts n2 '.isolated > 0'
wait_until 30 agent_counts n '.failed > 0'
grid_link set n2 up
run_ok "it comes back" wait_until 60 all_alive
run_ok "and has not taken over" agent_counts n2 '.takeovers == 0'
wait_until 60 same_tables

agent_stop n KILL
grid_link set n down
run_ok "the contact node dies, the standby takes the address" wait_until 30 has_front n2
contact=n2
new_connection() {
	ns cl "$XOS_HELPERS/handoff_load" client $vip $port 1 1000 1 $client
}
knows_contact() { ctl "$1" -j vip show | jq -r '.[0].contact' | tr -d '[]' | grep -qF "$(grid_addr "$2"):"; }
all_know() { for s in s1 s2 s3; do knows_contact $s "$1" || return; done; }
holds "the members know the new contact node" wait_until 60 all_know n2
run_ok "new connections are served" new_connection
holds "a member drains through it" drain s2
undrain s2
is $(($(resets) - rsts)) 0 "no member sent a reset"

grid_link set n up
grid_agent n
run_ok "the first one comes back and is the standby" wait_until 30 knows_contact n n2
gave_up() { ! has_front n; }
run_ok "without the address" wait_until 60 gave_up
has_table() { same_tables && [ -n "$(entries n)" ]; }
run_ok "it gets the table" wait_until 60 has_table
agent_stop n2 KILL
grid_link set n2 down
run_ok "and takes over in turn" wait_until 30 has_front n
contact=n
wait_until 60 all_know n
sleep 2
kill -USR1 "$load_pid"
wait "$load_pid"
is $? 0 "all connections are whole: $(tail -n 1 "$XOS_TMP/load")"

unhealthy() { [ "$(ctl n -j member show | jq -r 'map(select(.healthy | not).name) | join(" ")')" = "$1" ]; }
# shellcheck disable=SC2046
all_served() { ns cl "$XOS_HELPERS/handoff_load" client $vip $port 8 1000 1 $(grid_clients 8); }
# shellcheck disable=SC2154 # set by grid_serve
stop "$service_s2" KILL
run_ok "a member whose server has died is unhealthy" wait_until 30 unhealthy s2
run_ok "and the others serve all clients" all_served
grid_serve s2 "$XOS_HELPERS/handoff_load" server $vip $port
run_ok "it is healthy when its server is back" wait_until 30 unhealthy ""
mkdir "$XOS_TMP/www"
spawn ip netns exec "$(ns_name s1)" busybox httpd -f -p '[::1]:8080' -h "$XOS_TMP/www"
agent_stop s1 TERM
more_conf=$'[check]\nurl = http://[::1]:8080/ok\ninterval-ms = 200' grid_agent s1
check_fails() { unhealthy s1 && grep -q 'fails: status 404' "$XOS_TMP/s1.log"; }
run_ok "an HTTP check that gets 404 makes a member unhealthy" wait_until 30 check_fails
echo ok >"$XOS_TMP/www/ok"
run_ok "until it gets 200" wait_until 30 unhealthy ""
[ "$_failed" -eq 0 ] || {
	evidence
	diff <(entries n) <(entries n2) | diag
	cat "$XOS_TMP/load" "$XOS_TMP"/*.log | sort | uniq -c | tail -n 40 | diag
}
grid_link set n2 up
grid_stop
run_unload "the module can be removed" xos_handoff
