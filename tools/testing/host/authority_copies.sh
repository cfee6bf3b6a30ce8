#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The authority's directory is used by two commands at once, and a copy of it on another machine.

. "$(dirname "$0")/lib/machines.sh"

credentials() { echo "$g/$1/data/credentials"; }
knows() { [ "$(grep -c BEGIN "$(credentials "$1")/authorities.pem")" = "$2" ]; }
admitted() { # machine, credentials
	[ "$(redis-cli -h "$(address "$1")" -p 6380 --tls --insecure --cert "$XOS_TMP/$2/certificate.pem" \
		--key "$XOS_TMP/$2/key.pem" ping 2>&1)" = PONG ]
}
refused() { admitted "$1" own && ! admitted "$@"; }
retire() { on 1 vo retire 2>"$XOS_TMP/retired"; }
no_problem() { on "$1" status >"$XOS_TMP/status" && ! grep -q successor "$XOS_TMP/status"; }

grid_built
machine_init 1 replicas 1
machine_join 2
wait_until 120 machines_serve 2 2 || bail "the grid does not serve"
wait_until 60 on 1 config set redis.tls-listen self redis.tls-port 6380 >/dev/null

for name in a b c; do
	on 1 vo issue client $name out "$XOS_TMP/$name" 2>/dev/null &
	pid[$name]=$!
done
for name in a b c; do wait "${pid[$name]}"; done
is "$(on 1 vo show | grep -c '^client')" 3 "concurrent commands lose no record"
on 2 vo revoke "$(on 1 -j vo show | jq -r '.members[] | select(.name == "a").id')" >/dev/null
matches "$(on 1 vo show | grep '^client *a ')" 'revoked$' "vo show knows a revocation by another member"
run_fail_with revoked "and vo renew obeys it" on 1 vo renew credentials "$XOS_TMP/a"

cp -a "$g/1/.xos/vo" "$XOS_TMP/copy"
cp -a "$g/1/.xos/vo" "$XOS_TMP/first"
on 2 vo rotate dir "$XOS_TMP/copy"
on 2 vo issue admin other out "$XOS_TMP/other" dir "$XOS_TMP/copy"
wait_until 60 knows 1 2
run_ok "an authority from a copy is trusted" wait_until 60 admitted 1 other
matches "$(on 1 vo rotate 2>&1)" 'also trusts authority-2' "a rotation reports it"
matches "$(on 1 doctor)" 'note.*older than authority-3' "doctor notes the unfinished rotation"
wait_until 60 knows 2 3
on 2 vo rotate dir "$XOS_TMP/copy" 2>/dev/null
wait_until 60 knows 1 4
run_fail_with 'knows authority-4.*start again' "a newer one prevents even a forced retirement" on 1 vo retire force
agent_stop 2
on 1 vo rotate 2>/dev/null
on 1 vo issue issuer second-issuer out "$(credentials 1)"
run_ok "new credentials keep the grid's authorities" knows 1 5
on 1 vo renew credentials "$(credentials 1)" >/dev/null
on 1 vo issue admin own out "$XOS_TMP/own"
# Two of the authorities have the same predecessor.
cp "$XOS_TMP/first/"{authorities,revoked}.pem "$(credentials 2)"
agent_start 2
run_ok "a machine that has missed them all catches up" wait_until 60 knows 2 5
kill -STOP "${pid[1.xosd]}"
run_fail_with 'stopped or hung' "a member with a hung xosd does not retire" on 1 -w 500 vo retire
agent_stop 1 xosd KILL
run_fail_with 'stopped or hung' "nor one without xosd" on 1 vo retire
other() { on 1 vo "$@" dir "$XOS_TMP/unrelated" passphrase-fd 3 3<<<'long passphrase'; }
other init unrelated && other rotate 2>/dev/null
run_ok "the authority of another grid does" other retire
matches "$(on 1 vo retire force 2>&1)" 'No machine was checked.*does not know yet' "a forced retirement warns"
matches "$(on 1 vo token node out "$XOS_TMP/token" 2>&1)" 'is then cut off' "as does a command that can pass it on"
agent_start 1
wait_until 120 machines_serve 1 2 || bail "the grid does not serve again"
matches "$(on 1 doctor)" 'warning.*still trusts an authority.*repeat' "and doctor"
run_ok "it is completed by a repetition" wait_until 120 retire
run_ok "after which doctor does not report it" doctor_omits 1 'still trust'
matches "$(<"$XOS_TMP/retired")" 'retired too: authority-2.*authority-4' "with both of the copy"
for m in 1 2; do
	run_ok "m$m refuses their certificates" wait_until 60 refused $m other
	run_ok "and waits for no successor" wait_until 60 no_problem $m
done

for command in rotate "token node" "issue client d out $XOS_TMP/d" "renew credentials $XOS_TMP/b"; do
	# shellcheck disable=SC2086
	run_fail_with 'old copy' "vo ${command%% *} refuses a retired copy" on 1 vo $command dir "$XOS_TMP/first"
done
run_fail_with 'old copy' "and so does invite" on 1 invite dir "$XOS_TMP/first" config "$g/1/xosd.conf"
run_fail_with 'old copy' "as does a machine without xosd, for a node's credentials" \
	on 9 vo issue issuer third-issuer out "$(credentials 2)" dir "$XOS_TMP/first"

wait_until 60 on 1 vo revoke b 2>/dev/null
wait_until 60 on 1 backup "$XOS_TMP/backup" &>/dev/null
machine_files 3
run_fail_with 'had retired the authority' "no grid is founded on it" \
	on 3 init from "$XOS_TMP/backup" dir "$XOS_TMP/first" listen "$(address 3)" config "$g/3/xosd.conf"
done_testing
