#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A virtual node that was placed by hand is handed over to the grid. Its replica on a machine that is
# gone for good is then replaced while clients add numbers. A machine without vnoded is passed over.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 19

NODES=6 NET=34
clients=2
adds=9999
. "$(dirname "$0")/lib/vnode.sh"

# Machine 7 has an xosd only, and a rack for itself.
# 4 shares one with the replica that will die, 5 and 6 with those that stay.
racks=(- a b c c a b d)
xosds=()
start_xosd() { # node
	local join=create=yes
	[ "$1" = 1 ] || join="join=127.53.$NET.1"
	mkdir -p "$d/$1/run" "$d/$1/xosd"
	cat >"$d/$1/xosd.conf" <<-CONF
		[grid]
		credentials = $d/$1/credentials
		${join/=/ = }
		[node]
		machine = m$1
		rack = ${racks[$1]}
		listen = 127.53.$NET.$1
		data-dir = $d/$1/xosd
		run-dir = $d/$1/run
		user =
		group =
	CONF
	spawn "$bin/xosd" --config "$d/$1/xosd.conf" 2>>"$d/$1/xosd.log"
	xosds[$1]=$!
}
mkdir -p "$d/7" && vo issue node n7 out "$d/7/credentials" >"$d/out"
for i in $(seq 7); do start_xosd "$i"; done
found() { ctl 1 -j select 'has machine' limit 10 | jq_true ".found == $1"; }
run_ok "a grid of seven comes up" wait_until 60 found 7

echo 'spares = cores > 0' >>"$d/1/conf"
for i in $(seq $NODES); do
	echo 'replace-after = 5' >>"$d/$i/conf"
	start "$i"
done
published() { ctl 1 -j select 'has agent.vnoded' | jq_true ".found == $NODES"; }
wait_until 60 published >"$d/out" || bail "xosd does not publish vnoded"
run_ok "a virtual node is made" create counter vn-counter.so
run_ok "it gets a leader" wait_until 30 ready counter
advised() { ctl 1 status | grep 'vnode.spares was removed.*vnode place NAME replicas N.*/1/conf'; }
run_ok "status names the replacement of the option spares" wait_until 60 advised
run_ok "which hands the virtual node over" ctl 1 -w 60000 vnode place counter replicas 3
sed -i '/^spares/d' "$d/1/conf"
kill -HUP "${pids[1]}"
run_ok "the warning ends with the option" wait_until 60 eval '! advised'
working=()
for c in $(seq $clients); do
	client "$c" &
	working+=($!)
done

# Away for a moment is not gone.
kill -STOP "${pids[2]}"
sleep 1
kill -CONT "${pids[2]}"
all_replaced() { local i n=0; for i in 1 2 4; do n=$((n + $(counter $i members_replaced))); done; echo $n; }

# Machine 3 dies. Whoever led there leads elsewhere.
kill -KILL "${pids[3]}" "${xosds[3]}"
wait "${pids[3]}" "${xosds[3]}" 2>"$d/out"
moved() { [ "$(field 4 counter host)" = ready ] && [ "$(field "$(leads counter)" counter voters)" = 3 ]; }
members_are() { # how many, seen at each
	local i
	for i in 1 2 4; do [ "$(field $i counter replicas)" = "$1" ] || return 1; done
}
run_ok "a machine that is gone is replaced by one that can" wait_until 90 moved
run_ok "there are three replicas, as before" wait_until 30 members_are 3
run_fail "the machine without a vnoded was not tried" grep -h "replica with one at .*127.53.$NET.7" "$d"/?/log
run_ok "it was said, and counted" test "$(all_replaced)" -ge 1
matches "$(cat "$d"/?/log)" "counter: [^:]*127.53.$NET.3:7430.? has been silent for .* s; replacing its replica" \
	"with the machine that was silent"
run_ok "and that it worked" wait_until 30 grep -q 'counter: the replica is replaced' "$d"/?/log
run_fail "no machine was tried in a rack that has a replica" \
	grep -h "replica with one at .*127.53.$NET.[56]" "$d"/?/log
is "$(grep -h 'replacing its replica' "$d"/?/log | grep -Evc "127.53.$NET.3:7430.? has been silent")" 0 \
	"no other one was replaced"

# The next one: nobody is left that could.
crash_nodes 5 6
victim=2
kill -KILL "${pids[$victim]}"
wait "${pids[$victim]}" 2>"$d/out"
complains() { grep -qh "no machine can take the replica of\|not replaced" "$d"/1/log "$d"/4/log; }
run_ok "when nobody can, that is said" wait_until 90 complains
at=$(cat "$d"/history.* | wc -l)
goes_on() { [ "$(cat "$d"/history.* | wc -l)" -gt "$at" ]; }
run_ok "and the others go on" wait_until 30 goes_on
start $victim
touch "$d/stop"
wait "${working[@]}"
is "$(cat "$d"/history.* | grep -c 'gave up')" 0 "no client gave up"
ctl 1 vnode call counter log >"$d/final"
is "$(sort "$d/final" | uniq -d | wc -l) $(wc -l <"$d/final")" "0 $(cat "$d"/history.* | wc -l)" \
	"each number is there once"
is "$(misplaced 0)" 0 "each is where its reply said"
for i in 1 2 4; do
	kill -TERM "${pids[$i]}"
	wait "${pids[$i]}" || not_ok "node $i ended with an error"
done
