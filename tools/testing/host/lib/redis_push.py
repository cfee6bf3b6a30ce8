# SPDX-License-Identifier: GPL-2.0-or-later
"""Subscriptions and client-side caches. Usage: redis_push.py HOST SCENARIO ARGUMENT..."""
import subprocess
import sys
import threading

from redis_wire import Connection, Error

OK = ("+", b"OK")
KINDS = {"subscribe": ("publish", b""), "ssubscribe": ("spublish", b""),
         "psubscribe": ("publish", b"*")}


def node(i):
    return Connection(sys.argv[1], 8400 + int(i))


def same(got, wanted):
    assert got == wanted, f"{got!r:.300} instead of {wanted!r:.300}"


def subscribe(connection, command, names):
    for at in range(0, len(names), 2000):
        part = names[at:at + 2000]
        same([r[1] for r in connection.pipeline([[command, name] for name in part])], part)


def many(command, count, subscriber=1, publisher=4):
    publish, suffix = KINDS[command]
    sub, pub = node(subscriber), node(publisher)
    names = [b"%s:%d:" % (command.encode(), i) for i in range(int(count))]
    subscribe(sub, command, [name + suffix for name in names])
    for name in names[::-len(names) // 20]:
        same(pub.call(publish, name, "hello") > 0, True)
        same(sub.read()[-2:], [name, b"hello"])
    return sub


def keyspace(count):
    sub, writer = node(2), node(3)
    keys = [b"k%d" % i for i in range(int(count))] + [b"k" * 1000]
    same(writer.call("config", "set", "notify-keyspace-events", "K$"), OK)
    subscribe(sub, "subscribe", [b"__keyspace@0__:" + key for key in keys])
    for key in keys[-20:]:
        same(writer.call("set", key, 1), OK)
        same(sub.read()[1:], [b"__keyspace@0__:" + key, b"set"])
    same(writer.call("config", "set", "notify-keyspace-events", ""), OK)


def names():
    pub, everything = node(0), node(2)
    subscribe(everything, "psubscribe", [b"*"])
    for name in (b"", b"\0xos\0=x", b"\xff\0\r\n", b"n" * 510, b"n" * 513, b"n" * 65536):
        subs = {command: node(3) for command in KINDS}
        for command, sub in subs.items():
            subscribe(sub, command, [name])
        same(pub.call("pubsub", "numsub", name), [name, 1])
        same(name in pub.call("pubsub", "channels"), len(name) <= 8192)
        same(pub.call("spublish", name, "shard"), 1)
        pub.call("publish", name, "plain")
        same(subs.pop("ssubscribe").read()[-2:], [name, b"shard"])
        for sub in (everything, *subs.values()):
            same(sub.read()[-2:], [name, b"plain"])


def order(rounds):
    """Three nodes publish to the same channels, in every way that there is."""
    def publisher(i):
        connection = node(i)
        for first in range(0, 12 * int(rounds), 12):
            m = [["publish", f"o{(n * n + i) % 7}", f"{i} {n} "] for n in range(first, first + 12)]
            m[2][2] += "x" * 70000
            script = ";".join("redis.call('%s','%s','%s')" % tuple(words) for words in m[9:])
            commands = [*m[:6], ["multi"], *m[6:9], ["exec"], ["eval", script, 0]]
            errors.extend(r for r in connection.pipeline(commands) if isinstance(r, Error))
        connection.call("publish", "o0", f"{i} {10**9}")

    subs, errors = [node(2), node(4)], []
    subscribe(subs[0], "subscribe", [b"o%d" % i for i in range(7)])
    subscribe(subs[1], "psubscribe", [b"o?"])
    node(0).pipeline([["publish", f"o{i}", "first"] for i in range(7)])
    for sub in subs * 7:
        same(sub.read()[-1], b"first")
    for i in range(3):
        threading.Thread(target=publisher, args=[i], daemon=True).start()
    for sub in subs:
        got = [[], [], []]
        while not all(10**9 in numbers[-1:] for numbers in got):
            i, n = map(int, sub.read()[-1].split()[:2])
            got[i].append(n)
        same(errors, [])
        for numbers in got:
            same(numbers[:-1], list(range(12 * int(rounds))))


def cache(reader, listener, count, *write):
    """All keys are invalidated when they are written: by a command, or else through node 0."""
    reader, listener = node(reader), node(listener)
    keys = {b"cached%d" % i for i in range(int(count))}
    target = listener.call("client", "id")
    subscribe(listener, "subscribe", [b"__redis__:invalidate"])
    same(reader.call("client", "tracking", "on", "redirect", target), OK)
    reader.call("mget", *keys)
    if write:
        subprocess.run(write, check=True)
    else:
        same(node(0).call("mset", *(word for key in keys for word in (key, 1))), OK)
    while keys:
        invalid = listener.read()[-1]
        keys = keys.difference(invalid) if isinstance(invalid, list) else None


if __name__ == "__main__":
    {f.__name__: f for f in (many, keyspace, names, order, cache)}[sys.argv[2]](*sys.argv[3:])
