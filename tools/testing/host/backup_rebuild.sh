#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
# runs-in: soak
#
# A grid is destroyed, and returns from a scheduled backup with "init from" and the joins.
# shellcheck disable=SC2016 # the upload command expands $1

. "$(dirname "$0")/lib/machines.sh"
. "$(dirname "$0")/lib/program.sh"

redis() { redis-cli --no-auth-warning --tls --cacert app/authorities.pem -h "$(address 5)" -p 6380 "$@" 2>&1; }
https() { # credentials
	curl -fsS --noproxy '*' --cacert app/authorities.pem --cert "$1/certificate.pem" --key "$1/key.pem" \
		"https://$(address 6):9443/metrics"
}
inside() { /usr/bin/python3 -IS shell.py "$(address "$1")" 2900 "$2" </dev/null; } # machine, command
try_init() { on 4 init machine m4 listen "$(address 4)" config "$g/4/xosd.conf" "$@"; }
reports() { on 5 -j status | jq -r '.problems[]? | select(.name == "backup") | .text' | grep -E "$1"; }
replicated() { on 5 vnode show db | grep 'voters 3'; }
start_vnoded() {
	printf '%s\n' '[programs]' "runner = $g/runner.sock" "listen = $(address "$1")" >>"$g/$1/vnoded.conf"
	agent_start "$1" vnoded
}

for name in key other; do age-keygen -o $name 2>out || bail "age is not installed"; done
install -m 644 "$top/tools/testing/host/lib/program_shell.py" shell.py
machines_up 3
spawn xos-runner "$g/runner.sock" root
for i in 1 2 3; do start_vnoded $i; done
fill() {
	wait_until 90 on 1 key put app/k saved && wait_until 90 vnodeds_found 1 3 &&
		on 1 config set redis.tls-port 6380 http.tls-port 9443 &&
		on 1 backup schedule dir "$PWD/sets" encrypt "$(age-keygen -y key)" upload 'cp -r "$1" '"$PWD/copy" &&
		on 1 user add app write app/ && on 1 user add gone all && on 1 user del gone &&
		on 1 vo issue client later && on 1 topic publish news hello &&
		on 1 vip add 192.0.2.80 port 80 server 127.0.0.1:8000 force nowait &&
		on 1 vnode deploy db vn-sqlite.so && on 1 vnode call db sql 'CREATE TABLE t(n); INSERT INTO t VALUES (7)' &&
		on 1 vnode run prog data "$PWD/srv" size 32M port 80 listen 2900 -- /usr/bin/python3 -IS "$PWD/shell.py" serve 80 &&
		inside 1 'echo kept >file; sync file'
}
fill >out 2>&1 || bail "cannot fill the grid: $(tail -n 3 out)"
# These two come to share a port without different queries, as programs of release 0.3.0 can.
for m in m1 m2; do on 1 vnode run twin-$m stopped port 2950 listen 2950 replicas 1 where "machine == $m" -- true >out 2>&1; done
for m in m1 m2; do on 1 -w 120000 vnode place twin-$m where 'has machine' >out; done
# After this, the grid accepts only those certificates of its issuer that it has recorded.
wait_until 90 test -s "$g/3/data/credentials/issuer.key"
for agent in vnoded xosd; do agent_stop 3 $agent; done
run_ok "a holder of the issuer key is revoked" on 1 vo revoke m3
holds "a machine without the authority makes the backup" wait_until 120 on 2 backup run now
cp "$g/1/.xos/vo/authority.key" "$g/1/data/credentials/browser-authority.pem" .
for agent in vnoded xosd; do for i in 1 2; do agent_stop $i $agent; done; done
rm -rf "$g"/[123]/{data,vnoded,.xos} sets

machine_files 4
cp -r copy damaged
truncate -s -1 damaged/vnode-db.age
run_fail_with 'no identity matched' "a wrong key is refused" try_init from copy identity other
run_fail_with 'cannot decrypt damaged/vnode-db' "so is a damaged file" try_init from damaged identity key
run_fail_with 'lacks the virtual node db' "and a part of the backup" try_init from copy/keys.age identity key
prints_nothing "they leave nothing behind" find "$g/4/data" "$g/4/.xos" -type f

machine_init 4 from copy identity key
rm -r copy
run_ok "the authority is back" cmp authority.key "$g/4/.xos/vo/authority.key"
matches "$(on 4 vo show)" later "with what it issued after the schedule was set"
machine_join 5
machine_join 6
run_ok "the grid reports what the restore waits for" wait_until 180 reports 'vnode-db yet: vnoded is not reachable'
for i in 4 5 6; do start_vnoded $i; done
run_ok "the restore ends by itself" wait_until 300 test ! -e "$g/4/data/pending-restore"
is "$(redis -a "$(cat app/password)" get app/k)" saved "a client reads its key with its old password"
matches "$(redis -a "$(cat app/password)" get other)" NOPERM "and its old permissions"
run_ok "an old certificate is accepted" wait_until 60 https app
run_fail "a revoked one is not" https gone
run_ok "browsers trust the same root" cmp browser-authority.pem "$g/4/data/credentials/browser-authority.pem"
is "$(on 6 topic subscribe news oldest count 1)" hello "the topic is back"
is "$(on 6 -j vip show | jq -r '.[].vip')" 192.0.2.80 "so is the vip"
is "$(on 6 vnode call db sql 'SELECT n FROM t')" 7 "the service"
run_ok "with all its replicas" wait_until 120 replicated
is "$(inside 5 'cat file')" kept "and the program, with its volume"
is "$(on 6 -j backup schedule show 2>&1 | jq -c '[.scheduled, .results]')" '[true,[]]' \
	"backups continue, and have the authority"

for m in m1 m2; do run_ok "twin-$m has its shared port" program_is 4 twin-$m '.listen == 2950 and .problem == null'; done
on 4 vnode backup twin-m1 twin.backup
TMPDIR=$PWD holds "and keeps it in a restore in place" on 4 vnode restore twin-m1 twin.backup replace

on 4 vnode backup prog prog.backup
inside 5 'echo newer >file; sync file'
TMPDIR=$PWD run_fail_with 'returning to the previous state' "a restore in place that does not start fails" \
	on 4 vnode restore prog prog.backup replace user no-such-user
is "$(inside 5 'cat file')" newer "and loses nothing"
TMPDIR=$PWD holds "one that starts succeeds" on 4 vnode restore prog prog.backup replace
is "$(inside 5 'cat file')" kept "and has the old volume"

# The grid's own choice is the same each time, so it differs from one of these.
for m in m5 m6; do
	on 4 -w 120000 vnode place prog replicas 1 where "machine == $m" >out
	on 4 -w 120000 vnode place prog where 'has machine' >out
	matches "$(TMPDIR=$PWD on 4 vnode restore prog prog.backup replace 2>&1)" "is now on $m" "the program stays on $m"
done

done_testing
