#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Virtual nodes that call each other: a shop on three machines has a till on three others,
# one of them shared. Clients buy while the leaders of both are killed; each purchase is at the
# till once, and the shop has the receipt that the till gave. Calls may come back to their caller.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 14

NODES=5 NET=36
clients=2
adds=${XOS_VNODE_BUYS:-30}
. "$(dirname "$0")/lib/vnode.sh"

for i in $(seq $NODES); do start "$i"; done
run_ok "a till is made" create counter vn-counter.so
# shellcheck disable=SC2046
run_ok "and a shop, on other machines but for one" \
	ctl 3 vnode create shop service vn-shop.so time-max 60000 members $(address 3) $(address 4) $(address 5)
run_ok "both get a leader" wait_until 60 eval 'ready counter && ready shop'
is "$(ctl 4 vnode call shop buy 'counter 5'; ctl 5 vnode call shop buy 'counter 6')" "$(printf '5 1\n11 2')" \
	"a request of one calls the other, and has its reply"
is "$(ctl 1 vnode call counter log)" "$(printf '5\n6')" "it was done once, though three replicas called"
run_fail_with 'No such file' "one that there is not is told so" ctl 3 -w 60000 vnode call shop buy 'none 1'
run_fail_with 'Function not implemented' "what it refuses, too" ctl 3 vnode call shop visit counter
is "$(ctl 5 vnode call shop visit 'shop shop shop')" 3 "calls come back to their caller"
ctl 3 vnode scheduler shop seq >"$d/out"
is "$(ctl 5 vnode call shop visit 'shop shop')" 2 "also when it does one request at a time"
ctl 3 vnode scheduler shop sat >"$d/out"
run_fail_with 'Too many levels' "not without end" ctl 3 vnode call shop visit 'shop shop shop shop shop shop shop shop shop'

buyer() { # number
	local s n=0 out
	until s=$(ctl $((RANDOM % 3 + 3)) vnode session shop); do sleep 0.1; done
	while unfinished $((++n)); do
		for _ in $(seq 300); do
			out=$(ctl $((RANDOM % 3 + 3)) vnode call shop session "$s" "$n" buy "counter $1$(printf %04d "$n")") && break
			out="gave up: $out"
			sleep 0.05
		done
		echo "$1$(printf %04d "$n") $out"
	done >"$d/history.$1"
}
# Through this one, a restarted node finds the till while the shared machine is down.
members="$members $(address 4) $(address 5)" create_ready link vn-counter.so policy cold
working=()
: >"$d/killing"
for c in $(seq $clients); do
	buyer "$c" &
	working+=($!)
done
next_leader() { leads "$([ $((kills % 2)) = 0 ] && echo shop || echo counter)" || echo 3; }
kill_meanwhile next_leader "${working[@]}"
is "$(cat "$d"/history.* | grep -c 'gave up')" 0 "no client gave up"
wait_until 60 read_into "$d/all" 1 counter log
tail -n +3 "$d/all" | sort >"$d/till"
cat "$d"/history.* | cut -d' ' -f1 | sort >"$d/bought"
prints_nothing "each purchase is at the till once" diff "$d/bought" "$d/till"
wait_until 60 read_into "$d/all" 4 shop log
tail -n +3 "$d/all" | sort >"$d/receipts"
prints_nothing "and the shop has the receipts that clients got" diff <(sort "$d"/history.*) "$d/receipts"
