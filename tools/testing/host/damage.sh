#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Bytes go wrong on the disk of a node, while it runs and while it is down. No client sees them;
# the node says so, and has all keys again from the others. Where it cannot, it keeps what it has.

. "$(dirname "$0")/lib/grid.sh"

plan 24

grid_built
padding=$(printf '%060000d' 7)
keys=40
in_database() { grep -aqs "value-$keys-" "$g/$1"/data/store.db{,-wal}; }
fill() { # nodes
	local i
	for i in $(seq $keys); do ctl 0 key put "key$i" "value-$i-$padding" || return 1; done
	for i in "$@"; do wait_until 60 in_database "$i" || return 1; done
}
wrong_at() { # node: how many keys are not as they were written
	echo $((keys - $(ctl "$1" key range prefix key | grep -cF "$padding")))
}
reads() { [ "$(ctl "$1" -w 2000 key get "key$2")" = "value-$2-$padding" ]; }
ended() { [ "$(grid status | jq ".nodes[$1].pid")" = null ]; }
stop() { kill "$(cat "$g/$1/pid")" && wait_until 30 ended "$1"; }
rot() { # node, key, bytes that replace the start of its value
	local db=$g/$1/data/store.db at
	for at in $(grep -abo "value-$2-" "$db" | cut -d: -f1 | xargs); do
		printf %s "$3" | dd of="$db" bs=1 seek="$at" conv=notrunc status=none
	done
}
said() { grep -q "$2" "$g/$1/log"; }
reports() { [[ $(ctl "$1" status) =~ $2 ]]; }
whole() { ctl 0 -j ring show | jq_true '.complete and .count == 3 and all(.nodes[]; .leased)'; }
starts_in_vain() { may_exit grid start "$1" && wait_until 30 ended "$1"; }
rebuilds() { starts_in_vain "$1" && grid start "$1"; }

run_ok "a grid comes up" grid up 3
run_ok "and is filled" fill 0 1 2

# The founder, which has no seed, while it runs. A stop has SQLite write all pages to their places.
stop 0
may_exit grid start 0
wait_until 60 whole
rot 0 20 XXXX
run_ok "an idle node finds damage, and ends" wait_until 60 ended 0
run_ok "saying why" said 0 'the store is damaged: the next start repairs it'
grid start 0
run_ok "started again, it is repaired" wait_until 90 whole
run_ok "by copying little more than the damaged key" test "$(counter 0 ring_claim_items)" -le 8
run_ok "and keeps the damaged file" test -s "$g/0/data/damaged/store.db"

for i in 0 1 2; do stop $i; done
rot 1 12 XXXX
rot 2 33 XXXX
run_ok "two more nodes rebuild their databases" eval 'rebuilds 1 && rebuilds 2'
run_ok "without the third they serve the keys that both have" wait_until 60 reads 1 20
run_fail "but none that one has lost" reads 1 12
run_ok "and name the problem" wait_until 30 reports 1 'too few other replicas have these keys'
grid start 0
run_ok "with it, both are repaired" wait_until 90 whole
stop 0
is "$(wrong_at 1)" 0 "and have all keys"

cp -a "$g/0/data" "$XOS_TMP/snapshot"
grid start 0
wait_until 60 whole
stop 1
ctl 2 key put latest written
grid kill 0
rm -r "$g/0/data"
mv "$XOS_TMP/snapshot" "$g/0/data"
grid start 0
run_ok "a restored snapshot is recognised" wait_until 60 reports 0 'gone back in time, and too few'
grid start 1
run_ok "and replaced when both other replicas are up" wait_until 90 whole
stop 2
is "$(ctl 0 key get latest) $(wrong_at 1)" "written 0" "no write is lost"
grid down

run_ok "a grid of one replica comes up" grid up 1 --replicas 1
fill 0
stop 0
rot 0 12 w
rot 0 33 XXXX
rebuilds 0
run_ok "a single wrong bit is corrected" wait_until 60 reads 0 12
run_ok "a lost key is reported" wait_until 30 reports 0 'loss-accepted'
run_fail "and no range read omits it" ctl 0 -w 2000 key range prefix key33
touch "$g/0/data/loss-accepted"
run_ok "once the loss is accepted, the key can be written" wait_until 30 ctl 0 key put key33 "$padding"
stop 0
printf XXXX | dd of="$g/0/data/store.db" conv=notrunc status=none
run_ok "a store that cannot be opened stops the node" starts_in_vain 0
run_ok "which says why" said 0 'no other node can take its keys over'
is "$(head -c 4 "$g/0/data/store.db")" XXXX "and the only copy stays where it is"
