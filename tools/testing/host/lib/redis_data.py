#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Test data of all Redis types, in each of Redis's encodings.

usage: redis_data.py fill HOST PORT
       redis_data.py compare HOST REDIS_PORT XOS_PORT
"""
import sys

from redis_reference import Reference
from redis_wire import Connection, Error, contents

DATABASES = (0, 3)


def collections(name, n, width):
    words = [f"{i}".rjust(width, "x") for i in range(n)]
    yield ["rpush", f"list-{name}"] + words
    yield ["sadd", f"set-{name}"] + words
    yield ["hset", f"hash-{name}"] + [x for word in words for x in (word, word * 2)]
    yield ["zadd", f"zset-{name}"] + [x for i, word in enumerate(words) for x in (i % 7 / 3, word)]
    stream = f"stream-{name}"
    for i, word in enumerate(words):
        yield ["xadd", stream, f"{1 + i // 3}-*", "field" if i % 5 else word, word]
    yield ["xgroup", "create", stream, "workers", 0]
    yield ["xgroup", "createconsumer", stream, "workers", "idle"]
    yield ["xreadgroup", "group", "workers", "busy", "count", 5, "streams", stream, ">"]
    yield ["xack", stream, "workers", "1-1"]
    yield ["xdel", stream, "1-1"]
    yield ["expire", f"zset-{name}", 100000]


def fill(server):
    commands = [["set", "string", "\0\xff" * 40], ["set", "number", -70000, "ex", 100000],
                ["pfadd", "counter", "a", "b"], ["xadd", "empty", "maxlen", 0, "5-5", "a", "b"],
                *collections("numbers", 20, 0), *collections("small", 20, 70),
                *collections("large", 520, 300),
                ["select", DATABASES[1]], ["zadd", "string", "-inf", "elsewhere"]]
    errors = [reply for reply in server.pipeline(commands) if isinstance(reply, Error)]
    assert not errors, errors


def compare(server, other):
    for database in DATABASES:
        for connection in server, other:
            connection.call("select", database)
        keys = sorted(server.call("keys", "*"))
        assert keys and keys == sorted(other.call("keys", "*"))
        for key in keys:
            assert contents(server, key) == contents(other, key), key


if __name__ == "__main__":
    if sys.argv[1] == "fill":
        fill(Connection(*sys.argv[2:]))
    else:
        compare(Reference(*sys.argv[2:4]), Connection(sys.argv[2], sys.argv[4]))
