#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
# quick: no
#
# One member holds 50,000 idle connections to a site, and serves old and new clients meanwhile.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/vip_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
[ -x "$nginx" ] || skip_all "no nginx"
plan 2

# As under systemd.
ulimit -n 524288 || bail "cannot raise the limit of open files"
# Thousands of keepalive timers expire at once, and a veth drops what does not fit in the backlog.
at_exit "sysctl -qw net.core.netdev_max_backlog=$(sysctl -n net.core.netdev_max_backlog)"
sysctl -qw net.core.netdev_max_backlog=100000
mod_load xos_handoff || bail "xos_handoff does not load"
lan_make m1
ns cl sysctl -qw net.ipv4.ip_local_port_range='60000 64999'
lan_grid replicas 1 || bail "the grid does not start"
on m1 vip add $vip port 80 server sites option timeout=86400 nowait >/dev/null
on m1 site add idle.test vip $vip server 127.0.0.1:8080 nowait
run_ok "the site is served" wait_until 120 fetch -H 'Host: idle.test' http://$vip/who

count=$(scaled 50000)
# Keepalive timers expire together. An emulated debug kernel takes so long for thousands that RCU reports a stall.
[ "${XOS_KERNEL:-}" != debug ] || count=500
holds "$count connections stay open, and are served" ns cl python3 -IS - $vip "$count" <<'PY'
import select, socket, sys

def request(s):
    s.sendall(b"HEAD /who HTTP/1.1\r\nHost: idle.test\r\n\r\n")
    assert s.recv(4096).startswith(b"HTTP/1.1 200")

clients, ended = [], select.poll()
for i in range(int(sys.argv[2]) + 1):
    s = socket.socket()
    s.bind(("", 2000 + i))
    s.connect((sys.argv[1], 80))
    clients.append(s)
    ended.register(s, select.POLLIN)
    # The response also shows that frontd has accepted all earlier connections.
    if i % 100 == 0:
        request(s)
    if i % 5000 == 0:
        print(f"# {i} connections", file=sys.stderr)
for s in clients[::499]:
    request(s)
assert not ended.poll(0), f"{len(ended.poll(0))} connections have ended"
PY
[ "$_failed" -eq 0 ] || { ns m1 nstat -as '*Abort*' '*KeepAlive*' '*Drop*' | diag && lan_logs; }
