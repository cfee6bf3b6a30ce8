# SPDX-License-Identifier: GPL-2.0-or-later
"""A Redis client that keeps the protocol types of replies apart."""
import socket
from dataclasses import dataclass


@dataclass(frozen=True)
class Error:
    text: bytes


class Connection:
    """Strings are bytes, integers int, arrays lists. Other types are (type byte, value)."""

    def __init__(self, host, port):
        self.socket = socket.create_connection((host, int(port)), timeout=120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")

    def read(self):
        line = self.input.readline()
        if not line:
            raise EOFError("the server closed the connection")
        kind, text = chr(line[0]), line[1:-2]
        if kind == "-":
            return Error(text)
        if kind == ":":
            return int(text)
        if kind not in "$*%~" or text == b"-1":
            return kind, text
        if kind == "$":
            return self.input.read(int(text) + 2)[:-2]
        items = [self.read() for _ in range(int(text) * (2 if kind == "%" else 1))]
        return items if kind == "*" else (kind, items)

    def pipeline(self, commands):
        out = []
        for command in commands:
            out.append(b"*%d\r\n" % len(command))
            for word in command:
                data = word if isinstance(word, bytes) else str(word).encode("latin-1")
                out.append(b"$%d\r\n%s\r\n" % (len(data), data))
        self.socket.sendall(b"".join(out))
        return [self.read() for _ in commands]

    def call(self, *command):
        return self.pipeline([command])[0]


def items_of(reply):
    return reply[1] if isinstance(reply, tuple) else reply


def stream_contents(connection, key):
    info = items_of(connection.call("xinfo", "stream", key))
    result = [info[:2], info[6:], connection.call("xrange", key, "-", "+")]
    for group in map(items_of, connection.call("xinfo", "groups", key)):
        pending = connection.call("xpending", key, group[1], "-", "+", 10**9)
        consumers = connection.call("xinfo", "consumers", key, group[1])
        result += [group, [entry[:2] + entry[3:] for entry in pending],
                   [items_of(consumer)[:4] for consumer in consumers]]
    return result


def contents(connection, key):
    """The type, the presence of an expiry time, and the value of a key."""
    kind, expiry = connection.pipeline([["type", key], ["pexpiretime", key]])
    kind = kind[1].decode()
    if kind == "hash":
        items = items_of(connection.call("hgetall", key))
        value = sorted(zip(items[::2], items[1::2]))
    elif kind == "set":
        value = sorted(items_of(connection.call("smembers", key)))
    elif kind == "list":
        value = connection.call("lrange", key, 0, -1)
    elif kind == "zset":
        value = connection.call("zrange", key, 0, -1, "withscores")
    elif kind == "stream":
        value = stream_contents(connection, key)
    else:
        value = connection.call("get", key)
        if isinstance(value, bytes) and value.startswith(b"HYLL"):
            value = connection.call("pfcount", key)
    return kind, min(expiry, 1), value
