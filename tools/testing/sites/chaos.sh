#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Nine nodes with certificates, installed site by site in three sites. While
# clients use all of them, a site is lost and returns, and the replica count goes from 3 to 5 and
# back. The simulator's checkers then judge the clients' history (tools/testing/chaos).
# XOS_CHAOS_SEED=s chooses the same sites again.

. "$(dirname "$0")/lib.sh"

sites=(east west north)
keys=5000
seed=${XOS_CHAOS_SEED:-$RANDOM}
RANDOM=$seed
diag "seed $seed"
plan 21

# placed MACHINE NODES REPLICAS: all classes serve, and any site could fail.
placed() {
	grid_serves "$1" "$2" && [ "$(ctl "$1" config get replicas)" = "$3" ] &&
		[ "$(ctl "$1" -j status | jq -r '.. | .survives? // empty')" = site ]
}
mapfile -t names < <(seq -f 'fill:%g' $keys)
all_keys() { [ "$(redis "$1" mget "${names[@]}" | grep -c '^v')" = $keys ]; }
writes() { [ "$(redis "$1" set probe "$SECONDS")" = OK ]; }
step() { # description, command
	local start=$SECONDS
	run_ok "$@"
	diag "$((SECONDS - start)) s"
}

choose_site() {
	local n=$((RANDOM % 3))
	lost=${sites[n]}
	others="${sites[(n + 1) % 3]} ${sites[(n + 2) % 3]}"
	via=$(((n + 1) % 3 * 3 + 1))
}
links_up() {
	link_set east west 20
	link_set "east west" north 60 0.1
}
survives() { # what has happened, replicas
	step "$lost $1, and the others write" wait_until 60 writes $via
	run_ok "they have all keys" wait_until 60 all_keys $via
	step "they rebuild $2 replicas" wait_until 400 grid_serves $via 6
}

# A client of its own counts, and must get no error.
count() {
	while [ ! -e "$SITES_DIR/changed" ]; do redis "$1" -r 5 -i 0.05 incr "count:$2"; done
}
set_replicas() {
	local counter
	rm -f "$SITES_DIR/changed"
	spawn count $((RANDOM % 9 + 1)) "$1" &>"$SITES_DIR/counted"
	counter=$!
	step "the replica count becomes $1" ctl $((RANDOM % 9 + 1)) -w 400000 config set replicas "$1"
	step "the sites share the $1 classes" wait_until 400 placed 1 9 "$1"
	touch "$SITES_DIR/changed"
	wait $counter
	prints_nothing "a client has counted without an error" \
		diff <(seq "$(tail -n 1 "$SITES_DIR/counted")" || echo none) "$SITES_DIR/counted"
}

SITES_SECURE=1 SITES_XOSD_CONF='rebuild-seconds = 20' sites_up east/r{1,2,3} west/r{1,2,3} north/r{1,2,3}
links_up
grid_start 1 2 3
seq $keys | awk '{ printf "%s fill:%d v%0100d%s", NR % 100 == 1 ? "mset" : "", $1, $1, NR % 100 ? "" : "\n" }' |
	redis 1 >/dev/null
for i in $(seq 4 9); do
	node_start "$i"
	wait_until 180 writes "$i"
done
step "each site gets one class" wait_until 400 placed 1 9 3

mapfile -t where < <(for i in $(seq 9); do echo "$(address "$i"):6379"; done)
spawn "$XOS_TOP/build/release/bin/xos-chaos" --until "$SITES_DIR/stop" --seed "$seed" --clients 9 \
	--password "$SITES_PASSWORD" "${where[@]}" &>"$SITES_DIR/verdict"
clients=$!

choose_site
for i in $(machines "$lost"); do node_kill "$i"; done
survives "loses power" 3
for i in $(machines "$lost"); do node_start "$i"; done
step "it returns and gets a class again" wait_until 400 placed $via 9 3

set_replicas 5

choose_site
link_set "$lost" "$others" 0 100
survives "is cut off" 5
links_up
step "it returns and gets its classes again" wait_until 400 placed $via 9 5

set_replicas 3

touch "$SITES_DIR/stop"
wait $clients
is $? 0 "all nodes serve, and the history is linearisable and serialisable"
diag <"$SITES_DIR/verdict"
run_ok "it is not trivial" grep -qE '^[0-9]{3,} operations done.* [0-9]{3,} transactions done' "$SITES_DIR/verdict"
for site in "${sites[@]}"; do
	run_ok "$site reads all keys" wait_until 60 all_keys "$(machines "$site" | tail -n 1)"
done
failed=0
for i in $(seq 9); do node_kill "$i" xosd TERM || failed=$((failed + 1)); done
is $failed 0 "no agent has ended by itself or with an error"
