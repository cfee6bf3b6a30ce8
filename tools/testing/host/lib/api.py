#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""One part of api.sh: api.py HOST CERTIFICATES PART UNIQUE."""
import base64
import http.client
import json
import pathlib
import socket
import ssl
import sys

HOST, CERTIFICATES, PART, N = sys.argv[1:]
JSON = {"Content-Type": "application/json"}
TYPES = {"object": dict, "array": list, "string": str, "integer": int, "boolean": bool}


class Client:
    """One connection. Requests and responses are checked against the OpenAPI description."""

    def __init__(self, user=None):
        if user:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
            if user != "anonymous":
                tls.load_cert_chain(f"{CERTIFICATES}/{user}/certificate.pem",
                                    f"{CERTIFICATES}/{user}/key.pem")
            self.conn = http.client.HTTPSConnection(HOST, 9500, timeout=60, context=tls)
        else:
            self.conn = http.client.HTTPConnection(HOST, 9400, timeout=60)

    def send(self, operation, body, headers=JSON, method="POST"):
        self.conn.request(method, f"/v1/{operation}", body, headers)
        return self.conn.getresponse()

    def raw(self, *args, **options):
        response = self.send(*args, **options)
        return response.status, json.load(response)

    def ok(self, operation, **body):
        status, result = self.raw(operation, json.dumps(body))
        assert status == 200, (operation, result)
        conforms(result, schema_of(operation))
        request = SPEC["paths"][f"/v1/{operation}"]["post"]["requestBody"]["content"]
        conforms(body, request["application/json"]["schema"])
        return result

    def fails(self, status, text, operation, **body):
        got, problem = self.raw(operation, json.dumps(body))
        assert got == status and text in json.dumps(problem), (operation, body, problem)
        conforms(problem, SPEC["components"]["schemas"]["Problem"])

    def stream(self, operation, **body):
        for line in self.send(operation, json.dumps(body)):
            conforms(json.loads(line), schema_of(operation))
            yield json.loads(line)


def schema_of(operation):
    content = SPEC["paths"][f"/v1/{operation}"]["post"]["responses"]["200"]["content"]
    return next(iter(content.values()))["schema"]


def resolved(schema):
    if "$ref" not in schema:
        return schema
    return SPEC["components"]["schemas"][schema["$ref"].removeprefix("#/components/schemas/")]


def conforms(value, schema):
    schema = resolved(schema)
    if "oneOf" in schema:
        name = {str: "string", int: "number", float: "number", bool: "boolean"}[type(value)]
        assert {"type": name} in schema["oneOf"], (value, schema)
        return
    assert type(value) is TYPES[schema["type"]], (value, schema)
    assert value in schema.get("enum", [value])
    assert all(name in value for name in schema.get("required", [])), (value, schema["required"])
    for forms in schema.get("allOf", []):
        assert sum(form["required"][0] in value for form in forms["oneOf"]) == 1, (value, forms)
    for element in value if isinstance(value, list) else []:
        conforms(element, schema["items"])
    for name, member in value.items() if isinstance(value, dict) else []:
        conforms(member, schema.get("additionalProperties") or schema["properties"][name])


