#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
#
# Many users, and users who come and go. USERS=n sets their number.

. "$(dirname "$0")/lib/machines.sh"

users=${USERS:-10}
redis() { redis-cli --no-auth-warning --tls --cacert u1/authorities.pem -h "$(address 1)" -p 6380 "$@" 2>&1; }
as() { redis -a "$(cat "$1/password")" "${@:2}"; }
rules() { on 1 acl show | wc -l; }
# Together the rules exceed one item of 64 KiB.
each=$((250 / users + 1))
padding=$(printf '%0300d' 0)
add() { # first user, step
	local i
	for i in $(seq "$1" "$2" "$users"); do
		echo "user add u$i write u$i/ $(seq -f "read $padding/%g" -s ' ' $each)"
	done | on 1 -b - >/dev/null
}

machines_up 3
cd "$XOS_TMP" || bail "no directory"
wait_until 90 on 1 config set redis.tls-port 6380
add 1 2 &
run_ok "two administrators add users" add 2 2
wait $!
is "$(on 2 -j user show | jq length)" "$users" "all are listed"
is "$(rules)" $((users * (each + 1))) "with all their rules"
is "$(as u9 set u9/k 1)" OK "a user has its permissions"
matches "$(as u8 get u9/k)" NOPERM "and no others"

on 1 user add monitor all >/dev/null
as monitor config set slowlog-log-slower-than 0 >/dev/null
as u9 set u9/k secret >/dev/null
is "$(as u8 slowlog get | grep -c secret) $(as monitor slowlog get | grep -c secret)" "0 1" \
	"SLOWLOG shows another user's commands only to a user who may read everything"
on 1 user del monitor

before=$(on 1 acl show)
run_ok "a backup takes the rules" wait_until 120 on 1 backup "$PWD/backup"
on 1 acl add u9 write
run_ok "and a restore" on 2 restore "$PWD/backup" replace
is "$(on 1 acl show | cksum)" "$(cksum <<<"$before")" "brings them back"

on 1 vo issue client u9 out second
second() { redis --cert second/certificate.pem --key second/key.pem "$@"; }
is "$(second get u9/k)" secret "a further certificate has the permissions of its name"
run_ok "all users are deleted" on 1 -b <(seq -f 'user del u%g' "$users")
# A rule stays if a machine is too slow to confirm the deletion.
run_ok "with their rules" test "$(rules)" -lt $((users / 2))
on 1 vo issue client u9 out second
matches "$(second get u9/k)" NOPERM "the name does not get the default permissions"
on 1 user add u9 read u9/ out again >/dev/null
is "$(as again get u9/k)" secret "it can be used again"
done_testing
