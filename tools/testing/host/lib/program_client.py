#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""cards|notes URL STOP: create items over a keep-alive connection until the file STOP exists.
Prints a line for each request: the item, its status or "error", and the milliseconds."""
import http.client
import os
import sys
import time
import urllib.parse
import uuid

PAUSE_S = 0.3
REQUESTS_MAX = 100000


def create(conn: http.client.HTTPConnection, kind: str, path: str, item: str) -> str:
    try:
        if kind == "cards":
            card = f"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{item}\r\nFN:{item}\r\n"
            card += "N:;;;;\r\nEND:VCARD\r\n"
            # A request that was executed twice would get 412.
            conn.request("PUT", f"{path}{item}.vcf", card, {"If-None-Match": "*"})
        else:
            conn.request("POST", path, item)
        response = conn.getresponse()
        response.read()
        return str(response.status)
    except (OSError, http.client.HTTPException):
        conn.close()
        return "error"


def run(kind: str, url: str, stop: str) -> None:
    parts = urllib.parse.urlsplit(url)
    conn = http.client.HTTPConnection(parts.netloc, timeout=120)
    for _ in range(REQUESTS_MAX):
        if os.path.exists(stop):
            return
        item, start = f"item-{uuid.uuid4().hex}", time.monotonic()
        result = create(conn, kind, parts.path, item)
        os.write(1, f"{item} {result} {(time.monotonic() - start) * 1000:.0f}\n".encode())
        time.sleep(PAUSE_S)


run(*sys.argv[1:])
