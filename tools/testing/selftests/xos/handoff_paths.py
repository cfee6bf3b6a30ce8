# SPDX-License-Identifier: GPL-2.0-or-later
"""handoff_paths.py TIMEOUT: a client, a contact node and a member, in namespaces of this process.

All three share the network "out"; the tunnel uses "lan". Both machines have strict reverse path
filtering, a stateful firewall with rules per interface, and a guest with the same address.
A neighbour reaches both on the second LAN "side". Only the member has the LAN "own".
"""
import ctypes
import itertools
import os
import select
import socket
import struct
import subprocess
import sys
import time
import zlib

CLONE_NEWNET = 0x40000000
PORT = 8000
DATA = os.urandom(12000)
LAN = {4: "192.0.2.%d", 6: "2001:db8:5::%d"}
OUTSIDE = {4: "198.51.100.%d", 6: "2001:db8:c::%d"}
GUEST = {4: "172.17.0.%d", 6: "fd00::%d"}
SIDE = {4: "10.0.0.%d", 6: "fd01::%d"}
OWN = {4: "10.0.1.%d", 6: "fd02::%d"}
PROBE_PRIORITY = 4754 << 16
UPLINK = 50
VIP = {4: "203.0.113.%d", 6: "2001:db8:5:1::%d"}
TUNNELS = [(6, "", 40), (6, "udp", 56), (4, "", 36)]
CASES = [(VIP[case[0]] % (i + 1), *case)
         for i, case in enumerate(itertools.product((4, 6), TUNNELS, ("", "reverse")))]
unused_ports = itertools.count(PORT + 1)
libc = ctypes.CDLL(None)


class Host:
    writers = []

    def __init__(self):
        assert libc.unshare(CLONE_NEWNET) == 0
        self.fd = os.open("/proc/self/ns/net", os.O_RDONLY)
        self.path = f"/proc/{os.getpid()}/fd/{self.fd}"
        self.tool = None
        self.seen_as = {}
        for name, value in (("6/conf/default/accept_dad", 0), ("6/conf/all/forwarding", 1),
                            ("4/ip_forward", 1), ("4/conf/all/arp_announce", 2),
                            ("4/conf/all/rp_filter", 1)):
            self.sysctl("ipv" + name, value)

    def read(self, name):
        self.enter()
        with open("/proc/" + name) as f:
            return f.read()

    def enter(self):
        assert libc.setns(self.fd, CLONE_NEWNET) == 0

    def sysctl(self, name, value):
        self.enter()
        with open("/proc/sys/net/" + name, "w") as f:
            f.write(str(value))

    def run(self, command, *lines):
        self.enter()
        return subprocess.check_output(command.split(), input="\n".join(lines) + "\n", text=True)

    def ask(self, line):
        if not self.tool:
            self.enter()
            self.tool = subprocess.Popen("handoff_tool", stdin=subprocess.PIPE,
                                         stdout=subprocess.PIPE, text=True)
            self.writers.append(self)
            self.module("claim")
        print(line, file=self.tool.stdin, flush=True)
        return self.tool.stdout.readline()

    def module(self, line):
        reply = self.ask(line)
        assert reply == "ok\n", f"{line}: {reply}"


def link(device, net, host, router=None):
    routes = [f"route add default via {net[f] % router}" for f in net if router]
    return ["link set lo up", f"link set {device} up", f"addr add {net[4] % host}/24 dev {device}",
            f"addr add {net[6] % host}/64 dev {device} nodad", *routes]


