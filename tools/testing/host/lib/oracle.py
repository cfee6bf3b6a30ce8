#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Random rows and queries on a running grid, compared with a brute-force evaluation.

usage: oracle.py XOSCTL GRID NODES SEED { select | NAMESPACE RECORDS }
"""

import json
import operator
import random
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, Optional

Row = dict[str, Any]
Test = Callable[[Row], Optional[bool]]

QUERIES = 16
BATCH = 500
WRITERS = 14
TRIES = 30
STATES = ["queued", "running", "done", "failed"]
SIZES = {"512MiB": 2**29, "1g": 2**30, "2GB": 2 * 10**9, "4Gi": 2**32, "64gb": 64 * 10**9}
ORDERS = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge,
          "==": operator.eq, "!=": operator.ne}

xosctl, grid, nodes = sys.argv[1], sys.argv[2], int(sys.argv[3])
seed, space = sys.argv[4], sys.argv[5]
rng = random.Random(seed)


def ctl(node: int, *words: str, script: Optional[str] = None, query: bool = False) -> str:
    """Run xosctl. On a busy machine a request may time out or be partial; it is then repeated."""
    for _ in range(TRIES):
        done = subprocess.run([xosctl, "-r", f"{grid}/{node}/run", *words], input=script,
                              capture_output=True, text=True, check=False)
        if not done.returncode and (not query or json.loads(done.stdout)["outcome"] != "partial"):
            return done.stdout
        time.sleep(0.5)
    sys.exit(f"xosctl {' '.join(words)}: {done.stderr or 'partial'}")


def any_value(name: str) -> tuple[str, Any]:
    """A spelling and its meaning."""
    if name == "size":
        return rng.choice(list(SIZES.items()))
    if name == "state":
        state = rng.choice(STATES)
        return state, state
    if name == "price":
        cents = rng.randrange(1000)
        return f"{cents // 100}.{cents % 100:02}", cents
    number = rng.randrange(-50, 5000)
    return str(number), number


def any_row() -> tuple[Row, list[str]]:
    values = {name: any_value(name) for name in ("n", "price", "size", "state")
              if name == "n" or rng.random() < 0.9}
    return {k: v[1] for k, v in values.items()}, [f"{k}={v[0]}" for k, v in values.items()]


def any_test() -> tuple[str, Test]:
    name = rng.choice(["n", "n", "price", "size", "state"])
    (a, x), (b, y) = any_value(name), any_value(name)
    form = 0 if name == "state" else rng.randrange(name == "price", 3)
    sign = rng.choice(list(ORDERS)[:4 if name == "price" else 6])
    text = [f"{name} in ({a}, {b})", f"{name} in {a}..{b}", f"{name} {sign} {a}"][form]
    holds = [lambda v: v in (x, y), lambda v: x <= v <= y, lambda v: ORDERS[sign](v, x)][form]
    return text, lambda row: holds(row[name]) if name in row else None


def any_expression(depth: int) -> tuple[str, Test]:
    """Three-valued logic, with None for unknown."""
    form = rng.choice(["test", "test", "not", "and", "or", "or"]) if depth else "test"
    if form == "test":
        return any_test()
    a, left = any_expression(depth - 1)
    if form == "not":
        return f"not ({a})", lambda row: None if left(row) is None else not left(row)
    b, right = any_expression(depth - 1)
    decisive = form == "or"

    def both(row: Row) -> Optional[bool]:
        values = (left(row), right(row))
        return decisive if decisive in values else None if None in values else not decisive
    return f"({a} {form} {b})", both


def load(records: int) -> dict[str, Row]:
    rows, scripts = {}, []
    for start in range(0, records, BATCH):
        lines = []
        for i in range(start, min(start + BATCH, records)):
            rows[f"r{i}"], words = any_row()
            lines.append(f"dir provide {space} r{i} {' '.join(words)}\n")
        scripts.append("".join(lines))
    began = time.monotonic()
    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(lambda i: ctl(i % nodes, "-b", "-", script=scripts[i]), range(len(scripts))))
    print(f"# {records} records provided in {time.monotonic() - began:.1f} s", flush=True)
    return rows


def set_machines() -> dict[str, Row]:
    rows = {}
    for node in range(nodes):
        rows[f"m{node}"], words = any_row()
        for word in words:
            ctl(node, "attr", "set", *word.split("="))
    return rows


def check(rows: dict[str, Row], text: str, test: Test, clause: str) -> None:
    command = ["select"] if space == "select" else ["dir", "query", space]
    began = time.monotonic()
    answer = json.loads(ctl(rng.randrange(nodes), "-j", *command, f"{text} {clause}", query=True))
    took = time.monotonic() - began
    print(f"# {took:.2f} s, {answer['found']} found: {text} {clause}", flush=True)
    keys = [r["machine"] for r in answer.get("machines", [])]
    keys += [r["key"] for r in answer.get("records", [])]
    want = [key for key, row in rows.items() if test(row)]
    if clause == "count":
        good = answer["found"] == len(want)
    elif clause:
        best = sorted((rows[key]["n"] for key in want), reverse=True)[:int(clause.split()[-1])]
        good = [rows[key]["n"] for key in keys] == best and len(set(keys) & set(want)) == len(best)
    else:
        good = sorted(keys) == sorted(want)
    if not good:
        sys.exit(f"seed {seed}: '{text} {clause}' finds {answer['found']}; {len(want)} match")


def check_cost(rows: dict[str, Row], query: str) -> None:
    """Two pages that an index orders read few records, however many there are."""
    def counters() -> dict[str, int]:
        return dict(json.loads(ctl(0, "-j", "-s", "status"))["counters"])

    after = ""
    for _ in range(2):
        # The counters include attempts that were repeated.
        for _ in range(TRIES):
            before = counters()
            page = json.loads(ctl(0, "-j", "dir", "query", space, query + after, query=True))
            now = counters()
            items, reads = (now[name] - before.get(name, 0)
                            for name in ("directory_items_read", "directory_range_reads"))
            if items < min(len(rows) * 0.8, 8000):
                break
        else:
            sys.exit(f"'{query}' reads {items} of {len(rows)} records")
        print(f"# {items} records in {reads} reads: {query}", flush=True)
        after = f" after {page['cursor']}"


def main() -> None:
    rows = set_machines() if space == "select" else load(int(sys.argv[6]))
    clauses = ["", "count", "order by n desc limit 3", "count"]
    check(rows, "n >= -50", lambda row: True, "")
    check(rows, "n >= -50", lambda row: True, "order by n desc limit 1100")
    if space == "ring":
        for query in "order by n", "order by n desc", "n > 500 order by n desc, price":
            check_cost(rows, f"{query} limit 10")
    for i in range(QUERIES):
        check(rows, *any_expression(2), clauses[i % len(clauses)])


main()
