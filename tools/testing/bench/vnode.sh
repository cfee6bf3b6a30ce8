#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: requests to a virtual node of three replicas on this host through the control
# sockets, 100 bytes each, durable (a real sync on the disk that build/ lies on), and reads
# outside of its log; the same of an etcd of three members on that disk; the same service
# with one replica; and the longest time that a client waits while the leader is killed
# (XOS_BENCH_KILLS times, median and worst), while policy and scheduler are switched, and while
# a replica is replaced; and while a snapshot of a large state is made, and a replica with that is
# replaced (XOS_BENCH_STATE: its MiB, 1024; with log-scale = 64). How often a machine that lives is suspected, a leader
# elected and a replica given up, under load and under pauses of the leader.
# XOS_BENCH_OPS scales the runs, and this state.
set -eu

. "$(dirname "$0")/lib/peers.sh"
. "$(dirname "$0")/lib/vnodeds.sh"
kills=${XOS_BENCH_KILLS:-50}
state=${XOS_BENCH_STATE:-$((ops < 10000 ? ops / 10 + 1 : 1024))}
# a run of gap, in milliseconds, and when it is disturbed, in seconds
gap_ms=3000 gap_at=0.3
# of one with a kill; a request that is under way then is waited for
kill_ms=700

nodes_start 1 2 3 4

peer=
if etcd_build; then
	etcd_up 127.0.0.1
	peer=etcd
	"$etcd_load" fill put 16 "$ops" "${endpoints[@]}" >/dev/null
fi

# --- requests and reads -----------------------------------------------------------------------

measure() { # row, our kind, its kind, clients, virtual node, run-dirs...
	local n ours its=""
	n=$(ops_of "$4")
	ours=$("$load" "$1_c$4" "$2" "$4" "$n" "${@:5}")
	[ -z "$peer" ] || its=$("$etcd_load" "etcd_$3_c$4" "$3" "$4" "$((n / 2))" "${endpoints[@]}")
	beside etcd "$ours" "$its"
}

for clients in 1 16 64 256; do
	create "three$clients" 1 2 3
	measure vnode_call add put $clients "three$clients" "${dirs[@]}" | tee "$dir/rows"
	measure vnode_read get get $clients "three$clients" "${dirs[@]}"
	create "one$clients" 1
	beside "three replicas" "$("$load" "vnode_alone_c$clients" add $clients "$(ops_of $clients)" "one$clients" "$dir/1/run")" \
		"$(head -n 1 "$dir/rows")" | head -n 1
	ctl 1 -y vnode delete "three$clients"
	ctl 1 -y vnode delete "one$clients"
done

# --- pauses -----------------------------------------------------------------------------------

# The longest wait of sixteen clients of a virtual node while a command runs.
gap() { # row, virtual node, numbers of vnoded, command...
	local at=() i
	for i in $3; do at+=("$dir/$i/run"); done
	{ sleep $gap_at && "${@:4}" >&2; } &
	"$load" "$1" gap 16 "$gap_ms" "$2" "${at[@]}"
	wait $!
}

