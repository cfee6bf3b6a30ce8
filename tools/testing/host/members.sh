#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Who counts as a member: a dead node is named everywhere until it returns or is removed, and a
# node that has left is not missed.

. "$(dirname "$0")/lib/grid.sh"

plan 22

grid_built
members() { ctl "$1" -j node show | jq -r 'map("\(.machine)=\(.level)") | sort | join(" ")'; }
lists() { [ "$(members "$1")" = "$2" ]; }
# shellcheck disable=SC2016 # jq's variable
problem() { ctl "$1" -j status | jq_true -r --arg name "$2" '.problems[]? | select(.name == $name) | .text'; }
reports() { problem "$1" "$2" | grep -qE "$3"; }
# shellcheck disable=SC2016 # jq's variable
lacks() { ctl "$1" -j status | jq_true --arg name "$2" 'all(.problems[]?; .name != $name)'; }
page() { timeout 30 curl -s "http://$host:$((9400 + $1))$2"; }
shows() { page "$1" "$2" | grep -qE "$3"; }
leads() { ctl "$1" status | sed -n 1p | grep -qE "$2"; }
counts() { ctl "$1" status | grep -q "nodes $2 up"; }
doctor_says() { { ctl 0 doctor; echo "status $?"; } | tr '\n' ' ' | grep -qE "$1"; }

run_ok "a grid of three comes up" grid up 3
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
wait_until 60 lists 0 "m0=up m1=up m2=up"
run_ok "doctor finds no failure" wait_until 60 doctor_says 'ok +ports.*status 0'
run_fail_with 'is running' "a running node cannot be removed" ctl 0 -w 120000 node remove m0
run_fail_with 'no such node' "nor an unknown one" ctl 0 -w 120000 node remove m9

grid kill 2
run_ok "node show names a dead node" wait_until 60 lists 0 "m0=up m1=up m2=failed"
run_ok "status starts with it" wait_until 60 leads 0 "^WARNING xosd: machine m2 \\($host:7402\\) is down"
run_ok "and reports the keys that lack a replica" wait_until 60 reports 1 under_replicated 'have 2 of 3 replicas'
run_ok "the console names it" wait_until 60 shows 1 / '>m2</a></th><td class="state bad">down'
run_ok "so do the metrics" wait_until 60 shows 0 /metrics '^xos_peer_down\{machine="m2"'
run_ok "doctor says what to do" wait_until 60 doctor_says 'failed +ports +m2 refuses connections.*status 2'
completes() { [ "$(XOS_RUN_DIR=$g/0/run "$XOS_BIN/xosctl" --complete node remove)" = m2 ]; }
run_ok "the shell completes its name" wait_until 60 completes

grid kill 1
grid kill 0
grid start 0
run_ok "the names survive a restart, without a quorum" wait_until 90 lists 0 "m0=up m1=failed m2=failed"
run_ok "which is reported" wait_until 60 reports 0 under_replicated '1 of 3 replicas.*unavailable'

grid start 1
mkdir "$g/3"
sed -e "s,$g/1/,$g/3/," -e 's/^machine = .*/machine = m3/' -e 's/^rack = .*/rack = r2/' -e 's/^\(port = [0-9]40\)1$/\13/' "$g/1/xosd.conf" >"$g/3/xosd.conf"
echo 4 >"$g/nodes"
grid start 3
run_ok "a new machine learns of the dead one" wait_until 180 lists 3 "m0=up m1=up m2=failed m3=up"
run_ok "and restores the third replica" wait_until 120 lacks 0 under_replicated

grid kill 1
run_ok "the dead node is removed" ctl 0 -w 120000 node remove m2
run_ok "the others learn that" wait_until 60 lists 3 "m0=up m1=failed m3=up"
grid start 1
run_ok "also one that was off" wait_until 120 lists 1 "m0=up m1=up m3=up"
run_ok "and the problem ends" wait_until 60 lacks 1 node_down

grid start 2
run_ok "a removed node that returns is a member again" wait_until 180 lists 0 "m0=up m1=up m2=up m3=up"
run_ok "it leaves" wait_until 120 ctl 2 ring leave
grid kill 2
run_ok "and is not missed" wait_until 60 counts 0 3/3
