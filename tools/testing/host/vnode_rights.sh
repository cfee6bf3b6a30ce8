#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Operators, users of the machine in the group of the agents, make and change the virtual nodes that the
# rules of the grid let them, and no others. Without xosd nobody knows the rules: then only root may.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 28

NODES=1 NET=38
adds=0
. "$(dirname "$0")/lib/vnode.sh"
members=$(address 1)

cat >"$d/xosd.conf" <<-CONF
	[grid]
	credentials = $d/1/credentials
	create = yes
	replicas = 1
	[node]
	machine = m1
	listen = 127.53.$NET.1
	data-dir = $d/xosd
	run-dir = $d/1/run
	user =
	group = users
CONF
sed -i 's/^group =$/group = users/' "$d/1/conf"
chmod 755 "$d" "$d/1" "$d/1/run"
gid=$(getent group users | cut -d: -f3)
xosd() {
	spawn setpriv --groups users "$bin/xosd" --config "$d/xosd.conf" 2>>"$d/xosd.log"
	xosd=$!
	wait_until 60 ctl 1 acl show
}
spawn setpriv --groups users "$bin/vnoded" --config "$d/1/conf" 2>>"$d/1/log"
vnoded=$!
run_ok "vnoded starts" wait_until 60 ctl 1 vnode show
operator() { # number, words...
	local uid=$1
	shift
	setpriv --reuid "$uid" --regid "$gid" --clear-groups "$bin/xosctl" -w 20000 -r "$d/1/run" "$@" 2>&1
}
make_one() { # number, name
	operator "$1" vnode create "$2" service vn-counter.so members "$members"
}

run_fail_with 'cannot check the permission' \
	"without xosd an operator may change nothing" make_one 12345 web-1
run_ok "root may" create root-1 vn-counter.so
holds "xosd starts" xosd
run_ok "without a rule operators may" make_one 12345 web-1
run_ok "a rule lets one of them place some" ctl 1 acl add @12345 place web-
run_ok "which it does" make_one 12345 web-2
run_fail_with 'rules of the grid do not allow' "but no others" make_one 12345 mail-1
run_fail_with 'rules of the grid do not allow' "nor does it delete them" operator 12345 vnode delete root-1
run_ok "it deploys an installed service" wait_until 60 operator 12345 vnode deploy web-3 vn-counter.so replicas 1
install -m 644 "$build/lib/vn-counter.so" "$d/own.so"
run_fail_with 'only root' "but not its own code" operator 12345 vnode deploy web-4 "$d/own.so" replicas 1
run_ok "calling is no change" wait_until 30 operator 12345 vnode call root-1 get
session=$(operator 12345 vnode session root-1)
is "$(operator 12345 vnode call root-1 session "$session" 1 add 5)" "5 1" "it uses its session"
run_fail_with 'used for another request' "but no number twice" operator 12345 vnode call root-1 session "$session" 1 add 6
run_fail_with 'belongs to another user' "and no other user does" operator 12346 vnode call root-1 session "$session" 1 add 5
run_ok "who is not named may all" make_one 12346 mail-1
run_ok "until a rule is for all" ctl 1 acl add @operator place none
run_fail_with 'rules of the grid do not allow' "then nothing" make_one 12346 mail-2
run_ok "the log says who was refused" \
	grep -qE 'audit: user 12346, process [0-9]+: right to place mail-2, refused$' "$d/1/log"
run_fail_with 'place and handoff are for operators' "a user of the grid has no such right" ctl 1 acl add alice place web-

# The chunks are empty, so one that passes the permission check fails with EBADMSG.
request() { python3 -B "$top/tools/testing/host/lib/vnode_restore.py" "$d/1/run" "$gid" "$@"; }
exec {restore}> >(request 12345 begin web-5 >"$d/restore")
run_ok "an operator starts a restore" wait_until 60 grep -qx OK "$d/restore"
matches "$(ctl 1 vnode show | grep ^web-5)" '^web-5  \(this replica has no state yet\)$' "its settings are not shown yet"
is "$(request 12346 chunk web-5)" EPERM "an operator cannot add to another user's restore"
exec {restore}>&-
run_ok "the chunks of the client that started it are read" wait_until 60 grep -qx EBADMSG "$d/restore"
is "$(request 0 chunk root-1)" EPERM "a replica that is not being restored takes none"
{ ctl 1 vnode backup web-2 "$d/backup" && ctl 1 vnode delete web-2; } >"$d/out" || bail "$(cat "$d/out")"
chmod 644 "$d/backup"
run_ok "an operator restores a backup" operator 12345 vnode restore web-2 "$d/backup"
is "$(request 12345 chunk web-2)" EPERM "a completed restore takes no more chunks"

kill -TERM "$vnoded" "$xosd"
ended() { wait "$vnoded" && wait "$xosd"; }
holds "both end well" ended
