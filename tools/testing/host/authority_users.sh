#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# runs-in: soak
#
# A retirement names each user that it affects, also one with a certificate from an earlier rotation.

. "$(dirname "$0")/lib/machines.sh"

users=(u{1..8})
rotate() {
	on 1 vo rotate
	on 1 vo issue issuer "$1-issuer" out "$g/1/data/credentials"
	on 1 vo renew credentials "$g/1/data/credentials" >/dev/null
}
retire() { on 1 vo retire 2>"$XOS_TMP/retired"; }
named() { grep -o 'user u[0-9]' "$XOS_TMP/retired" | cut -c6- | sort | xargs; }

grid_built
machine_init 1 replicas 1
wait_until 90 on 1 key put k v
for user in "${users[@]}"; do on 1 user add "$user" all out "$XOS_TMP/$user" >/dev/null; done

rotate second
for user in "${users[@]:1}"; do wait_until 30 user_follows "$user"; done
wait_until 60 retire
is "$(named)" u1 "the first retirement names the user that was not renewed"

rotate third
wait_until 30 user_follows u2
wait_until 60 retire
is "$(named)" "${users[*]:2}" "the second names all that still had a valid certificate"

# Each write locks the directory, so the command must hold another lock.
exec {lock}<"$g/1/.xos/vo/seed.key"
flock "$lock"
on 1 vo rotate 2>"$XOS_TMP/waits" {lock}<&- &
run_ok "a signing command locks a file" wait_until 30 grep -q 'Waiting for another' "$XOS_TMP/waits"
flock -u "$lock"
wait $!
done_testing
