# SPDX-License-Identifier: GPL-2.0-or-later
"""clients.py VIP SEED: a rate-limited client of each service, over a bounded data set.

It runs in the directory of run.sh, and updates the file "progress" until there is a file "stop".
Each client then verifies all its data, destroys some, and must detect that loss.
"""
import http.client
import os
import random
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

from connections import FAILURES, TIMEOUT, Http, Library, Redis

VIP, SEED = sys.argv[1:]
STEADY = "m1"


class Wrong(Exception):
    """A response contradicts an earlier acknowledgement."""


class Missing(OSError):
    """Acknowledged data is not visible. The client makes no progress until it is."""


def members() -> list[str]:
    return Path("members").read_text().split()


class Client(threading.Thread):
    pause = 0.5

    def __init__(self, name: str) -> None:
        super().__init__(name=name, daemon=True)
        self.random = random.Random(SEED + name)
        self.connections: dict[tuple[Any, str], Any] = {}
        self.failed_at: dict[str, float] = {}
        self.machine, self.error = STEADY, ""
        self.steps = self.attempts = self.wrong = 0

    def step(self) -> None:
        raise NotImplementedError

    def verify(self) -> None:
        raise NotImplementedError

    def destroy(self) -> None:
        raise NotImplementedError

    def via(self, kind: Any, machine: str = "") -> Any:
        key = kind, machine or self.machine
        if key not in self.connections:
            self.connections[key] = kind(key[1])
        return self.connections[key]

    def attempt(self, action: Callable[[], None]) -> bool:
        """Run it through a random machine, preferably one without a recent failure."""
        healthy = [m for m in members() if self.failed_at.get(m, 0) < time.monotonic() - 10]
        self.machine = self.random.choice(healthy or members())
        self.attempts += 1
        time.sleep(self.pause)
        try:
            action()
            return True
        except Wrong as error:
            self.wrong += 1
            self.error = repr(error)
            if self.wrong <= 5:
                print(f"{time.strftime('%T')} {self.name} at {self.machine}: {error}\n", end="")
        except FAILURES as error:
            self.error = repr(error)
            self.failed_at[self.machine] = time.monotonic()
            while self.connections:
                self.connections.popitem()[1].close()
        return False

    def retry(self, action: Callable[[], None]) -> bool:
        return any(self.attempt(action) for _ in range(100))

    def result(self, good: bool, text: str) -> None:
        print(f"ok {self.name}: {text}\n" if good else
              f"not ok {self.name}: {text}\n{self.error}\n", end="")

    def detect(self) -> None:
        try:
            self.verify()
        except (Wrong, Missing):
            return
        raise OSError("the loss was not detected")

    def finish(self) -> None:
        self.result(self.retry(self.verify) and not self.wrong, "nothing acknowledged is lost")
        self.result(self.retry(self.destroy) and self.retry(self.detect), "a real loss is detected")

    def run(self) -> None:
        while not os.path.exists("stop"):
            self.steps += self.attempt(self.step)
        self.result(self.steps > 0, f"{self.steps} steps in {self.attempts} attempts")
        self.finish()


class Registers(Client):
    """Writes slots in turn. Each write is read back one cycle later, before it is replaced."""
    slots = 64
    mismatch: type[Exception] = Wrong

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.acknowledged = [""] * self.slots
        # A write without an acknowledgement may take effect at any later time, but only once.
        self.unknown: list[list[str]] = [[] for _ in range(self.slots)]

    def read(self, slot: int) -> list[str]:
        """All values that write() stores atomically; "" for an absent one."""
        raise NotImplementedError

    def write(self, slot: int, value: str) -> None:
        raise NotImplementedError

    def value(self) -> str:
        return str(self.attempts)

    def check(self, slot: int) -> None:
        values, wanted = self.read(slot), self.acknowledged[slot]
        if len(set(values)) != 1 or values[0] not in [wanted, *self.unknown[slot]]:
            raise self.mismatch(f"slot {slot} has {[v[:20] for v in values]}, not {wanted[:20]!r}")
        if values[0] != wanted and self.mismatch is Wrong:
            self.unknown[slot].remove(values[0])
            self.acknowledged[slot] = values[0]

    def step(self) -> None:
        slot, value = self.steps % self.slots, self.value()
        self.check(slot)
        self.unknown[slot].append(value)
        self.write(slot, value)
        self.acknowledged[slot] = self.unknown[slot].pop()

    def verify(self) -> None:
        for slot in range(self.slots):
            self.check(slot)

    def destroy(self) -> None:
        self.write(0, "0")


