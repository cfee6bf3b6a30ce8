#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Nine nodes with certificates, a million keys (XOS_KEYS) and unequal disks are rebooted one after
# another, and then one is lost. A client of each running node must get no error.

. "$(dirname "$0")/lib.sh"

keys=${XOS_KEYS:-1000000}
disks_mib=('' 4000 4000 4000 400 800 1600 1600 400 800)
lost=2
clients=()
plan 9

counter() { ctl "$1" -j -s status | jq ".counters.$2"; }
fill() {
	awk -v n="$keys" 'BEGIN {
		for (i = 0; i < n; i++)
			printf "%s key:%07d %0100d%s", i % 100 ? "" : "MSET", i, i, i % 100 == 99 ? "\r\n" : ""
	}' | redis 1 --pipe --pipe-timeout 600
}

# Each reply is OK or a number.
requests() {
	local n
	while [ ! -e "$SITES_DIR/$1/stop" ]; do
		n=$(((RANDOM << 15 | RANDOM) % keys))
		printf 'GET key:%07d\nSET key:%07d %0100d\nINCR count:%d\n' $n $n $n "$1"
		sleep 0.1
	done | redis "$1"
}
client_start() {
	rm -f "$SITES_DIR/$1/stop"
	spawn requests "$1" &>>"$SITES_DIR/$1/replies"
	clients[$1]=$!
}
client_stop() { touch "$SITES_DIR/$1/stop" && wait "${clients[$1]}"; }
errors() { awk '!/^(OK|[0-9]+)$/ && n++ < 20 { print FILENAME ": " $0 }' "$SITES_DIR"/*/replies; }
all_were_served() {
	local i
	for i in {1..9}; do [ "$(wc -l <"$SITES_DIR/$i/replies")" -ge 100 ] || return; done
}

moves() {
	local i
	for i in {1..9}; do counter "$i" ring_items_taken; done
}
at_rest() {
	local before
	before=$(moves) && sleep 10 && [ "$(moves)" = "$before" ] && grid_serves 1 9
}
copies() { cat "$SITES_DIR"/*/xosd.log | grep -c 'copying the keys\|moving from\|taking over' || true; }
all_keys() { [ "$(redis 1 dbsize)" = $((keys + 9)) ]; }

SITES_DIR=$XOS_TMP
for i in {1..9}; do
	mkdir -p "$SITES_DIR/$i/data"
	mount -t tmpfs -o "size=${disks_mib[i]}m,mode=700" disk "$SITES_DIR/$i/data" || bail "no tmpfs"
	at_exit "umount -l $SITES_DIR/$i/data"
done
SITES_SECURE=1 SITES_MTU=9000 sites_up site{,,,,,,,,}
grid_start 1 2 3
run_ok "the keys are written" fill
for i in {4..9}; do
	node_start "$i"
	wait_until 900 grid_serves "$i" "$i" || bail "machine $i does not join"
done
run_ok "the boundaries come to rest" wait_until 1800 at_rest
diag < <(df -m --output=size,pcent "$SITES_DIR"/*/data)

before=$(copies)
for i in {1..9}; do client_start "$i"; done
for i in {1..9}; do
	client_stop "$i"
	node_kill "$i" xosd TERM
	sleep 15
	node_start "$i"
	wait_until 300 grid_serves "$i" 9 || bail "machine $i does not return"
	client_start "$i"
done
is "$(copies)" "$before" "the reboots replace no node"
diag "items that load balancing has moved since: $(moves | paste -sd ' ')"
prints_nothing "and fail no request" errors
run_ok "of at least 100 at each machine" all_were_served

run_ok "the wait is shortened" ctl 1 config set grid.rebuild-seconds 15
client_stop $lost
node_kill $lost
run_ok "a lost machine is replaced" wait_until 1800 grid_serves 1 8
touch "$SITES_DIR"/{1..9}/stop
for i in {1..9}; do [ "$i" = $lost ] || client_stop "$i"; done
prints_nothing "without a failed request" errors
run_ok "all keys are there" wait_until 120 all_keys
diag "$(cat "$SITES_DIR"/*/replies | wc -l) requests in $SECONDS s"
