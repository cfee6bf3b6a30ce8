#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# runs-in: soak
#
# A rotation does not reach the scheduled backups. doctor reports that until it is repaired.

. "$(dirname "$0")/lib/machines.sh"

vo=$g/1/.xos/vo
reports() { on "$1" doctor | grep -c 'from before the last rotation' >/dev/null; }
silent() { doctor_omits "$1" 'scheduled backups'; }
state() { cksum <"$g/1/data/desired-state"; }
state_changed() { [ "$(state)" != "$before" ]; }
# Without this file the command skips its last step, as one that is killed there does.
unsealed() {
	local status=0
	mv "$vo/backup-keys" "$XOS_TMP"
	on 1 vo "$@" || status=$?
	mv "$XOS_TMP/backup-keys" "$vo"
	return $status
}

age-keygen -o "$XOS_TMP/key" 2>/dev/null || bail "age is not installed"
grid_built
machine_init 1 replicas 1
machine_join 2
wait_until 120 machines_serve 2 2 || bail "the grid does not serve"
wait_until 60 on 2 backup schedule dir "$XOS_TMP/sets" encrypt "$(age-keygen -y "$XOS_TMP/key")" &>/dev/null
matches "$(on 1 doctor)" 'backups lack the certificate authority' "a schedule from another machine is reported"
on 1 backup schedule authority >/dev/null

on 1 vo rotate
run_ok "a complete rotation is not reported" wait_until 30 silent 1
unsealed rotate
run_ok "one that misses the backups is, on any member" wait_until 30 reports 2
on 1 backup schedule authority >/dev/null
run_ok "until the authority is stored again" wait_until 30 silent 2

for m in 1 2; do on 1 vo renew credentials "$g/$m/data/credentials" &>/dev/null; done
wait_until 120 unsealed retire 2>/dev/null
run_ok "a retirement misses them too" wait_until 30 reports 1
run_fail_with 'no other authority' "its repetition has nothing to retire" on 1 vo retire
run_ok "but stores the authority" wait_until 30 silent 1

cp -a "$vo" "$XOS_TMP/stale"
before=$(state)
on 1 vo issue client late out "$XOS_TMP/late"
wait_until 30 state_changed
before=$(state)
run_fail "a command is refused for an older copy" on 1 vo retire dir "$XOS_TMP/stale"
is "$(state)" "$before" "which does not replace the stored one"
done_testing
