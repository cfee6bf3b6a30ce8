#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Bytes go wrong on the disk of a node, while it runs and while it is down. No client sees them;
# the node says so, and has all keys again from the others. Where it cannot, it keeps what it has.

. "$(dirname "$0")/lib/grid.sh"

plan 15

grid_built
value=$(printf '%060000d' 7)
keys=200
# So much that most of it is in the database.
fill() {
	local i
	for i in $(seq $keys); do ctl 0 key put "key$i" "$value" || return 1; done
}
wrong_at() { # node: how many keys are not as they were written
	echo $((keys - $(ctl "$1" key range prefix key | grep -cF "$value")))
}
ended() { [ "$(grid status | jq ".nodes[$1].pid")" = null ]; }
stop() { kill "$(cat "$g/$1/pid")" && wait_until 30 ended "$1"; }
rot() { # file: a byte in the middle
	printf X | dd of="$1" bs=1 seek=$(($(stat -c %s "$1") / 2 + 99)) conv=notrunc status=none
}
said() { grep -q "$2" "$g/$1/log"; }
whole() { complete "$1" 3 && [ "$(counter "$1" ring_claims_done)" -ge 1 ]; }
starts_in_vain() { grid start "$1" && wait_until 30 ended "$1"; }

run_ok "a grid comes up" grid up 3
run_ok "and is filled" fill

# The founder, which has no seed, while it runs. A stop has SQLite write all pages to their places.
stop 0
grid start 0
wait_until 60 complete 0 3
rot "$g/0/data/store.db"
is "$(wrong_at 1)" 0 "clients get what was written"
noticed() { wrong_at 1 >/dev/null && ended 0; }
run_ok "the node notices, and ends" wait_until 60 noticed
run_ok "saying why" said 0 'the store is damaged: the next start replaces it'
grid start 0
run_ok "started again, it copies its arc from the others" wait_until 90 whole 0
run_ok "and keeps the damaged files" test -s "$g/0/data/damaged/store.db"

# Another one, while it is down: now the first one's copies are needed.
stop 1
rot "$g/1/data/store.db"
run_ok "a node does not start with a damaged store" starts_in_vain 1
grid start 1
run_ok "but without it" wait_until 90 whole 1
stop 2
is "$(wrong_at 0)" 0 "the two that were repaired have all keys"

stop 0
rot "$g/0/data/store.db"
starts_in_vain 0
run_ok "a disk that fails again is left to its administrator" said 0 'so was the one before'
run_fail "the sanitizers found nothing" grep -hE 'Sanitizer|runtime error' "$g"/?/log
grid down

run_ok "a grid of one replica comes up" grid up 1 --replicas 1
fill
stop 0
rot "$g/0/data/store.db"
starts_in_vain 0
starts_in_vain 0
run_ok "its damage is told" said 0 'no other node can take its keys over'
run_ok "and the only copy stays where it is" test ! -e "$g/0/data/damaged"
