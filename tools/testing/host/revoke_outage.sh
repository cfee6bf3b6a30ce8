#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 600
#
# A user who was deleted without a quorum stays deleted after a backup, a salvage and a recovery.
# A restore revokes no member of the grid, and admits no user that its backup lacks.

. "$(dirname "$0")/lib/machines.sh"

delete_alone() { # user
	matches "$(on 2 user del "$1" 2>&1)" "revocation is in force.*repeat 'xosctl user del $1'" \
		"$1 is deleted without a quorum"
}
each() { for m in "${@:2}"; do "$1" "$m"; done; } # command, machines
users_of() { on "$1" -j user show | jq -r '[.[].user] | join(" ")'; }
reads() { # machine, user
	redis-cli -h "$(address "$1")" -p 6380 --tls --cacert "$2/authorities.pem" --cert "$2/certificate.pem" \
		--key "$2/key.pem" get k 2>&1 | grep -x '[0-9]'
}
init_from() { # machine, backup
	machine_files "$1"
	cp -a "$g/1/.xos" "$g/$1"
	on "$1" init machine "m$1" listen "$(address "$1")" config "$g/$1/xosd.conf" from "$2" replicas 1 >out 2>&1 ||
		bail "$(cat out)"
}
restore_waits() { on 4 status | grep 'cannot restore the keys'; }

machines_up 3
cd "$XOS_TMP" || bail "no directory"
wait_until 90 on 2 key put k 1
on 2 config set redis.tls-listen self redis.tls-port 6380 >out
for name in kept first second third; do
	on 2 user add $name read k >out 2>&1 || bail "cannot add $name: $(cat out)"
done

each agent_stop 1 3
delete_alone first
each agent_start 1 3
run_ok "a backup is made when the quorum returns" wait_until 90 on 2 backup keys.backup
wait_until 60 machines_serve 2 3
on 2 user add later read k >out 2>&1 || bail "cannot add later: $(cat out)"
run_ok "a new certificate works at once" reads 3 later

each agent_stop 1 3
delete_alone second
on 2 vo revoke m3 >out 2>&1
agent_stop 2
run_ok "the last machine is salvaged" on 2 salvage rest.backup "$g/2/data" partial

# The other two machines know neither of these revocations.
each agent_start 1 3
wait_until 90 on 3 key put k 2
matches "$(on 1 -w 60000 restore rest.backup replace 2>&1)" 'revokes m3, which is a member' \
	"a restore names the member that the backup revokes"
is "$(users_of 1)" "kept later third" "it revokes the user"
run_ok "and the member keeps serving" wait_until 30 on 3 key put k 3
each agent_stop 1 3

agent_start 2
wait_until 60 on 2 user show third
delete_alone third
agent_stop 2
run_ok "m3 recovers with a directory that revokes it" \
	on 3 -y -w 60000 recover from "$g/2/data" config "$g/3/xosd.conf"
agent_start 3
run_ok "and serves" wait_until 90 reads 3 kept
run_fail "but not the user that only m2 has deleted" reads 3 third
agent_stop 3

# A directory in place of the file delays the restore.
init_from 4 keys.backup
pending=$g/4/data/pending-restore/keys
mv "$pending" pending && ln -s "$PWD" "$pending"
agent_start 4
wait_until 90 restore_waits
run_fail_with 'not finished restoring' "a user that is not restored yet cannot be deleted" on 4 user del kept
run_fail_with 'incomplete: m4 has not finished restoring' "a backup says that it is incomplete" on 4 backup early.backup
run_fail_with 'not finished restoring' "and a strict one fails" on 4 backup early.backup strict
mv -T pending "$pending"
run_ok "the backup is restored" wait_until 120 reads 4 kept
is "$(users_of 4)" "kept second third" "it has the first revocation"
run_fail "a user that it lacks is refused" reads 4 later

init_from 5 rest.backup
agent_start 5
wait_until 120 reads 5 kept
is "$(users_of 5)" "kept later third" "the salvaged file has two revocations"

echo damaged >"$g/2/data/credentials/trust-records"
matches "$(on 2 salvage again.backup "$g/2/data" partial 2>&1)" 'trust-records is damaged; after the restore, repeat.*items' \
	"damaged trust records are reported, and the keys are saved"
done_testing
