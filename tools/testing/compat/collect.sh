#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0
#
# After an upgrade, the tombstones of a release that never collected any are removed, and the files
# that it wrote shrink.

. "$(dirname "$0")/lib/grid.sh"

keys=200
value=$(head -c 60000 /dev/zero | tr '\0' v)

fill() {
	local n
	for ((n = 0; n < keys; n++)); do
		echo "SET k$n $value"
	done | redis 0 >/dev/null
	[ "$(redis 0 dbsize)" = $keys ]
}
delete() { # first, last, keys that remain
	seq -f 'k%g' "$1" "$2" | xargs -n 20 echo DEL | redis 0 >/dev/null
	[ "$(redis 1 dbsize)" = "$3" ]
}
db_bytes() { stat -c %s "$g/$1/data/store.db"; }
grown() { [ "$(db_bytes "$1")" -gt 4000000 ]; }
shrunk() { [ "$(db_bytes "$1")" -lt 1000000 ]; }

must "a grid of the release starts" grid_up old group-key
must "it stores large values" eventually fill
must "and deletes some" eventually delete 1 50 $((keys - 50))
sed -i 's/^\[grid\]$/&\ncollect-seconds = 1/' "$g"/?/xosd.conf
must "the grid is upgraded after a full stop" grid_upgrade
must "the database holds the other values" eventually grown 1
must "all but one are deleted" eventually delete 51 $((keys - 1)) 1
for node in 0 1 2; do
	must "node $node removes the tombstones" eventually counted new $node gc_removed $((keys - 1))
	must "and its database shrinks" eventually shrunk $node
done
one_key() { [ "$(redis 2 keys '*') $(redis 2 strlen k0)" = "k0 60000" ]; }
must "exactly the remaining key is left" eventually one_key
done_testing
