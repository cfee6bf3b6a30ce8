#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 400
#
# What one operation costs a grid of three nodes, beside what tools/testing/cost/recorded says:
# instructions of all nodes together, and messages between them. Counts, not times.
# RECORD=1 writes the file.

. "$(dirname "$0")/../selftests/xos/lib.sh"

top=$(cd "$(dirname "$0")/../../.." && pwd)
prog=$top/build/release/bin/xos-cost
recorded=$top/tools/testing/cost/recorded
operations=500
# One conflict adds a tenth to the messages of 500 operations, so these are counted in a longer run.
message_operations=5000
commands=8192

plan 12

[ -x "$prog" ] || bail "$prog is not built (make simulator)"
command -v valgrind >/dev/null || bail "valgrind is not installed (scripts/setup)"

measure() { # operation; prints instructions and messages of one
	local out=$XOS_TMP/$1 seed
	valgrind --tool=callgrind --callgrind-out-file=/dev/null --log-file="$out.log" \
		'--toggle-collect=xos_cost_measured*' "$prog" 3 "$1" $operations >"$out" || return 1
	# In about one run of three, the timing gives smaller batches. Added messages show in every run.
	for seed in 1 2 3 4 5 6; do
		"$prog" 3 "$1" $message_operations $seed || return 1
	done >"$out"
	jq -rs --argjson ir "$(sed -n 's/.*Collected : //p' "$out.log")" --argjson n $operations \
		'"\($ir / $n | floor) \(map(.messages) | min)"' "$out"
}

# Not more than 10 % above what is recorded.
bounded() { # have recorded what
	local most
	most=$(jq -n "($2 * 110 | floor) / 100")
	holds "$3: $1, at most $most" jq -ne "$1 > 0 and $1 <= $most"
}

[ -z "${RECORD:-}" ] || exec 3>"$recorded"
for operation in put get add; do
	figures=$(measure $operation) || bail "xos-cost $operation: $(cat "$XOS_TMP/$operation.log")"
	[ -z "${RECORD:-}" ] || echo "$operation $figures" >&3
	read -r instructions messages <<<"$figures"
	read -r _ instructions_then messages_then < <(grep "^$operation " "$recorded")
	bounded "$instructions" "$instructions_then" "$operation: instructions"
	bounded "$messages" "$messages_then" "$operation: messages"
done

# Their keys are written first, which is too slow under callgrind.
pipelined() { # operation
	valgrind --tool=callgrind --instr-atstart=no --callgrind-out-file=/dev/null --log-file="$XOS_TMP/$1.log" \
		'--toggle-collect=xos_cost_measured*' "$prog" 3 "$1" $commands >/dev/null || return 1
	echo $(($(sed -n 's/.*Collected : //p' "$XOS_TMP/$1.log") / commands))
}
for operation in pset pget; do
	instructions=$(pipelined $operation) || bail "xos-cost $operation: $(cat "$XOS_TMP/$operation.log")"
	[ -z "${RECORD:-}" ] || echo "$operation $instructions" >&3
	bounded "$instructions" "$(sed -n "s/^$operation //p" "$recorded")" "$operation: instructions"
done

"$prog" 4 gap 2000 >"$XOS_TMP/gap" || bail "xos-cost gap failed"
gap=$(jq .longest_ms "$XOS_TMP/gap")
holds "a node falls silent: no write of the others takes a second ($gap ms)" [ "$gap" -lt 1000 ]
rounds=$(jq .second_rounds "$XOS_TMP/gap")
holds "the writes did miss its votes: $rounds of them needed a second round" jq -ne "$rounds > 0.1"

"$prog" 128 grow 10000 >"$XOS_TMP/grow" || bail "xos-cost grow failed"
read -r hops load < <(jq -r '"\(.hops) \(.load)"' "$XOS_TMP/grow")
# 1.00 with the member table, 2.85 with fingers alone.
holds "in a grid that grew to 128 nodes a search takes $hops hops, at most 1.3" jq -ne "$hops <= 1.3"
holds "and the busiest node has $load of the mean load, at most 1.4" jq -ne "$load <= 1.4"
