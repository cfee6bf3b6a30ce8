#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Send the same generated commands to XOS and to redis-server, and compare every reply.

usage: redis_diff.py HOST REDIS_PORT XOS_PORT FIRST_SEED SEEDS COMMANDS [FAMILY...]

Each seed runs every family of redis_grammar.py on keys of its own, in pipelines and
transactions of random length. Odd seeds use RESP3. At the end the contents of all keys are
compared, also after each server has restored the other's DUMP. A difference is printed
with the commands that led to it.
"""
import random
import sys

from redis_grammar import FAMILIES, Generator
from redis_reference import Reference
from redis_wire import Connection, Error, contents

# Redis leaves the order of these replies open.
UNORDERED = {"smembers", "sunion", "sinter", "sdiff", "hkeys", "hvals"}
# Errors after which nothing was done, and errors after which that is unknown.
RETRY = (b"TRYAGAIN",)
UNKNOWN = (b"TIMEOUT", b"CLUSTERDOWN")
# Values that depend on the time or on Redis's memory layout.
VOLATILE = {b"idle", b"seen-time", b"radix-tree-keys", b"radix-tree-nodes"}
HISTORY = 25
# Keys that are stored as they are, after a prefix, and abbreviated.
KEY_FORMS = ("%s", "\xff%s", "%s" + "k" * 2000)


class Interrupted(Exception):
    """The grid was too busy, so the two servers may no longer hold the same data."""


def pairs(items):
    return sorted(zip(items[::2], items[1::2]))


def without_times(reply):
    """Blank the volatile values of an XINFO reply."""
    if isinstance(reply, tuple) and reply[0] == "%":
        return ("%", without_times(reply[1]))
    if isinstance(reply, int) and reply > 10**12:
        return "time"
    if not isinstance(reply, list):
        return reply
    return [None if i and isinstance(reply[i - 1], bytes) and reply[i - 1] in VOLATILE
            else without_times(item) for i, item in enumerate(reply)]


def normal(command, reply):
    """The part of a reply that Redis specifies."""
    name = command[0].lower()
    kind, items = reply if isinstance(reply, tuple) else ("*", reply)
    # XOS shortens long names in error messages.
    if isinstance(reply, Error) and max(map(len, map(str, command))) > 128:
        return Error(reply.text[:40])
    if name == "xinfo":
        return without_times(reply)
    if name in ("ttl", "pttl") and isinstance(reply, int):
        return min(reply, 1)
    if not isinstance(items, list):
        return reply
    if name in UNORDERED:
        return kind, sorted(items)
    if name == "hgetall":
        return kind, pairs(items)
    if name in ("hscan", "zscan", "sscan"):
        return items[0], sorted(items[1]) if name == "sscan" else pairs(items[1])
    if name == "xpending" and len(command) > 3:
        return [entry[:2] + entry[3:] for entry in items]
    if name in ("srandmember", "hrandfield", "zrandmember"):
        return kind, len(items)
    return reply


def exchange(connection, commands, atomic):
    if not atomic:
        return connection.pipeline(commands)
    replies = connection.pipeline([["multi"]] + commands + [["exec"]])
    return replies[-1] if isinstance(replies[-1], list) else [replies[-1]] * len(commands)


def report(title, history, expected, got):
    print(f"{title}, after:")
    for command in history[-HISTORY:]:
        print("   ", " ".join(f"{word!r:.40}" for word in command)[:300])
    print(f"  redis: {expected!r:.1500}\n  xos:   {got!r:.1500}")


def dumps_agree(redis, xos, key, expected):
    """Each server must restore the other's DUMP."""
    for name, source, target in ("redis", redis, xos), ("xos", xos, redis):
        payload = source.call("dump", key)
        if not isinstance(payload, bytes):
            continue
        reply = target.call("restore", key, 10**9 if expected[1] > 0 else 0, payload, "replace")
        if isinstance(reply, Error) and reply.text.startswith(RETRY + UNKNOWN):
            raise Interrupted(reply)
        got = reply if isinstance(reply, Error) else contents(target, key)
        if not redis.same(expected, got):
            report(f"{key}: different contents from the DUMP of {name}", [], expected, got)
            return False
    return True


def run(redis, xos, generator, count):
    """Return: whether all replies were the same."""
    history = []
    while len(history) < count:
        atomic = generator.random.random() < 0.2
        commands = [command for _ in range(generator.random.choice((1, 4, 16, 40)))
                    for command in redis.prepared(generator.command(not atomic))]
        replies = zip(commands, exchange(redis, commands, atomic), exchange(xos, commands, atomic))
        for command, expected, got in list(replies):
            history.append(command)
            if isinstance(got, Error) and got.text.startswith(RETRY + UNKNOWN):
                raise Interrupted(got)
            if not redis.same(normal(command, expected), normal(command, got)):
                report(f"{generator.prefix:.40}: different replies", history, expected, got)
                return False
    for key in generator.keys:
        expected, got = contents(redis, key), contents(xos, key)
        if not redis.same(expected, got):
            report(f"{key}: different contents", history, expected, got)
            return False
        if not dumps_agree(redis, xos, key, expected):
            return False
    return True


def run_family(servers, family, seed, count):
    for attempt in range(5):
        prefix = KEY_FORMS[(seed + len(family)) % len(KEY_FORMS)] % f"{family}:{seed}:{attempt}:"
        generator = Generator(family, random.Random(f"{family}{seed}"), prefix)
        try:
            for server in servers:
                server.pipeline([["hello", str(2 + seed % 2)], ["del"] + generator.keys])
            return run(*servers, generator, count)
        except Interrupted as why:
            print(f"{prefix:.40} starts again after {why}")
    return False


def main():
    host, redis_port, xos_port, first, seeds, count = sys.argv[1:7]
    servers = Reference(host, redis_port), Connection(host, xos_port)
    failed = 0
    for seed in range(int(first), int(first) + int(seeds)):
        for family in sys.argv[7:] or FAMILIES:
            failed += not run_family(servers, family, seed, int(count))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
