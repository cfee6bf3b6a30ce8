# SPDX-License-Identifier: GPL-2.0-or-later
"""A client of the HTTP API of XOS, for programs whose requests can all be repeated."""
import argparse
import http.client
import json
import ssl
import sys
import time
import urllib.parse
from typing import Any, Iterator

Json = dict[str, Any]


def log(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


class Refused(Exception):
    """The grid has given a final response. `name` is an errno name such as ENOENT."""

    def __init__(self, problem: Json) -> None:
        super().__init__(problem.get("detail"))
        self.name = str(problem.get("error"))


class Grid:
    """Sends requests, and moves to the next node when one fails."""

    @staticmethod
    def add_arguments(parser: argparse.ArgumentParser) -> None:
        parser.add_argument("url", nargs="+", help="the HTTP or HTTPS ports of some nodes")
        parser.add_argument("--cacert", help="the grid's root certificate")
        parser.add_argument("--cert", help="client certificate")
        parser.add_argument("--key", help="its key")

    def __init__(self, args: argparse.Namespace) -> None:
        tls = ssl.create_default_context(cafile=args.cacert)
        if args.cert:
            tls.load_cert_chain(args.cert, args.key)
        self.nodes: list[http.client.HTTPConnection] = []
        for url in map(urllib.parse.urlsplit, args.url):
            if url.scheme == "https":
                self.nodes.append(http.client.HTTPSConnection(url.netloc, timeout=40, context=tls))
            elif url.scheme == "http":
                self.nodes.append(http.client.HTTPConnection(url.netloc, timeout=40))
            else:
                sys.exit(f"{url.geturl()}: a URL must begin with http:// or https://")

    def call(self, operation: str, tolerate: str = "", **body: Any) -> Json:
        """Repeat a request until it has a final response. The error `tolerate` returns {}."""
        while True:
            node = self.nodes[0]
            try:
                node.request("POST", f"/v1/{operation}", json.dumps(body).encode(),
                             {"Content-Type": "application/json"})
                response = node.getresponse()
                result = dict(json.load(response))
                if response.status < 500 and response.status != 429:
                    break
                log(f"{node.host}:{node.port}: {operation}: {result.get('detail')}")
            except (OSError, http.client.HTTPException, json.JSONDecodeError) as e:
                log(f"{node.host}:{node.port}: {operation}: {e}")
            node.close()
            self.nodes.append(self.nodes.pop(0))
            time.sleep(0.3)
        if response.status == 200:
            return result
        if "warnings" in result:
            log(f"{body.get('query')}: {result['warnings'].strip()}")
        if result.get("error") == tolerate:
            return {}
        raise Refused(result)

    def items(self, start: str, end: str) -> Iterator[Json]:
        """The items of a key range, in order."""
        bounds: Json = {"from": start, "to": end, "limit": 250}
        while page := self.call("keys/range", **bounds)["items"]:
            yield from page
            bounds["from"] = page[-1]["key"] + "\0"

    def records(self, space: str, query: str) -> Iterator[Json]:
        """All records that match a query."""
        page: Json = {"cursor": None}
        while "cursor" in page:
            page = self.call("directory/query", space=space, query=query, after=page["cursor"])
            yield from page["records"]
