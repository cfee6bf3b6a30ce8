#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 400
#
# A running grid gets site labels, spreads its replicas over them, and replaces a lost site.

. "$(dirname "$0")/lib/grid.sh"

plan 12

grid_built

survives() { [ "$(ctl 0 -j status | jq -r .survives)" = "$1" ]; }
says() { ctl 0 "$1" | grep -E "$2"; }

XOS_GRID_CONF=$'rebuild-seconds = 2\nlease-ms = 1500' grid up 4 >/dev/null || bail "no grid"
wait_until 60 ctl 0 key put kept value || bail "no write"
run_ok "three racks survive the loss of one" wait_until 60 survives rack
run_ok "moves are switched off" wait_until 60 ctl 0 config set grid.class-moves no

# Nodes 0 and 1 are in different classes, and now in one site.
labels=("site = north" "dc = north" "site = east" "site = west")
for i in 0 1 2 3; do
	grid kill "$i"
	printf '[node]\n%s\n' "${labels[i]}" >>"$g/$i/xosd.conf"
done
run_ok "doctor reports the stopped agent" says doctor 'xosd is not running'
for i in 0 1 2 3; do grid start "$i"; done >/dev/null
run_ok "doctor warns" wait_until 60 says doctor 'warning +placement .*1 rack.*could survive the loss of 1 site'
run_ok "node show lists the sites" wait_until 60 says node 'm1 .*site north'
run_ok "moves are switched on" wait_until 60 ctl 0 config set grid.class-moves yes
run_ok "the grid comes to survive the loss of a site" wait_until 120 says status 'survives the loss of 1 site'

grid kill 3
run_ok "the other sites rebuild the replica of a lost one" wait_until 120 complete 0 3
run_ok "and survive the loss of a rack" wait_until 60 survives rack
is "$(ctl 2 key get kept)" value "the data is there"
run_fail_with "none can replace it" "a node that is needed cannot leave" ctl 2 ring leave

echo "dc = south" >>"$g/3/xosd.conf"
run_fail_with "another name for dc" "site and dc must agree" "$XOS_BIN/xosd" --check-config --config "$g/3/xosd.conf"
