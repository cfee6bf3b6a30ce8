#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A job scheduler that uses only the HTTP API of XOS. See Documentation/scheduler.rst.

All its state is in the grid. Any number of copies may run, and any of them may be killed.
"""
import argparse
import json
import re
import sys
import time
from collections import deque

from xos_http import Grid, Json, Refused, log

INBOX = {"topic": "jobs", "group": "scheduler"}
SPACE = "jobs"
ENDED = "done", "rejected"
# Followed by the number of a run, which is that of the message that submitted it.
WAITING = "scheduler/waiting/"


class Scheduler:
    def __init__(self, grid: Grid, claim_s: int) -> None:
        self.grid, self.claim_s = grid, claim_s
        # A cache of the waiting jobs. Those that need the same share a queue, oldest first.
        self.queues: dict[str, deque[Json]] = {}
        self.untried: set[str] = set()

    def read(self, name: str) -> tuple[Json, int]:
        """The record of a job, and its version."""
        for found in self.grid.call("directory/query", space=SPACE, key=name)["records"]:
            return {"run": 0, **found["attrs"]}, found["version"]
        return {"run": 0, "state": "done"}, 0

    def write(self, name: str, record: Json, version: int) -> bool:
        """Replace the record if it still has this version."""
        return bool(self.grid.call(
            "directory/provide", tolerate="EEXIST", space=SPACE, key=name, if_version=version,
            owned=True, permanent=True, attrs={k: f"string:{v}" for k, v in record.items()}))

    def announce(self, event: Json, lost: str, *steps: Json) -> None:
        """Publish an event once: the steps fail with `lost` if they were committed before."""
        publish = {"kind": "publish", "topic": "job-events", "message": json.dumps(event)}
        if self.grid.call("txn/run", tolerate=lost, steps=[*steps, publish]):
            print(publish["message"], flush=True)

    def submit(self, name: str, job: Json, message: Json, ack: Json) -> None:
        run, count = message["number"], int(job.get("machines", 1))
        take = f"take {job['take']}" if "take" in job else ""
        query = (f"({job.get('needs', 'true')}) where order by load1 / cores "
                 f"limit {count} min {count} {take}")
        while True:
            record, version = self.read(name)
            if record["state"] in ENDED and run > int(record.get("ended", record["run"])):
                if self.write(name, {"run": run, "state": "waiting"}, version):
                    break
            elif run <= int(record["run"]):
                break
            elif message["deliveries"] > 1:
                raise ValueError("an earlier job of this name had not ended")
            else:
                # Another scheduler may be ending that job right now.
                self.grid.call("groups/ack", tolerate="EALREADY", numbers=[run], retry_ms=2000,
                               **INBOX)
                return
        entry = {"name": name, "run": run, "query": query}
        self.grid.call("txn/run", tolerate="EALREADY", steps=[
            ack, {"kind": "write", "key": f"{WAITING}{run}", "value": json.dumps(entry)}])
        self.queues.setdefault(query, deque()).append(entry)

    def finish(self, name: str, ack: Json) -> None:
        while True:
            record, version = self.read(name)
            if ack["number"] < max(int(record["run"]), int(record.get("ended", 0))):
                # This message is about an earlier run.
                self.announce({"name": name, "state": "done"}, "EALREADY", ack)
                return
            # Release first: once the record is written, the next run may claim under this name.
            self.grid.call("claims/release", tolerate="ENOENT", job=name)
            record.update(state="done", ended=str(ack["number"]))
            if self.write(name, record, version):
                break
        self.announce({"name": name, **record}, "EALREADY", ack,
                      {"kind": "delete", "key": f"{WAITING}{record['run']}"})

    def handle(self, message: Json) -> None:
        name, ack = None, {"kind": "ack", "number": message["number"], **INBOX}
        try:
            job = json.loads(message["message"])
            if not re.fullmatch(r"[\w.-]{1,63}", name := job["name"], re.ASCII):
                raise ValueError("a name has 1 to 63 letters, digits, dots and dashes")
            if job.get("done"):
                self.finish(name, ack)
            else:
                self.submit(name, job, message, ack)
        except (ValueError, KeyError, TypeError, OverflowError, RecursionError) as e:
            event = {"name": name and str(name)[:99], "state": "rejected", "reason": repr(e)[:200]}
            self.announce(event, "EALREADY", ack)

    def place(self, entry: Json) -> bool:
        """Return False if too few machines are free."""
        name, run = entry["name"], str(entry["run"])
        record, version = self.read(name)
        if record == {"run": run, "state": "waiting"}:
            try:
                # After a crash this returns the machines that the job holds already.
                found = self.grid.call("select", tolerate="ENOENT", query=(
                    f'{entry["query"]} claim {self.claim_s}s as "{name}"'))
                if not found:
                    return False
                machines = ",".join(sorted(m["machine"] for m in found["machines"]))
                self.write(name, {**record, "state": "running", "machines": machines}, version)
            except Refused as e:
                if e.name not in ("EINVAL", "EMSGSIZE", "EDOM"):
                    raise
                record.update(state="rejected", machines="", reason=ascii(e)[:200])
                self.write(name, record, version)
            record, _ = self.read(name)
            if record["state"] in ENDED:
                self.grid.call("claims/release", tolerate="ENOENT", job=name)
        if record["run"] != run or record["state"] == "done":
            self.grid.call("keys/delete", tolerate="ENOENT", key=WAITING + run)
            return True
        claim = {"kind": "test-set", "key": WAITING + run, "expect": json.dumps(entry), "value": ""}
        self.announce({"name": name, **record}, "EEXIST", claim,
                      {"kind": "delete", "key": WAITING + run})
        return True

    def place_some(self) -> None:
        """For 0.1 s, place the oldest jobs. If one does not fit, skip the rest of its queue."""
        self.untried = self.untried & self.queues.keys() or set(self.queues)
        until = time.monotonic() + 0.1
        while self.untried and time.monotonic() < until:
            query = min(self.untried, key=lambda q: int(self.queues[q][0]["run"]))
            if not self.place(self.queues[query][0]):
                self.untried.remove(query)
            elif self.queues[query].popleft() and not self.queues[query]:
                self.untried.remove(query)
                del self.queues[query]

    def reload(self) -> None:
        self.queues = {}
        for item in self.grid.items(WAITING, WAITING + "~"):
            entry = json.loads(item["value"])
            self.queues.setdefault(entry["query"], deque()).append(entry)

    def renew_claims(self) -> None:
        for record in self.grid.records(SPACE, "state == running"):
            name, placed = record["key"], set(record["attrs"]["machines"].split(","))
            renewed = self.grid.call("claims/renew", tolerate="ENOENT", job=name,
                                     ttl_ms=self.claim_s * 1000)
            held = {m["machine"] for m in renewed.get("machines", [])}
            if held == placed or self.read(name)[1] != record["version"]:
                continue
            # Left over from an attempt that lost against another one.
            for machine in held - placed:
                self.grid.call("claims/release", tolerate="ENOENT", job=name, machine=machine)
            if placed - held:
                log(f"{name}: cannot renew the claim on {','.join(sorted(placed - held))}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    Grid.add_arguments(parser)
    parser.add_argument("--claim", type=int, default=300, help="lifetime of a claim, in seconds")
    parser.add_argument("--redeliver", type=int, default=30, help="seconds until a takeover")
    parser.add_argument("--renew", type=int, default=60, help="seconds between renewals")
    args = parser.parse_args()
    s, due = Scheduler(Grid(args), args.claim), [0.0, 0.0]
    periodic = (s.renew_claims, args.renew), (s.reload, args.redeliver)
    while True:
        try:
            for i, (task, period) in enumerate(periodic):
                if time.monotonic() >= due[i]:
                    task()
                    due[i] = time.monotonic() + period
            s.place_some()
            batch = s.grid.call("groups/fetch", count=32, wait_ms=0 if s.untried else 2000,
                                ack_ms=args.redeliver * 1000, **INBOX)
            if batch["lost"]:
                log("the topic has discarded messages; see 'xosctl topic groups jobs'")
            for message in batch["messages"]:
                s.handle(message)
        except Refused as e:
            # After a conflict the message is redelivered, or the job stays in its queue.
            if e.name != "ECANCELED":
                sys.exit(f"scheduler: {e}")


if __name__ == "__main__":
    main()
