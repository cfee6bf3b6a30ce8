#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Lua scripts: the same replies as redis-server, the sandbox and its limits, and serialisability
# across nodes.

. "$(dirname "$0")/lib/grid.sh"

grid_built
grid up 3 >"$XOS_TMP/up" 2>&1 || bail "no grid: $(cat "$XOS_TMP/up")"
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
spawn redis-server --port 0 --unixsocket "$XOS_TMP/peer.sock" --save '' --dir "$XOS_TMP" >/dev/null
wait_until 30 redis-cli -s "$XOS_TMP/peer.sock" ping || bail "redis-server does not start"

relay /usr/bin/python3 "$(dirname "$0")/lib/redis_script.py" "$host" "$XOS_TMP/peer.sock"
holds "scripts that were stopped are counted" test "$(counter 0 redis_scripts_stopped)" -gt 0
done_testing