def set_up():
    vips = [f"addr add {case[0]} dev lo preferred_lft 0" for case in CASES]
    contact.run(f"ip link add lan type veth peer name lan netns {member.path}")
    for number, host in MACHINES:
        host.guest = Host()
        host.run("ip -batch -",
                 f"link add out index {UPLINK} type veth peer name v{number} netns {client.path}",
                 f"link add guest type veth peer name eth0 netns {host.guest.path}", *vips,
                 *link("out", OUTSIDE, number, 3), *link("lan", LAN, number),
                 *link("guest", GUEST, 1),
                 "link add side type bridge mcast_snooping 0",
                 "link add nic master side type dummy",
                 f"link add s up master side type veth peer name v{number + 3} netns {client.path}",
                 *link("side", SIDE, number))
        host.guest.run("ip -batch -", *link("eth0", GUEST, 2, 1))
        host.run("nft -f -", "table inet f { chain input { type filter hook input priority 0",
                 "meta l4proto != tcp accept; ct state invalid drop; ct state established accept",
                 f"iif lan ip saddr != {LAN[4] % 0}/24 drop",
                 f"iif lan ip6 saddr != {LAN[6] % 0}/64 drop",
                 f"tcp dport != {PORT} drop; }}; }}")
        host.sysctl("netfilter/nf_conntrack_tcp_loose", 0)
    client.run("ip -batch -", "link add out type bridge mcast_snooping 0",
               f"link add v3 type veth peer name eth0 netns {neighbour.path}",
               *(f"link set v{i} up master out" for i in range(1, 6)), *link("out", OUTSIDE, 3, 1))
    member.run("ip -batch -", "link add own type dummy", *link("own", OWN, 2))
    member.run("nft -f -",
               "table inet f { set seen { type inet_service . iface_index; flags dynamic; }",
               "chain raw { type filter hook prerouting priority raw",
               "tcp flags == syn add @seen { tcp dport . iif }; }; }")
    neighbour.run("ip -batch -", *link("eth0", SIDE, 3, 1))
    for vip, _, (grid, udp, _), reverse in CASES:
        for number, host, role in ((1, contact, "contact"), (2, member, reverse)):
            host.module(f"vip {vip} 0 member per-connection {role} {udp}")
            for i in (1, 2):
                local = "local" if i == number else ""
                host.module(f"member {vip} {i} {LAN[grid] % i} {i - 1} active {local}")


def set_uplink(index, label):
    for (vip, family, (grid, _, _), _), (number, host) in itertools.product(CASES, MACHINES):
        source = (LAN if family == grid else OUTSIDE)[family] % number
        host.module(f"vip-set {vip} 1 {source} {index} {label}")
        host.seen_as[vip] = host.guest.seen_as[vip] = source
        client.seen_as[vip], neighbour.seen_as[vip] = OUTSIDE[family] % 3, SIDE[family] % 3


def esp_state(ends, mode):
    return (f"xfrm state add {ends} proto esp spi {1000 + zlib.crc32(ends.encode()) // 2}"
            f" mode {mode} aead rfc4106(gcm(aes)) 0x{DATA[:20].hex()} 128")


def set_ipsec(mode):
    """Require ESP for exactly the tunnel's protocols."""
    for number, host in MACHINES:
        lines = ["xfrm state flush", "xfrm policy flush"]
        for net, sender in itertools.product(LAN.values(), (1, 2)):
            ends = f"src {net % sender} dst {net % (3 - sender)}"
            esp = f"{ends} proto esp mode {mode}"
            lines.append(esp_state(ends, mode))
            direction = "out" if sender == number else "in"
            lines += [f"xfrm policy add {ends} proto {proto} dir {direction} tmpl {esp}"
                      for proto in ("4", "41", "udp dport 4754")]
        host.run("ip -batch -", *lines)


def receive(s):
    with s.makefile("rb") as f:
        assert f.read(len(DATA)) == DATA, "wrong data"


def exchange(host, vip, mss):
    """Send data through a gate that holds it first, and send it back."""
    host.enter()
    with socket.create_connection((vip, PORT)) as c, listener.accept()[0] as s:
        assert c.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG) in mss, "wrong MSS"
        assert s.getpeername()[0].endswith(host.seen_as[vip]), "wrong client address"
        connection = "%s %d %s %d" % (vip, PORT, *s.getpeername()[:2])
        member.module(f"gate {connection} hold drop")
        c.sendall(DATA)
        member.module(f"gate {connection} local pass")
        receive(s)
        s.sendall(DATA)
        receive(c)
        member.module(f"gate-del {connection}")


