# SPDX-License-Identifier: GPL-2.0-or-later
"""The longest wait of a redis-py Sentinel client while its node is killed.

sentinel_gap.py HOST COMMAND...
"""
import json
import subprocess
import sys
import time

import redis
import redis.sentinel

SECONDS = 6


def main(host: str, kill: list[str]) -> None:
    nodes = [(host, port) for port in (8400, 8401, 8402)]
    sentinel = redis.sentinel.Sentinel(nodes, socket_timeout=0.5)
    master = sentinel.master_for("mymaster", socket_timeout=10)
    master.set("gap", 0)
    longest, last = 0.0, time.monotonic()
    end = last + SECONDS
    with subprocess.Popen(kill, stdout=subprocess.DEVNULL):
        while time.monotonic() < end:
            try:
                master.incr("gap")
            except redis.RedisError:
                continue
            longest, last = max(longest, time.monotonic() - last), time.monotonic()
    longest = max(longest, time.monotonic() - last)
    print(json.dumps({"name": "resp_sentinel_gap", "value": round(longest * 1000), "unit": "ms"}))


main(sys.argv[1], sys.argv[2:])
