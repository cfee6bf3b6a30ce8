# SPDX-License-Identifier: GPL-2.0-or-later
"""For health.py: faults, the places that must name them, and clients that wait."""
import contextlib
import html
import http.client
import json
import os
import re
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

TOP, GRID = Path(sys.argv[1]), Path(sys.argv[2])
HOST = re.search(r"listen = (\S+)", (GRID / "0/xosd.conf").read_text())[1]
XOSD, REDIS, HTTP, VNODED, VNODE_HTTP = 7400, 8400, 9400, 10400, 11400
PATIENCE_S = 120
REPORT_S, LEAVE_S = (30, 5) if os.environ.get("XOS_PROMPT") else (PATIENCE_S, PATIENCE_S)


def check(description, good, seen=""):
    print("ok" if good else "not ok", description, flush=True)
    if not good:
        print("#", repr(seen)[:1500], flush=True)


def until(condition, seconds=PATIENCE_S):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(1)
    return True


def command(node, words):
    return [f"{os.environ['XOS_BIN']}/xosctl", "-w", "60000", "-r", f"{GRID}/{node}/run",
            *words.split()]


def ctl(node, words):
    return subprocess.run(command(node, words), text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)


def grid(*words):
    subprocess.run([TOP / "scripts/grid", *map(str, words), "--dir", GRID],
                   stdout=subprocess.DEVNULL,
                   check=True)


def pid(node, agent="xosd"):
    return int((GRID / str(node) / ("pid" if agent == "xosd" else "vnoded.pid")).read_text())


def get(port, path):
    with contextlib.closing(http.client.HTTPConnection(HOST, port, timeout=60)) as c:
        try:
            c.request("GET", path)
        except ConnectionRefusedError:
            return "the agent does not listen"
        response = c.getresponse()
        return f"{response.status} {response.read().decode()}"


@contextlib.contextmanager
def dropped(*matches):
    """Packets vanish on their way: a drop on output would fail the sender's system call."""
    marks = "".join(f"{match} meta mark set 1;" for match in matches)
    subprocess.run(["nft", "-f", "-"], check=True, text=True, input=f"""table inet health {{
        chain out {{ type filter hook output priority 0; {marks} }}
        chain in {{ type filter hook input priority 0; meta mark 1 drop; }}
    }}""")
    yield
    subprocess.run(["nft", "delete", "table", "inet", "health"], check=True)


def sent_by(node, base, what="meta l4proto { tcp, udp }"):
    return [f"meta skgid {61000 + node} {what} th {end} {base}-{base + 9}"
            for end in ("sport", "dport")]


@contextlib.contextmanager
def frozen(*pids):
    for p in pids:
        os.kill(p, signal.SIGSTOP)
    try:
        yield
    finally:
        for p in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(p, signal.SIGCONT)


def fires(port, labels):
    """Evaluate the installed rules on the agent's current metrics."""
    samples = re.findall(r"^(xos_(?:failure|vnode_up|peer_down|problem).*) (\S+)$",
                         get(port, "/metrics"), re.M)
    test = GRID.parent / "alerts_test.json"
    test.write_text(json.dumps({
        "rule_files": [str(TOP / "tools/monitoring/alerts.yml")], "evaluation_interval": "5s",
        "tests": [{
            "interval": "5s",
            "input_series": [{"series": s, "values": f"{v}+0x2"} for s, v in samples],
            "promql_expr_test": [{"expr": f'group(ALERTS{{alertstate="firing", {labels}}})',
                                  "eval_time": "10s",
                                  "exp_samples": [{"labels": "{}", "value": 1}]}]}]}))
    return subprocess.run(["promtool", "test", "rules", test], capture_output=True).returncode == 0


def shows(description, look, pattern, end=None):
    seconds = PATIENCE_S if end is None else end - time.monotonic()
    good = until(lambda: re.search(pattern, look()), seconds)
    check(description, good, good or look())


def page_text(page):
    return html.unescape(re.sub("<[^>]*>", "", page))


def named(problem, text, at, seen_from, since):
    """Machine `at` reports the problem, and another machine shows its text."""
    end = since + REPORT_S
    shows(f"/healthz names {problem}", lambda: get(HTTP + at, "/healthz?all"),
          f"(?s)^503.*{problem}", end)
    print(f"# after {time.monotonic() - since:.0f} s", flush=True)
    check("an alert fires for it",
          until(lambda: fires(HTTP + at, f'problem="{problem}"'), end - time.monotonic()))
    shows(f"status on m{seen_from} names it", lambda: ctl(seen_from, "status").stdout,
          f"CRITICAL .*{text}", end)
    shows("doctor fails with it", lambda: ctl(seen_from, "doctor").stdout, f"failed .*{text}", end)
    shows("the console shows it", lambda: page_text(get(HTTP + seen_from, "/")), text, end)


class Waiters:
    """One client of each kind that waits at a node."""

    def __init__(self, node):
        self.ended, self.network, self.programs = {}, [], {}
        for kind, line in (("idle", "GET a"), ("blocked", "BLPOP empty 0"),
                           ("subscribed", "SUBSCRIBE news"),
                           ("stream reader", "XREAD BLOCK 0 STREAMS empty $")):
            self.connect(f"Redis {kind}", REDIS + node, line + "\r\n")
        for path, body in (("topics/subscribe", {"topic": "news"}),
                           ("directory/watch", {"space": "nodes"}),
                           ("topics/read", {"topic": "news", "wait_ms": 30000}),
                           ("groups/fetch", {"topic": "news", "group": "g", "wait_ms": 30000})):
            text = json.dumps(body)
            self.connect(f"HTTP {path}", HTTP + node,
                         f"POST /v1/{path} HTTP/1.1\r\nHost: {HOST}\r\n"
                         "Content-Type: application/json\r\n"
                         f"Content-Length: {len(text)}\r\n\r\n{text}")
        for words in ("topic subscribe news", "topic fetch news h wait 5min", "dir watch nodes",
                      "key watch prefix a"):
            p = subprocess.Popen(command(node, words), stdout=subprocess.DEVNULL,
                                 stderr=subprocess.PIPE)
            self.programs[f"xosctl {words}"] = p
            self.follow(f"xosctl {words}", p.stderr)
        until(lambda: len(ctl(node, "topic groups news").stdout.splitlines()) >= 2)
        time.sleep(2)
        check("clients wait", not self.ended, self.ended)

    def connect(self, kind, port, request):
        s = socket.create_connection((HOST, port))
        s.sendall(request.encode())
        self.network.append(kind)
        self.follow(kind, s.makefile("rb", buffering=0))

    def follow(self, kind, stream):
        def read():
            text = b""
            with contextlib.suppress(ConnectionError), stream:
                text = stream.read()
            self.ended[kind] = time.monotonic(), text.decode()
        threading.Thread(target=read, daemon=True).start()

    def leave(self, kinds, error, since):
        until(lambda: all(kind in self.ended for kind in kinds), LEAVE_S + 10)
        for kind in kinds:
            at, text = self.ended.get(kind, (float("inf"), ""))
            expected = {"Redis": "", "HTTP": error, "xosctl": "no majority"}[kind.split()[0]]
            check(f"{kind} ends ({at - since:.1f} s)", at - since < LEAVE_S and expected in text,
                  text[-300:])

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for p in self.programs.values():
            p.kill()
            p.wait()
