#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0
#
# Tombstones stay while a replica runs the release. After its upgrade they are collected,
# and the files that the release wrote shrink.

. "$(dirname "$0")/lib/dataset.sh"

keys=200
value=$(head -c 60000 /dev/zero | tr '\0' v)

fill() {
	local n
	for ((n = 0; n < keys; n++)); do
		echo "SET k$n $value"
	done | redis 0 >/dev/null
	[ "$(redis 0 dbsize)" = $keys ]
}
delete() {
	seq -f 'k%g' 1 $((keys - 1)) | xargs -n 20 echo DEL | redis 0 >/dev/null
	[ "$(redis 1 dbsize)" = 1 ]
}
counter() { ctl new "$1" -s -s status | awk -v name="$2" '$1 == name { print $2 }'; }
tried() { [ "$(counter 1 gc_rounds_failed)" -gt 0 ]; }
collected() { [ "$(counter "$1" gc_removed)" -ge $((keys - 1)) ]; }
db_bytes() { stat -c %s "$g/$1/data/store.db"; }
grown() { [ "$(db_bytes "$1")" -gt 4000000 ]; }
shrunk() { [ "$(db_bytes "$1")" -lt 1000000 ]; }

upgrade_node() {
	must "node $1 stops" grid_stop TERM "$1"
	sed -i 's/^\[grid\]$/&\ncollect-seconds = 1/' "$g/$1/xosd.conf"
	must "it starts as the new version" grid_start new "$1"
}

must "a grid of the release starts" grid_up old group-key
must "it stores large values" eventually fill
upgrade_node 1
must "its database holds them" eventually grown 1
is "$(redis 1 keys 'k?' | wc -l) $(redis 0 --scan --pattern 'k?' | wc -l)" "10 10" "both versions list the keys"
must "all keys but one are deleted" eventually delete
must "the new node tries to collect" eventually tried
is "$(counter 1 gc_removed)" 0 "and removes nothing"
upgrade_node 0
upgrade_node 2
for node in 0 1 2; do
	must "node $node removes the tombstones" eventually collected $node
	must "and its database shrinks" eventually shrunk $node
done
one_key() { [ "$(redis 2 keys '*') $(redis 2 strlen k0)" = "k0 60000" ]; }
must "exactly the remaining key is left" eventually one_key
done_testing
