# SPDX-License-Identifier: GPL-2.0-or-later
"""redis_newer.py PORT BACKEND-PORT: a proxy on loopback in front of an older redis-server.

As in Redis 7.4, HPTTL exists and DUMP has a format that XOS does not read. Hash fields whose
names begin with "expiring" have an expiry time. The first SCAN waits while the file "hold"
exists, and creates the file "held" meanwhile.
"""
import socket
import socketserver
import sys
import time
from pathlib import Path


def read(stream):
    """One RESP value: its bytes, and its content."""
    line = stream.readline()
    if line[:1] == b"*":
        parts = [read(stream) for _ in range(int(line[1:]))]
        return line + b"".join(raw for raw, _ in parts), [value for _, value in parts]
    data = stream.read(int(line[1:]) + 2) if line[:1] == b"$" and line[1:2] != b"-" else b""
    return line + data, data[:-2]


def hold():
    for _ in range(1200):
        if not Path("hold").exists():
            return
        Path("held").touch()
        time.sleep(0.1)


class Proxy(socketserver.StreamRequestHandler):
    disable_nagle_algorithm = True

    def handle(self):
        with socket.create_connection(("127.0.0.1", int(sys.argv[2]))) as backend:
            replies = backend.makefile("rb")
            for raw, words in iter(lambda: read(self.rfile), (b"", b"")):
                if words[0] == b"SCAN":
                    hold()
                if words[0] == b"HPTTL":
                    ttls = [60000 if f.startswith(b"expiring") else -1 for f in words[4:]]
                    reply = b"*%d\r\n" % len(ttls) + b"".join(b":%d\r\n" % t for t in ttls)
                elif words[0] == b"DUMP":
                    reply = b"$11\r\n\x19\x0c\x00checksum\r\n"
                else:
                    backend.sendall(raw)
                    reply = read(replies)[0]
                self.wfile.write(reply)


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("127.0.0.1", int(sys.argv[1])), Proxy).serve_forever()