def keys():
    c, k = Client("root"), f"k{N}/"
    c.ok("keys/put", key=k + "text", value="grüß\0")
    first = c.conn.sock
    c.ok("keys/put", key=k + "bytes", value_base64="/wA=")
    c.ok("keys/put", key=k + "long", value="x" * 300000)
    assert len(c.ok("keys/get", key=k + "long")["value"]) == 300000
    assert c.ok("keys/get", key=k + "text")["value"] == "grüß\0"
    assert c.ok("keys/get", key=k + "bytes")["value_base64"] == "/wA="
    assert len(c.ok("keys/range", **{"from": k, "to": k + "z"})["items"]) == 3
    c.ok("keys/delete", key=k + "long")
    c.fails(404, "ENOENT", "keys/get", key=k + "long")
    steps = [{"kind": "publish", "topic": k, "message": "m"},
             {"kind": "add", "key": k + "n", "number": -5},
             {"kind": "read", "key": k + "text"},
             {"kind": "range", "key": k, "to": k + "c"}]
    done = c.ok("txn/run", id=k, steps=steps)
    assert [r["step"] for r in done["results"]] == [0, 1, 2, 3]
    assert done["results"][1]["number"] == -5 and done["items"][0]["step"] == 3
    assert c.ok("txn/run", id=k, steps=steps)["repeated"]
    c.ok("txn/outcome", id=k)
    c.fails(400, "EINVAL", "txn/run", id="", steps=steps)
    c.fails(422, "ENOTUNIQ", "txn/run", id=k, steps=steps[1:])
    keyed = JSON | {"Idempotency-Key": f'"{k}"'}
    assert c.raw("txn/run", json.dumps({"steps": steps}), keyed)[1]["repeated"]
    assert c.raw("txn/run", json.dumps({"steps": steps[1:]}), keyed)[0] == 422
    assert c.raw("txn/run", json.dumps({"steps": steps, "id": "other"}), keyed)[0] == 400
    status, problem = c.raw("topics/publish", json.dumps({"topic": k, "message": "m"}), keyed)[:2]
    assert status == 400 and "txn/run" in problem["detail"]
    read = done["results"][2]
    expect = [{"kind": "expect", "key": k + "text", "counter": read["counter"],
               "writer": read["writer"]}, {"kind": "write", "key": k + "text", "value": "new"}]
    c.ok("txn/run", steps=expect)
    c.fails(409, "ECANCELED", "txn/run", steps=expect)
    for read, name in ((c.ok("keys/get", key=k + "text"), "version"),
                       (c.ok("keys/range", limit=1, **{"from": k})["items"][0], "counter")):
        expect = [{"kind": "expect", "key": read["key"], name: read[name]},
                  {"kind": "write", "key": read["key"], "value": "newer"}]
        c.fails(400, "'writer' is missing", "txn/run", steps=expect)
        expect[0]["writer"] = read["writer"]
        c.ok("txn/run", steps=expect)
        c.fails(409, "ECANCELED", "txn/run", steps=expect)
    assert c.conn.sock is first, "the connection was not kept"


def machines():
    c, job = Client(), f'job "{N}'
    found = c.ok("select", query="where load1 / cores >= 0 show machine")
    assert found["outcome"] == "complete" and found["machines"][0]["shown"] == {"machine": "m0"}
    assert "did you mean" in c.ok("select", query="memroy > 1GiB")["warnings"]
    c.fails(404, "did you mean", "select", query="memroy > 1GiB min 1")
    assert c.ok("select", query="explain cores < 0")["conditions"][0]["removed"] == 1
    c.ok("select", query=f"limit 1 min 1 claim 1min as '{job}' take memory = 1MiB")
    assert c.ok("claims/list", job=job)["claims"][0]["parts"] == {"memory": "1048576B"}
    c.fails(404, "ENOENT", "select", query="limit 1 min 1 claim 1min as whole")
    assert c.ok("claims/renew", job=job, ttl_ms=5000)["found"] == 1
    c.ok("claims/release", job=job)
    assert c.ok("claims/list", job=job)["claims"] == []


def topics():
    c, t = Client("alice"), f"a-{N}"
    lines = Client("alice").stream("topics/subscribe", topic=t)
    assert next(lines)["type"] == "position"
    messages = (line for line in lines if line["type"] == "message")
    for text in "one", "two":
        number = c.ok("topics/publish", topic=t, message=text)["number"]
        assert next(messages)["message"] == text
    resumed = Client("alice").stream("topics/subscribe", topic=t, **{"from": number})
    assert next(resumed)["message"] == "two"
    assert len(c.ok("topics/read", topic=t, oldest=True)["messages"]) == 2
    got = c.ok("groups/fetch", topic=t, group="g", count=9)["messages"]
    assert [m["message"] for m in got] == ["one", "two"]
    assert c.ok("groups/fetch", topic=t, group="late", latest=True)["messages"] == []
    c.ok("groups/ack", topic=t, group="g", numbers=[number])
    c.fails(409, "EALREADY", "groups/ack", topic=t, group="g", numbers=[number - 1, number])
    assert c.ok("groups/list", topic=t)["groups"][0]["pending"] == 1
    first = {"topic": t, "group": "g", "numbers": [number - 1], "retry_ms": 0}
    c.ok("groups/ack", **first)
    assert c.ok("groups/fetch", topic=t, group="g", wait_ms=9000)["messages"][0]["deliveries"] == 2
    c.fails(409, "EALREADY", "groups/ack", deliveries=[1], **first)
    c.fails(400, "EINVAL", "groups/ack", deliveries=[2, 2], **first)
    c.ok("groups/ack", deliveries=[2], **first)
    assert not c.ok("groups/create", topic=t, group="g", lossy=True)["lost"]
    assert c.ok("groups/list", topic=t)["groups"][0]["lossy"]
    c.fails(400, "EINVAL", "groups/create", topic=t, group="g", attempts=101)
    c.ok("groups/delete", topic=t, group="g")
    c.ok("subscribers/create", topic=t, name="s", oldest=True)
    listed, = c.ok("subscribers/list", topic=t)["subscribers"]
    assert listed["waiting"] == 2 and not listed["lossy"]
    c.ok("subscribers/delete", topic=t, name="s")
    assert c.ok("topics/list", topic=t)["topics"][0]["next"] == number + 1


