#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A client of a replicated SQL database, by HTTP, at the gateway of this machine.

  sql_client.py URL STOP-FILE

Inserts the orders 1, 2, ... until STOP-FILE exists. Each has an Idempotency-Key and is
repeated with it until it succeeds. Prints the milliseconds that each one took.
"""
import http.client
import itertools
import os
import sys
import time
import urllib.parse

LIFETIME_S = 600


def order(conn, name, number):
    """Ask once; True when it is done."""
    conn.request("POST", f"/{name}/sql", f"insert into orders values({number})",
                 {"Idempotency-Key": f"order-{number}"})
    reply = conn.getresponse()
    text = reply.read().decode()
    if reply.status in (503, 504):
        return False
    if reply.status != 200:
        sys.exit(f"order {number}: {reply.status} {text}")
    return True


def main():
    url, stop = urllib.parse.urlsplit(sys.argv[1]), sys.argv[2]
    name = url.path.lstrip("/")
    conn = http.client.HTTPConnection(url.netloc, timeout=60)
    deadline = time.monotonic() + LIFETIME_S
    for number in itertools.count(1):
        begin = time.monotonic()
        while True:
            if time.monotonic() > deadline:
                sys.exit(f"order {number}: not finished after {LIFETIME_S} s")
            try:
                if order(conn, name, number):
                    break
            except (OSError, http.client.HTTPException):
                conn.close()
            time.sleep(0.05)
        print(round((time.monotonic() - begin) * 1000), flush=True)
        if os.path.exists(stop):
            return
        time.sleep(0.01)


main()
