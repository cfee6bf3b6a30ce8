#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 1200
#
# Many subscriptions, unusual channels, the order of messages and CLIENT TRACKING on five nodes.
# FULL=1 uses 100,000 subscriptions of each kind.

. "$(dirname "$0")/lib/grid.sh"

plan 11

count=600 rounds=3
[ -z "${FULL:-}" ] || count=100000 rounds=100

grid_built
run_ok "a grid of five comes up" grid up 5
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
scenario() { python3 -B "$top/tools/testing/host/lib/redis_push.py" "$host" "$@"; }

# On a busy machine a command may time out, or a notification be late. Only that allows a repetition.
missed() { for i in 2 4; do ctl $i -j -s status | jq .counters.pubsub_missed; done; }
in_order() {
	local before
	for _ in 1 2 3; do
		before=$(missed)
		scenario order $rounds 2>"$XOS_TMP/out" && return
		cat "$XOS_TMP/out"
		grep -q 'TIMEOUT\|TRYAGAIN' "$XOS_TMP/out" || [ "$before" != "$(missed)" ] || break
	done
	return 1
}

run_ok "any bytes are a channel" scenario names
run_ok "the messages of a connection keep their order" in_order
run_ok "a large write through another node invalidates cached keys" scenario cache 1 2 300
run_ok "so does xosctl" scenario cache 3 3 1 "$XOS_BIN/xosctl" -r "$g/4/run" key put cached0 new
for command in subscribe ssubscribe psubscribe; do
	run_ok "$count times $command" scenario many $command $count
done
run_ok "$count keys have subscribers" scenario keyspace $count
run_ok "a listener drops its cache when the reader's node dies" \
	scenario cache 1 2 1 "$top/scripts/grid" kill 1 --dir "$g"

run_ok "the grid goes down" grid down