def directory():
    c, record = Client("alice"), {"space": "open", "key": f"r{N}", "owned": True}
    lines = Client("alice").stream("directory/watch", space="open", query=f"run == {N}")
    next(line for line in lines if line.get("synced"))
    events = (line["event"] for line in lines if line["type"] == "record")
    attrs = {"run": int(N), "price": 0.1, "python": "3.10", "gpu": True, "rate": 2.5e-05,
             "flops": 1.5e15}
    version = c.ok("directory/provide", attrs=attrs, if_version=0, **record)["version"]
    assert next(events) == "create"
    c.fails(409, "EEXIST", "directory/provide", if_version=0, **record)
    found = c.ok("directory/query", space="open", key=record["key"])["records"][0]
    assert found["owner"] == "alice"
    assert found["attrs"] == {"run": N, "price": "0.1", "python": "3.10", "gpu": "true",
                              "rate": "0.000025", "flops": "1500000000000000"}
    c.ok("directory/withdraw", if_version=version, **record)
    assert next(events) == "destroy"
    c.fails(404, "ENODEV", "directory/watch", space="nowhere")


def permissions():
    c, root = Client("alice"), Client("root")
    c.ok("keys/put", key="a/1", value="v")
    c.ok("keys/range", **{"from": "a/", "to": "a0"})
    c.fails(404, "ENOENT", "keys/get", key="shared/1")
    c.ok("select", query="limit 1 claim 1s as a-job take memory = 1B")
    group = {"topic": "b", "group": "g"}
    denied = [
        ("keys/get", {"key": "b"}), ("keys/put", {"key": "shared/1", "value": ""}),
        ("keys/put", {"key": "a/few/1", "value": ""}), ("keys/delete", {"key": "shared/1"}),
        ("keys/range", {"from": "a/"}), ("keys/range", {"from": "a/", "to": "c"}),
        ("select", {"query": "limit 1 claim 1s as b"}), ("select", {"query": "true release b"}),
        ("select/from", {"space": "nodes", "query": "limit 1", "where": "claim 1s as b"}),
        ("select/from", {"space": "closed", "where": "true"}),
        ("claims/renew", {"job": "b", "ttl_ms": 1000}), ("claims/release", {"job": "b"}),
        ("topics/publish", {"topic": "b", "message": ""}), ("topics/list", {}),
        *[(f"topics/{name}", {"topic": "b"}) for name in ("read", "subscribe", "delete")],
        ("groups/fetch", group), ("groups/delete", group), ("groups/list", {"topic": "b"}),
        ("groups/ack", {**group, "numbers": [1]}), ("groups/create", group),
        *[(f"subscribers/{name}", {"topic": "b", "name": "s"}) for name in ("create", "delete")],
        ("subscribers/list", {"topic": "b"}),
        ("directory/query", {"space": "closed"}), ("directory/watch", {"space": "closed"}),
        *[(f"directory/{name}", body) for name in ("provide", "withdraw") for body in (
            {"space": "closed", "key": "k"}, {"space": "open", "key": "k", "owner": "bob"})]]
    for kind in SPEC["components"]["schemas"]["TxnStep"]["properties"]["kind"]["enum"]:
        steps = [{"kind": "read", "key": "a/1"}, {"kind": kind, "key": "b", **operands(kind)}]
        denied.append(("txn/run", {"steps": steps}))
    for operation, body in denied:
        c.fails(403, "", operation, **body)
    root.ok("txn/run", id=f"id{N}", steps=[{"kind": "write", "key": "b", "value": ""}])
    for step in ({"kind": "write", "value": "v", "expect": "other"},
                 {"kind": "write", "value": "v", "counter": 1, "writer": "1"},
                 {"kind": "delete", "expect": "other"}, {"kind": "delete", "to": "c"},
                 {"kind": "add", "value": "5"}):
        root.fails(400, "takes no", "txn/run", steps=[{"key": "b", **step}])
    for kind in "write", "add":
        root.fails(400, "is missing", "txn/run", steps=[{"kind": kind, "key": "b"}])
    c.fails(404, "ENOENT", "txn/outcome", id=f"id{N}")
    c.fails(400, "unknown member", "directory/query", space="closed", user="bob")
    root.fails(400, "unknown member", "keys/range", system=True)
    Client("anonymous").fails(403, "certificate", "select", query="")


