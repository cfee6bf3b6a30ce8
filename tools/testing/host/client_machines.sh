#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Machines with "client = yes" are no members, but vo revoke, vo retire and recover find them.

. "$(dirname "$0")/lib/machines.sh"

credentials() { echo "$g/$1/data/credentials"; }
client_join() { # machine
	join_line=$(on 1 -j invite config "$g/1/xosd.conf" | jq -r .join)
	machine_config=$'[grid]\nclient = yes\n' machine_join "$1"
}
identity() { grep -oE '[0-9a-f]{32}' "$g/$1/data/identity" || echo none; }
registered() { grep -qa "$(identity "$1")" "$g/1/data/desired-state"; }
recorded() { od -An -v -tx1 "$(credentials 1)/trust-records" | tr -d ' \n' | grep -c "01$(identity "$1")" >/dev/null; }
doubts_itself() { on 2 status 2>&1 | grep -c 'm. .*is down.*network there and here$' >/dev/null; }
retire() { on 1 vo retire 2>"$XOS_TMP/retired"; }
revoked_users() {
	on 1 -j user show | jq_true "map(select(any(.credentials[]; .[\"authority-retired\"])).user) | join(\",\") == \"$1\""
}

grid_built
machine_init 1 replicas 1
wait_until 90 on 1 key put k v
for m in 2 3; do client_join $m; done
for m in 2 3; do run_ok "m$m registers in the desired state" wait_until 60 registered $m; done

agent_stop 3 xosd KILL
old=$(identity 3)
rm -rf "${g:?}/3"
client_join 3
wait_until 60 registered 3
run_fail_with "several.*$old at $(address 3)" "a name that was used twice is refused" on 1 vo revoke m3
on 1 vo revoke "$old" 2>/dev/null
agent_stop 3 xosd KILL
matches "$(on 1 vo revoke m3 2>&1 && echo finished)" 'join lines.*finished' "one that is down is revoked by name"
run_ok "which the grid records" recorded 3

# No issuer renews a certificate that the authority has signed.
on 1 vo renew credentials "$(credentials 2)" >/dev/null
on 1 user add early all out "$XOS_TMP/early" >/dev/null
on 1 user add renewed all out "$XOS_TMP/renewed" >/dev/null
matches "$(time_shifted +4000d xosctl -r "$g/1/run" user show early)" 'UTC .expired.$' \
	"user show marks a certificate that has expired"
on 1 vo issue admin boss out "$XOS_TMP/boss"
on 1 vo rotate
matches "$(on 1 vo renew credentials "$(credentials 1)" 2>&1)" 'keeps its key' "an issuer that follows gets a warning"
on 1 vo issue issuer spare out "$XOS_TMP/spare"
run_fail_with "cut off: m2 .client machine $(identity 2). needs" "one that lags prevents a retirement" on 1 vo retire
on 1 vo renew credentials "$(credentials 2)" >/dev/null
run_ok "a user follows" wait_until 30 user_follows renewed
run_ok "until it has followed" wait_until 30 retire
matches "$(<"$XOS_TMP/retired")" 'stop working: user early; admin boss\..*stays valid: m1-issuer\.' \
	"the command names the certificates that end, and the old key that does not"
run_ok "user show reports them" wait_until 30 revoked_users early,renewed
matches "$(on 1 vo show | grep boss)" 'revoked$' "and so does vo show"
run_ok "the machine still serves" wait_until 60 on 2 key put k w

join_line=$(on 1 -j invite config "$g/1/xosd.conf" | jq -r .join)
machine_join 4
wait_until 120 machines_serve 4 2 || bail "the grid does not serve"
for m in 4 1; do agent_stop $m xosd KILL; done
run_ok "without any member, it does not advise to remove one" wait_until 120 doubts_itself
agent_stop 2
cp -a "$g/1/data" "$XOS_TMP/original"
matches "$(on 1 -y -w 60000 recover from "$g/4/data" config "$g/1/xosd.conf" 2>&1)" \
	'will be revoked: (m4 m2|m2 m4).What.*is recovered' "recover lists it"
run_ok "and revokes it" recorded 2
run_ok "like the member" recorded 4

agent_start 1
wait_until 60 on 1 backup "$XOS_TMP/backup" &>/dev/null
agent_stop 1
rm -r "$g/1/data"
mv "$XOS_TMP/original" "$g/1/data"
for m in 1 4; do agent_start $m; done
wait_until 120 machines_serve 1 2 || bail "the original grid does not serve"
matches "$(on 1 -y -w 60000 restore "$XOS_TMP/backup" replace 2>&1)" "revokes $(identity 2), which .* stays one" \
	"a backup of the recovered grid is restored into the original one"
run_fail "and does not revoke it there" recorded 2
done_testing