class Keys(Registers):
    pause, slots = 0.2, 256

    def value(self) -> str:
        return f"{self.attempts:08}" * self.random.choice([0, 1, 10, 100, 1000])

    def read(self, slot: int) -> list[str]:
        return [self.via(Library).get(b"key/%d" % slot)]

    def write(self, slot: int, value: str) -> None:
        self.via(Library).set(b"key/%d" % slot, value.encode())


class HttpTransactions(Registers):
    pause = 1

    def keys(self, slot: int) -> list[str]:
        return [f"{prefix}/{self.name}/{slot}" for prefix in "alz"]

    def read(self, slot: int) -> list[str]:
        steps = [{"kind": "read", "key": key} for key in self.keys(slot)]
        response = self.via(Http).call("txn/run", steps=steps, strict=False)
        return [result.get("value", "") for result in response["results"]]

    def write(self, slot: int, value: str) -> None:
        steps = [{"kind": "write", "key": key, "value": value} for key in self.keys(slot)]
        self.via(Http).call("txn/run", steps=steps, id=value)


class LibraryTransactions(HttpTransactions):
    def write(self, slot: int, value: str) -> None:
        self.via(Library).write_all([key.encode() for key in self.keys(slot)], value.encode())


class XosctlTransactions(HttpTransactions):
    def write(self, slot: int, value: str) -> None:
        done = subprocess.run([f"{self.machine}/build/bin/xosctl", "-r", f"{self.machine}/run",
                               "-w", str(TIMEOUT * 1000), "txn", "run", "-"],
                              input="".join(f"write {key} {value}\n" for key in self.keys(slot)),
                              text=True, capture_output=True, check=False)
        if done.returncode:
            raise OSError(done.stderr)


class RedisTypes(Registers):
    server = partial(Redis)

    def read(self, slot: int) -> list[str]:
        *scalars, items, elements, entries = self.via(self.server).multi([
            f"GET string:{slot}", f"HGET hash {slot}", f"ZSCORE zset {slot}",
            f"LRANGE list:{slot} 0 -1", f"SMEMBERS set:{slot}", f"XRANGE stream:{slot} - +"])
        joined = [b",".join(each) for each in (items, elements, [e[1][1] for e in entries])]
        return [v.decode() if isinstance(v, bytes) else "" for v in scalars + joined]

    def write(self, slot: int, value: str) -> None:
        self.via(self.server).multi([
            f"SET string:{slot} {value}", f"HSET hash {slot} {value}", f"ZADD zset {value} {slot}",
            f"RPUSH list:{slot} {value}", f"LTRIM list:{slot} -1 -1",
            f"DEL set:{slot}", f"SADD set:{slot} {value}",
            f"XADD stream:{slot} MAXLEN 1 * n {value}", f"SET session:{value} {'x' * 2000} EX 5"])


class Program(RedisTypes):
    server = partial(Redis, port=7000)


class Service(Registers):
    pause, slots = 0.2, 256
    server = partial(Library, opener="xos_vnode_open")

    def read(self, slot: int) -> list[str]:
        return [self.via(self.server).sql(f"SELECT value FROM t WHERE slot = {slot}")]

    def write(self, slot: int, value: str) -> None:
        self.via(self.server).sql(f"REPLACE INTO t VALUES({slot}, '{value}')")


class RingDirectory(Registers):
    pause = 1

    def read(self, slot: int) -> list[str]:
        response = self.via(Http).call("directory/query", space=self.name, key=f"r{slot}")
        if response["outcome"] == "partial":
            raise OSError("partial result")
        return [record["attrs"]["n"] for record in response["records"]] or [""]

    def write(self, slot: int, value: str) -> None:
        self.via(Http).call("directory/provide", space=self.name, key=f"r{slot}",
                            attrs={"n": value}, owned=True, permanent=True)


class KadDirectory(RingDirectory):
    """Reads may be stale, and a record lasts only as long as its provider refreshes it."""
    slots, mismatch = 16, Missing

    def write(self, slot: int, value: str) -> None:
        self.via(Http, STEADY).call("directory/provide", space=self.name, key=f"r{slot}",
                                    attrs={"n": value})