def run_cases(setting, esp=range(1)):
    for vip, family, (grid, udp, overhead), reverse in CASES:
        name = f"IPv{family} in IPv{grid} {udp} {reverse} with {setting}"
        # 32 bytes are the TCP header with timestamps.
        mss = 1500 - overhead - (20 if family == 4 else 40) - 32
        try:
            for where, host in (("outside", client), ("contact", contact), ("member", member),
                                ("guest 1", contact.guest), ("guest 2", member.guest),
                                ("neighbour", neighbour)):
                exchange(host, vip, [mss - size for size in esp])
            print("ok", *name.split())
        except (AssertionError, OSError) as error:
            print("not ok", *name.split(), f"(client: {where}): {error}")


def fragments(host):
    lines = host.run("nstat -asz IpFragCreates Ip6FragCreates").splitlines()[1:]
    return sum(int(line.split()[1]) for line in lines)


def run_segments(setting):
    """Replies through the reverse tunnel: one segment of full size, and then many."""
    before = fragments(member)
    for vip in (case[0] for case in CASES if case[3]):
        client.enter()
        with socket.create_connection((vip, PORT)) as c, listener.accept()[0] as s:
            mss = s.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG)
            s.sendall(DATA[:mss])
            select.select([c], [], [], int(sys.argv[1]))
            s.sendall(DATA[mss:])
            receive(c)
    print("ok" if fragments(member) == before else "not ok",
          f"with {setting}, the reverse tunnel needs no fragments")


def run_bridge():
    """br_netfilter calls the hook before IP has seen the packets that the gate holds."""
    host, peer = Host(), Host()
    host.run("ip -batch -", "link add br0 type bridge mcast_snooping 0 nf_call_iptables 1"
             " nf_call_ip6tables 1",
             f"link add p up master br0 type veth peer name eth0 netns {peer.path}",
             *link("br0", SIDE, 1), *(f"addr add {net % 97} dev lo" for net in VIP.values()))
    peer.run("ip -batch -", *link("eth0", SIDE, 2, 1))
    host.enter()
    with socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True) as server:
        for family, net in VIP.items():
            host.module(f"vip {net % 97} 0 member")
            peer.enter()
            with socket.create_connection((net % 97, PORT)) as c, server.accept()[0] as s:
                gate = "gate %s %d %s %d" % (net % 97, PORT, *c.getsockname()[:2])
                host.module(f"{gate} hold pass")
                c.sendall(b"x")
                host.module(f"{gate} local pass")
                # Do not wait for a retransmission.
                print("ok" if select.select([s], [], [], 0)[0] else "not ok",
                      f"a held IPv{family} packet from a bridge is delivered")


def move_to_untracked_host():
    """Two connections move to a host without a firewall, and one of them is reset."""
    host, vip, source = Host(), VIP[4] % 98, OUTSIDE[4] % 98
    host.run("ip -batch -", "link set lo up", *(f"addr add {a} dev lo" for a in (vip, source)))
    host.module(f"vip {vip} 0 member")
    with socket.create_server((vip, PORT)) as server:
        pairs = [(socket.create_connection((vip, PORT), source_address=(source, port)),
                  server.accept()[0]) for port in (4000, 4001)]
    for port, state in itertools.product((4000, 4001), ("hold drop", "local pass")):
        host.module(f"gate {vip} {PORT} {source} {port} {state}")
    pairs[0][0].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    pairs[0][0].close()
    host.sockets = pairs
    return host


