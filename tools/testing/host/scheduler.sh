#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The sample scheduler, twice, while it and the nodes are killed: each job is placed once, and
# no machine has more jobs than slots.

. "$(dirname "$0")/lib/grid.sh"

plan 13

grid_built

run_ok "the sample has fewer than 200 lines" test "$(wc -l <"$top/tools/samples/scheduler.py")" -lt 200
run_ok "a grid of three comes up" grid up 3
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
for i in 0 1 2; do ctl $i attr set slots 8; done
has_space() { ctl 0 dir namespace add jobs backend ring index state; ctl 0 dir query jobs count; }
wait_until 60 has_space
whole() { test "$(ctl 0 select count)" = "complete, 3 found"; }
wait_until 60 whole

start() { # the order in which it uses the nodes
	local urls=() i
	for i; do urls+=("http://$host:$((9400 + i))"); done
	"$top/tools/samples/scheduler.py" --claim 900 --redeliver 3 --renew 5 "${urls[@]}" >/dev/null 2>>"$XOS_TMP/scheduler.log" &
	schedulers[$1]=$!
}
stop() { kill -KILL "${schedulers[$1]}" && wait "${schedulers[$1]}"; unset "schedulers[$1]"; } 2>/dev/null
schedulers=()
# shellcheck disable=SC2016
at_exit 'for i in "${!schedulers[@]}"; do stop "$i"; done'

publish_once() { echo "publish jobs '$2'" | ctl 2 txn run id "$1"; }
submit() { # first, last
	for n in $(seq "$1" "$2"); do
		wait_until 90 publish_once "j$n" "{\"name\":\"j$n\",\"machines\":$((1 + (n % 4 == 0))),\"take\":\"slots = 1\"}"
	done
}
announced() { test "$(ctl 2 -j topic show job-events | jq .messages)" -ge "$1"; }
drained() { ctl 2 topic groups jobs | grep -q "waiting 0 pending $1 losses 0"; }

submit 1 8
wait_until 90 publish_once bad '{"name":"bad","needs":"cores >"}'
start 0 1 2
start 1 2 0
wait_until 120 announced 2
grid kill 0
stop 1
start 1 2 0
run_ok "jobs are placed while a node is down" wait_until 120 announced 6
grid start 0
wait_until 120 complete 0 3
submit 9 14
grid kill 1
stop 0
start 0 1 2
wait_until 120 announced 10
grid start 1
run_ok "14 jobs with 17 slots are all placed" wait_until 240 drained 0

read_events() {
	local from='"oldest": true' page
	while page=$(timeout 30 curl -sf "http://$host:9402/v1/topics/read" --json "{\"topic\": \"job-events\", $from}") &&
		[[ $page == *'"number"'* && $page =~ \"next\":([0-9]+) ]]; do
		jq -c '.messages[].message | fromjson' <<<"$page"
		from="\"confirm\": ${BASH_REMATCH[1]}"
	done >"$XOS_TMP/events"
	test "$(wc -l <"$XOS_TMP/events")" = "$1"
}
events() { wait_until 60 read_events "$1" && jq -r "$2" "$XOS_TMP/events" | sort; }
run_fail "there are no more events than messages" announced 16
is "$(events 15 .name | xargs)" "$({ echo bad; seq -f 'j%g' 14; } | sort | xargs)" "each job is announced once"
is "$(events 15 'select(.name == "bad") | .state')" rejected "a bad job is rejected"
placed=$(events 15 'select(.state == "running") | "\(.machines | split(",")[]) \(.name)"')
recorded() { test "$(ctl 2 -j dir query jobs | jq -r '.records[] | "\(.attributes.machines | split(",")[]) \(.key)"' | sort)" = "$placed"; }
run_ok "the directory has the same placements" wait_until 60 recorded
claimed() { test "$(ctl 2 -j claim list | jq -r '.[] | "\(.machine) \(.job)"' | sort)" = "$placed"; }
run_ok "and so have the machines" wait_until 120 claimed
prints_nothing "none has more jobs than slots" awk "++jobs[\$1] > 8 || !NF" <<<"$placed"

# A job that does not fit waits until others end. One that cannot be read stops no scheduler.
for n in 1 2; do wait_until 90 publish_once "huge$n" '{"name":"huge","machines":1e999}'; done
ctl 2 attr set python 3.10
wait_until 90 publish_once vague '{"name":"vague","needs":"python >= 3.9"}'
is "$(events 18 'select(.name == "vague") | .state')" rejected "a job with an ambiguous query is rejected"
wait_until 90 publish_once big '{"name":"big","machines":3,"take":"slots = 8"}'
for n in $(seq 14); do wait_until 90 publish_once "done$n" "{\"name\":\"j$n\",\"done\":true}"; done
only_big() { test "$(ctl 2 -j claim list | jq -r '.[].job' | xargs)" = "big big big"; }
run_ok "finished jobs make room for a waiting one" wait_until 240 only_big
run_fail "no scheduler has crashed" grep -A 20 Traceback "$XOS_TMP/scheduler.log"
