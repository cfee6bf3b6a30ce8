#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""One HTTP connection that is never made anew.

    http_client.py ADDRESS PORT [AUTHORITY CERTIFICATE KEY]

Each line of input is a request, "STOP OPERATION BODY". When STOP is "half" it stops after half of the
body, when it is "head" after the head of the reply: "paused" is said, and the next line, whatever it is,
lets it go on.

Each line of output is its status, what Xos-Executed and Retry-After say ("-" without), how
long it took in ms, and the body, or its length and MD5 sum when it is long.
"""
import hashlib
import http.client
import socket
import ssl
import sys
import time


def pause():
    print("paused", flush=True)
    sys.stdin.readline()


def ask(connection, operation, body, stop):
    half = len(body) // 2 if stop == "half" else len(body)
    connection.putrequest("POST", operation)
    connection.putheader("Content-Type", "application/octet-stream")
    connection.putheader("Content-Length", str(len(body)))
    connection.endheaders(body[:half])
    if stop == "half":
        pause()
        connection.send(body[half:])
    reply = connection.getresponse()
    if stop == "head":
        pause()
    return reply, reply.read()


# The standard library's, which knows nothing of any of this.
connection = http.client.HTTPConnection(sys.argv[1], int(sys.argv[2]))
connection.auto_open = 0
connection.sock = socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET)
# What is not read yet is to be at the server.
connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
connection.sock.settimeout(120)
connection.sock.connect((sys.argv[1], int(sys.argv[2])))
if len(sys.argv) > 3:
    context = ssl.create_default_context(cafile=sys.argv[3])
    context.load_cert_chain(sys.argv[4], sys.argv[5])
    connection.sock = context.wrap_socket(connection.sock, server_hostname=sys.argv[1])
print("connected", connection.sock.getsockname()[1], flush=True)
for line in sys.stdin:
    stop, operation, body = (line.rstrip("\n").split(" ", 2) + [""])[:3]
    begun = time.monotonic()
    try:
        reply, data = ask(connection, operation, body.encode(), stop)
    except (OSError, http.client.HTTPException) as e:
        print("lost", type(e).__name__, flush=True)
        break
    if len(data) > 200:
        data = f"{len(data)} {hashlib.md5(data).hexdigest()}".encode()
    took = int(1000 * (time.monotonic() - begun))
    print(reply.status, reply.getheader("Xos-Executed", "-"), reply.getheader("Retry-After", "-"), took,
          data.decode().replace("\n", " "), flush=True)
