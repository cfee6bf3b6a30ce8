#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
#
# A grid loses its first machine, that machine's name and the authority, and carries on.

. "$(dirname "$0")/lib/machines.sh"

file() { echo "$g/$1/data/credentials/$2"; }
id_of() { on "$1" -j status | jq -r .id; }
holds_key() { cmp "$(file "$1" issuer.pem)" "$(file 2 issuer.pem)"; }
# shellcheck disable=SC2317 # called through wait_until
reports() { on "$1" status | grep -q "$2"; }
recovered() { on "$1" status && ! on "$1" status | grep "$2"; }
invite() { join_line=$(on "$1" invite | grep '^xosctl join'); }
try_join() {
	rm -rf "${g:?}/9"
	machine_files 9
	bash -c "$join_line machine m9 listen $(address 9) config $g/9/xosd.conf"
}
line_is_revoked() { [[ $(try_join 2>&1) == *'token is revoked'* ]]; }
valid_for() { openssl x509 -noout -checkend $(($2 * 86400)) -in "$(file "$1" certificate.pem)"; }
signed_by() { openssl x509 -noout -issuer -in "$(file "$1" certificate.pem)" | grep -q "$2"; }

machines_up 3
cd "$XOS_TMP" || bail "no directory"
run_ok "the first three machines hold the issuer key" wait_until 60 holds_key 3
run_ok "and one root for browsers" cmp "$(file 1 browser-issuer.pem)" "$(file 3 browser-issuer.pem)"
run_fail_with 'depend on that issuer' "the grid's issuer cannot be revoked by mistake" on 1 vo revoke m1-issuer
run_fail_with 'this machine' "nor the local node" on 2 vo revoke m2

agent_stop 1 xosd KILL
mv "$g/1/.xos/vo" authority
sed -i 's/^join = .*/join = m1.invalid/' "$g"/[23]/xosd.conf
agent_stop 2
agent_start 2
run_ok "a member restarts although its seed has no address" wait_until 120 on 2 key put greeting hello
run_ok "too few issuers are reported" wait_until 90 reports 3 'issuer key is on 2 running machines instead of 3'
run_ok "the machine is removed" wait_until 90 on 3 node remove m1
run_ok "and revoked by name, without the authority" on 3 vo revoke m1
join_line=${join_line/$(address 1)/$(address 2)}
run_ok "which ends the line that it knew" wait_until 30 line_is_revoked

holds "a survivor invites" invite 2
machine_join 4
run_ok "the replacement serves" wait_until 180 on 4 key get greeting
run_ok "and gets the key" wait_until 90 holds_key 4
run_ok "which ends the problem" wait_until 90 recovered 3 'issuer key'
machine_join 5
run_ok "a further machine joins" wait_until 180 machines_serve 5 4
is "$(on 5 -j issuer show | jq -r '[.holders[] | "\(.machine) \(.state)"] | sort | join(", ")')" \
	'- revoked, m2 up, m3 up, m4 up' "and gets no key"
run_ok "but adds users" wait_until 60 on 5 user add app all
erased=$(id_of 5)
on 4 node retire m5 wait 120 >/dev/null 2>&1 || bail "cannot retire m5"
agent_stop 5
rm -rf "${g:?}/5"
machine_join 5
wait_until 180 machines_serve 5 4 || bail "the reinstalled machine does not serve"
run_fail_with 'this machine' "the retirement has left one valid node with that name" on 5 vo revoke m5
run_ok "an identity is accepted in upper case" on 4 vo revoke "${erased^^}"
holds "and invites" invite 5
run_ok "with a line that works" wait_until 30 try_join
on 5 invite revoke >/dev/null
run_ok "until it revokes it" wait_until 30 line_is_revoked
join_line=$(on 2 invite dir authority | grep '^xosctl join')
run_ok "an old backup of the authority invites too" try_join
agent_start 1
run_ok "the revoked machine cannot return" wait_until 90 grep -q 'is revoked (node m1)' "$g"/[23]/xosd.log
agent_stop 1

run_ok "the authority is rotated" on 2 vo rotate dir authority
run_fail_with 'still depends' "but not retired too early" on 2 vo retire dir authority
on 2 vo issue node m2 out "$(file 2 '')" dir authority
run_fail_with 'm5 needs a new certificate' "nor before the other machines have followed" on 2 vo retire dir authority
on 2 vo issue issuer second out "$(file 2 '')" dir authority
for i in 3 4; do run_ok "a new issuer on one holder reaches m$i" wait_until 90 holds_key $i; done
run_ok "a user is renewed" on 4 user renew app
run_ok "and OpenSSL accepts the chain" \
	openssl verify -CAfile app/authorities.pem -untrusted app/certificate.pem app/certificate.pem

for i in 2 3 4 5; do agent_stop $i; done
sed -i 's/^join = .*/join = m1.invalid/' "$g"/[45]/xosd.conf
. "$top/tools/testing/host/lib/clock.sh"
day 370
for i in 3 4 5; do PATH=$XOS_BIN:$PATH agent_start $i; done
for i in 3 4 5; do
	run_ok "a year later, the expired certificate of m$i is renewed" wait_until 120 valid_for $i 600
done
run_ok "by the new issuer" signed_by 5 second
PATH=$XOS_BIN:$PATH
matches "$(on 3 vo retire dir authority 2>&1; echo "status $?")" 'Warning: .*m2 does not respond.*status 0$' \
	"a script retires the authority while a machine is down, with a warning"

done_testing
