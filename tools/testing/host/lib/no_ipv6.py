# SPDX-License-Identifier: GPL-2.0-or-later
"""Run a command whose IPv6 sockets fail as they do with ipv6.disable=1. Usage: COMMAND..."""
import ctypes
import errno
import os
import signal
import socket
import struct
import sys

ACT_ALLOW, ACT_ERRNO, CMP_EQ = 0x7fff0000, 0x50000, 4

seccomp = ctypes.CDLL("libseccomp.so.2")
seccomp.seccomp_init.restype = ctypes.c_void_p
context = ctypes.c_void_p(seccomp.seccomp_init(ACT_ALLOW))
call = seccomp.seccomp_syscall_resolve_name(b"socket")
is_ipv6 = struct.pack("IIQQ", 0, CMP_EQ, socket.AF_INET6, 0)
if (seccomp.seccomp_rule_add_array(context, ACT_ERRNO | errno.EAFNOSUPPORT, call, 1, is_ipv6)
        or seccomp.seccomp_load(context)):
    sys.exit("cannot install the system call filter")
signal.signal(signal.SIGPIPE, signal.SIG_DFL)
os.execvp(sys.argv[1], sys.argv[1:])
