#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# runs-in: soak
#
# The authority is used while xosd is stopped, and while the grid has no quorum.

. "$(dirname "$0")/lib/machines.sh"

credentials=$g/1/data/credentials
vo() { on 1 -w 2000 vo "$@"; }
admitted() {
	[ "$(redis-cli -h "$(address 2)" -p 6380 --tls --insecure --cert "$XOS_TMP/$1/certificate.pem" \
		--key "$XOS_TMP/$1/key.pem" ping 2>&1)" = PONG ]
}
refused() { admitted other && ! admitted "$1"; }

machines_up 3
wait_until 60 on 1 config set redis.tls-listen self redis.tls-port 6380 >/dev/null
on 1 user add app all out "$XOS_TMP/app" >/dev/null
for name in boss other; do vo issue admin $name out "$XOS_TMP/$name"; done

agent_stop 1
vo revoke boss 2>/dev/null
agent_start 1
wait_until 120 machines_serve 1 3 || bail "the grid does not serve again"
run_ok "a revocation without xosd has not reached the grid" wait_until 60 admitted boss
matches "$(on 1 doctor)" 'warning.*has revoked boss, which the grid still accepts' "doctor reports that"
run_ok "the command is repeated" on 1 vo revoke boss
run_ok "and delivers it" wait_until 60 refused boss
run_ok "which ends the report" doctor_omits 1 boss

for m in 2 3; do agent_stop $m xosd KILL; done
matches "$(vo rotate 2>&1; echo "status $?")" '^Warning: cannot store the new authority[^:]*status 0$' \
	"a rotation without a quorum succeeds with a warning"
vo issue issuer second-issuer out "$credentials" 2>/dev/null
vo renew credentials "$credentials" &>/dev/null
run_fail_with 'members cannot be checked' "a retirement is refused" on 1 vo retire
for m in 2 3; do agent_start $m; done
run_ok "the others return" wait_until 120 machines_serve 1 3
wait_until 60 on 1 key put k v
on 1 vo renew credentials "$credentials" >/dev/null
run_ok "and after the next command, users get the new authority" wait_until 60 user_follows app

agent_stop 1
vo rotate 2>/dev/null
run_fail_with 'this node still depends' "force does not cut off a stopped local node" vo retire force
agent_start 1
wait_until 120 machines_serve 1 3 || bail "the grid does not serve again"
wait_until 60 on 1 vo revoke other 2>/dev/null
on 1 user add late all out "$XOS_TMP/late" &>"$XOS_TMP/out"
is "$(grep -c 'off the grid' "$XOS_TMP/out") $(grep -c BEGIN "$XOS_TMP/late/authorities.pem")" "0 3" \
	"a revocation that delivers a rotation stores it for users"
done_testing
