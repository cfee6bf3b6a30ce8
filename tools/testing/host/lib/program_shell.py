# SPDX-License-Identifier: GPL-2.0-or-later
"""serve PORT: execute the first line of each connection as a shell command on that connection.
HOST PORT COMMAND: the client, which also passes on its standard input."""
import shutil
import socket
import subprocess
import sys
import threading

SCRIPT = 'read -r c; case $c in PROXY*) p=$c; read -r c; esac; eval "$c"'


def send(sock):
    sock.sendall(sys.argv[3].encode() + b"\n")
    while data := sys.stdin.buffer.raw.read(65536):
        sock.sendall(data)
    sock.shutdown(socket.SHUT_WR)


if sys.argv[1] == "serve":
    server = socket.create_server(("127.0.0.1", int(sys.argv[2])))
    print("shell is listening", flush=True)
    while True:
        with server.accept()[0] as conn:
            subprocess.Popen(["sh", "-c", SCRIPT], stdin=conn, stdout=conn, stderr=conn)
client = socket.create_connection((sys.argv[1], int(sys.argv[2])), timeout=120)
threading.Thread(target=send, args=(client,), daemon=True).start()
shutil.copyfileobj(client.makefile("rb"), sys.stdout.buffer)
