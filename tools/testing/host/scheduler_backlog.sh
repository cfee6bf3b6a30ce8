#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The sample scheduler works off a backlog of XOS_JOBS jobs in order, although the topic no longer
# has their messages, and runs a name again.

. "$(dirname "$0")/lib/grid.sh"

plan 9

grid_built
jobs=${XOS_JOBS:-40}
patience=$((120 + jobs / 5))

run_ok "a grid comes up" grid up 1 --replicas 1
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
wait_until 60 ctl 0 dir namespace add jobs backend ring index state
start() {
	"$top/tools/samples/scheduler.py" "http://$host:9400" >>"$XOS_TMP/events" &
	scheduler=$!
}
# shellcheck disable=SC2016
at_exit 'kill "$scheduler"'
send() { sed -u 's/^/topic publish jobs /' | ctl 0 -w 60000 -b - >/dev/null; }
names() { jq -r "select(.state == \"$1\") | .name" "$XOS_TMP/events"; }
have() { test "$(grep -c "\"state\": \"$2\"" "$XOS_TMP/events")" = "$1"; }
drained() { ctl 0 topic groups jobs | grep -q 'waiting 0 pending 0'; }

ctl 0 attr set slots 0
send <<<'{"name":"wide","machines":2}'
seq -f '{"name":"j%g","take":"slots = 1"}' "$jobs" | send
start
run_ok "all jobs are queued" wait_until $patience drained
{ kill "$scheduler" && wait "$scheduler"; } 2>/dev/null
wait_until 60 ctl 0 topic delete jobs
ctl 0 attr set slots 16
start

# Each job ends as soon as it runs.
timeout $patience tail -n +1 -f "$XOS_TMP/events" |
	sed -un "/\"running\"/ { s/, .*/,\"done\":true}/; s/ //gp; /\"j$jobs\"/q; }" | send
run_ok "a new scheduler runs them all" wait_until 120 have "$jobs" 'done'
is "$(names running | cksum)" "$(seq -f 'j%g' "$jobs" | cksum)" "once each and in order, past one that cannot run"

send <<<'{"name":"j1"}'
run_ok "a name runs a second time" wait_until 120 have $((jobs + 1)) running
send <<<'{"name":"j1"}'
run_ok "but not twice at once" wait_until 120 have 1 rejected
is "$(ctl 0 -j claim list | jq -r '.[].job')" j1 "it holds the machine"
send <<<'{"name":"wide","done":true}'
run_ok "a waiting job can be cancelled" wait_until 120 have $((jobs + 1)) 'done'
prints_nothing "the queue is empty" ctl 0 key range prefix scheduler/
