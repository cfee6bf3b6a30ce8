#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
# runs-in: soak
#
# A machine misses a rotation of the authority, while it runs and while it is down.

. "$(dirname "$0")/lib/machines.sh"

credentials() { echo "$g/$1/data/credentials"; }
anchor_known() { [ "$(grep -c BEGIN "$(credentials "$1")/authorities.pem")" = "$2" ]; }
rotate() { # the number of authorities afterwards
	on 1 vo rotate && follow "$1"
}
follow() {
	on 1 vo issue issuer "issuer$1" out "$(credentials 1)" &&
		on 1 vo issue node m1 out "$(credentials 1)" && wait_until 60 anchor_known 2 "$1" &&
		wait_until 90 signed_by 2 "issuer$1"
}
signed_by() { openssl x509 -noout -issuer -in "$(credentials "$1")/certificate.pem" | grep -q "$2"; }
doctor_says() { [[ $(on "$1" doctor config "$g/$1/xosd.conf") == *$2* ]]; }
recover_says() { [[ $(on 3 recover config "$g/3/xosd.conf" 2>&1 </dev/null) == *$1* ]]; }
reissue() { on 1 vo issue node m3 id "$id" out "$(credentials 3)" && wait_until 120 on 3 key put k "$1"; }

machines_up 3
id=$(on 3 -j status | jq -r .id)
# No issuer renews a certificate that the authority has signed.
reissue first >/dev/null
run_ok "two machines follow a rotation" rotate 2
run_ok "the third still serves" on 3 key put k second
run_fail_with 'cut off: m3 needs a new certificate\.' "and keeps the old authority trusted" on 1 vo retire
matches "$(on 1 vo retire force 2>&1 && echo retired)" 'will be cut off: m3.*retired' "unless the retirement is forced"
run_ok "which closes the third machine's connections" wait_until 60 doctor_says 1 'runs on m3*refuses its certificate'
run_fail "so that it cannot write" on 3 -w 3000 key put k stolen
run_ok "while the others can" wait_until 60 on 2 key put k third
run_ok "it has learnt of the retirement" wait_until 60 recover_says 'signer of this node'
run_ok "new credentials bring it back" reissue fourth

agent_stop 3 xosd KILL
wait_until 60 on 1 key put k fifth
run_ok "the authority is rotated while it is down" rotate 3
on 1 vo rotate
matches "$(on 1 user add app all out "$XOS_TMP/app" 2>&1)" 'Warning: the certificate depends on authority-3' \
	"a user certificate of the old issuer gets a warning"
run_ok "and two more times" rotate 5
agent_start 3
run_ok "it learns the new authorities and serves" wait_until 120 on 3 key put k fifth

agent_stop 3 xosd KILL
wait_until 60 on 1 key put k fifth
run_ok "the old ones are retired while it is down" rotate 6
on 1 vo retire 2>/dev/null
agent_start 3
run_ok "doctor there names the rotation" wait_until 60 doctor_says 3 'runs on m1*missed a rotation'
run_ok "and so does recover" wait_until 60 recover_says 'may be serving on m*missed a rotation'
kill -STOP "${pid[1.xosd]}" "${pid[2.xosd]}"
run_ok "hung machines do not prevent a recovery" wait_until 60 recover_says 'To confirm, add --yes'
kill -CONT "${pid[1.xosd]}" "${pid[2.xosd]}"
run_ok "new credentials bring it back again" reissue sixth

on 1 vo rotate
wait_until 60 anchor_known 3 7
agent_stop 3 xosd KILL
wait_until 60 on 1 key put k seventh
follow 7
on 1 vo retire 2>/dev/null
agent_start 3
run_ok "doctor names a rotation whose end it has missed" wait_until 60 doctor_says 3 'runs on m1*missed a rotation'
reissue seventh >/dev/null

for m in 1 2; do agent_stop $m xosd KILL; done
rm -rf "${g:?}/2"
machine_init 2
wait_until 60 on 2 node show
run_ok "another grid at a lost address does not prevent a recovery" wait_until 60 recover_says 'To confirm, add --yes'
done_testing
