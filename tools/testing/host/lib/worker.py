# SPDX-License-Identifier: GPL-2.0-or-later
"""A worker that blocks in BRPOP and dies.

  worker.py HOST PORT QUEUE PINGS close|vanish

PINGS commands follow the BRPOP. A worker that vanishes sends neither FIN nor RST.
"""
import fcntl
import socket
import sys
import termios
import time

TCP_REPAIR = 19

host, port, queue, pings, how = sys.argv[1:]
with socket.create_connection((host, int(port)), timeout=60) as s:
    s.sendall(f"CLIENT SETNAME {queue}\r\n".encode())
    assert s.recv(5) == b"+OK\r\n"
    s.sendall(f"BRPOP {queue} 0\r\n".encode() + b"PING\r\n" * int(pings))
    if how == "vanish":
        # A delayed acknowledgement would provoke a reset.
        for _ in range(600):
            if not any(fcntl.ioctl(s, termios.TIOCOUTQ, bytes(4))):
                break
            time.sleep(0.1)
        try:
            s.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
        except PermissionError:
            print("# without CAP_NET_ADMIN the worker closes its connection instead")
