#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: last
#
# Each version rebuilds a replica of many pages from nodes of the other.

. "$(dirname "$0")/lib/grid.sh"

keys=3000
fill() {
	seq -f "k%g $(printf %0100d 0)" $keys | xargs -n 200 echo MSET | redis 0 >/dev/null
	[ "$(redis 0 dbsize)" = $keys ]
}

rebuild() { # version, node
	must "node $2 fails" grid_stop KILL "$2"
	find "$g/$2/data" -mindepth 1 -delete
	must "it serves again without its data, as the $1 version" grid_start "$1" "$2"
	must "having copied all keys" counted "$1" "$2" ring_claim_items $keys
}

must "a grid of the release starts" grid_up old group-key
must "it stores keys" eventually fill
rebuild new 2
rebuild old 1
done_testing