def run_sweep(host):
    deadline = time.monotonic() + 60 + int(sys.argv[1])
    count = "sys/net/netfilter/nf_conntrack_count"
    while (n := int(host.read(count))) > 1 and time.monotonic() < deadline:
        time.sleep(0.2)
    print("ok" if n == 1 else "not ok",
          "a conntrack entry lasts as long as its moved connection:", n)


def send_syn(host, vip, port, source="", priority=0):
    host.enter()
    c = socket.socket(socket.AF_INET6 if ":" in vip else socket.AF_INET)
    c.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, 1)
    c.setsockopt(socket.SOL_SOCKET, socket.SO_PRIORITY, priority)
    c.setblocking(False)
    c.bind((source, 0))
    c.connect_ex((vip, port))
    return c


def rejects(host, vip, source="", counter=0):
    """Does the host's module drop a packet of a new connection?"""
    before = host.ask("drops").split()[counter]
    with send_syn(client, vip, PORT, source) as c:
        for _ in range(int(sys.argv[1]) * 10):
            if select.select([], [c], [], 0.1)[1]:
                break
            if host.ask("drops").split()[counter] != before:
                return True
    return False


def arrives(name, device, host, vips, net=None, priority=0):
    """The member's firewall sees the host's SYNs, with a source in net, on the device."""
    syns = {port: send_syn(host, vip, port, net[6 if ":" in vip else 4] % 9 if net else "",
                           priority)
            for vip, port in zip(vips, unused_ports)}
    seen, deadline = "", time.monotonic() + int(sys.argv[1])
    while not all(f"{port} ." in seen for port in syns) and time.monotonic() < deadline:
        seen = member.run("nft list set inet f seen")
    wrong = [vip for vip, port in zip(vips, syns) if f'{port} . "{device}"' not in seen]
    print("not ok" if wrong else "ok", name, "arrives on", device, *wrong)
    for c in syns.values():
        c.close()


def run_ingress(setting):
    vips = [case[0] for case in CASES]
    print("ok" if rejects(contact, vips[0], SIDE[4] % 9, 4) else "not ok",
          f"{setting}, the contact node applies its rp_filter")
    arrives(f"{setting}, a client of the second LAN", "side", neighbour, vips)
    arrives(f"{setting}, an outsider with an address of the member's LAN", "out", client, vips, OWN)
    arrives(f"{setting}, a neighbour with such an address", "out", neighbour, vips[6:], OWN)


def run_marks(vip):
    """Only the mark that the firewall sets selects the route back to the client."""
    source = OUTSIDE[4] % 3
    for _, host in MACHINES:
        host.sysctl("ipv4/conf/all/src_valid_mark", 1)
        host.run("nft -f -", "table ip m { chain c { type filter hook prerouting priority mangle",
                 "iif out meta mark set 1; }; }")
        host.run("ip -batch -", f"route add {source} dev lan table 7",
                 f"rule add pref 7 from {vip} fwmark 0/1 table 7")
    member.sysctl("ipv4/tcp_fwmark_accept", 1)
    exchange(client, vip, range(1500))
    print("ok rp_filter with src_valid_mark admits a marked client")
    for _, host in MACHINES:
        host.run("ip rule del pref 7")
        host.run("nft delete table ip m")
        host.sysctl("ipv4/conf/all/src_valid_mark", 0)


def run_probe():
    vip = VIP[4] % 99
    member.run(f"ip addr add {vip} dev lo")
    member.sysctl("ipv4/ip_default_ttl", 255)
    member.module(f"vip {vip} 0 member contact")
    member.module(f"member {vip} 2 {LAN[4] % 2} 1 active local")
    member.module(f"vip-set {vip} 2 {LAN[4] % 2} {UPLINK} 1")
    arrives("a local client with TTL 255", "lo", member, [vip])
    arrives("a path probe", "out", member, [vip], priority=PROBE_PRIORITY)
    run_redirect(vip)


