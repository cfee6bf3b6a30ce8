#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""One part of users.sh: users.py HOST CERTIFICATES RUN_DIR PART."""
import base64
import concurrent.futures
import contextlib
import http.client
import json
import os
import re
import socket
import ssl
import subprocess
import sys
import time

import redis

HOST, CERTIFICATES, RUN_DIR, PART = sys.argv[1:]
MIB = 1 << 20
PEER, REDIS, REDIS_TLS, HTTP, HTTPS = 7400, 8400, 8500, 9400, 9500


def files_of(user):
    return f"{CERTIFICATES}/{user}/certificate.pem", f"{CERTIFICATES}/{user}/key.pem"


def connect(port, data=b"", user=None, source=""):
    sock = socket.create_connection((HOST, port), 60, (source, 0))
    if user:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        tls.load_cert_chain(*files_of(user))
        sock = tls.wrap_socket(sock)
    sock.sendall(data)
    return sock


def redis_as(user):
    certificate, key = files_of(user)
    return redis.Redis(HOST, REDIS_TLS, ssl=True, ssl_cert_reqs="none", ssl_certfile=certificate,
                       ssl_keyfile=key, socket_timeout=60)


def post(operation, body, length=None):
    return (f"POST /v1/{operation} HTTP/1.1\r\nHost: {HOST}\r\nContent-Type: application/json\r\n"
            f"Content-Length: {length or len(body)}\r\n\r\n{body}").encode()


def response(sock):
    reply = http.client.HTTPResponse(sock)
    reply.begin()
    return reply.status, reply.read().decode()


def api(user, operation, status=200, **body):
    got, text = response(connect(HTTPS, post(operation, json.dumps(body)), user))
    assert got == status, (operation, got, text[:200])
    return json.loads(text)


def get(path, user=None):
    return response(connect(HTTPS if user else HTTP, f"GET {path} HTTP/1.0\r\n\r\n".encode(), user))


def metric(name):
    return float(re.search(rf"^xos_{name}(?:_total)? (\S+)", get("/metrics")[1], re.M)[1])


def wait_until(condition):
    for _ in range(600):
        if condition():
            return
        time.sleep(0.1)
    raise TimeoutError


def refused(word, call, *args):
    try:
        call(*args)
    except redis.ResponseError as error:
        assert word in str(error), error
        return True
    return False


def references():
    alice, bob = redis_as("alice"), redis_as("bob")
    bob.hset("shop/h", "pear", 100)
    bob.set("shop/s", "text")
    header = subprocess.check_output([os.environ["XOS_BIN"] + "/xosctl", "-r", RUN_DIR,
                                      "key", "get", "shop/h", "raw", "stored"])
    value = {"value_base64": base64.b64encode(header).decode()}
    api("alice", "keys/put", key="a/put", **value)
    api("alice", "txn/run",
        steps=[{"kind": k, "key": f"a/{k}", **value} for k in ("write", "test-set")])
    alice.set("a/set", header)
    for i, byte in enumerate(header):
        alice.append("a/append", bytes([byte]))
        alice.execute_command("BITFIELD", "a/bitfield", "SET", "u8", f"#{i}", byte)
    alice.setrange("a/setrange", 1, header[1:])
    alice.setrange("a/setrange", 0, header[:1])
    alice.bitop("OR", "a/bitop", "a/set")
    alice.restore("a/restore", 0, alice.dump("a/set"))
    alice.eval("redis.call('setex', KEYS[1], 999, ARGV[1]) redis.call('persist', KEYS[1])",
               1, "a/script", header)
    for way in "put write test-set set append bitfield setrange bitop restore script".split():
        assert refused("WRONGTYPE", alice.hset, f"a/{way}", "pear", 1), way
        assert alice.get(f"a/{way}") == header, way
        assert api("alice", "keys/get", key=f"a/{way}")["value_base64"] == value["value_base64"]
    assert bob.hget("shop/h", "pear") == b"100"

    assert api("alice", "keys/get", 409, key="shop/h")["error"] == "ENOSTR"
    api("alice", "txn/run", 409, steps=[{"kind": "read", "key": "shop/h"}])
    in_txn = api("alice", "txn/run", steps=[{"kind": "range", "key": "shop/", "to": "shop/z"}])
    for found in in_txn, api("alice", "keys/range", **{"from": "shop/"}, to="shop/z"):
        assert [(item["key"], item.get("type")) for item in found["items"]] == [
            ("shop/h", "hash"), ("shop/s", None)]
    assert in_txn["results"][0]["count"] == 2


def expiry():
    bob = redis_as("bob")

    def step(kind, key, **more):
        return api("bob", "txn/run", steps=[{"kind": kind, "key": key, **more}])["results"][0]

    for value in "x" * 200000, "", "41":
        bob.set("e/n", value, ex=999)
        assert api("bob", "keys/get", key="e/n")["value"] == value == step("read", "e/n")["value"]
    assert step("add", "e/n", number=1)["number"] == 42
    assert bob.get("e/n") == b"42" and bob.ttl("e/n") > 0
    bob.set("e/old", "gone", px=1)
    time.sleep(0.01)
    api("bob", "keys/get", 404, key="e/old")
    items = api("bob", "keys/range", **{"from": "e/"}, to="e0")["items"]
    assert [item["value"] for item in items] == ["42"]
    step("test-set", "e/old", value="new")
    step("test-set", "e/n", expect="42", value="43")
    assert bob.mget("e/old", "e/n") == [b"new", b"43"] and bob.ttl("e/n") == -1


