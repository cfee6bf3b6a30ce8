# SPDX-License-Identifier: GPL-2.0-or-later
"""drop_request.py SOCKET PROXY TEXT: relay a control socket; drop the first request with TEXT."""
import os
import select
import socket
import sys

target, path, text = sys.argv[1:]
listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
listener.bind(path + ".new")
listener.listen()
os.rename(path + ".new", path)
dropped = False
while True:
    with listener.accept()[0] as client, socket.socket(listener.family, listener.type) as agent:
        agent.connect(target)
        while message := (source := select.select([client, agent], [], [])[0][0]).recv(1 << 20):
            if source is client and not dropped and text.encode() in message:
                dropped = True
                print("dropped", flush=True)
            else:
                (agent if source is client else client).send(message)
