#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: the longest time that a write of a client at one of four agents takes (r = 3) while
# another agent is killed; and while one is cut off silently, which a stopped process
# is to the others. What fails is tried again, and counts from the first attempt. Beside it the same for
# the leader of an etcd, with its default timeouts and with a fifth of them (_tuned).
set -eu
shopt -s inherit_errexit

. "$(dirname "$0")/lib/peers.sh"
dir=$top/build/bench-grid

down() {
	peers_stop
	cat "$dir"/?/pid 2>/dev/null | xargs -r kill -CONT 2>/dev/null || true
	[ ! -f "$dir/nodes" ] || "$top/scripts/grid" down --dir "$dir" >&2
}
trap down EXIT

# The agent with the most keys: one that has just joined may have none of those that are written.
fullest() {
	local i
	for i in 0 1 2 3; do "$XOS_BIN/xosctl" -r "$dir/$i/run" -j status; done |
		jq -s 'to_entries | max_by(.value.items).key'
}

measure() { # row, signal
	local pid victim
	"$top/scripts/grid" up 4 --dir "$dir" >&2
	"$load" fill put 16 "$ops" "$dir/0/run" >/dev/null
	victim=$(fullest)
	pid=$(cat "$dir/$victim/pid")
	{ sleep 0.5 && kill "-$2" "$pid" && touch "$dir/struck"; } &
	"$load" "$1" gap 16 "$((ops * 5))" "$dir/$(((victim + 1) % 4))/run" "$dir/$(((victim + 2) % 4))/run"
	[ -f "$dir/struck" ] || { say "the load was over before the agent was" && exit 1; }
	wait
	down
}

compare() { # row, signal
	local ours
	ours=$(measure "$@")
	etcd_build || { echo "$ours" && return; }
	etcd_up 127.0.0.1
	etcd_gap "etcd_$1" "$2" >"$etcd_dir/row"
	beside etcd "$ours" "$(<"$etcd_dir/row")"
	peers_stop
	etcd_up 127.0.0.1 --heartbeat-interval 20 --election-timeout 200
	etcd_gap "etcd_$1_tuned" "$2"
	peers_stop
}

compare failover_gap KILL
compare failover_gap_cut STOP
