#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The writes of one libxos handle take effect in the order sent (lib/write-order.c).

. "$(dirname "$0")/lib/remote.sh"
. "$(dirname "$0")/lib/flood.sh"

plan 17
grid_built
flood_build
build_client write-order

check() { # case, node that reads
	timeout 120 "$XOS_TMP/write-order" "$g/0/run" "$g/${2:-1}/run" "$1"
}
counted() { [ "$(counter 0 "$1")" -gt "$2" ]; }
hot_keys() {
	local pids=() pid status=0
	for node in 0 1 2; do
		timeout 120 "$XOS_TMP/flood" "$g/$node/run" put 16 4000 11 20 &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do wait "$pid" || status=1; done
	return $status
}

run_ok "a grid of five comes up" grid_up_remote
run_ok "a put does not pass a large put" check put-put
run_ok "nor does a delete" check put-del
run_ok "nor does a transaction" check put-txn
run_ok "a put does not pass a large transaction" check txn-put
run_ok "the last of 2,000 mixed writes of each key wins" check stream
run_ok "an invalid write fails alone" check results
holds "pipelined writes shared commits" counted requests_batched 1000
run_ok "16 handles at three nodes write the same 11 keys" hot_keys
holds "their batches took turns" counted requests_batches_waited 0
run_ok "received writes take effect after a disconnect" check close
run_ok "a disconnect drops only the last writes" check prefix

batched=$(counter 0 requests_batched)
# On a slow machine, batches stall and are split even before the outage.
split=$(counter 0 requests_batches_split)
flood put 8 50000000 11 20 2>/dev/null &
wait_until 30 counted requests_batched $((batched + 2000))
abandoned=$(counter 0 requests_abandoned)
# Writes stall only until the node has detected the outage, so they must be queued when it begins.
# runner_session_test checks in virtual time how long they wait.
kill -STOP "$(<"$g/2/pid")" "$(<"$g/3/pid")"
run_ok "a stalled batch is split" wait_until 60 counted requests_batches_split "$split"
run_ok "the writes after a stalled one are never started" wait_until 60 counted requests_abandoned $((abandoned + 100))
wait $!
grid kill 2
grid kill 3
run_ok "without a majority, 200 queued writes fail" check outage 0
requests=$(counter 0 control_requests)
check stalled 0 2>/dev/null &
wait_until 30 counted control_requests $((requests + 256))
is "$(counter 0 requests_refused)" 0 "no request was refused"
run_ok "the node stops while writes are queued" grid down
wait
