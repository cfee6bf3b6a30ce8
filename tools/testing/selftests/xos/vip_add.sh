#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# On a new IPv4-only grid with two networks, one command puts nginx behind an address. Downloads survive
# a drain and a handover of the contact node, and a member whose path is blocked gets no clients.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/vip_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
[ -x "$nginx" ] || skip_all "no nginx"
plan 19

mod_load xos_handoff || bail "xos_handoff does not load"
lan_make m1 m2
lan_grid replicas 1 || bail "the grid does not start"
lan_public
ns m1 sysctl -qw net.ipv4.conf.pub0.arp_announce=1
run_ok "one command creates the vip" on m2 vip add $vip port 80 where 'cores >= 1' server 127.0.0.1:8080

answers() { fetch --http1.1 -H 'Connection: close' "http://$vip/who?[1-8]" --no-globoff 2>&1 | sort -u | xargs; }
both_serve() { [ "$(answers)" = "m1 m2" ]; }
run_ok "both machines serve it" wait_until 60 both_serve
run_fail_with connect "a port that it does not list is closed" fetch http://$vip:8080/who
guest_answers() { ns "$1-c" curl -sS --noproxy '*' -m "$(slowed 30)" -H 'Connection: close' "http://$vip/who?[1-8]" 2>&1; }
is "$({ guest_answers m1 && guest_answers m2; } | grep -cx 'm[12]')" 16 "also for their containers"

download_begin http://$vip/file
run_ok "the member of a download drains" on m1 member drain "$serving" vip $vip wait
unit_stop "$serving" nginx
is "$(guest_answers "$serving" | grep -x 'm[12]' | grep -cv "$serving")" 8 "its container is served by the other one"
former=$(holders)
unit_stop "$former" handoffd
contact=$(holders)
is "$(echo "$former" "$contact" | xargs -n 1 | sort | xargs)" "m1 m2" "a contact node that stops hands over the address"
# As a router that ignores announcements does.
ns rt ip neigh replace $vip dev public lladdr "$(ns "$former" cat /sys/class/net/pub0/address)"
holds "the download completes" download_end
is "$(answers)" "$([ "$serving" = m1 ] && echo m2 || echo m1)" "packets for the former contact node are still steered"
ns rt ip neigh del $vip dev public

unit_start "$former" handoffd
unit_start "$serving" nginx
ns "$former" nft 'table ip wall { chain in { type filter hook prerouting priority -500; udp dport 4754 drop; }; }'
on m1 member undrain "$serving" vip $vip
blocked() { on "$contact" status | grep "vip $vip: 1 of 2 members serve: machine $former .* does not answer through the tunnel"; }
run_ok "status names a member whose tunnel is blocked" wait_until 60 blocked
is "$(answers)" "$contact" "and the other one gets all clients"
ns "$former" nft delete table ip wall
names() { on "$contact" status | grep "1 of 2 members serve: machine $1 .* does not answer"; }
for m in "$contact" "$former"; do
	ns "$m" nft 'table ip wall { chain in { type filter hook input priority 0; iif pub0 tcp dport 80 drop; }; }'
	run_ok "status names $m when its firewall drops clients on the uplink" wait_until 60 names "$m"
	ns "$m" nft delete table ip wall
done
for m in m1 m2; do
	ns $m nft 'table ip wall { chain in { type filter hook input priority 0; ip saddr 203.0.113.0/28 tcp dport 80 drop; }; }'
done
warns() { on "$contact" status | grep "port 80: the firewalls drop test connections" && both_serve; }
run_ok "members that admit only clients on the uplink stay healthy" wait_until 60 warns
for m in m1 m2; do ns $m nft delete table ip wall; done

on m1 vip add $vip port 8080 port 2525 force nowait
refuse() { ns "$1" nft "table ip wall { chain in { type filter hook input priority 0; ip daddr $vip tcp dport $2 drop; }; }"; }
refuse m1 80
refuse m2 8080
only() { [ "$(fetch --fail-early -H 'Connection: close' "http://$vip:$1/who?[1-12]" --no-globoff 2>&1 | sort -u)" = "$2" ]; }
run_ok "a port avoids the member where it fails, although another is dead everywhere" wait_until 90 only 80 m2
run_ok "and that member keeps its other port" wait_until 90 only 8080 m1

ns m2 sysctl -qw net.ipv4.conf.pub0.arp_ignore=2
run_ok "the vip is deleted" on m1 vip del $vip
clean() { ! { on "$contact" vip kernel; ns "$contact" ip addr; } | grep -F $vip; }
run_ok "its addresses and tables are removed" wait_until 60 clean
restored() { [ "$(for m in m1 m2; do ns $m sysctl -n net.ipv4.conf.pub0.arp_{ignore,announce}; done | xargs)" = "0 1 2 0" ]; }
run_ok "the ARP settings are the administrator's again" wait_until 60 restored
[ "$_failed" -eq 0 ] || lan_logs
