#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# A node leaves the ring, on real agents: once it says so its data may be
# removed, and nothing is lost.

. "$(dirname "$0")/lib/grid.sh"

plan 15

grid_built

part() { ctl 0 txn run <"$XOS_TMP/part$1"; }
# Of five nodes and three classes, at least one is not alone in its class.
pair() {
	ctl 0 -j ring show |
		jq -r '[.nodes | group_by(.class)[] | select(length > 1)[] | select(.self | not)][0].addr'
}
held() { test "$(ctl 0 -j ring show | jq '[.nodes[].items] | add')" -eq "$1"; }

run_ok "a grid of five comes up" grid up 5
for i in $(seq 100); do echo "write left/$i $i" >>"$XOS_TMP/part$((i % 5))"; done
written=0
for i in $(seq 0 4); do wait_until 60 part "$i" && written=$((written + 1)); done
is "$written" 5 "keys are written"
run_ok "three nodes have each of them" wait_until 60 held 300
who=$(pair)
who=$((${who##*:} - 7400))
run_ok "a node leaves the ring" ctl "$who" ring leave
is "$(ctl "$who" -j -s status | jq -r .state)" left "and says so"
is "$(grep -c 'audit: .*ring-leave' "$g/$who/log")" 1 "the request is audited once"
is "$(ctl "$who" key get left/77)" 77 "its clients are served through the others"
run_ok "it is killed" grid kill "$who"
rm -r "${g:?}/$who/data"
run_ok "four nodes have all keys" wait_until 60 complete 0 4
is "$(ctl 0 key range prefix left/ | wc -l)" 100 "no key is missing"
run_ok "a new node comes up in its place" grid start "$who"
run_ok "and gets a part of the ring" wait_until 60 complete "$who" 5
is "$(ctl "$who" key range prefix left/ | wc -l)" 100 "no key is missing after that"
wait_until 60 complete 0 5
# While a node hangs, each walk lasts long enough to overlap with the others.
kill -STOP "$(<"$g/4/pid")"
printf '%s show\n' node ring node ring node ring node ring node ring node ring |
	xargs -P 12 -L 1 "$XOS_BIN/xosctl" -w 60000 -r "$g/0/run" >"$XOS_TMP/lists" 2>"$XOS_TMP/errors"
kill -CONT "$(<"$g/4/pid")"
is "$(grep -cE '^(m0|ring:) ' "$XOS_TMP/lists")$(<"$XOS_TMP/errors")" 12 \
	"more commands than a node has walks wait for each other"
run_ok "all go down" grid down