def operands(kind):
    number = {"number": 1} if kind in ("add", "ack") else {}
    valued = kind in ("write", "test-set", "append", "remove", "publish", "ack")
    return {**number, "value": "v"} if valued else number


def internal_keys():
    """carol may write every key, so only the prefixes keep her from these keys."""
    c, root = Client("carol"), Client("root")

    def raw(key, name="key"):
        return {f"{name}_base64": base64.b64encode(key).decode()}

    root.ok("directory/provide", space="closed", key="secret", attrs={"n": 1})
    items = root.ok("keys/range", **raw(b"\xffd\x06closedr", "from"))["items"]
    record = base64.b64decode(items[0]["key_base64"])
    for key in map(raw, (record, b"\xffe", b"\xfe" + b"\xff" * 7 + b"\x01k", b"\0xos\0acl")):
        c.fails(403, "reserved", "keys/get", **key)
        c.fails(403, "reserved", "keys/put", **key, value="")
        c.fails(403, "reserved", "keys/delete", **key)
        for kind in "read", "expect", "write", "delete", "test-set", "add", "append", "remove":
            c.fails(403, "reserved", "txn/run", steps=[{"kind": kind, **key, **operands(kind)}])
    for key in b"\0xos\0desired", b"\0xos\0desired-history/1":
        root.fails(403, "secrets", "keys/get", **raw(key))
    root.fails(400, "system", "keys/range", system=True, subkeys=True)
    c.fails(403, "reserved", "keys/range", **raw(record, "from"))
    c.ok("keys/put", key="z", value="last")
    for end in {}, raw(b"\xff\xff", "to"):
        for reply in (c.ok("keys/range", **{"from": "z"}, **end),
                      c.ok("txn/run", steps=[{"kind": "range", "key": "z", "limit": 9, **end}])):
            assert [item.get("key") for item in reply["items"]] == ["z"], reply


def browsers():
    body = json.dumps({"key": "a/browser", "value": "v"})
    for user, own in (None, "http://localhost:9400"), ("alice", "https://localhost:9500"):
        headers = {**JSON, "Host": own.split("/")[2]}
        for origin in "https://example.org", "null", own + "0", own[:-1] + "1":
            assert Client(user).raw("keys/put", body, {**headers, "Origin": origin})[0] == 403
        response = Client(user).send("keys/put", None, {"Origin": "null"}, "OPTIONS")
        assert response.status >= 400 and not response.getheader("Access-Control-Allow-Origin")
        assert Client(user).raw("keys/put", body, {"Content-Type": "text/plain"})[0] == 415
        assert Client(user).raw("keys/put", body, {**headers, "Origin": own})[0] == 200
    renamed = {**JSON, "Host": "example.org:9400", "Origin": "http://example.org:9400"}
    assert Client().raw("keys/put", body, renamed)[0] == 403


def bad_input():
    c = Client()
    for body in "{", "[]", '{"key": "a", "key": "b"}', b'{"key": "\xff"}', "[" * 100000:
        assert c.raw("keys/get", body)[0] == 400
    c.fails(400, "did you mean 'value'", "keys/put", key="k", valeu="v")
    c.fails(400, "'value' is missing", "keys/put", key="k")
    c.fails(400, "must be a string", "keys/put", key="k", value=1)
    c.fails(400, "base64", "keys/put", key="k", value_base64="*")
    c.fails(400, "repeats", "keys/put", key="k", value="", value_base64="")
    c.fails(413, "longer than", "keys/get", key="k" * 2000)
    c.fails(400, "integer", "keys/range", limit=-1)
    c.fails(400, "'kind'", "txn/run", steps=[{"kind": "put"}])
    c.fails(400, "empty", "txn/run", steps=[])
    c.fails(400, "column 8", "select", query="cores >")
    c.fails(400, "zero byte", "select", query="a\0")
    c.fails(404, "no such operation", "keys")
    assert c.raw("keys/get", None, method="GET")[0] == 405
    # Two requests in one segment.
    request = (b"POST /v1/claims/list HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n"
               b"Content-Type: application/json\r\n%s\r\n{}")
    with socket.create_connection((HOST, 9400), 60) as s:
        s.sendall(request % b"" + request % b"Connection: close\r\n")
        assert s.makefile("rb").read().count(b" 200 OK") == 2


