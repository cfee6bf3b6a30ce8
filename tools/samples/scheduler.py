#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A job scheduler that uses only the HTTP API of XOS. See Documentation/scheduler.rst.

It keeps no state of its own. Any number of copies may run, and any of them may be killed.
"""
import argparse
import http.client
import json
import re
import ssl
import sys
import time
import urllib.error
import urllib.request
from typing import Any, Optional

Json = dict[str, Any]
QUEUE = {"topic": "jobs", "group": "scheduler"}
SPACE = "jobs"


class Refused(Exception):
    """The grid has given a final answer. `name` is an errno name such as ENOENT."""

    def __init__(self, problem: Json) -> None:
        super().__init__(problem.get("detail"))
        self.name = str(problem.get("error"))


class Grid:
    """Sends requests, and moves to the next node when one fails."""

    def __init__(self, urls: list[str], tls: Optional[ssl.SSLContext]) -> None:
        self.urls = urls
        self.tls = tls

    def call(self, operation: str, tolerate: str = "", **body: Any) -> Json:
        """Every request of this program can be repeated. The error `tolerate` returns {}."""
        while True:
            request = urllib.request.Request(
                f"{self.urls[0]}/v1/{operation}", json.dumps(body).encode(),
                {"Content-Type": "application/json"})
            try:
                with urllib.request.urlopen(request, timeout=40, context=self.tls) as response:
                    return dict(json.load(response))
            except urllib.error.HTTPError as e:
                if e.code < 500 and e.code != 429:
                    problem = json.load(e)
                    if "warnings" in problem:
                        log(f"{body.get('query')}: {problem['warnings'].strip()}")
                    refused = Refused(problem)
                    if refused.name == tolerate:
                        return {}
                    raise refused from None
                log(f"{self.urls[0]}: {operation}: {e}")
            except (OSError, http.client.HTTPException) as e:
                log(f"{self.urls[0]}: {operation}: {e}")
            self.urls.append(self.urls.pop(0))
            time.sleep(0.3)


def log(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def record_of(grid: Grid, name: str) -> Optional[Json]:
    records = grid.call("directory/query", space=SPACE, key=name)["records"]
    return dict(records[0]["attrs"]) if records else None


def write_record(grid: Grid, name: str, attrs: Json, **condition: int) -> None:
    # The record belongs to the user, not to a node, so it outlives both node and scheduler.
    grid.call("directory/provide", tolerate="EEXIST", space=SPACE, key=name, owned=True,
              permanent=True, attrs={k: f"string:{v}" for k, v in attrs.items()}, **condition)


def place(grid: Grid, job: Json, claim_s: int) -> Optional[Json]:
    """Return the job's record, or None if too few machines are free."""
    name, count = job["name"], int(job.get("machines", 1))
    record = record_of(grid, name)
    if record:
        return record
    # After a crash this returns the machines that the job holds already.
    take = f"take {job['take']}" if "take" in job else ""
    found = grid.call("select", tolerate="ENOENT", query=(
        f"({job.get('needs', 'true')}) where order by load1 / cores "
        f'limit {count} min {count} claim {claim_s}s as "{name}" {take}'))
    if not found:
        return None
    machines = ",".join(sorted(m["machine"] for m in found["machines"]))
    # Only the first writer succeeds, so the job is placed once even if two schedulers have it.
    write_record(grid, name, {"state": "running", "machines": machines}, if_version=0)
    return record_of(grid, name)


def finish(grid: Grid, name: str) -> Json:
    record = {**(record_of(grid, name) or {}), "state": "done"}
    write_record(grid, name, record)
    grid.call("claims/release", tolerate="ENOENT", job=name)
    return record


def handle(grid: Grid, message: Json, claim_s: int) -> None:
    name = None
    try:
        job = json.loads(message["message"])
        name = job["name"]
        if not re.fullmatch(r"[\w.-]{1,63}", name, re.ASCII):
            raise ValueError("a name has 1 to 63 letters, digits, dots and dashes")
        record = finish(grid, name) if job.get("done") else place(grid, job, claim_s)
    except (ValueError, KeyError, TypeError, OverflowError, RecursionError, Refused) as e:
        if isinstance(e, Refused) and e.name not in ("EINVAL", "EMSGSIZE"):
            raise
        record = {"state": "rejected", "reason": repr(e)}
    if record is None:
        grid.call("groups/ack", tolerate="EALREADY", numbers=[message["number"]], retry_ms=2000,
                  **QUEUE)
        return
    # Only one acknowledgement succeeds, so the event is published exactly once.
    event = json.dumps({"name": name, **record})
    if grid.call("txn/run", tolerate="EALREADY", steps=[
            {"kind": "ack", "number": message["number"], **QUEUE},
            {"kind": "publish", "topic": "job-events", "message": event}]):
        print(event, flush=True)


def renew_claims(grid: Grid, claim_s: int) -> None:
    after = None
    while True:
        page = grid.call("directory/query", space=SPACE, query="state == running", after=after)
        for record in page["records"]:
            name, placed = record["key"], set(record["attrs"]["machines"].split(","))
            renewed = grid.call("claims/renew", tolerate="ENOENT", job=name, ttl_ms=claim_s * 1000)
            held = {m["machine"] for m in renewed.get("machines", [])}
            # Left over from an attempt that lost against another one.
            for machine in held - placed:
                grid.call("claims/release", tolerate="ENOENT", job=name, machine=machine)
            if placed - held:
                log(f"{name}: cannot renew the claim on {','.join(sorted(placed - held))}")
        after = page.get("cursor")
        if not after:
            return


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("url", nargs="+", help="the HTTP or HTTPS ports of some nodes")
    parser.add_argument("--cacert", help="the grid's root certificate")
    parser.add_argument("--cert", help="client certificate")
    parser.add_argument("--key", help="its key")
    parser.add_argument("--claim", type=int, default=300, help="lifetime of a claim, in seconds")
    parser.add_argument("--redeliver", type=int, default=30, help="seconds to handle one job")
    parser.add_argument("--renew", type=int, default=60, help="seconds between renewals")
    args = parser.parse_args()
    tls = ssl.create_default_context(cafile=args.cacert) if args.cert else None
    if tls:
        tls.load_cert_chain(args.cert, args.key)
    grid = Grid(args.url, tls)
    renewal = 0.0
    while True:
        try:
            if time.monotonic() >= renewal:
                renew_claims(grid, args.claim)
                renewal = time.monotonic() + args.renew
            batch = grid.call("groups/fetch", wait_ms=2000, ack_ms=args.redeliver * 1000, **QUEUE)
            if batch["lost"]:
                log("the topic has discarded jobs before they were placed")
            for message in batch["messages"]:
                handle(grid, message, args.claim)
        except Refused as e:
            # After a conflict the job is redelivered.
            if e.name != "ECANCELED":
                sys.exit(f"scheduler: {e}")


if __name__ == "__main__":
    main()
