# SPDX-License-Identifier: GPL-2.0-or-later
"""Each connection of a pool reads one large reply and stays open. Arguments: host, port."""

import socket
import sys

VALUE = b"$600000\r\n" + b"v" * 600000 + b"\r\n"

pool = []
for i in range(300):
    pool.append(socket.create_connection((sys.argv[1], int(sys.argv[2])), timeout=60))
    pool[i].sendall(b"*2\r\n$4\r\nECHO\r\n" + VALUE)
    if pool[i].makefile("rb").read(len(VALUE)) != VALUE:
        sys.exit(f"connection {i} did not get its reply")