def quotas():
    alice, keys = redis_as("alice"), [f"a/few/{i}" for i in range(11)]
    pairs = [word for key in keys for word in (1, key)]
    alice.sadd("a/big", *keys)
    for command in (("EVAL", "for i = 1, 500 do redis.pcall('set', 'a/few/' .. i, 1) end", 0),
                    ("EVAL", "for i = 1, 50 do redis.call('xadd', 'a/few/x', '*', i, i) end", 0),
                    ("MSET", *pairs[::-1]), ("HSET", keys[0], *pairs[::-1]),
                    ("ZADD", keys[0], *pairs),
                    ("RPUSH", keys[0], *keys), ("SUNIONSTORE", keys[0], "a/big"),
                    ("SORT", "a/big", "ALPHA", "STORE", keys[0]), ("RENAME", "a/big", keys[0]),
                    ("COPY", "a/big", keys[0]), ("RESTORE", keys[0], 0, alice.dump("a/big"))):
        assert refused("QUOTA", alice.execute_command, *command), command
    multi = alice.pipeline()
    for key in keys:
        multi.set(key, 1)
    assert refused("QUOTA", multi.execute)
    assert alice.keys("a/few/*") == []
    assert alice.mset(dict.fromkeys(keys[:10], 1))


def quota_race():
    alice = redis_as("alice")

    def fill(n):
        pipe = alice.pipeline(transaction=False)
        for i in range(4):
            pipe.set(f"a/race/{n}.{i}", 1)
        return pipe.execute(raise_on_error=False).count(True)

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        written = sum(pool.map(fill, range(8)))
    assert 0 < written == len(alice.keys("a/race/*")) <= 10, written


def http_on_redis():
    for head in (b"POST / HTTP/1.1", b"GET /x HTTP/1.1", b"PUT / HTTP/1.0", b"hOST: x",
                 b"*1\r\n$4\r\npost"):
        sock = connect(REDIS, b"SET post HTTP/1.1\r\n" + head + b"\r\n\r\nDEL post\r\nQUIT\r\n")
        assert sock.makefile("rb").read() == b"+OK\r\n", head
        assert redis_as("bob").get("post") == b"HTTP/1.1"


def json_limits():
    # None of these is complete, so the parser would respond with status 400.
    for operation, body in (("txn/run", '{"steps":[' + "{}," * 210000),
                            ("txn/run", "[" + "1," * 1300000),
                            ("keys/put", '{"key":"\\\\","value":[' + "[]," * 5000)):
        assert response(connect(HTTP, post(operation, body)))[0] == 413
    api("bob", "keys/put", key="json", value='"{[,' * 15000)
    api("bob", "txn/run", 413, steps=[{"kind": "read", "key": "json"}] * 2000)


def unread_replies():
    bob, value = redis_as("bob"), "v" * (8 * MIB)
    bob.set("large", value)
    unread = [connect(REDIS, b"GET large\r\n") for _ in range(9)]
    wait_until(lambda: metric("redis_buffer_waits"))
    unread += [connect(HTTP, post("keys/get", '{"key":"large"}')) for _ in range(10)]
    assert len(bob.get("large")) == len(api("bob", "keys/get", key="large")["value"]) == len(value)
    wait_until(lambda: metric("client_memory_evicted"))
    assert metric("client_memory_bytes") <= 128 * MIB
    unread.clear()
    wait_until(lambda: not metric("client_memory_bytes"))


def stalled_uploads():
    waits = metric("client_memory_upload_waits")
    stalled = [connect(HTTP, post("keys/put", " " * 70000, 56 * MIB)) for _ in range(20)]
    wait_until(lambda: metric("client_memory_upload_waits") == waits + len(stalled) - 1)
    api("bob", "keys/put", key="upload", value="v" * MIB)
    assert redis_as("bob").set("upload", "v" * MIB)


def idle_strangers():
    for port, start in (HTTPS, b""), (HTTP, b"GET /hea"), (REDIS_TLS, b""):
        idle = [connect(port, start) for _ in range(1100)]
        assert get("/healthz")[0] == get("/healthz", "bob")[0] == 200
        assert api("bob", "keys/get", key="ready") and redis_as("bob").ping()
        idle.clear()
    idle = [connect(PEER, source="127.0.0.2") for _ in range(100)]
    before = metric("secure_stream_auth")
    with contextlib.closing(connect(PEER, b"this reaches the handshake, which refuses it")):
        wait_until(lambda: metric("secure_stream_auth") > before)


def idle_users():
    kept = connect(REDIS_TLS, b"PING\r\n", "alice")
    assert kept.recv(99) == b"+PONG\r\n"
    idle = [connect(REDIS) for _ in range(50)]
    assert b"max number of clients" in idle[-1].recv(99)
    assert redis_as("bob").ping()
    kept.sendall(b"PING\r\n")
    assert kept.recv(99) == b"+PONG\r\n"
    for _ in range(1100):
        idle.append(connect(HTTP, post("none", "{}")))
        assert response(idle[-1])[0] == 404
    assert api("bob", "keys/get", key="ready") and get("/healthz")[0] == 200


globals()[PART]()
