# SPDX-License-Identifier: GPL-2.0-or-later
"""Many clients of the HTTP API at once. Any error is a failure.

crowd.py HOST SCENARIO CLIENTS
"""
import http.client
import json
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

HOST, SCENARIO, CLIENTS = sys.argv[1], sys.argv[2], int(sys.argv[3])
JOBS = 3
together = threading.Barrier(CLIENTS, timeout=200)


def call(node, path, **body):
    connection = http.client.HTTPConnection(HOST, 9400 + node, timeout=200)
    headers = {"Content-Type": "application/json"}
    connection.request("POST", f"/v1/{path}", json.dumps(body), headers)
    response = connection.getresponse()
    text = response.read()
    connection.close()
    assert response.status == 200, (path, text)
    return json.loads(text)


def subscribers(i):
    reader = {"topic": "news", "name": f"reader {i}", "oldest": True}
    assert call(0, "topics/read", wait_ms=500, **reader)["messages"] == []
    if together.wait() == 0:
        call(1, "topics/publish", topic="news", message="hello")
    (message,) = call(0, "topics/read", wait_ms=30000, **reader)["messages"]
    assert message["message"] == "hello"


def workers(i):
    """A message that two workers got would fail one acknowledgement."""
    node, queue = i % 3, {"topic": "jobs", "group": "workers"}
    for _ in range(JOBS):
        call(0, "topics/publish", topic="jobs", message=str(i))
    for job in range(JOBS):
        (message,) = call(node, "groups/fetch", ack_ms=600000, **queue)["messages"]
        if job:
            call(node, "groups/ack", numbers=[message["number"]], **queue)
        else:
            call(node, "txn/run", steps=[{"kind": "ack", "number": message["number"], **queue}])
    together.wait()
    (group,) = call(0, "groups/list", topic="jobs")["groups"]
    assert group["pending"] == group["waiting"] == 0, group


def deletes(i):
    call(0, "topics/publish", topic=f"task {i}", message="done")
    together.wait()
    call(0, "topics/delete", topic=f"task {i}")
    assert call(0, "topics/list", topic=f"task {i}")["topics"] == []


def queries(_):
    assert call(0, "select", query="cores >= 1 limit 1")["machines"]
    together.wait()
    assert call(0, "claims/list")["claims"] == []


def claims(i):
    """All renew the claim of one job, between queries that claim nothing."""
    if together.wait() == 0:
        assert call(0, "select", query="limit 1 claim 1h as job")["machines"]
    together.wait()
    for turn in range(4):
        if (i + turn) % 2:
            assert call(0, "claims/renew", job="job", ttl_ms=600000)["found"] == 1
        else:
            assert call(0, "select", query="cores < 1 limit 1 claim 1h as none")["machines"] == []


def transactions(i):
    """They change queues for their steps and for a large value, and still add once."""
    if together.wait() == 0:
        call(0, "keys/put", key="page", value="p" * 100000)
    call(0, "keys/put", key=f"views {i}", value="10")
    together.wait()
    steps = [{"kind": "add", "key": f"views {i}", "number": 1}]
    steps += [{"kind": "read", "key": f"other {n}"} for n in range(i % 2 * 300)]
    steps += [{"kind": "read", "key": "page"}]
    response = call(0, "txn/run", steps=steps, id=f"view {i}" if i % 3 else None)
    assert response["results"][-1]["value"] == "p" * 100000
    assert call(0, "keys/get", key=f"views {i}")["value"] == "11"


def hot_key(i):
    steps = [{"kind": "add", "key": key, "number": 1} for key in ("sum", f"part {i}")]
    call(0, "txn/run", steps=steps)
    together.wait()
    assert call(0, "keys/get", key="sum")["value"] == str(CLIENTS)


SCENARIOS = (subscribers, workers, deletes, queries, claims, transactions, hot_key)


def client(i):
    try:
        together.wait()
        {f.__name__: f for f in SCENARIOS}[SCENARIO](i)
    except (AssertionError, OSError, LookupError, ValueError) as error:
        print(f"client {i}: {error!r}")
        together.abort()
        raise


with ThreadPoolExecutor(CLIENTS) as pool:
    list(pool.map(client, range(CLIENTS)))
