#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# quick: 0.1.0 0.2.0 last
#
# All agents of a release die in the middle of commits. New agents decide the stored votes: each
# transaction is applied whole or not at all, none that was acknowledged is lost, no key stays locked.

. "$(dirname "$0")/lib/grid.sh"

clients=(1 2 3 4)
acknowledged() { grep -c '^committed' "done.$1"; }
has_committed() { [ "$(acknowledged "$1")" -ge 5 ]; }

# Each client increments its own two keys, until its agent dies.
crash_under_load() { # prefix of the keys
	local c pids=()

	for c in "${clients[@]}"; do
		printf "add $1/%s$c 1\n" a z >"script.$c"
		: >"done.$c"
		yes "txn run script.$c" | head -n 100000 | ctl old $((c % 3)) -b - >"done.$c" &
		pids+=($!)
	done
	for c in "${clients[@]}"; do eventually has_committed "$c" || return 1; done
	xargs kill -STOP < <(cat "$g"/?/pid)
	grid_stop KILL 0 1 2 || return 1
	wait "${pids[@]}" || true
}

# The release's salvage counts the stored votes. It changes the files, so it gets copies.
has_votes() {
	rm -rf copy.?
	for i in 0 1 2; do cp -a "$g/$i/data" copy.$i; done
	ctl old 0 -j salvage salvaged copy.? | jq -en 'input | .doubts > 0'
}

crash_with_votes() {
	for round in {1..10}; do
		crash_under_load "$round" || return 1
		has_votes && return
		grid_start old 0 1 2 || return 1
	done
	return 1
}

must "a grid of the release starts" grid_up old group-key
must "it dies with undecided votes on disk" crash_with_votes
# Files that the migration creates must get the owner of the store.
rm -rf copy.?
for i in 0 1 2; do cp -a "$g/$i/data" copy.$i; done
[ "$UID" != 0 ] || chown -R nobody copy.?
must "the new xosctl salvages them" "${build[new]}/bin/xosctl" salvage salvaged copy.?
prints_nothing "and leaves all files to their owner" find copy.? ! -uid "$(stat -c %u copy.0)"
must "new agents start on the data" grid_start new 0 1 2
for c in "${clients[@]}"; do
	must "client $c: its keys can be written" eventually ctl new 0 txn run id "last-$c" "script.$c"
	n=$(($(acknowledged "$c") + 1))
	matches "$(reply ctl new 1 key get "$round/a$c") $(reply ctl new 2 key get "$round/z$c")" \
		"^($n $n|$((n + 1)) $((n + 1)))\$" "they have every acknowledged increment, and are equal"
done
must "the salvage is restored" eventually ctl new 0 -y restore salvaged replace
for c in "${clients[@]}"; do
	n=$(acknowledged "$c")
	matches "$(reply ctl new 1 key get "$round/a$c") $(reply ctl new 2 key get "$round/z$c")" \
		"^($n $n|$((n + 1)) $((n + 1)))\$" "client $c: so has the salvage"
done
done_testing
