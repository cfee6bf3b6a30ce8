# SPDX-License-Identifier: GPL-2.0-or-later
"""redis_cache.py HOST REDIS-PORT NODES STEP [ARGUMENT...]: a cache beside a Redis server."""
import itertools
import random
import statistics
import sys
import time

import redis

host, nodes = sys.argv[1], int(sys.argv[3])
real = redis.Redis(host, int(sys.argv[2]), socket_timeout=120)
grid = [redis.Redis(host, 8400 + i, socket_timeout=120) for i in range(nodes)]

LOOKUPS = """set a 1; set a 2; get a; get no; mget a no a; exists a no; incr a
    getset a 3; getex a; getdel no; set a 4 get
    ttl a; type no; strlen a; getrange a 0 1; getbit a 1; touch a no; del no; expire a 1000
    hset h f v; hget h no; hmget h f g; hgetall no; hscan h 0; rpush l 1 2; lrange l 0 -1
    lpop l; sort l; sadd s m
    sunion s no; sunionstore t s no; zadd z 1 m; zscore z m; zrange z 0 -1; zunion 2 z no
    xadd x * f v; xrange x - +; dump x; copy a b; rename b c; keys *; watch a; unwatch
    eval return(redis.call('mget','a','no')) 0"""


def lookups():
    def counts(server, words):
        server.config_resetstat()
        server.execute_command(*words)
        stats = server.info("stats")
        return stats["keyspace_hits"], stats["keyspace_misses"]

    parsers = {"INFO": real.response_callbacks["INFO"]}
    grid[-1].response_callbacks = real.response_callbacks = parsers
    results = [(line, counts(grid[-1], line.split()), counts(real, line.split()))
               for line in LOOKUPS.replace("\n", ";").split(";")]
    wrong = [result for result in results if result[1] != result[2]]
    assert not wrong, wrong


def play(servers, trace):
    """Read, and set after a miss. Yield the hits of each 100 requests, and the number of keys."""
    size = 0
    for at, server in zip(range(0, len(trace), 100), itertools.cycle(servers)):
        keys = trace[at:at + 100]
        missing = [key for key, value in zip(keys, server.mget(keys)) if value is None]
        if missing:
            server.mset({key: "v" * 1000 for key in missing})
        size = size if at % 1000 else server.dbsize()
        yield 100 - len(missing), size


def used_memory(server, at_least):
    """INFO reports an earlier size if a replica lags or the measurement is slow."""
    deadline = time.monotonic() + 60
    while (used := server.info("memory")["used_memory"]) < at_least:
        assert time.monotonic() < deadline, f"used_memory is {used}, below {at_least}"
        time.sleep(0.1)
    return used


def zipf(policy, requests):
    """Each server gets the memory in which it holds a tenth of the keys."""
    keys = int(requests) // 5
    trace = random.Random(1).choices([f"page:{i}" for i in range(keys)],
                                     [(i + 1) ** -0.99 for i in range(keys)], k=int(requests))
    for servers in grid, [real]:
        servers[0].config_set("maxmemory", 0)
        servers[0].flushall()
        servers[0].mset({f"page:-{i}": "v" * 1000 for i in range(keys // 10)})
        # Each Redis connection has buffers; these must have the size that they have later.
        servers[0].connection_pool.disconnect()
        servers[0].mget(f"page:-{i}" for i in range(100))
        limit = used_memory(servers[0], keys // 10 * 1000)
        servers[0].flushall()
        servers[0].config_set("maxmemory", limit, "maxmemory-policy", policy)
    # In lockstep, because the LRU clock of Redis counts seconds. The first half warms the caches.
    rows = [ours + theirs for ours, theirs in zip(play(grid, trace), play([real], trace))]
    means = tuple(statistics.mean(column) for column in zip(*rows[len(rows) // 2:]))
    print(policy, "XOS %.1f %% hits with %d keys, Redis %.1f %% with %d" % means)
    assert means[0] > means[2] - 5


{"lookups": lookups, "zipf": zipf}[sys.argv[4]](*sys.argv[5:])