def description():
    """Every member of every operation rejects a value of the wrong type, by its name."""
    c = Client()
    assert SPEC["openapi"].startswith("3.") and len(SPEC["paths"]) > 20
    schemas, (scheme,) = SPEC["components"]["schemas"], SPEC["security"][0]
    assert SPEC["components"]["securitySchemes"][scheme]["type"] == "mutualTLS"
    assert len(schemas["KeysPutRequest"]["allOf"]) == 2
    assert {"first", "next"} < set(schemas["TopicItem"]["required"])
    assert {"action", "options"} < set(schemas["GridChange"]["required"])
    assert SPEC["paths"]["/v1/grid/apply"]["post"]["security"] == [{scheme: ["admin"]}]
    assert "resume" not in str(schemas["KeysRangeResponse"]["required"])
    for path, item in SPEC["paths"].items():
        schema = item["post"]["requestBody"]["content"]["application/json"]["schema"]
        assert "$ref" in schema and "$ref" in schema_of(path.removeprefix("/v1/")), path
        for name in resolved(schema)["properties"]:
            c.fails(400, f"'{name}' must be", path.removeprefix("/v1/"), **{name: 0.5})


def nobody_applies():
    for user in ("root", "pipeline", "alice", None):
        Client(user).fails(403, "http.apply", "grid/apply", document="{}")
        Client(user).fails(403, "http.apply", "operations/cancel", id=1)


def grid_file():
    root, pipeline = Client("root"), Client("pipeline")

    def outcome(**request):
        number = pipeline.ok("grid/apply", **request)["id"]
        return pipeline.ok("operations/get", id=number, wait_ms=30000)

    for user in ("root", "alice", None):
        Client(user).fails(403, "http.apply", "grid/apply", document="{}")
    for c in (Client("alice"), Client()):
        for operation in ("grid/export", "grid/history", "operations/list"):
            c.fails(403, "administrators", operation)
        c.fails(403, "administrators", "grid/diff", document="{}")
    before = root.ok("grid/export")["document"]
    assert not root.ok("grid/diff", document=before, prune=True)["changed"]
    wanted = f"settings: {{grid.rebuild-seconds: 60{N}}}\n"
    wanted += f"users: {{u{N}: {{read: a, account: 43{N}}}}}"
    diff = root.ok("grid/diff", document=wanted)
    assert diff["changed"] and diff["changes"][0]["options"][0]["after"] == f"60{N}", diff
    assert outcome(document=wanted, plan="0" * 64)["state"] == "outdated"
    done = outcome(document=wanted, plan=diff["plan"])
    assert done["state"] == "done" and done in root.ok("operations/list")["operations"], done
    (last,) = root.ok("grid/history", last=1)["versions"]
    assert last["version"] == done["version"] and last["person"] == "pipeline", last
    assert root.ok("grid/export", version=done["version"] - 1)["document"].endswith(before)
    assert "version" not in outcome(document=wanted)
    pipeline.fails(409, "EALREADY", "operations/cancel", id=done["id"])
    root.fails(404, "ENOENT", "operations/get", id=9999)
    root.fails(400, "document:1: the key 'user'", "grid/diff", document="user: {}")
    for odd in ("", "x"):
        root.fails(400, "the key", "grid/diff", document=f"{odd}{'ü' * 400}: {{}}")

    # These files exist, and the worker's user can read them.
    pem, key = f"{CERTIFICATES}/alice/certificate.pem", f"{CERTIFICATES}/alice/key.pem"
    options = f"vip: 192.0.2.9, server: 'localhost:80', force: yes, certificate: {pem}, key: {key}"
    site = f"sites: {{a{N}.test: {{{options}}}}}"
    for document, text in ((site, "was not submitted"), ("backup: {upload: 'cat $1'}", "over HTTP"),
                           (f"backup: {{dir: {CERTIFICATES}}}", "over HTTP")):
        root.fails(409, text, "grid/diff", document=document)
        failed = outcome(document=document)
        assert failed["state"] == "failed" and text in failed["failure"], failed
        assert "version" not in failed
    files = [{"name": name, "content": pathlib.Path(name).read_text()} for name in (pem, key)]
    assert "PRIVATE" not in str(root.ok("grid/diff", document=site, files=files))
    assert outcome(document=site, files=files, nowait=True)["state"] == "done"
    for member in ("path", "resolved", "uploads", "person"):
        pipeline.fails(400, "unknown member", "grid/apply", document="{}", **{member: "x"})


def closed_port():
    c = Client()
    assert c.ok("select", query="count")["found"] == 1
    c.fails(403, "plain-api", "select", query="limit 1 claim 1s as j")
    c.fails(403, "plain-api", "keys/get", key="a/1")
    Client("alice").ok("keys/get", key="a/1")


SPEC = Client().raw("openapi.json", None, method="GET")[1]
globals()[PART]()
