# SPDX-License-Identifier: GPL-2.0-or-later
"""handoff_paths.py TIMEOUT: client ---- contact node ---- member, in namespaces of this process.

Direct replies are routed through the contact node's namespace, without a tunnel.
"""
import ctypes
import itertools
import os
import socket
import subprocess
import sys

CLONE_NEWNET = 0x40000000
PORT = 8000
DATA = os.urandom(12000)
LAN = {4: "192.0.2.%d", 6: "2001:db8:5::%d"}
OUTSIDE = {4: "198.51.100.%d", 6: "2001:db8:c::%d"}
VIP = {4: "203.0.113.%d", 6: "2001:db8:5:1::%d"}
TUNNELS = [(6, "", 40), (6, "udp", 56), (4, "", 36)]
CASES = [(VIP[case[0]] % (i + 1), *case)
         for i, case in enumerate(itertools.product((4, 6), TUNNELS, ("", "reverse")))]
libc = ctypes.CDLL(None)


class Host:
    def __init__(self):
        assert libc.unshare(CLONE_NEWNET) == 0
        self.fd = os.open("/proc/self/ns/net", os.O_RDONLY)
        self.path = f"/proc/{os.getpid()}/fd/{self.fd}"
        self.tool = None
        for name, value in (("6/conf/default/accept_dad", 0), ("6/conf/all/forwarding", 1),
                            ("4/ip_forward", 1), ("4/conf/all/arp_announce", 2)):
            self.sysctl("ipv" + name, value)

    def enter(self):
        assert libc.setns(self.fd, CLONE_NEWNET) == 0

    def sysctl(self, name, value):
        self.enter()
        with open("/proc/sys/net/" + name, "w") as f:
            f.write(str(value))

    def run(self, command, *lines):
        self.enter()
        subprocess.run(command.split(), input="\n".join(lines) + "\n", text=True, check=True,
                       stdout=subprocess.DEVNULL)

    def module(self, line):
        if not self.tool:
            self.enter()
            self.tool = subprocess.Popen("handoff_tool", stdin=subprocess.PIPE,
                                         stdout=subprocess.PIPE, text=True)
            self.module("claim")
        print(line, file=self.tool.stdin, flush=True)
        reply = self.tool.stdout.readline()
        assert reply == "ok\n", f"{line}: {reply}"


def link(device, net, host):
    routes = [f"route add default via {net[f] % 1}" for f in net if host != 1]
    return ["link set lo up", f"link set {device} up", f"addr add {net[4] % host}/24 dev {device}",
            f"addr add {net[6] % host}/64 dev {device} nodad", *routes]


def set_up():
    vips = [f"addr add {case[0]} dev lo preferred_lft 0" for case in CASES]
    contact.run("ip -batch -", f"link add out type veth peer name eth0 netns {client.path}",
                f"link add lan type veth peer name eth0 netns {member.path}",
                *link("out", OUTSIDE, 1), *link("lan", LAN, 1), *vips)
    contact.sysctl("ipv4/conf/lan/accept_local", 1)
    client.run("ip -batch -", *link("eth0", OUTSIDE, 2))
    member.run("ip -batch -", *link("eth0", LAN, 2), *vips)
    member.run("nft -f -", "table inet f { chain input { type filter hook input priority 0;"
               " ct state invalid drop; }; }")
    member.sysctl("netfilter/nf_conntrack_tcp_loose", 0)
    for vip, family, (grid, udp, _), reverse in CASES:
        for number, host, role in ((1, contact, "contact"), (2, member, reverse)):
            host.module(f"vip {vip} 0 member per-connection {role} {udp}")
            host.module(f"vip-set {vip} 1 {LAN[family] % number}")
            for i in (1, 2):
                local = "local" if i == number else ""
                host.module(f"member {vip} {i} {LAN[grid] % i} {i - 1} active {local}")


def receive(s):
    with s.makefile("rb") as f:
        assert f.read(len(DATA)) == DATA, "wrong data"


def exchange(host, vip, mss):
    """Send data through a gate that holds it first, and send it back."""
    host.enter()
    with socket.create_connection((vip, PORT)) as c, listener.accept()[0] as s:
        assert c.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG) == mss, "wrong MSS"
        connection = "%s %d %s %d" % (vip, PORT, *s.getpeername()[:2])
        member.module(f"gate {connection} hold drop")
        c.sendall(DATA)
        member.module(f"gate {connection} local pass")
        receive(s)
        s.sendall(DATA)
        receive(c)
        member.module(f"gate-del {connection}")


def run_cases(offloads):
    for vip, family, (grid, udp, overhead), reverse in CASES:
        name = f"IPv{family} in IPv{grid} {udp} {reverse} with offloads {offloads}"
        # 32 bytes are the TCP header with timestamps.
        mss = 1500 - overhead - (20 if family == 4 else 40) - 32
        try:
            for where, host in (("outside", client), ("contact", contact), ("member", member)):
                exchange(host, vip, mss)
            print("ok", *name.split())
        except (AssertionError, OSError) as error:
            print("not ok", *name.split(), f"(client: {where}): {error}")


try:
    socket.setdefaulttimeout(int(sys.argv[1]))
    client, contact, member = Host(), Host(), Host()
    listener = socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
    set_up()
    run_cases("on")
    contact.run("ethtool -K lan tx off rx off")
    member.run("ethtool -K eth0 tx off rx off")
    run_cases("off")
except Exception as error:
    print("not ok the test is set up:", repr(error))
