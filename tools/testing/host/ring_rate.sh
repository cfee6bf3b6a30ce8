#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A node joins a grid with 3 MB of keys no faster than grid.move-kib lets it, while a client
# writes and reads keys of the part that moves.

. "$(dirname "$0")/lib/grid.sh"

plan 5

grid_built
export XOS_GRID_CONF='move-kib = 256'
run_ok "a grid comes up" grid up 3
value=$(printf '%050000d' 0)
for i in $(seq 10 69); do ctl 0 key put "k$i" "$value"; done

began=$SECONDS
grid add >"$XOS_TMP/out" &
adding=$!
rounds=0 wrong=0
while kill -0 $adding 2>/dev/null; do
	ctl 1 key put z $((++rounds)) && [ "$(ctl 2 key get z)" = $rounds ] || wrong=$((wrong + 1))
done
wait $adding
is $? 0 "a fourth node joins"
is $wrong 0 "$rounds writes were read back meanwhile"
holds "it has copied half of the keys" test "$(counter 3 ring_items_taken)" -ge 30
# A slow machine only makes this more true.
holds "which takes 4 s at least at that rate" test $((SECONDS - began)) -ge 4
