#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
#
# The machine of a new program dies while its volume is being filled.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

grid up 3 --vnodes >grid.json || bail "no grid"
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 3
has_replica() { ctl 2 -j vnode show | jq_true 'any(.name == "app")' >/dev/null; }

mkdir from && head -c 200M /dev/urandom >from/file
ctl 0 vnode run app stopped replicas 1 where 'machine == m2' data "$XOS_TMP/app" size 512M from from \
	port 80 listen off -- true &>app.out &
running=$!
wait_until 60 has_replica || bail "no replica: $(<app.out)"
kill -KILL "$(<"$g/2/vnoded.pid")"
if wait $running; then
	skip "a failed upload leaves no program" "the upload was too fast"
else
	run_ok "a failed upload leaves no program" ctl 0 vnode deploy app vn-counter.so replicas 1 where 'machine == m1'
fi
done_testing
