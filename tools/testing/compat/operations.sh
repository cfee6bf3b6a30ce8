#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.4.0
# quick: last
#
# During the upgrade a grid file waits for the last machine, but scheduled backups do not.

. "$(dirname "$0")/lib/machines.sh"

file='settings: {grid.rebuild-seconds: 77}'
applies() { on new 2 apply - <<<"$file"; }
waits_for_m1() { [[ $(applies 2>&1) = *"needs feature level 4; upgrade m1 to"* ]]; }
backed_up() { test -s sets/m2/2*/keys; }
has_level() { on old "$1" -j status | jq_true ".\"feature-level\" == $2"; } # machine, level

machine_files 1 2
must "the release founds a grid" on old 1 init replicas 1 config 1/conf
start old 1
must "which serves" eventually on old 1 key put k v
must "a second machine joins" join old 2 "$(invite old 1)"
start old 2
must "it schedules backups" eventually on old 2 backup schedule dir "$PWD/sets"
for i in 1 2; do must "m$i has the level of the release" eventually has_level $i 3; done
stop "${pid[2]}"
XOS_BACKUP_CHECK_SECONDS=1 start new 2
run_ok "the worker of an upgraded machine makes them" eventually backed_up
run_ok "a grid file is refused, with the machine that remains" eventually waits_for_m1
stop "${pid[1]}"
start new 1
run_ok "it is applied after the upgrade" eventually applies
is "$(on new 1 config get grid.rebuild-seconds)" 77 "on all machines"
done_testing
