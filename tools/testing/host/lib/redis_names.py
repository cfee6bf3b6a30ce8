#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Unusual names and large removals: XOS, through each of five nodes in turn, against redis-server.

usage: redis_names.py HOST REDIS_PORT FIRST_XOS_PORT CHECK [SIZE]
"""
import itertools
import sys
import time

from redis_diff import normal
from redis_reference import Reference
from redis_wire import Connection, Error, contents

LONG = b"url:" + b"u" * 1100
NAMES = [b"", b"\0", b"\0xos\0acl", b"\xff", b"\xffn", b"\xff" * 1016, b"\xfe" + b"\xff" * 7,
         b"\xfe" + b"\xff" * 7 + b"\x03", *(LONG[:n] for n in (1006, 1007, 1015, 1016, 1024, 1025)),
         LONG + b"a", LONG + b"b", LONG.ljust(65536, b"c"),
         LONG[:952] + b"\xf5xR\x9c\x07\xe1\xb4.sha256:\0" + b"d" * 32]
PATTERNS = [b"*", b"", b"\0*", b"\0xos\0*", b"\xfe*", b"\xff*", b"url:*c", LONG + b"?", NAMES[-2]]

host, redis_port, first_port = sys.argv[1:4]
redis = Reference(host, redis_port)
nodes = [Connection(host, int(first_port) + i) for i in range(5)]
turn = itertools.cycle(nodes)


def xos(*command):
    for _ in range(20):
        reply = next(turn).call(*command)
        if not (isinstance(reply, Error) and reply.text.startswith(b"TRYAGAIN")):
            break
    return reply


def equal(got, expected, what):
    assert got == expected, f"{what!r:.100}: {got!r:.300} instead of {expected!r:.300}"


def same(*command):
    equal(normal(command, xos(*command)), normal(command, redis.call(*command)), command)


def select(database):
    for server in redis, *nodes:
        server.call("select", database)


def scan(*command, options=()):
    cursor, found = 0, []
    while cursor != b"0":
        cursor, page = xos(*command, cursor, *options)
        found += page
    return sorted(found)


def compare():
    keys = sorted(redis.call("keys", "*"))
    equal(scan("scan"), keys, "scan")
    for key in keys:
        equal(contents(next(turn), key), contents(redis, key), key)


def keys():
    for database in 3, 0:
        select(database)
        same("mset", *(x for i, name in enumerate(NAMES) for x in (name, i + database)))
        for pattern in PATTERNS:
            expected = sorted(redis.call("keys", pattern))
            equal(sorted(xos("keys", pattern)), expected, pattern)
            equal(scan("scan", options=("match", pattern, "count", 7)), expected, pattern)
        assert xos("randomkey") in NAMES
    same("swapdb", 0, 3)
    same("mget", *NAMES)
    same("move", NAMES[-2], 5)
    same("rename", b"", NAMES[-2])
    members = NAMES + [LONG + b"%d" % i for i in range(300)]
    same("sadd", LONG + b"set", *members)
    same("zadd", LONG + b"zset", *(x for name in NAMES for x in (0, name)))
    same("hset", LONG + b"hash", *(x for name in NAMES for x in (name, name[-3:])))
    same("zinter", 2, LONG + b"zset", LONG + b"set")
    same("sort", LONG + b"zset", "by", "nosort", "get", "*")
    equal(scan("sscan", LONG + b"set"), sorted(members), "sscan")
    equal(redis.call("srem", LONG + b"set", *xos("spop", LONG + b"set", 3)), 3, "spop")
    compare()


def events():
    first, second, listener = nodes[:3]
    second.call("config", "set", "notify-keyspace-events", "Ex")
    listener.call("subscribe", "__keyevent@0__:expired")
    # The other nodes cache the setting for a second.
    time.sleep(1.1)
    for name in b"", b"\xff" * 65536:
        first.call("watch", name)
        second.call("rpush", name, "old")
        equal(first.pipeline([["multi"], ["exec"]])[1], ("*", b"-1"), "watch")
        second.call("del", name)
        first.socket.sendall(b"*3\r\n$5\r\nblpop\r\n$%d\r\n%s\r\n$1\r\n0\r\n" % (len(name), name))
        for _ in range(1000):
            if b"flags=b" in second.call("client", "list"):
                break
        second.call("rpush", name, "job")
        equal(first.read(), [name, b"job"], "blpop")
        second.call("set", name, "v", "px", 100)
        assert any(listener.read()[2] == name for _ in range(5))
    second.call("config", "set", "notify-keyspace-events", "")


def fill(command, key, size, words):
    for first in range(0, size, 1000):
        same(command, key, *(x for i in range(first, first + 1000) for x in words(i)))


def removals(size):
    """Each removal is followed at once by commands that meet what it has left behind."""
    half = size // 2
    fill("rpush", "list", size, lambda i: [i if i % 20 else "x"])
    fill("zadd", "zset", size, lambda i: [i // 3, i])
    fill("sadd", "set", size, lambda i: [i])
    same("lrem", "list", 0, "x")
    same("ltrim", "list", half, -2)
    same("lpush", "list", "first")
    same("eval", """return {redis.call('zremrangebyrank', KEYS[1], 10, ARGV[1]),
                            redis.call('zadd', KEYS[1], 33, 100),
                            redis.call('zmscore', KEYS[1], 99, 100, 101)}""", 1, "zset", half)
    equal(redis.call("srem", "set", *xos("spop", "set", half)), half, "spop")
    same("sadd", "set", *range(50))


globals()[sys.argv[4]](*map(int, sys.argv[5:]))
