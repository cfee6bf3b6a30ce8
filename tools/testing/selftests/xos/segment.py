# SPDX-License-Identifier: GPL-2.0-or-later
"""segment.py SOURCE ADDRESS PORT stray|large-syn: send one TCP segment from a raw socket.

stray is an ACK of no connection. large-syn needs fragmentation, and waits for its SYN-ACK.
"""
import socket
import struct
import sys

SYN, ACK = 0x02, 0x10
SOURCE_PORT = 1234
IPV6_MTU = 24

source, address, port, kind = sys.argv[1:]
family = socket.AF_INET6 if ":" in address else socket.AF_INET
flags, data = (ACK, b"") if kind == "stray" else (SYN, b"data" * 1000)
segment = bytearray(
    struct.pack("!HHIIBBHHH", SOURCE_PORT, int(port), 7, 7, 5 << 4, flags, 1000, 0, 0) + data)
covered = socket.inet_pton(family, source) + socket.inet_pton(family, address) + segment
total = int.from_bytes(covered, "big") + socket.IPPROTO_TCP + len(segment)
struct.pack_into("!H", segment, 16, -total % 0xffff)

s = socket.socket(family, socket.SOCK_RAW, socket.IPPROTO_TCP)
s.settimeout(30)
if family == socket.AF_INET6:
    # Fragments that exceed the tunnel's MTU get an ICMP error, and nothing here retransmits.
    s.setsockopt(socket.IPPROTO_IPV6, IPV6_MTU, 1280)
s.bind((source, 0))
s.sendto(segment, (address, 0))
while flags == SYN:
    # Only IPv4 passes its own header on.
    reply = s.recv(2000)[20 if family == socket.AF_INET else 0:]
    if struct.unpack_from("!2xH9xB", reply) == (SOURCE_PORT, SYN | ACK):
        break
