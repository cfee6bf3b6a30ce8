#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Two nodes collect tombstones while the third is dead. It returns with the deleted values on its
# disk, at first while another node is down.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/rocksdb.sh"

plan 14

grid_built
export XOS_GRID_CONF='collect-seconds = 1'
keys=1000
collected() { [ "$(counter "$1" gc_removed_fenced)" -ge $keys ]; }
reports() { [[ $(ctl "$1" status) =~ $2 ]]; }
unfenced() { ! reports 0 fenced && ! reports 1 fenced; }
whole() { ctl 1 -j ring show | jq_true '.complete and .count == 3 and all(.nodes[]; .leased)'; }
ended() { [ "$(grid status | jq ".nodes[$1].pid")" = null ]; }
stop() { grid kill "$1" && wait_until 30 ended "$1"; }
fill() { keys_set 0 kept 10 && keys_set 0 gone $keys; }
only_kept() { [ "$(redis "$1" keys '*' | wc -l) $(keys_wrong "$1" kept 10)" = "10 0" ]; }
delete() { keys_delete 1 gone $keys && only_kept 1; }
salvage_warns() {
	[[ $(ctl 1 salvage "$XOS_TMP/rest" "$g"/{0,2}/data partial 2>&1) == *"$g/0/data: "*"older than a fence"* ]]
}

run_ok "a grid comes up" grid up 3
run_ok "and is filled" wait_until 60 fill
run_ok "the time is a grid setting" ctl 0 config set grid.fence-seconds 2
stop 0
run_ok "keys are deleted while a node is dead" wait_until 60 delete
run_ok "one survivor removes the tombstones" wait_until 120 collected 1
run_ok "and so does the other" wait_until 120 collected 2
run_ok "they report the fence" wait_until 30 reports 1 'in class 0 .* is fenced'

stop 2
run_ok "salvage warns of the fenced node's data" salvage_warns
survivor=$(grid status | jq '.nodes[1].pid')
kill -STOP "$survivor" && cp -a "$g/1/data" "$XOS_TMP/copy"
kill -CONT "$survivor"
is "$(ctl 1 salvage "$XOS_TMP/rest" "$g"/{0,2}/data "$XOS_TMP/copy" 2>&1)" "10 items" \
	"with a current majority, it brings no deleted key back"
grid start 0
run_ok "with one survivor, the node serves the remaining keys and no others" wait_until 120 only_kept 0
run_ok "and accepts writes" wait_until 60 keys_set 0 kept 10
grid start 2
run_ok "the other survivor returns" wait_until 120 whole
run_ok "which ends the problem" wait_until 30 unfenced
stop 1
run_ok "it has the remaining keys and no others" wait_until 60 only_kept 0