# Median and worst of rows with one name.
many() { # row
	jq -sc "map(.value) | sort | {name: \"$1_median\", value: .[length / 2 | floor], unit: \"ms\"},
		{name: \"$1_worst\", value: .[-1], unit: \"ms\"}"
}

strike() { kill -KILL "$1"; }

our_kills() {
	local leader
	for _ in $(seq "$kills"); do
		leader=$(leads gap)
		gap_ms=$kill_ms gap kill gap "$(tr -d "$leader" <<<"1 2 3")" strike "${pids[$leader]}"
		wait "${pids[$leader]}" 2>/dev/null || true
		node_start "$leader"
		until_done 30 leads gap
		until_done 30 caught_up gap 1 2 3
	done
}

create gap 1 2 3
# not in a pipe: they change whom to end at last
our_kills >"$dir/kills"
many vnode_kill_gap <"$dir/kills" >"$dir/ours"
: >"$dir/its"
if [ -n "$peer" ]; then
	for _ in $(seq "$kills"); do etcd_gap kill KILL; done >"$dir/kills"
	many etcd_kill_gap <"$dir/kills" >"$dir/its"
fi
for which in 1 2; do
	beside etcd "$(sed -n "${which}p" "$dir/ours")" "$(sed -n "${which}p" "$dir/its")"
done
gap vnode_gap_policy gap "1 2 3" ctl 1 vnode policy gap warm
gap vnode_gap_policy_back gap "1 2 3" ctl 1 vnode policy gap active
gap vnode_gap_scheduler gap "1 2 3" ctl 1 vnode scheduler gap mat
# clients of the replica that goes would have to look for another one
gap vnode_gap_replace gap "1 2" ctl 1 vnode replica replace gap "$(node_addr 3)" "$(node_addr 4)"

# --- wrong suspicions -------------------------------------------------------------------------

judged() {
	local i
	for i in "${!pids[@]}"; do ctl "$i" -j vnode counters; done |
		jq -sc '{suspected: map(.machines_suspected), elected: map(.order_won), failed: map(.machines_failed)} |
			map_values(add // 0)'
}

# Nobody dies while the command runs, so all that is counted is wrong.
wrongly() { # row, unit, command...
	local before
	before=$(judged)
	"${@:3}" >&2
	judged | jq -c --argjson before "$before" --arg row "$1" --arg unit "$2" \
		'to_entries[] | {name: "vnode_\($row)_\(.key)", value: (.value - $before[.key]), unit: $unit}'
}

pauses() { # milliseconds
	local pid
	for _ in $(seq "$turns"); do
		until_done 30 leads calm
		pid=${pids[$(leads calm)]}
		kill -STOP "$pid"
		sleep "$1e-3"
		kill -CONT "$pid"
		sleep 0.5
	done
}

# As many requests as it takes, and for each processor two processes that want all of it.
overload() {
	local hogs=() end=$((SECONDS + 3 * turns))
	for _ in $(seq $((2 * $(nproc)))); do
		timeout $((3 * turns)) sh -c 'while :; do :; done' &
		hogs+=($!)
	done
	while [ $SECONDS -lt $end ]; do "$load" load gap 256 1000 calm "${dirs[@]}" >/dev/null; done
	wait "${hogs[@]}" || true
}

turns=$(((kills + 4) / 5))
ctl 1 -y vnode delete gap
create_of vn-ballast.so 1 calm 1 2 3
wrongly overload "in $((3 * turns)) s" overload
for ms in 50 100 200 1000; do wrongly "pause$ms" "in $turns" pauses $ms; done
ctl 1 -y vnode delete calm

# --- a large state ----------------------------------------------------------------------------

# The longest wait of clients for as long as a command takes.
gap_until() { # row, virtual node, numbers of vnoded, command...
	local at=() i pid
	for i in $3; do at+=("$dir/$i/run"); done
	"${@:4}" >&2 &
	pid=$!
	: >"$dir/gaps"
	while kill -0 $pid 2>/dev/null; do
		"$load" "$1" gap 16 "$gap_ms" "$2" "${at[@]}" >>"$dir/gaps"
	done
	wait $pid
	jq -sc 'max_by(.value)' "$dir/gaps"
}

wait_ms=600000
for i in "${!pids[@]}"; do
	kill "${pids[$i]}"
	wait "${pids[$i]}" || true
	echo "log-scale = 64" >>"$dir/$i/conf"
	node_start "$i"
done
create_of vn-ballast.so "$state" large 1 2 3
# the new replica is to get a snapshot, not the entries since the beginning, which are kept for a while
past_trailing() {
	"$load" warm gap 256 200 large "${dirs[@]}" && ctl 1 -j vnode show | jq -en 'input | .[0].applied > 5000'
}
until_done 300 past_trailing
for i in 1 2 3; do ctl $i vnode snapshot large >&2; done
until_done 60 "$load" warm add 1 1 large "${dirs[@]}"
gap_until vnode_gap_snapshot_large large "1 2 3" ctl "$(leads large || echo 1)" vnode snapshot large
gap_until vnode_gap_replace_large large "1 2" ctl 1 vnode replica replace large "$(node_addr 3)" "$(node_addr 4)"
