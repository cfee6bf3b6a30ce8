# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2034
#
# A small grid for tests of handoffd:
#
#	cl ---- rt ==== n (contact node)
#	          \==== s1, s2, ... (members)
#
# each a namespace, each member with an agent and a service of its own. There is no xosd: the agents
# read the vip, its roles and its members from one file (handoffd_fixed.c).
# XOS_FAMILIES names the address families of the vip and of the grid: 66 (default), 44, 46 or 64.
#
# In the VM, a machine has the clients' network on eth0, the grid's on eth1, strict reverse path
# filtering, a stateful firewall with rules per interface, and a container MACHINE-c. Route
# optimisation needs members that clients can reach, so its tests set grid_dev=eth0.

: "${XOS_FAMILIES:=66}"
vip_family=${XOS_FAMILIES:0:1}
grid_family=${XOS_FAMILIES:1}
if [ "$vip_family" = 6 ]; then
	vip=2001:db8:5:1::100 client_net=2001:db8:c:: nft_ip=ip6
	vip_host=[$vip] subnet=/64 guest_net=fd17::
else
	vip=203.0.113.100 client_net=198.51.100. nft_ip=ip
	vip_host=$vip subnet=/24 guest_net=172.17.0.
fi
client=${client_net}2
port=8000
members=()
contact=n
handoffd=$XOS_HELPERS/handoffd_fixed
fixed_vip=$XOS_TMP/fixed-vip
standby=
front=
grid_dev=eth0
[ -z "${XOS_VM:-}" ] || grid_dev=eth1

lan_addr() { # family, host part
	if [ "$1" = 6 ]; then echo "2001:db8:5::$2"; else echo "192.0.2.$2"; fi
}

care_of_addr() { # host part
	case $grid_dev.$grid_family in
	eth1.4) echo "10.5.0.$1" ;;
	eth1.6) echo "fd05::$1" ;;
	*) lan_addr "$grid_family" "$1" ;;
	esac
}

client_addr() { # number
	if [ "$vip_family" = 6 ]; then echo "2001:db8:c::1:$1"; else echo "198.51.100.$((10 + $1))"; fi
}

# A line for "ip -batch".
addr_add() { # address, device
	if [[ $1 = *:* ]]; then echo "addr add $1/64 dev $2 nodad"; else echo "addr add $1/24 dev $2"; fi
}

grid_lan() { # namespace, host part of its address
	local family
	veth "$1" eth0 rt "v$1"
	ns rt ip link set "v$1" master br0
	for family in $vip_family ${grid_family#"$vip_family"}; do
		addr_add "$(lan_addr "$family" "$2")" eth0
		echo "route add default via $(lan_addr "$family" 1)"
	done | ns "$1" ip -batch -
	[ "$vip_family" = 6 ] || ns "$1" sysctl -qw net.ipv4.conf.all.{arp_announce=2,rp_filter=1} \
		"net.ipv6.conf.eth0.disable_ipv6=$((grid_family == 4))"
	# A stateful firewall. Outside the VM there is no module to update connection tracking.
	[ -z "${XOS_VM:-}" ] || ns "$1" nft 'table inet stateful { chain input {
		type filter hook input priority 10; ct state invalid counter drop; }; }'
	[ $grid_dev = eth0 ] || grid_private "$@"
}

grid_private() { # namespace, host part of its address
	[ ! -e "/run/netns/$(ns_name "$1-c")" ] || ns_del "$1-c"
	ns_add "$1-c"
	ns "$1" sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv6.conf.default.accept_dad=0 \
		"net.ipv$vip_family.conf.all.forwarding=1"
	ns rt ip link add "g$1" up master br1 type veth peer name eth1 netns "$(ns_name "$1")"
	ns "$1" ip -batch - <<-BATCH
		link set eth1 up
		$(addr_add "$(care_of_addr "$2")" eth1)
		link add guest up type veth peer name eth0 netns $(ns_name "$1-c")
		$(addr_add ${guest_net}1 guest)
	BATCH
	printf '%s\n' 'link set eth0 up' "$(addr_add ${guest_net}2 eth0)" "route add default via ${guest_net}1" |
		ns "$1-c" ip -batch -
	ns "$1" nft "table inet stateful { chain input {
		iif != eth0 $nft_ip saddr ${client_net}0$subnet drop; iif eth0 tcp dport 7410 drop; }; }"
}

# Apply "ip link" to the switch ports of a machine. BRIDGE stands for the bridge of each port.
grid_link() { # set or del, namespace, arguments
	local rest=${*:3}
	{
		echo "link $1 v$2 ${rest/BRIDGE/br0}"
		[ $grid_dev = eth0 ] || echo "link $1 g$2 ${rest/BRIDGE/br1}"
	} | ns rt ip -batch -
}

