#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# families: 66 44
#
# xos_handoff: the ports that a vip does not list are closed on every path, and only
# privileged users see the addresses of clients.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"

tell() { printf '%s\n' claim "${@:2}" | ns "$1" "$XOS_HELPERS/handoff_tool" | sort -u; } # namespace, lines

serve() { # namespace: sends its name at TCP ports 80 and 22 and UDP port 80
	spawn ip netns exec "$(ns_name "$1")" python3 -ISc '
import select, socket, sys
udp = socket.socket(socket.AF_INET6 if ":" in sys.argv[2] else socket.AF_INET, socket.SOCK_DGRAM)
udp.bind((sys.argv[2], 80))
tcp = [socket.create_server(("", port), family=udp.family) for port in (80, 22)]
while True:
    for s in select.select(tcp + [udp], [], [])[0]:
        if s is udp:
            udp.sendto(sys.argv[1].encode(), udp.recvfrom(9)[1])
        else:
            s.accept()[0].send(sys.argv[1].encode())' "$1" $vip
}

reached() { # namespace, [hop limit]: who responds at these three ports
	ns "$1" python3 -ISc '
import socket as S, sys
v6 = ":" in sys.argv[1]
found = []
for kind, port in (S.SOCK_STREAM, 80), (S.SOCK_STREAM, 22), (S.SOCK_DGRAM, 80):
    s = S.socket(S.AF_INET6 if v6 else S.AF_INET, kind)
    s.setsockopt(*((S.IPPROTO_IPV6, S.IPV6_UNICAST_HOPS) if v6 else (S.IPPROTO_IP, S.IP_TTL)), int(sys.argv[2]))
    s.settimeout(float(sys.argv[3]))
    try:
        s.connect((sys.argv[1], port))
        if kind == S.SOCK_DGRAM:
            s.send(b"?")
        found.append(s.recv(9).decode())
    except OSError as e:
        found.append("refused" if isinstance(e, ConnectionRefusedError) else type(e).__name__)
print(*found)' $vip "${2:-64}" "$(slowed 10)"
}

grid_make s1
ns n ip route del local $vip dev lo
ns n ip addr add $vip dev lo
run_ok "xos_handoff loads" mod_load xos_handoff
source=$(lan_addr "$vip_family" 10)
is "$(tell n "vip $vip 0 contact member per-connection" "vip-set $vip 1 $source" \
	"member $vip 1 $(grid_addr n) 0 active local" "member $vip 2 $(grid_addr s1) 1 active")" ok "a contact node"
is "$(tell s1 "vip $vip 0 member per-connection" "member $vip 1 $(grid_addr n) 0 active" \
	"member $vip 2 $(grid_addr s1) 1 active local")" ok "and a member"
for s in n s1; do
	ns $s sysctl -qw net.ipv4.icmp_ratelimit=0 net.ipv6.icmp.ratelimit=0
	serve $s
	wait_until 60 eval "ns $s ss -Hltn 'sport = :22' | grep -q ."
done
is "$(reached cl)" "s1 s1 n" "without a list, all ports are open"

tell s1 "vip-ports $vip 0 80" >/dev/null
is "$(reached cl)" "s1 refused n" "a member refuses a port that the contact node has passed on"
tell s1 "vip-ports $vip 0 0" >/dev/null
tell n "vip-ports $vip 0 443 80" >/dev/null
is "$(reached cl)" "s1 refused refused" "the contact node refuses other ports, and UDP"
is "$(reached n-c)" "s1 refused refused" "also for a container"
is "$(reached n)" "s1 refused n" "a local client's connection is refused too"
is "$(reached n 1)" "n n n" "but not that of a health check"
run_ok "the address responds to echo requests" ns cl ping -c 1 -W "$(slowed 10)" $vip
is "$(ns n "$XOS_BIN/xosctl" -j vip kernel | jq '.vips[0].stats.refused >= 5')" true "refused packets are counted"
if [ "$vip_family" = 6 ]; then
	ns cl python3 -ISc '
import socket as S, struct, sys
addrs = b"".join(S.inet_pton(S.AF_INET6, a) for a in ("::ffff:198.51.100.2", sys.argv[1]))
check = 0xffff - int.from_bytes(addrs + struct.pack("!5H", 8, 17, 81, 81, 8), "big") % 0xffff
packet = struct.pack("!IHBB32s4H", 6 << 28, 8, 17, 64, addrs, 81, 81, 8, check)
S.socket(S.AF_INET6, S.SOCK_RAW, S.IPPROTO_RAW).sendto(packet, (sys.argv[1], 0))' $vip
	reached cl >/dev/null
	is "$(ns n grep Udp6NoPorts /proc/net/snmp6 | xargs)" "Udp6NoPorts 0" "UDP from an IPv4-mapped source is not delivered"
	is "$(ns n "$XOS_BIN/xosctl" -j vip kernel | jq '.stats["drop-martian"]')" 1 "but counted"
fi
tell n "vip-ports $vip 0 22" >/dev/null
is "$(reached cl)" "refused s1 refused" "a new list replaces the old one"
tell n "vip-ports $vip 0" >/dev/null
is "$(reached cl)" "refused refused refused" "an empty list closes all ports"

unprivileged() { ns n setpriv --bounding-set=-all --inh-caps=-all "$@"; }
run_fail_with CAP_NET_ADMIN "listing clients needs privileges" unprivileged "$XOS_BIN/xosctl" conn show
run_ok "listing vips does not" unprivileged "$XOS_BIN/xosctl" vip kernel
is "$(printf 'join %s\n' changes clients gates | unprivileged "$XOS_HELPERS/handoff_tool" | sed 's/^ok$/yes/; t; c no' | xargs)" \
	"yes no no" "the same holds for events"

is "$(tell n "vip-del $vip 0" "vip $vip 80 contact" "vip-ports $vip 80 80")" ok "a vip of one port"
is "$(reached cl | cut -d' ' -f2-)" "refused refused" "closes the other ports of its contact node"
tell n "vip $vip 443 contact" "vip-ports $vip 443 443" "vip-ports $vip 80 0" >/dev/null
is "$(reached cl | cut -d' ' -f2-)" "n n" "the older of two such vips can open them"
tell n "vip-ports $vip 443 0" "vip-ports $vip 80 80" >/dev/null
is "$(reached cl | cut -d' ' -f2-)" "n n" "and so can the newer one"
tell n "vip-del $vip 80" "vip-del $vip 443" >/dev/null
tell s1 "vip-del $vip 0" >/dev/null
run_unload "the module can be removed" xos_handoff
done_testing
