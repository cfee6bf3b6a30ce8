#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 400
#
# One user cannot harm another: internal references, item quotas, memory and connections (lib/users.py).

. "$(dirname "$0")/lib/grid.sh"

plan 12

grid_built
ulimit -n 4096
run_ok "a secure node comes up" grid up 1 --replicas 1 --secure
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
for user in alice bob; do
	"$XOS_BIN/xosctl" vo issue client $user out "$XOS_TMP/$user" dir "$g/vo" passphrase-fd 0 <"$g/vo.passphrase"
done
for rule in "write a/" "read shop/" "items=10 a/few/" "items=10 a/race/"; do
	read -ra words <<<"$rule"
	wait_until 30 ctl 0 acl add alice "${words[@]}"
done
ctl 0 acl add @client write
grid kill 0
sed -i '/^\[redis\]/a clients = 40' "$g/0/xosd.conf"
printf '[limits]\nclient-mib = 128\n' >>"$g/0/xosd.conf"
grid start 0
wait_until 60 ctl 0 key put ready yes

part() { run_ok "$2" "$top/tools/testing/host/lib/users.py" "$host" "$XOS_TMP" "$g/0/run" "$1"; }
part references "no copy of a header reaches another user's hash"
part expiry "HTTP sees strings that have an expiry time"
part quotas "no command, script or transaction exceeds an item quota"
part quota_race "nor do concurrent or pipelined ones"
part http_on_redis "the Redis port runs nothing of an HTTP request"
part json_limits "a body with too many values is refused before it is parsed"
part unread_replies "unread replies stay within the budget, and other users are served"
part stalled_uploads "stalled uploads do not delay another user"
part idle_strangers "connections that never authenticate lock out no client"
part idle_users "nor do the connections of one user"
run_ok "the node stops" grid down