grid_member() { # namespace
	grid_lan "$1" "1${1#s}"
	if [ "$vip_family" = 6 ]; then
		ns "$1" ip addr add $vip dev lo nodad preferred_lft 0
	else
		ns "$1" ip addr add $vip/32 dev lo scope host
	fi
}

grid_addr() { # namespace
	case $1 in
	n) care_of_addr 10 ;;
	n2) care_of_addr 20 ;;
	s*) care_of_addr "1${1#s}" ;;
	esac
}

grid_make() { # members
	local s family
	members=("$@")
	modprobe -a veth bridge sch_netem 2>/dev/null
	ns_add rt cl n "$@"
	# Else it has that of one of its ports, and another one when a machine comes back.
	ns rt ip link add br0 address 02:00:00:00:00:01 type bridge
	ns rt ip link set br0 up
	for family in $vip_family ${grid_family#"$vip_family"}; do
		addr_add "$(lan_addr "$family" 1)" br0
	done | ns rt ip -batch -
	[ $grid_dev = eth0 ] || printf '%s\n' 'link add br1 address 02:00:00:00:00:02 up type bridge' \
		"$(addr_add "$(care_of_addr 1)" br1)" | ns rt ip -batch -
	grid_lan n 10
	for s in "$@"; do
		grid_member "$s"
	done
	veth cl eth0 rt vcl
	ns cl ip -batch - <<-BATCH
		$(addr_add ${client_net}2 eth0)
		route add default via ${client_net}1
	BATCH
	ns rt ip -batch - <<-BATCH
		$(addr_add ${client_net}1 vcl)
		route add $vip via $(lan_addr "$vip_family" 10)
	BATCH
	ns rt sysctl -qw "net.ipv$vip_family.conf.all.forwarding=1"
	ns n ip route add local $vip dev lo
	ns rt nft 'table inet seen { chain resets {
		type filter hook forward priority 0; iifname br0 tcp flags & rst == rst counter; }; }'
	(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$XOS_TMP/group.key")
}

# In front of the clients: nothing comes in but answers, and no segment that does not fit its connection.
grid_firewall() {
	ns rt sysctl -qw net.netfilter.nf_conntrack_tcp_loose=0
	ns rt nft 'table inet firewall { chain forward { type filter hook forward priority 10;
		ct state invalid drop; oifname vcl ct state new drop; oifname vcl ct state established counter; }; }'
}

# Packets that a rule of the router has counted.
counted() { # table, chain
	ns rt nft -j list ruleset | jq --arg table "$1" --arg chain "$2" \
		'first(.nftables[].rule | select(.table == $table and .chain == $chain) | .. | .counter? // empty | .packets)'
}

# What it has let in.
firewall_passed() { counted firewall forward; }

# A second contact node, and the address on the LAN that the one in charge has.
grid_standby() { # namespace, address
	standby=$1
	front=$2
	ns_add "$1"
	grid_lan "$1" 20
	ns "$1" ip route add local $vip dev lo
	ns rt ip route replace $vip via "$2"
}

# Addresses that stand for many clients.
grid_client_addresses() { # count
	local a
	for a in $(grid_clients "$1"); do addr_add "$a" eth0; done | ns cl ip -batch -
}

grid_clients() { # count
	local i
	for ((i = 1; i <= $1; i++)); do
		client_addr $i
	done
}

grid_agent() { # namespace
	mkdir -p "$XOS_TMP/run/$1" "$XOS_DATA/handoff-$$/$1"
	cat >"$XOS_TMP/$1.conf" <<-CONF
		[grid]
		name = test
		insecure = yes
		group-key = $XOS_TMP/group.key
		[node]
		name = $1
		listen = $(grid_addr "$1")
		data-dir = $XOS_DATA/handoff-$$/$1
		run-dir = $XOS_TMP/run/$1
		user =
		probe-ms = $(slowed 75)
	CONF
	echo "${more_conf:-}" >>"$XOS_TMP/$1.conf"
	# A test that counts sockets or table entries sets path_ms=0, so that no probe is among them.
	[ "$handoffd" = "$XOS_HELPERS/handoffd_nft" ] ||
		printf '[check]\npath-ms = %s\n' "$(slowed "${path_ms:-2000}")" >>"$XOS_TMP/$1.conf"
	XOS_FIXED_VIP=$fixed_vip spawn ip netns exec "$(ns_name "$1")" "$handoffd" --config "$XOS_TMP/$1.conf" </dev/null 2>>"$XOS_TMP/$1.log"
	eval "agent_$1=$!"
}

