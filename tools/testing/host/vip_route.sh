#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
#
# The router of a vip's network stops responding, and the default routes leave that network. The members
# recover, and the standby takes over from a dead contact node.

. "$(dirname "$0")/lib/grid.sh"
. "$top/tools/testing/selftests/xos/vip_lib.sh"

unshare -n nft add table inet probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
[ -x "$nginx" ] || skip_all "no nginx"
PATH=$XOS_BIN:$PATH
handoffd=$XOS_HELPERS/handoffd_nft
lan_make m1 m2
ns rt sysctl -qw net.ipv6.conf.all.forwarding=1
ns rt ip addr add 2001:db8::1/64 dev br0 nodad
printf '%s\n' 'link add public up type bridge' 'addr add 203.0.113.1/24 dev public' | ns rt ip -batch -
for m in m1 m2; do
	ns rt ip link add p$m up master public type veth peer name pub0 netns "$(ns_name $m)"
	printf '%s\n' "addr add 2001:db8::1${m#m}/64 dev eth0 nodad" 'route add default via 2001:db8::1' \
		"addr add 203.0.113.1${m#m}/24 dev pub0" 'link set pub0 up' | ns $m ip -batch -
done
lan_grid replicas 1 || bail "the grid does not start"
ns rt nft 'table inet pings { chain c { type filter hook input priority 0; ip saddr 192.0.2.11 icmp type echo-request counter
	ip saddr 192.0.2.12 icmp type echo-request counter; }; }'
on m1 vip add $vip port 8080 >/dev/null
all_are() { placement m1 "length == 2 and all(.state == \"$1\")"; }
probed() { ns rt nft -j list table inet pings | jq_true '[.. | .counter? // empty | .packets] | min >= 4'; }
holds "both members probe the router" wait_until 60 probed

ns rt nft 'add rule inet pings c icmp type echo-request drop; add rule inet pings c icmpv6 type echo-request drop'
holds "a silent default router is a fault" wait_until 60 all_are unhealthy
for m in m1 m2; do
	printf '%s\n' 'route replace default via 203.0.113.1' 'route del default via 2001:db8::1' | ns $m ip -batch -
done
holds "which ends when the default routes have moved" wait_until 60 all_are serving

lost=$(holders)
ns rt ip link set "v$lost" down
for unit in handoffd xosd nginx; do unit_stop "$lost" $unit KILL; done
taken_over() { [[ $(ns rt curl -sS --noproxy '*' -m 3 "http://$vip:8080/who") == m[^${lost#m}] ]]; }
holds "the standby takes over" wait_until 60 taken_over
# shellcheck disable=SC2154
[ "$_failed" -eq 0 ] || lan_logs
done_testing
