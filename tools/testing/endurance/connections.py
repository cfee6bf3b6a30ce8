# SPDX-License-Identifier: GPL-2.0-or-later
"""Connections to one machine. A request that fails raises one of FAILURES."""
import ctypes
import http.client
import json
import os
import ssl
from ctypes import byref, c_char_p, c_int, c_size_t, c_uint32, c_uint64, c_void_p
from pathlib import Path
from typing import Any

import redis_wire

TIMEOUT = 5
FAILURES = (OSError, EOFError, http.client.HTTPException)


def address(machine: str) -> str:
    return f"192.0.2.1{machine[1:]}"


class Http(http.client.HTTPSConnection):
    def __init__(self, machine: str) -> None:
        tls = ssl.create_default_context(cafile="load/authorities.pem")
        tls.load_cert_chain("load/certificate.pem", "load/key.pem")
        super().__init__(address(machine), 9443, timeout=TIMEOUT, context=tls)

    def call(self, operation: str, accept: int = 200, **body: Any) -> Any:
        self.request("POST", f"/v1/{operation}", json.dumps(body),
                     {"Content-Type": "application/json"})
        response = self.getresponse()
        text = response.read()
        if response.status not in (200, accept):
            raise OSError(f"{operation}: {text!r}")
        return json.loads(text)


class Redis(redis_wire.Connection):
    def __init__(self, machine: str, port: int = 6379) -> None:
        super().__init__(address(machine), port)
        self.socket.settimeout(TIMEOUT)
        self.call("AUTH", Path("password").read_text().strip())

    def multi(self, commands: list[str]) -> list[Any]:
        replies = self.pipeline([c.split() for c in ["MULTI", *commands, "EXEC"]])[-1]
        if not isinstance(replies, list) or any(isinstance(r, redis_wire.Error) for r in replies):
            raise OSError(replies)
        return replies

    def close(self) -> None:
        self.input.close()
        self.socket.close()


class Buffer(ctypes.Structure):
    _fields_ = [("data", c_char_p), ("len", c_size_t)]


class Step(ctypes.Structure):
    """struct xos_step"""
    WRITE = 1
    _fields_ = [("kind", c_int), ("absent", c_int), ("key", Buffer), ("value", Buffer),
                ("expect", Buffer), ("to", Buffer), ("limit", c_uint32), ("number", c_uint64),
                ("version", c_uint64 * 2), ("status", c_int), ("result", Buffer)]


class Library:
    """The libxos that is installed on the machine."""

    def __init__(self, machine: str, opener: str = "xos_open") -> None:
        self.lib = ctypes.CDLL(os.path.realpath(f"{machine}/build/libxos.so.0"))
        self.handle = c_void_p()
        self.check(self.lib[opener](f"{machine}/run".encode(), TIMEOUT * 1000, byref(self.handle)))

    @staticmethod
    def check(status: int) -> None:
        if status:
            raise OSError(abs(status), os.strerror(abs(status)))

    def call(self, function: str, data: bytes, *more: Any) -> None:
        self.check(self.lib[function](self.handle, data, c_size_t(len(data)), *more))

    def get(self, key: bytes) -> str:
        value, size = ctypes.create_string_buffer(65536), c_size_t(65536)
        try:
            self.call("xos_get", key, value, byref(size))
        except FileNotFoundError:
            return ""
        return value.raw[:size.value].decode()

    def set(self, key: bytes, value: bytes) -> None:
        """An empty value deletes the key."""
        if value:
            self.call("xos_put", key, value, c_size_t(len(value)))
        else:
            self.call("xos_del", key)

    def write_all(self, keys: list[bytes], value: bytes) -> None:
        steps = (Step * len(keys))(*[(Step.WRITE, 0, (k, len(k)), (value, len(value)))
                                     for k in keys])
        self.check(self.lib.xos_txn_run(self.handle, None, steps, c_size_t(len(keys))))

    def sql(self, text: str) -> str:
        reply = Buffer()
        self.check(self.lib.xos_call(self.handle, b"db", b"sql", text.encode(), c_size_t(len(text)),
                                     byref(reply), os.urandom(8).hex().encode()))
        result = (reply.data or b"").decode().strip()
        self.lib.free(c_void_p.from_buffer(reply))
        return result

    def close(self) -> None:
        self.lib.xos_close(self.handle)