class Claims(Client):
    """Holds a claim between steps. It must outlast each fault of its machine but the removal."""
    pause = 1
    job, holder, releasing = 0, "", False

    def verify(self) -> None:
        if not self.holder:
            self.step()
        claims = self.via(Http).call("claims/list", job=f"job{self.job}")["claims"]
        if self.holder in members() and self.holder not in [c["machine"] for c in claims]:
            raise Missing(f"the claim of job{self.job} on {self.holder}")

    def destroy(self) -> None:
        self.via(Http).call("claims/release", accept=404, job=f"job{self.job}")

    def step(self) -> None:
        if self.holder:
            self.verify()
            self.holder, self.releasing = "", True
        if self.releasing:
            self.destroy()
            self.job, self.releasing = self.job + 1, False
        query = f"cores >= 1 limit 1 min 1 claim 4min as job{self.job} take memory = 1MiB"
        self.holder = self.via(Http).call("select", query=query)["machines"][0]["machine"]


class Topic(Client):
    """Publishes for a subscriber, and for a consumer group that keeps a backlog."""
    pause = 1
    BACKLOG = 20

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.unread: set[str] = set()
        self.unfetched: set[str] = set()
        self.read: set[str] = set()
        self.done: set[str] = set()
        self.position: dict[str, int] = {"oldest": True}

    def call(self, operation: str, **body: Any) -> Any:
        response = self.via(Http).call(operation, topic="jobs", **body)
        if response.get("lost"):
            raise Wrong(f"{operation} reports lost messages")
        return response

    def publish(self) -> None:
        self.call("topics/publish", message=str(self.attempts))
        self.unread.add(str(self.attempts))
        self.unfetched.add(str(self.attempts))

    def consume(self, count: int) -> None:
        fetched = self.call("groups/fetch", group="workers", count=count, ack_ms=10000)["messages"]
        messages = {m["message"] for m in fetched}
        if messages & self.done:
            raise Wrong(f"{messages & self.done} delivered after the acknowledgement")
        if not messages:
            raise Missing(f"the group has not received {self.unfetched}")
        self.unfetched -= messages
        self.call("groups/ack", group="workers", numbers=[m["number"] for m in fetched])
        self.done |= messages

    def follow(self) -> None:
        while self.unread:
            response = self.call("topics/read", wait_ms=1000, **self.position)
            self.position = {"confirm": response["next"]}
            messages = {m["message"] for m in response["messages"]}
            if messages & self.read:
                raise Wrong(f"the subscriber has received {messages & self.read} twice")
            if not messages:
                raise Missing(f"the subscriber has not received {self.unread}")
            self.unread -= messages
            self.read |= messages

    def step(self) -> None:
        self.follow()
        if len(self.unfetched) > self.BACKLOG:
            self.consume(2)
        self.publish()

    def verify(self) -> None:
        self.follow()
        while self.unfetched:
            self.consume(100)

    def destroy(self) -> None:
        self.publish()
        self.call("topics/delete")
        for _ in range(60):
            if all(t["first"] == t["next"] for t in self.call("topics/list")["topics"]):
                break
            time.sleep(1)


class Website(Client):
    def step(self) -> None:
        tls = ssl.create_default_context(cafile="site.pem")
        connection = http.client.HTTPSConnection(VIP, timeout=TIMEOUT, context=tls)
        try:
            connection.request("GET", "/file", headers={"Range": "bytes=0-19999"})
            response = connection.getresponse()
            if response.status >= 500:
                raise OSError(response.status)
            with open("www/file", "rb") as file:
                if response.read() != file.read(20000):
                    raise Wrong(f"status {response.status} with a different body")
        finally:
            connection.close()

    def finish(self) -> None:
        self.result(not self.wrong, "each complete response was correct")


def main() -> None:
    clients = [Keys("keys"), HttpTransactions("http"), LibraryTransactions("libxos"),
               XosctlTransactions("xosctl"), RedisTypes("redis"), Program("program"),
               Service("service"), RingDirectory("ring"), KadDirectory("kad"), Claims("claims"),
               Topic("topic"), Website("vip")]
    for client in clients:
        client.start()
    while any(client.is_alive() for client in clients):
        Path("progress.new").write_text("".join(f"{c.name} {c.steps} {c.error}\n" for c in clients))
        os.rename("progress.new", "progress")
        time.sleep(0.5)


if __name__ == "__main__":
    main()
