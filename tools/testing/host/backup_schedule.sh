#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Scheduled backups, and the desired state in a backup.

. "$(dirname "$0")/lib/machines.sh"

dir="$XOS_TMP/my backups"
names() { find "$dir/$1" -mindepth 1 -maxdepth 1 -printf '%f\n' | sort | xargs; }
tick() { for i in "$@"; do on "$i" backup run due || return 1; done; }
schedule() { on "$1" -j backup schedule show | jq -r "$2"; }
chosen() { [ "$(schedule "$1" '.machines | join(" ")')" = "$2" ]; }
reports() { on "$1" -j status | jq -r '.problems[]? | select(.name == "backup") | .text' | grep -E "$2"; }
recovered() { ! reports "$1" .; }

machines_up 3
wait_until 60 on 1 key put greeting hello
run_ok "without a schedule the timer has nothing to do" tick 1
run_fail_with 'with its unit' "an interval needs a unit" on 1 backup schedule every 6
run_fail_with 'at least 1' "retention cannot delete everything" on 1 backup schedule keep 0
run_fail_with 'absolute' "the directory must be absolute" on 1 backup schedule dir backups
run_fail_with 'no machine matches' "the query must match" on 1 backup schedule where rack == none
run_ok "any machine sets the schedule" on 3 backup schedule every 300d dir "$dir/"
on 2 backup schedule keep 2 >/dev/null 2>&1
is "$(schedule 1 '"\(.keep) \(.dir)"')" "2 $dir" "a change keeps the other options"
for i in 1 2 3; do wait_until 60 chosen $i 'm1 m2'; done
wait_until 60 tick 1
is "$(schedule 3 '[.results[] | select(.chosen) | "\(.machine) \(has("time"))"] | join(" ")')" "m1 true m2 false" \
	"a chosen machine is listed before it has made a backup"
run_ok "the timers run" wait_until 60 tick 1 2 3
is "$(names .)" "m1 m2" "two machines have made a backup"
prints_nothing "and no further one is due" tick 1 2 3

mkdir "$dir"/m1/{20200101T000000Z,20990101T000000Z,20990102T000000Z,notes}
newest=$(on 1 -j backup run now | jq -r .path)
is "$(names m1)" "${newest##*/} 20990102T000000Z notes" "retention spares the new backup and foreign files"

mv "$dir/m2" "$dir/moved" && touch "$dir/m2"
run_fail_with 'Not a directory' "a backup that cannot be written fails" on 2 backup run now
run_ok "other machines report it" wait_until 60 reports 3 'on m2 failed.*Not a directory'
rm "$dir/m2"
on 2 backup run now >/dev/null
run_ok "until it succeeds" wait_until 60 recovered 3

agent_stop 1 xosd KILL
wait_until 120 chosen 3 'm2 m3'
wait_until 60 tick 3
run_ok "another machine takes over from a lost one" test -s "$dir"/m3/2*/keys
agent_stop 2 xosd KILL
before=$(names m3)
run_fail_with 'incomplete: keys' "without a majority a backup fails" on 3 backup run now
is "$(names m3)" "$before" "and deletes nothing"
agent_stop 3

machine_init 4 replicas 1
run_ok "a new grid restores a scheduled backup" wait_until 90 on 4 restore "$newest/keys" replace
is "$(on 4 key get greeting) $(schedule 4 '"\(.keep) \(.results | length)"')" "hello 2 0" \
	"with the desired state, but not the old machines' results"

# A copy from the future stands for a store that has lost updates.
agent_stop 4
machine_init 5 replicas 1
wait_until 60 on 5 key put probe 1
agent_stop 5
cp "$g/3/data/desired-state" "$g/5/data/"
agent_start 5
wait_until 60 on 5 backup schedule keep 9
is "$(counter 5 desired_restored) $(schedule 5 .dir)" "1 $dir" "a node writes its later copy back to the store"

agent_stop 5
cd "$XOS_TMP" || exit
# Its directory has no xosctl.
mkdir bin && cp "$XOS_BIN"/{xosd,xos-worker} bin
XOS_BACKUP_CHECK_SECONDS=1 PATH=$PWD/bin:/usr/bin:/bin agent_start 5
age-keygen -o key 2>/dev/null
mkdir remote
wait_until 60 on 5 backup schedule copies 1 dir "$PWD/own" encrypt "$(age-keygen -y key)" upload "cp -r \"\$1\" $PWD/remote" >/dev/null 2>&1
uploaded() { [ "$(schedule 5 '.results[] | select(.machine == "m5") | has("uploaded")')" = true ]; }
run_ok "the worker makes and uploads a backup that is due" wait_until 60 uploaded
holds "which is whole" on 5 backup verify remote/2* identity key
holds "and logged" wait_until 60 grep 'own/m5/2.* is written and verified' "$g/5/xosd.log"
prints_nothing "a command from cron finds nothing left to do" tick 5

# This upload lasts until it is cancelled.
backup_is() { on 5 -j operation | jq_true "map(select(.command == \"backup\")) | .[-1].state == \"$1\""; }
wait_until 60 on 5 backup schedule dir "$PWD/slow" upload "exec flock -F $PWD/uploading sleep 999" >/dev/null 2>&1
wait_until 60 eval '! flock -n uploading true' || bail "no upload"
holds "a long backup is an operation" wait_until 60 backup_is running
matches "$(on 5 status)" 'operation [0-9]+ .* xosd on m5: backup +running' "which status shows"
echo 'settings: {grid.rebuild-seconds: 333}' >grid.yaml
holds "and which delays no other" on 5 apply grid.yaml
on 5 operation cancel "$(on 5 -j operation | jq '.[] | select(.state == "running").id')" >out
holds "it can be cancelled" wait_until 60 backup_is cancelled
holds "which stops its upload" wait_until 60 flock -n uploading true

done_testing