ctl() { # namespace, arguments of xosctl
	local name=$1
	shift
	# Only commands that use netlink need the namespace, and entering it costs a process.
	case " $* " in
	*" kernel "* | *" conn show "*) ns "$name" "$XOS_BIN/xosctl" -r "$XOS_TMP/run/$name" "$@" ;;
	*) "$XOS_BIN/xosctl" -r "$XOS_TMP/run/$name" "$@" ;;
	esac
}

fixed_vip_edit() { # program of awk
	awk "$1" "$fixed_vip" >"$fixed_vip.new" && mv "$fixed_vip.new" "$fixed_vip"
}

member_add() { # namespace, weight
	fixed_vip_edit "1; END { print \"$1 $(grid_addr "$1") $2 active\" }"
}

member_is() { # namespace, "weight" or "state", value
	ctl "$contact" -j member show | jq_true "any(.name == \"$1\" and (.$2 | tostring) == \"$3\")"
}

# Change a member, and wait until the contact node has applied that.
member_set() { # namespace, "weight" or "state", value
	local column=4
	[ "$2" = state ] || column=3
	fixed_vip_edit "\$1 == \"$1\" { \$$column = \"$3\" } 1" && wait_until 60 member_is "$@" >/dev/null
}

# The agents, and the group at the contact node.
grid_start() {
	local s pair=-
	[ -z "$standby" ] || pair=$(grid_addr "$standby")
	echo "$vip ${front:-$(lan_addr "$vip_family" 10)} $(grid_addr n) $pair" >"$fixed_vip"
	for s in n $standby; do
		member_add "$s" 0
	done
	for s in n $standby "${members[@]}"; do
		grid_agent "$s"
	done
	for s in n $standby "${members[@]}"; do
		wait_until 60 ctl "$s" vip agent || {
			tail -n 5 "$XOS_TMP/$s.log" | diag >&2
			return 1
		}
	done
	wait_until 60 member_is n weight 0 || return
	for s in "${members[@]}"; do
		member_add "$s" 1
	done
	for s in $standby "${members[@]}"; do
		wait_until 60 grid_knows "$s" || return
	done
}

grid_knows() { # namespace
	test "$(ctl "$1" -j member show | jq length)" -eq $((${#members[@]} + 1 + (${#standby} > 0)))
}

all_healthy() { ctl "$contact" -j member show | jq_true 'all(.life == "alive" and .healthy)'; }

grid_serve() { # namespace, program, arguments; its last argument is the folder of the sockets
	local name=$1
	shift
	spawn ip netns exec "$(ns_name "$name")" "$@" "$XOS_TMP/run/$name" </dev/null 2>>"$XOS_TMP/$name.service.log"
	eval "service_$name=$!"
}

grid_serving() { # namespaces
	local s
	for s in "$@"; do
		test "$(ctl "$s" -j vip agent | jq .services)" -eq 1 || return
	done
}

agent_stop() { # namespace, signal
	local v=agent_$1
	stop "${!v}" "$2"
}

grid_stop() {
	local s v
	for s in n $standby "${members[@]}"; do
		v=agent_$s
		stop "${!v}"
		v=service_$s
		[ -z "${!v:-}" ] || stop "${!v}"
	done
	rm -rf "$XOS_DATA/handoff-$$"
}

# All connections of a member go to the others.
drain() { # namespace
	member_set "$1" state draining || return
	wait_until 60 drained "$1"
}

drained() { # namespace
	ctl "$1" -j vip show | jq_true '.[0] | .draining and .left == 0' >/dev/null &&
		[ "$(ns "$1" ss -Htn "( sport = :$port )" | wc -l)" -eq 0 ]
}

undrain() { # namespace
	member_set "$1" state active
}

# Connections that members have given away so far.
moves() {
	local s sum=0
	for s in "${members[@]}"; do
		sum=$((sum + $(ctl "$s" -j vip agent | jq '.["moves-out"]')))
	done
	echo $sum
}

# Resets that the members have sent to clients. (Their agents end streams among themselves as they like.)
resets() { counted seen resets; }

# For a failure that is not understood: what the members' TCP and module counted.
evidence() {
	local s
	for s in n "${members[@]}"; do
		diag "$s: $(ns "$s" nstat -as | awk '/Rst|Abort|Embryonic|Overflow|PAWS|Cookie/ && $2 > 0 { printf "%s %d, ", $1, $2 }')" \
			"drops $(ns "$s" "$XOS_HELPERS/handoff_tool" <<<drops), paths $(ns "$s" "$XOS_HELPERS/handoff_tool" <<<paths)"
	done
	cat "$XOS_TMP"/*.service.log "$XOS_TMP"/lost 2>/dev/null | head -n 5 | diag
}
