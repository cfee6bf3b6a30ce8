#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# runs-in: soak
#
# The authority leaves the grid and is rotated there, so scheduled backups keep a retired copy.

. "$(dirname "$0")/lib/machines.sh"

credentials=$g/1/data/credentials
vo() { on 9 vo "$@" dir "$XOS_TMP/vo"; }
shows() { on "$1" user show "$2" | grep -c "$3" >/dev/null; } # machine, user, pattern
found() { # machine, options of init
	machine_files "$1"
	on "$1" init from "$XOS_TMP/backup" identity "$XOS_TMP/key" machine "m$1" listen "$(address "$1")" \
		config "$g/$1/xosd.conf" "${@:2}"
}
accepts() { openssl verify -CAfile "$g/$1/data/credentials/authorities.pem" \
	-untrusted "$XOS_TMP/old/certificate.pem" "$XOS_TMP/old/certificate.pem"; }

age-keygen -o "$XOS_TMP/key" 2>/dev/null || bail "age is not installed"
grid_built
machine_init 1 replicas 1
wait_until 90 on 1 user add old all out "$XOS_TMP/old" >/dev/null
on 1 backup schedule dir "$XOS_TMP/sets" encrypt "$(age-keygen -y "$XOS_TMP/key")" >/dev/null

# The state of a rotation that was killed after it had replaced the key.
cp -a "$g/1/.xos/vo" "$XOS_TMP/vo"
cp -a "$g/1/.xos/vo" "$XOS_TMP/cut"
on 9 vo rotate dir "$XOS_TMP/cut" 2>/dev/null
cp "$XOS_TMP/cut/"{authority.key,successor.pem} "$g/1/.xos/vo"
cp "$XOS_TMP/cut/authority.pem" "$g/1/.xos/vo/authority.next"
on 1 backup "$XOS_TMP/backup" encrypt "$(age-keygen -y "$XOS_TMP/key")" >/dev/null
run_ok "a backup after an interrupted rotation founds a grid" found 5
rm -r "$g/1/.xos/vo" "$XOS_TMP/backup"

vo rotate
vo issue issuer second-issuer out "$credentials"
vo renew credentials "$credentials" >/dev/null
cp -a "$XOS_TMP/vo" "$XOS_TMP/between"
vo retire
cp "$XOS_TMP/vo/"{authorities,revoked}.pem "$credentials"
run_ok "the grid learns of the retirement" wait_until 60 shows 1 old 'retired authority'
wait_until 60 on 1 user add recent all out "$XOS_TMP/recent" &>/dev/null
on 1 backup "$XOS_TMP/backup" encrypt "$(age-keygen -y "$XOS_TMP/key")" >/dev/null

matches "$(on 1 backup verify "$XOS_TMP/backup" identity "$XOS_TMP/key" 2>&1)" 'has a retired' "a check of the backup warns"
run_fail_with 'retired the authority that the backup contains' "no grid is founded on the backup's copy" found 2
run_ok "'partial' makes a new authority" found 2 partial
run_fail "which refuses the old certificates" accepts 2
agent_start 2
run_ok "as user show says" wait_until 120 shows 2 recent 'this grid does not have'
run_ok "the current directory is accepted" found 3 dir "$XOS_TMP/vo"
run_ok "and so is a copy from before the retirement" found 4 dir "$XOS_TMP/between"
matches "$(on 4 vo show dir "$XOS_TMP/between" | grep authority-1)" 'revoked$' "which learns of it"

# The directory no longer has any authority that the backup knows.
for _ in {1..9}; do vo rotate && vo retire; done &>/dev/null
run_ok "the current directory is accepted after many rotations" found 6 dir "$XOS_TMP/vo"
run_fail "and refuses the old certificates" accepts 6
agent_start 6
run_ok "the grid restores the backup" wait_until 120 shows 6 old 'retired authority'
done_testing