def run_redirect(vip):
    """DNAT sends the SYN of a local client to a container, unless an IPsec policy forbids it."""
    target = GUEST[4] % 2
    member.run("nft -f -", "table ip n { chain c { type nat hook prerouting priority dstnat",
               f"tcp dport 80 dnat to {target}; }}; }}")

    def reaches(seconds):
        member.guest.enter()
        with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP) as raw, \
                send_syn(member, vip, 80):
            return bool(select.select([raw], [], [], seconds)[0])

    member.run(f"ip xfrm policy add dst {target} dir out action block")
    blocked = not reaches(0.5)
    member.run("ip xfrm policy flush")
    print("ok" if blocked and reaches(int(sys.argv[1])) else "not ok",
          "IPsec policies apply to a local client's redirected packets")
    member.run("nft delete table ip n")


def run_client_ipsec(vip, family, mode):
    def require_esp(host, directions):
        lines = []
        for direction, pair in zip(directions, itertools.permutations((OUTSIDE[family] % 3, vip))):
            ends = "src %s dst %s" % pair
            lines += [esp_state(ends, mode),
                      f"xfrm policy add {ends} proto tcp dir {direction}"
                      f" tmpl {ends} proto esp mode {mode}"]
        host.run("ip -batch -", *lines)

    require_esp(contact, ("in", "out"))
    print("ok" if rejects(contact, vip) else "not ok",
          f"a policy for {vip} stops cleartext clients")
    contact.enter()
    with socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True) as server:
        require_esp(client, ("out", "in"))
        with socket.create_connection((vip, PORT)) as c, server.accept()[0] as s:
            for sender, receiver in ((c, s), (s, c)):
                sender.sendall(DATA)
                receive(receiver)
    print(f"ok a client with ESP in {mode} mode is served by its peer")


def run_cleartext(name, sender, receiver):
    sender.run("ip xfrm policy deleteall dir out")
    passed = [vip for vip, _, _, reverse in CASES if reverse and not rejects(receiver, vip)]
    print("not ok" if passed else "ok", f"the inbound policy rejects cleartext {name}", *passed)


try:
    socket.setdefaulttimeout(int(sys.argv[1]))
    neighbour, client, contact, member = Host(), Host(), Host(), Host()
    listener = socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
    MACHINES = ((1, contact), (2, member))
    set_up()
    untracked = move_to_untracked_host()
    set_uplink(0, 0)
    run_cases("no uplink set")
    set_uplink(UPLINK, 0)
    run_cases("no ingress label")
    set_uplink(0, 1)
    run_ingress("with a default route")
    set_uplink(UPLINK, 1)
    run_ingress("with an uplink")
    run_marks(CASES[0][0])
    run_probe()
    run_cases("offloads on")
    run_segments("offloads on")
    run_sweep(untracked)
    run_client_ipsec(*CASES[0][:2], "tunnel")
    run_client_ipsec(*CASES[-1][:2], "transport")
    client.run("ip xfrm policy flush")
    set_ipsec("transport")
    run_cases("ESP in transport mode", range(34, 38))
    for _, machine in MACHINES:
        machine.run("ip xfrm policy flush")
        machine.run("ethtool -K lan tx off rx off")
        machine.guest.run("ethtool -K eth0 tx off rx off")
    run_cases("offloads off")
    run_segments("offloads off")
    set_ipsec("tunnel")
    run_cases("ESP in tunnel mode", range(54, 78))
    contact.run("ip -batch -", *(f"route add {net % 2} dev lan mtu 1450" for net in LAN.values()))
    run_cases("ESP and a smaller MTU towards the member", range(54, 130))
    run_cleartext("replies", member, contact)
    run_cleartext("requests", contact, member)
    subprocess.call(["modprobe", "-q", "br_netfilter"])
    run_bridge()
except Exception as error:
    print("not ok the test is set up:", repr(error))
finally:
    # Closed sockets may keep a namespace, whose vips keep the module.
    for machine in Host.writers:
        machine.ask("flush")
