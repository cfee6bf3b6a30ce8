#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Create items over keep-alive connections, one from each SOURCE address, until the file STOP exists.

  web_client.py cards|notes URL STOP SOURCE...

Prints a line for each request: the item, the status or "error", the local port, and the milliseconds.
"""
import http.client
import os
import sys
import threading
import time
import urllib.parse
import uuid

PAUSE_S = 0.3
REQUESTS_MAX = 100000


def create(conn: http.client.HTTPConnection, kind: str, path: str, item: str) -> str:
    try:
        if kind == "cards":
            card = f"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{item}\r\nFN:{item}\r\nN:;;;;\r\nEND:VCARD\r\n"
            # A request that was executed twice would get 412.
            conn.request("PUT", f"{path}{item}.vcf", card, {"If-None-Match": "*"})
        else:
            conn.request("POST", path, item)
        port = conn.sock.getsockname()[1]
        response = conn.getresponse()
        response.read()
        return f"{response.status} {port}"
    except (OSError, http.client.HTTPException):
        conn.close()
        return "error 0"


def run(kind: str, url: str, stop: str, source: str) -> None:
    parts = urllib.parse.urlsplit(url)
    conn = http.client.HTTPConnection(parts.netloc, timeout=120, source_address=(source, 0))
    for _ in range(REQUESTS_MAX):
        if os.path.exists(stop):
            return
        item, start = f"item-{uuid.uuid4().hex}", time.monotonic()
        result = create(conn, kind, parts.path, item)
        os.write(1, f"{item} {result} {(time.monotonic() - start) * 1000:.0f}\n".encode())
        time.sleep(PAUSE_S)


for address in sys.argv[4:]:
    threading.Thread(target=run, args=(*sys.argv[1:4], address)).start()
