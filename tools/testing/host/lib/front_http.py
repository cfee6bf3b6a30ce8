# SPDX-License-Identifier: GPL-2.0-or-later
"""The cases of front_http.sh. Usage: FRONTD DIRECTORY CASE..."""
import contextlib
import http.client
import http.server
import json
import os
import queue
import re
import resource
import signal
import socket
import ssl
import struct
import subprocess
import sys
import threading
import time
import traceback
import zlib
from pathlib import Path

FRONTD = os.path.abspath(sys.argv[1])
GRPC = "/usr/bin/python3", Path(__file__).resolve().with_name("front_grpc.py")
PORT, TLS_PORT = 18480, 18443
PLAIN, SECURE = f"http://[::1]:{PORT}", f"https://[::1]:{TLS_PORT}"
VERSIONS = ("--http1.1", "--http2")
BULK = os.urandom(3_000_000)
events, proceed = queue.Queue(), threading.Semaphore(0)


class Site(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def __getattr__(self, name):
        if not name.startswith("do_"):
            raise AttributeError(name)
        return getattr(self, "page_" + self.path[1:].split("?")[0])

    def reply(self, body, fields=b""):
        self.wfile.write(b"HTTP/1.1 200 OK\r\n%sContent-Length: %d\r\n\r\n%s"
                         % (fields, len(body), b"" if self.command == "HEAD" else body))

    def last(self, text):
        self.wfile.write(text)
        self.close_connection = True

    def page_echo(self):
        body, trailer = bytearray(self.rfile.read(int(self.headers["Content-Length"] or 0))), {}
        if self.headers["Transfer-Encoding"]:
            while size := int(self.rfile.readline(), 16):
                body += self.rfile.read(size + 2)[:-2]
            trailer = dict(http.client.parse_headers(self.rfile))
        fields = {k.lower(): "|".join(self.headers.get_all(k)) for k in self.headers}
        self.reply(json.dumps(dict(fields, method=self.command, crc=zlib.crc32(body),
                                   port=self.client_address[1], trailer=trailer)).encode())

    def page_private(self):
        credentials = self.headers["Authorization"] or ""
        self.known = "known" in vars(self) and self.known or credentials.endswith(" proof")
        if self.known:
            self.reply(b"private")
        else:
            self.wfile.write(b"HTTP/1.1 401 No\r\nContent-Length: 0\r\n\r\n")

    def page_denied(self):
        self.server.challenged = self.client_address[1]
        self.known = self.headers["Authorization"].endswith(" proof")
        self.wfile.write(b"HTTP/1.1 401 No\r\nWWW-Authenticate: NTLM%s\r\nContent-Length: 0\r\n\r\n"
                         % (b"" if self.known else b" challenge"))

    def page_bulk(self):
        self.reply(BULK)

    def page_cookies(self):
        self.reply(b"", b"Set-Cookie: %s\r\n" % (b"c" * 4000) * 10)

    def page_hints(self):
        self.wfile.write(b"HTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\nHTTP/1.1 200 OK\r\n"
                         b"Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nsum: 7\r\n\r\n")

    def page_refuse(self):
        self.last(b"HTTP/1.0 413 Too Large\r\n\r\n")
        time.sleep(0.1)
        self.wfile.write(b"no")

    def page_cut(self):
        self.last(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n")

    def page_garbage(self):
        self.last(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nabXX0\r\n\r\n")

    def page_version(self):
        self.reply(f"{self.request_version} {self.headers['Host']}".encode())

    def page_vanish(self):
        events.put(self.command)
        self.last(b"")

    def page_extra(self):
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\na" * 2)

    def page_quiet(self):
        events.put("asked")
        try:
            self.rfile.read(1)
        finally:
            events.put("gone")

    def page_slow(self):
        events.put("asked")
        proceed.acquire(timeout=60)
        self.reply(BULK)

    def page_socket(self):
        self.last(b"HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
        while data := self.rfile.read1(65536):
            self.wfile.write(data)


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 256

    def handle_error(self, *_):
        pass


def run(*args, **more):
    return subprocess.run(args, capture_output=True, timeout=100, **more)


def until(condition):
    for _ in range(1200):
        with contextlib.suppress(OSError):
            if condition():
                return
        time.sleep(0.05)
    raise TimeoutError


def certificate(path, name):
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-subj", "/CN=" + name, "-addext", "subjectAltName=DNS:" + name,
        "-keyout", path + ".key", "-out", path + ".pem", check=True)


def connect(port=PORT):
    return socket.create_connection(("::1", port), 60)


@contextlib.contextmanager
def frontd(*options, port=None):
    Path("conf").write_text("\n".join([
        "[node]", "run-dir = .", "user =", "[tls]", "certificate = site.pem", "key = site.key",
        "certificate-dir = more", "[front]", f"port = {PORT}", f"tls-port = {TLS_PORT}",
        f"server = 127.0.0.1:{port or server.server_port}", *options, ""]))
    with open("log", "w") as log:
        p = subprocess.Popen([FRONTD, "--config", "conf"], stderr=log)
    try:
        until(lambda: "forwarding" in Path("log").read_text())
        yield p
        p.terminate()
        assert p.wait(60) == 0
    finally:
        p.kill()
        p.wait()


CURL = ("curl", "-sSgk", "--noproxy", "*", "-m", "60")


def curl(*args, **more):
    return run(*CURL, *args, check=True, **more).stdout


def echo(*args, **more):
    return json.loads(curl(*args, SECURE + "/echo", **more))


def raw(request):
    with connect() as s:
        s.sendall(request)
        s.shutdown(socket.SHUT_WR)
        return s.makefile("rb").read()


def s_client(*args):
    return run("openssl", "s_client", "-ign_eof", "-connect", f"[::1]:{TLS_PORT}", *args,
               input="GET /echo HTTP/1.0\r\n\r\n", text=True, check=True).stdout


def test_idle_connections_stay_open_and_keep_no_buffers():
    def ask(s):
        s.sendall(b"GET / HTTP/1.1\r\n\r\n")
        assert s.recv(999).startswith(b"HTTP/1.1 400")

    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    with frontd("timeout = 600") as p, contextlib.ExitStack() as stack:
        clients = []
        for _ in range(min(6000, files // 2)):
            clients.append(stack.enter_context(connect()))
            ask(clients[-1])
        ask(clients[0])
        data_kb = int(re.search(r"VmData:\s*(\d+)", Path(f"/proc/{p.pid}/status").read_text())[1])
        assert data_kb < 60000 or re.search("lib[at]san", Path(f"/proc/{p.pid}/maps").read_text())


def test_bodies_pass_in_each_version_of_http_and_tls():
    with frontd():
        for version, shown in zip(VERSIONS, (b"1.1", b"2")):
            for tls in ("1.2", "1.3"):
                how = version, "--tls-max", tls
                assert curl(*how, "-w", "%{http_version}", SECURE + "/bulk") == BULK + shown
                assert echo(*how, "-T", "bulk")["crc"] == zlib.crc32(BULK)
            assert echo(version, "-T", "-", input=BULK)["crc"] == zlib.crc32(BULK)
            assert b"ength: 3000000" in curl(version, "-I", SECURE + "/bulk")
        assert curl("--http2-prior-knowledge", PLAIN + "/bulk") == BULK
        assert b" 40 succeeded" in run("h2load", "-n40", "-m20", "-dbulk", PLAIN + "/echo").stdout
    with frontd("http2 = no"):
        assert curl("-w", "%{http_version}", SECURE + "/cookies") == b"1.1"


def test_any_method_large_headers_and_trailers_pass():
    cookie = "a=" + "x" * 40000
    with frontd():
        for version in VERSIONS:
            seen = echo(version, "-X", "VERSION-CONTROL", "-H", "Cookie: " + cookie)
            assert (seen["method"], seen["cookie"]) == ("VERSION-CONTROL", cookie)
            assert curl(version, "-i", SECURE + "/cookies").count(b"c" * 4000) == 10
            assert re.search(b"(?s) 103 .*link: </a>.* 200 .*sum: 7",
                             curl(version, "-i", SECURE + "/hints"))
            many = [f"-HA{i}: b" for i in range(300)]
            assert b" 431 " in curl(version, "-i", *many, SECURE + "/echo")
        assert echo("--http2", "-HCookie: a=1", "-HCookie: b=2")["cookie"] == "a=1; b=2"
        assert b'{"Sum": "7"}' in raw(b"PUT /echo HTTP/1.1\r\nHost: h\r\n"
                                      b"Transfer-Encoding: chunked\r\n\r\n"
                                      b"0\r\nSum: 7\r\nX-Forwarded-For: ::2\r\n\r\n")


def test_an_upgraded_connection_passes_bytes():
    request = (b"GET /%s HTTP/1.1\r\nHost: h\r\n"
               b"Connection: keep-alive, Upgrade\r\nUpgrade: %s\r\n\r\n")
    with frontd():
        head, rest = raw(request % (b"socket", b"websocket") + BULK[:100000]).split(b"\r\n\r\n", 1)
        assert b" 101 " in head and b"Upgrade: websocket" in head and rest == BULK[:100000]
        assert b"h2c" not in raw(request % (b"echo", b"h2c"))


def test_server_connections_are_reused_safely():
    def connections():
        ports = re.findall(rb'"port": (\d+)', raw(b"GET /echo HTTP/1.1\r\nHost: h\r\n\r\n" * 10))
        assert len(ports) == 10
        return len(set(ports))

    with frontd():
        assert connections() < 5
        assert b'"crc"' in raw(b"GET /extra HTTP/1.1\r\nHost: h\r\n\r\n"
                               b"GET /echo HTTP/1.1\r\nHost: h\r\n\r\n")
        for method, attempts in ("POST", 1), ("GET", 2):
            requests = ("GET /echo HTTP/1.1\r\nHost: h\r\n\r\n"
                        f"{method} /vanish HTTP/1.1\r\nHost: h\r\n\r\n")
            assert b" 502 " in raw(requests.encode())
            assert [events.get() for _ in range(events.qsize())] == [method] * attempts
    with frontd("server-keep-alive = 0"):
        assert connections() > 5


def test_a_connection_that_has_logged_in_is_not_shared():
    def get(client, page="/private", **fields):
        client.request("GET", page, headers=fields)
        response = client.getresponse()
        return response.status, response.read()

    def port(client, **fields):
        return json.loads(get(client, "/echo", **fields)[1])["port"]

    with frontd():
        for scheme in "NTLM", "negotiate":
            first, second, proxy = (http.client.HTTPConnection("::1", PORT) for _ in range(3))
            challenged = port(first, Authorization=scheme + " hello")
            assert port(second) != challenged == port(first)
            assert get(first, Authorization=scheme + " proof") == (200, b"private")
            assert [get(client)[0] for client in (second, first, second)] == [401, 200, 401]
            first.close()
            assert get(second)[0] == 401
            assert get(proxy, Authorization=scheme + " proof", Via="1.1 cdn")[0] == 200
            assert get(proxy, Via="1.1 cdn")[0] == 401
            hello, proof = ({"Authorization": f"{scheme} {step}", "Via": "1.1 cdn"}
                            for step in ("hello", "proof"))
            get(proxy, "/denied", **hello)
            assert port(proxy, **proof) == server.challenged
            # A user who has logged in may still be refused a page.
            get(proxy, "/denied", **proof)
            assert get(proxy, **hello)[0] == 401
            second.close()
            proxy.close()


def test_a_client_without_a_server_is_made_to_reconnect():
    with frontd(port=1), connect() as client:
        client.sendall(b"GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        assert re.match(b"(?s)HTTP/1.1 502 .*Connection: close", client.recv(999))


def test_an_early_response_arrives():
    with frontd():
        for version in VERSIONS * 2:
            assert curl(version, "-HExpect:", "-Tbulk", "-w%{http_code}",
                        SECURE + "/refuse") == b"no413"
        head = b"PUT /refuse HTTP/1.1\r\nHost: h\r\nContent-Length: 30000000\r\n\r\n"
        assert b" 413 " in raw(head + BULK * 10)


def test_garbage_after_chunk_data_is_refused():
    with frontd():
        assert raw(b"PUT /echo HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n"
                   b"2\r\nabXX0\r\n\r\n").startswith(b"HTTP/1.1 400 ")
        for version in VERSIONS:
            assert run(*CURL, version, SECURE + "/garbage").returncode in (18, 56, 92)


def test_host_is_required():
    with frontd():
        for fields in (b"", b"Host: a\r\nHost: a\r\n", b"Host: a b\r\n"):
            assert raw(b"GET /version HTTP/1.1\r\n%s\r\n" % fields).startswith(b"HTTP/1.1 400 ")
        assert raw(b"GET /version HTTP/1.0\r\n\r\n").endswith(b"HTTP/1.0 None")
        assert curl("-HHost: a", "-HConnection: host", PLAIN + "/version") == b"HTTP/1.1 a"
        assert curl("--http2", "-HHost: a", SECURE + "/version") == b"HTTP/1.1 a"
        # HEADERS with only :method, :scheme and :path gets RST_STREAM with PROTOCOL_ERROR.
        frames = bytes.fromhex("000000 04 00 00000000  000003 01 05 00000001 828684")
        reset = bytes.fromhex("000004 03 00 00000001 00000001")
        assert reset in raw(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frames)


def test_a_cut_response_is_an_error():
    with frontd():
        for version in (*VERSIONS, "--http1.0"):
            assert run(*CURL, version, SECURE + "/cut").returncode in (18, 56, 92)


def test_the_server_sees_a_client_leave():
    with frontd("timeout = 600"):
        for version in VERSIONS:
            with subprocess.Popen([*CURL, version, SECURE + "/quiet"]) as client:
                assert events.get(timeout=60) == "asked"
                client.kill()
            assert events.get(timeout=60) == "gone"


def test_silence_times_out():
    with (frontd("timeout = 3"), connect() as head, connect() as body, connect() as response,
          connect() as tunnel):
        tunnel.sendall(b"GET /socket HTTP/1.1\r\nHost: h\r\n"
                       b"Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
        assert b" 101 " in tunnel.recv(999)
        head.sendall(b"GET / HT")
        body.sendall(b"PUT /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\n")
        response.sendall(b"GET /quiet HTTP/1.1\r\nHost: h\r\n\r\n")
        assert [s.recv(999)[9:12] for s in (head, body, response)] == [b"", b"408", b"504"]
        assert [events.get(timeout=60) for _ in range(2)] == ["asked", "gone"]
        tunnel.sendall(b"still open")
        assert tunnel.recv(999) == b"still open"


def test_only_trusted_proxies_name_the_client():
    claims = ("-HX-Forwarded-For: 192.0.2.1, 192.0.2.2", "-HX-Forwarded-For: 198.51.100.9",
              "-HX-Forwarded-Proto: http")
    stated = {"x-forwarded-host", "x-forwarded-port", "x-forwarded-prefix", "x-real-ip",
              "forwarded", "true-client-ip", "x-original-url"}
    never = {"proxy", "x_forwarded_for", "x-forwarded_host", "x.real.ip", "script_name"}
    ordinary = {"x-hostname", "x_token", "proxy-status"}
    claims += tuple(f"-H{name.title()}: own" for name in stated | never | ordinary)

    def own(seen):
        return {name for name, value in seen.items() if value == "own"}

    with frontd("trusted-proxy = ::2/127"):
        for version in VERSIONS:
            seen = echo(version, *claims)
            assert (seen["x-forwarded-for"], seen["x-forwarded-proto"]) == ("::1", "https")
            assert own(seen) == ordinary
    with frontd("trusted-proxy = 198.51.100.0/28, ::/127", "access-log = trusted.log"):
        seen = echo(*claims)
        assert seen["x-forwarded-for"] == "192.0.2.1, 192.0.2.2, 198.51.100.9, ::1"
        assert seen["x-forwarded-proto"] == "http"
        assert own(seen) == stated | ordinary
        assert b'"trailer": {}' in raw(b"PUT /echo HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: "
                                       b"chunked\r\n\r\n0\r\nX-Real-IP: ::2\r\n\r\n")
    assert Path("trusted.log").read_text().startswith("192.0.2.2 ")


def test_the_access_log_is_escaped_and_reopened():
    with frontd("access-log = access.log") as p:
        curl("-A", 'a "b"', "-e", "/from", SECURE + "/bulk?q")
        until(Path("access.log").read_text)
        os.rename("access.log", "old.log")
        p.send_signal(signal.SIGHUP)
        until(Path("access.log").exists)
        raw(b"\x01\n")
    assert re.fullmatch(r'::1 - - \[\d\d/\w+/[\d:]+ \+0000\] "GET /bulk\?q HTTP/2.0" 200 3000000 '
                        r'"/from" "a \\x22b\\x22" [\d.]+ -\n', Path("old.log").read_text())
    assert '"- - HTTP/1.1" 400 ' in Path("access.log").read_text()


def test_the_access_log_is_rotated():
    def logged(mark):
        curl(f"{PLAIN}/version?{mark}")
        until(lambda: Path("turn.log").exists() and f"?{mark} " in Path("turn.log").read_text())

    with frontd("access-log = turn.log", "access-log-size = 100", "access-log-keep = 2"):
        for mark in "abcd":
            logged(mark)
        assert {p.name: re.findall(r"\?(.) ", p.read_text()) for p in Path().glob("turn.log*")} == {
            "turn.log": ["d"], "turn.log.1": ["c"], "turn.log.2": ["b"]}
        # As the proxy of another port would.
        os.rename("turn.log", "turn.log.1")
        Path("turn.log").touch()
        logged("e")
        os.unlink("turn.log")
        logged("f")


def test_the_server_name_selects_the_certificate():
    def subject(name, *more):
        return re.search(r"subject=CN ?= ?(.*)", s_client("-servername", name, *more))[1]

    certificate("more/a", "*.shop.test")
    with frontd() as p:
        assert (subject("www.shop.test"), subject("other.test")) == ("*.shop.test", "site.test")
        certificate("more/b", "www.shop.test")
        p.send_signal(signal.SIGHUP)
        until(lambda: subject("WWW.shop.test", "-tls1_2") == "www.shop.test")
        Path("more/c.pem").write_text("broken")
        p.send_signal(signal.SIGHUP)
        until(lambda: "more/c.pem" in Path("log").read_text())
        os.remove("more/c.pem")
        assert subject("www.shop.test") == "www.shop.test"


def test_sessions_resume():
    def resumes(version):
        out = s_client(version, "-sess_in", "session" + version)
        assert "200 OK" in out
        return "Reused," in out

    with frontd():
        for version in "-tls1_2", "-tls1_3":
            s_client(version, "-sess_out", "session" + version)
            assert resumes(version)
    with frontd():
        assert resumes("-tls1_3") and not resumes("-tls1_2")
        # A key share that the server declines. GnuTLS 3.8 accepts all that OpenSSL 3.0 has.
        declined = "brainpoolP256r1tls13"
        if declined not in run("openssl", "list", "-tls-groups", text=True).stdout:
            declined = "ffdhe2048"
        retried = s_client("-msg", "-groups", declined + ":P-256", "-sess_in", "session-tls1_3")
        assert retried.count("ClientHello") == 2 and "Reused," in retried and "200 OK" in retried


def test_record_size_limits_hold():
    with frontd():
        for size, priority in (512, "NORMAL"), (3000, "NORMAL"), (1024, "NORMAL:-VERS-TLS1.3"):
            out = run("gnutls-cli", "--insecure", f"--recordsize={size}", "--priority", priority,
                      "-p", str(TLS_PORT), "::1", input=b"GET /cookies HTTP/1.0\r\n\r\n").stdout
            assert out.count(b"c" * 4000) == 10


def test_a_stop_finishes_requests():
    with frontd() as p:
        clients = [subprocess.Popen([*CURL, v, "-ogot" + v, SECURE + "/slow"]) for v in VERSIONS]
        assert [events.get(timeout=60) for _ in clients] == ["asked"] * 2
        p.terminate()
        until(lambda: "waiting" in Path("log").read_text())
        assert echo()["method"] == "GET"
        proceed.release(2)
        assert [c.wait(60) for c in (*clients, p)] == [0, 0, 0]
        assert all(Path("got" + v).read_bytes() == BULK for v in VERSIONS)
    with frontd("stop-timeout = 1", "timeout = 600") as p, connect() as s:
        s.sendall(b"GET /quiet HTTP/1.1\r\nHost: h\r\n\r\n")
        assert events.get(timeout=60) == "asked"
        p.terminate()
        assert p.wait(60) == 0 and events.get(timeout=60) == "gone"
        assert "closing 1 connections" in Path("log").read_text()


def test_a_request_that_crosses_goaway_is_served():
    data, headers, settings, ping, goaway = 0, 1, 4, 6, 7

    def send(kind, flags, stream, payload):
        s.sendall(struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload)

    def get(stream, path):
        send(headers, 5, stream, b"\x82\x87\x01\x01a\x04\x05" + path)

    def expect(kind):
        while True:
            word = struct.unpack(">IBI", stream.read(9))[0]
            payload = stream.read(word >> 8)
            if word & 255 == kind:
                return payload

    tls = ssl.create_default_context(cafile="site.pem")
    tls.set_alpn_protocols(["h2"])
    with frontd() as p:
        with tls.wrap_socket(connect(TLS_PORT), server_hostname="site.test") as s, \
                s.makefile("rb") as stream:
            s.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
            send(settings, 0, 0, b"")
            get(1, b"/slow")
            assert events.get(timeout=60) == "asked"
            p.terminate()
            assert expect(goaway) == struct.pack(">II", 2**31 - 1, 0)
            token = expect(ping)
            get(3, b"/echo")
            assert b'"crc"' in expect(data)
            send(ping, 1, 0, token)
            assert expect(goaway) == struct.pack(">II", 3, 0)
            proceed.release()
            assert BULK.startswith(expect(data))
        assert p.wait(60) == 0


def test_grpc_has_streams_and_trailers():
    with subprocess.Popen([*GRPC, "serve", "0"], stdout=subprocess.PIPE) as p:
        try:
            with frontd(port=int(p.stdout.readline())):
                run(*GRPC, "call", f"[::1]:{TLS_PORT}", "site.test", "site.pem", check=True)
        finally:
            p.kill()


os.chdir(sys.argv[2])
os.mkdir("more")
certificate("site", "site.test")
Path("bulk").write_bytes(BULK)
server = Server(("127.0.0.1", 0), Site)
threading.Thread(target=server.serve_forever, daemon=True).start()
for case in sys.argv[3:]:
    try:
        globals()["test_" + case]()
        Path("passed." + case).touch()
    except Exception as e:
        print(traceback.format_exc()[-1500:], getattr(e, "stderr", ""), Path("log").read_text())
