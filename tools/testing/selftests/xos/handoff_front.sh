#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
# families: 46 44 66
#
# A member with frontd and nginx drains during HTTP and HTTPS downloads: no curl reconnects or
# sees an error.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"
path_ms=0
. "$(dirname "$0")/front_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
[ -x "$nginx" ] || skip_all "no nginx"
plan 12

sessions=(http1 http2 https3 https4)
grid_make s1 s2
grid_client_addresses 4
run_ok "xos_handoff loads" mod_load xos_handoff
holds "the agents form a group" grid_start
holds "with frontd and nginx on each member" front_start 1000000

all_downloading() { for n in "${sessions[@]}"; do downloading "$n" || return; done; }
ns cl sysctl -qw net.ipv4.tcp_ecn=1
member_set s2 state draining
for n in "${sessions[@]}"; do session_begin "${n%?}" "$(client_addr "${n: -1}")" "$n"; done
holds "downloads from s1 have begun" wait_until 120 all_downloading
undrain s2
holds "s1 drains" drain s1
is "$(ns s2 ss -Htion6 state established '( sport = :80 or sport = :443 )' | grep -cw ecn)" 4 "the connections keep ECN"
for n in "${sessions[@]}"; do
	is "$(session_end "$n")" "s1 whole s2 1" "$n: the download and the next request use the one connection"
done
is "$(resets)" 0 "no member sent a reset"
[ "$_failed" -eq 0 ] || tail -n 20 "$XOS_TMP"/*.log | diag
grid_stop
run_unload "the module can be removed" xos_handoff
