# SPDX-License-Identifier: GPL-2.0-or-later
# A three-node grid with many keys, and redis-benchmark's writes to it: 64 clients, random keys, values
# of 100 bytes. An error reply fails the run.
# shellcheck shell=bash

# shellcheck source=tools/testing/bench/lib/peers.sh
. "$(dirname "${BASH_SOURCE[0]}")/peers.sh"
shopt -s inherit_errexit

host_of() { # grid
	sed -n 's/^listen = //p' "$1/0/xosd.conf" | head -n 1
}

# Three quarters of a key space of redis-benchmark, in three ascending passes: random order takes hours.
# Each node writes a third of them.
grid_filled() { # grid, keys
	local node pid pids=()
	"$top/scripts/grid" up 3 --dir "$1" >&2
	for node in 0 1 2; do
		awk -v third=$(($2 * 4 / 9)) -v node=$node 'BEGIN {
			for (pass = 0; pass < 3; pass++)
				for (i = node * third + pass; i < (node + 1) * third; i += 4)
					printf "*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$100\r\n%0100d\r\n", i, i
		}' | redis-cli -h "$(host_of "$1")" -p $((8400 + node)) --pipe >&2 &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do wait "$pid"; done
}

writes() { # row, grid, keys, operations
	(set -o pipefail && redis_row "$1" "$(host_of "$2")" 8400 64 "$4" -t set -d 100 -r $(($3 * 4 / 3)))
}
