# SPDX-License-Identifier: GPL-2.0-or-later
"""Publish large messages on one node and receive them on two others: redis_large.py HOST PORT."""
import os
import sys

from redis_wire import Connection, Error

MIB = 1024 * 1024
# Both sides of the outbox's limit and of one item's.
SIZES = [61440, 61441, 5, 65502, 65503, 2 * MIB, 7]


def main(host: str, port: int) -> None:
    publisher, exact, pattern = (Connection(host, port + i) for i in range(3))
    exact.call("subscribe", "large")
    pattern.call("psubscribe", "lar*")
    messages = [os.urandom(size) for size in SIZES]
    assert publisher.pipeline([["publish", "large", m] for m in messages]) == [2] * len(SIZES)
    for subscriber in exact, pattern:
        for size, message in zip(SIZES, messages):
            assert subscriber.read()[-1] == message, f"the message of {size} bytes differs"
    assert isinstance(publisher.call("publish", "large", bytes(16 * MIB + 1)), Error)

    exact.call("ssubscribe", "shard")
    script = "return redis.call('spublish', 'shard', ARGV[1])"
    assert publisher.call("eval", script, 0, messages[5]) == 1
    assert exact.read() == [b"smessage", b"shard", messages[5]]


main(sys.argv[1], int(sys.argv[2]))
