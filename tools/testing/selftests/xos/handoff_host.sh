#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 400
# families: 44 66 46 64
#
# Ordinary hosts: strict firewalls, DNAT, and clients on the group's own machines, on a network
# that drops IP in IP and the clients' ICMP errors.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"
path_ms=0

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"

declare -A loads
load() { # name, namespace, source address, port, connections
	spawn ip netns exec "$(ns_name "$2")" "$XOS_HELPERS/handoff_load" client $vip "$4" "$5" \
		$((200000 / $5 / $5 / XOS_SLOWDOWN)) 1000 "$3" >"$XOS_TMP/load.$1" 2>&1
	loads[$1]=$!
	wait_until 30 grep -q connected "$XOS_TMP/load.$1"
}
whole() { # name, description
	kill -USR1 "${loads[$1]}"
	wait "${loads[$1]}"
	is $? 0 "$2: $(tail -n 1 "$XOS_TMP/load.$1")"
}
upload() { ns cl timeout "$(slowed 40)" "$XOS_HELPERS/handoff_load" client $vip $port 1 200000 1 $client; }
served() { ns "$1" ss -Htn state established "( sport = :$port )" | wc -l; }
counter() { ctl "$1" -j vip kernel | jq ".stats[\"$2\"]"; } # namespace, name
rolling_drain() { drain s1 && undrain s1 && drain s2 && undrain s2; }

grid_make s1 s2
for s in n s1 s2; do
	ns $s nft -f - <<-RULES || bail "no firewall"
		table inet strict {
			set entropy { type inet_service; flags dynamic; }
			chain network { type filter hook prerouting priority -500
				meta l4proto { 4, 41 } drop
				udp dport 4754 add @entropy { udp sport }
			}
			chain input { type filter hook input priority 0; policy drop
				ct state established,related accept
				meta l4proto { icmp, ipv6-icmp } accept
				tcp dport { $port, 7410 } tcp flags & (syn | ack) == syn accept
			}
			chain translate { type nat hook prerouting priority -100
				tcp dport 80 dnat $nft_ip to $vip_host:$port
			}
		}
	RULES
	ns $s sysctl -qw net.netfilter.nf_conntrack_tcp_loose=0 net.ipv4.conf.all.rp_filter=1
	# Segment and checksum in software, so that the receiver verifies the result.
	ns $s ethtool -K $grid_dev tx off rx off >/dev/null || bail "cannot turn offloads off"
done
ns rt nft 'table inet icmp_filter { chain forward { type filter hook forward priority 0;
	icmp type destination-unreachable drop; icmpv6 type packet-too-big drop; }; }'
run_ok "xos_handoff loads" mod_load xos_handoff
more_conf=$'udp-tunnel = yes\n[kernel]\ngates-max = 1234' holds "the agents form a group" grid_start
is "$(ctl s1 -j vip kernel | jq -c '[.settings[]]')" '[262144,1234,65536,1024,4194304,67108864]' "and set the module's limits"
for s in s1 s2; do grid_serve $s "$XOS_HELPERS/handoff_load" server $vip $port; done
wait_until 60 grid_serving s1 s2
wait_until 60 all_healthy

run_ok "an upload needs no ICMP" upload
is "$(counter n drop-too-big)" 0 "because its segments fit the tunnel"

holds "one address opens 20 connections" load gateway cl $client $port 20
run_ok "both members serve some" test "$(served s1)" -gt 0 -a "$(served s2)" -gt 0
ports=$(for s in s1 s2; do ns $s nft -j list set inet strict entropy; done | jq -s '[.. | .elem? // empty | .[]] | length')
run_ok "their tunnels use $ports source ports" test "$ports" -ge 15
whole gateway "they end normally"

holds "an outside client connects" load outside cl $client $port 1
holds "so does one on the contact node" load contact n "$(lan_addr "$vip_family" 10)" $port 2
# Source address selection picks the vip on a machine that has it.
holds "and one on a member" load member s1 $vip $port 2
holds "and one in a container" load container s2-c ${guest_net}2 $port 2
holds "their connections move to each member" rolling_drain
holds "and back" rolling_drain
is "$(served s1)" 7 "all of them have moved"
run_ok "the contact node keeps them for more than a day" \
	jq_true '[.clients[] | select(.["expires-ms"] > 86400000)] | length >= 7' < <(ctl n -j conn show)
for name in outside contact member container; do whole $name "no data is lost ($name)"; done

# The last change of weights has given s2 connections that would have gone to s1.
holds "clients connect to a redirected port" load redirected cl $client 80 12
before=$(moves)
member_set s2 state draining
refused() { ctl s2 -j vip agent | jq_true '.aborted > 0' || [ "$(served s2)" -eq 0 ]; }
wait_until 30 refused
is "$(moves)" "$before" "a drain leaves their connections in place"
whole redirected "they end normally"
# shellcheck disable=SC2154 # set by grid_serve
stop "$service_s2"
holds "a drained member without a server is a client" load drained s2 $vip 80 2
whole drained "and is served"

run_ok "a fragmented segment reaches a member" ns cl python3 "$(dirname "$0")/segment.py" $client $vip $port large-syn

# The members do not know about this MTU, so their MSS is too large.
ns rt nft delete table inet icmp_filter
ns n ip route add "$(grid_addr s1)" dev $grid_dev mtu 1400
run_ok "an upload passes a narrower tunnel" upload
run_ok "after an ICMP error from the contact node" test "$(counter n drop-too-big)" -gt 0

[ "$_failed" -eq 0 ] || {
	evidence
	for s in n s1 s2; do ctl $s -s vip kernel; done | diag
	tail -n 5 "$XOS_TMP"/*.log "$XOS_TMP"/load.* | diag
}
grid_stop
run_unload "the module can be removed" xos_handoff
done_testing
