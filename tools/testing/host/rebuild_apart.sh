#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# A grid is rebuilt with "init from" at an address of its predecessor, of which a machine still runs.

. "$(dirname "$0")/lib/machines.sh"

reports() { on "$1" -j status | jq -r '.problems[]? | select(.name == "second_grid") | .text' | grep -E "$2"; }
revocations() { grep -c 'revocations in force' "$g/$1/xosd.log"; }
accepted() { # user
	redis-cli -h "$(address 3)" -p 6380 --tls --cacert "$1/authorities.pem" --cert "$1/certificate.pem" \
		--key "$1/key.pem" get k 2>&1 | grep -x new
}

grid_built
cd "$XOS_TMP" || bail "no directory"
machine_init 1 replicas 1
machine_join 2
fill() {
	wait_until 90 machines_serve 1 2 && on 1 key put k old && on 1 user add kept all && on 1 user add gone all &&
		on 1 config set redis.tls-listen self redis.tls-port 6380 && on 1 backup saved
}
fill >out 2>&1 || bail "cannot fill the grid: $(tail -n 3 out)"
agent_stop 1 xosd KILL
rm -r "$g/1/data" "$g/1/run"

authority=$g/1/.xos/vo
HOME=$g/1 run_fail_with 'xosd --check-config failed' "a rebuild fails if xosd cannot run" \
	strace -f -o trace -P "$(realpath "$XOS_BIN/xosd")" -e inject=execve:error=EACCES \
	xosctl init machine m1 listen "$(address 1)" config "$g/1/xosd.conf" from saved dir "$authority"
run_ok "and leaves the authority to the old grid" test -s "$authority/authority.pem" -a ! -e "$authority/rebuild-id"

machine_init 1 from saved dir "$authority" 2>out
matches "$(<out)" 'Warning: the authority in .* only the rebuilt grid accepts' "one that succeeds says that it has changed the authority"
on 1 init resume config "$g/1/xosd.conf" >out 2>&1 || bail "no restore: $(cat out)"
run_ok "the old machine is told that the grid was rebuilt" wait_until 90 reports 2 'node m1 .* its grid was rebuilt'
run_ok "and the new grid which machine is old" wait_until 90 reports 1 'node m2 .* is from before this grid'
machine_join 3
run_ok "a new machine joins" wait_until 90 machines_serve 1 2
run_ok "the new grid serves" wait_until 90 on 3 key put k new
run_ok "a certificate of the old grid's user" wait_until 60 accepted kept

on 1 user del gone >out 2>&1 || bail "user del has failed: $(cat out)"
wait_until 60 revocations 3 >/dev/null
refusals=$(grep -c 'rebuilt from a backup' "$g/2/xosd.log")
agent_stop 2
agent_start 2
wait_until 90 reports 2 'its grid was rebuilt' >/dev/null
is "$(revocations 2) $((refusals > 0))" '0 1' "a revocation does not reach the old machine"

HOME=$g/2 run_fail_with 'are of different grids' "which cannot join with its old data" \
	bash -c "$join_line machine m2 listen $(address 2) config $g/2/xosd.conf"
on 1 vo issue node m4 out m4 >issued
run_ok "the authority issues credentials for the new grid" cmp m4/rebuild-id "$g/3/data/credentials/rebuild-id"
done_testing
