# SPDX-License-Identifier: GPL-2.0-or-later
# The usual grid for tests of the key store. With three nodes every node has every key, which hides faults.
# shellcheck shell=bash

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/grid.sh"

marker_keys() { # format of a step, number of keys
	seq -f "$1" "$2" | ctl 0 txn run >/dev/null
}

# A joining node takes half of the items, so temporary keys decide where its arc begins.
grid_add_at() { # prefix, number of keys
	wait_until 60 marker_keys "write $1%g -" "$2" && grid add >/dev/null &&
		wait_until 60 marker_keys "delete $1%g" "$2"
}

# Five nodes whose boundaries stay. Node 0 has no replica of any key from '"' on. Nodes 2 and 3 have all
# of these, so no majority is left without the two. Node 1 has those up to "l", and node 4 the rest.
grid_up_remote() {
	local -x XOS_GRID_CONF="balance-items = 0"
	grid up 3 >/dev/null && grid_add_at '!' 20 && grid_add_at 'l!' 60 &&
		matches_arc 0 ', !' && matches_arc 4 'l!'
}

matches_arc() { # node, start of the text of its arc
	ctl 0 ring show | grep " m$1 " | grep -F "arc [$2"
}
