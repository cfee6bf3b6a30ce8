# SPDX-License-Identifier: GPL-2.0-or-later
"""The redis-server that XOS is compared with.

XOS implements Redis 7.0. This module lists what later versions do differently, and translates
their replies. It changes nothing for a 7.0 server.
"""
import re

from redis_wire import Connection, Error

FRACTION = re.compile(rb"-?\d+(\.\d+|(\.\d+)?e[-+]\d+)")
NEW_FIELDS = (b"inactive", b"active-time")
PROGRESS = (b"entries-read", b"lag")
ERRORS = {
    b"ERR Unbalanced 'xread": b"ERR Unbalanced XREAD list of streams: "
                              b"for each stream key an ID or '$' must be specified.",
}


def map_strings(convert, reply):
    if isinstance(reply, (list, tuple)):
        return type(reply)(map_strings(convert, item) for item in reply)
    return convert(reply) if isinstance(reply, bytes) else reply


def score(text):
    """7.0 prints 17 digits, later versions the fewest that identify the number."""
    return b"%.17g" % float(text) if FRACTION.fullmatch(text) else text


def coordinate(text):
    return (b"%.17f" % float(text)).rstrip(b"0") if FRACTION.fullmatch(text) else text


def without_fields(names, reply):
    """An XINFO reply without these fields, at any depth."""
    if not isinstance(reply, (list, tuple)):
        return reply
    return type(reply)(without_fields(names, item) for i, item in enumerate(reply)
                       if reply[i - i % 2] not in names)


def old_reply(command, reply):
    name = command[0]
    if isinstance(reply, Error):
        return next((Error(old) for new, old in ERRORS.items() if reply.text.startswith(new)),
                    reply)
    if name.startswith(("z", "bz")):
        return map_strings(score, reply)
    if name == "geopos":
        return map_strings(coordinate, reply)
    if name.startswith("geo") and "withcoord" in command and isinstance(reply, list):
        return [[*place[:-1], map_strings(coordinate, place[-1])] for place in reply]
    if name == "xinfo":
        return without_fields(NEW_FIELDS, reply)
    return reply


def new_command(command):
    """In 7.0, a negative offset into a sorted set selects nothing, as one past the end does."""
    if not command[0].startswith(("zrange", "zrevrange")):
        return command
    return [10**9 if before == "limit" and re.fullmatch(r"-\d+", str(word)) else word
            for before, word in zip([None, *command], command)]


def valid_bit_range(command):
    return re.fullmatch(r"(bitcount|bitpos [01])(( -?\d{1,18}){2}( bit| byte)?)?",
                        " ".join([command[0], *command[2:]]))


def unsigned_zeros(reply):
    """Redis keeps the sign of a zero score in only one of its encodings, and XOS never does."""
    if type(reply) in (list, tuple):
        return type(reply)(map(unsigned_zeros, reply))
    return b"0" if reply == b"-0" else reply


class Reference(Connection):
    def __init__(self, host, port):
        super().__init__(host, port)
        self.newer = b"redis_version:7.0." not in super().pipeline([["info", "server"]])[0]

    def pipeline(self, commands):
        if not self.newer:
            return super().pipeline(commands)
        replies = super().pipeline(list(map(new_command, commands)))
        if commands[-1][0] == "exec" and isinstance(replies[-1], list):
            replies[-1] = list(map(old_reply, commands[1:], replies[-1]))
        return list(map(old_reply, commands, replies))

    def same(self, expected, got):
        """Later versions count a group's progress differently once a stream has been trimmed."""
        return expected == got or unsigned_zeros(expected) == got or (
            self.newer and without_fields(PROGRESS, expected) == without_fields(PROGRESS, got))

    def prepared(self, command):
        """The commands to send to both servers in place of this one."""
        # 7.0 ignores the range if the key does not exist.
        if self.newer and command[0] in ("bitcount", "bitpos") and not valid_bit_range(command):
            return [["setnx", command[1], "x"], command]
        # 7.0 creates a consumer when it gets its first entry, later versions at its first request.
        if self.newer and command[0] in ("xclaim", "xautoclaim"):
            return [["xgroup", "createconsumer", *command[1:4]], command]
        if self.newer and command[0] == "xreadgroup":
            streams = command[command.index("streams") + 1:]
            return [*(["xgroup", "createconsumer", key, *command[2:4]]
                      for key in streams[:len(streams) // 2]), command]
        return [command]
