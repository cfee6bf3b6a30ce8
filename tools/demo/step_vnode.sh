# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

orders_query="select count(*), count(distinct number), sum(number) from orders"

# Sets leader.
find_leader() {
	local addr
	addr=$(ctl m1 -j vnode show shop |
		jq -ern 'input[0] | select(.host == "ready" and .voters == 3)["leader-addr"]') &&
		leader=$(machine_at "$addr")
}

orders() { wc -l <"$run/orders"; }
orders_reach() { [ "$(orders)" -ge "$1" ]; }

has_orders() { # machine, count
	prints "$2"$'\t'"$2"$'\t'$(($2 * ($2 + 1) / 2)) fetch "$1" "$(gateway "$1")/shop/query" -d "$orders_query"
}

step_vnode() {
	local s leader survivor writer count
	step "a replicated service: SQLite on three machines, and its leader killed"
	need_vnodeds
	show m1 vnode deploy shop vn-sqlite.so replicas 3
	show m1 vnode call shop sql 'create table orders(number)'
	held "it has three replicas and a leader" eventually find_leader
	survivor=$(other_than "$leader" "$hosts")
	: >"$run/orders"
	exec_on "$survivor" "$here/sql_client.py" "$(gateway "$survivor")/shop" "$run/orders.stop" \
		>"$run/orders" 2>>"$run/client.log" &
	writer=$!
	held "a client inserts orders through $survivor, each with an idempotency key" eventually orders_reach 20

	crash "$leader" "the leader"
	held "the client continues" eventually orders_reach $(($(orders) + 20))
	touch "$run/orders.stop"
	held "each of its requests has succeeded" wait $writer
	measured "longest wait of a client when the leader's machine dies" "$(sort -n "$run/orders" | tail -n 1) ms"
	count=$(orders)
	for s in $hosts; do
		[ "$s" = "$leader" ] || held "$s finds each of the $count orders exactly once" eventually has_orders "$s" "$count"
	done

	revive "$leader"
	held "it also finds the orders that it missed" eventually has_orders "$leader" "$count"
	suggest xosctl vnode call shop sql 'select count(*) from orders'
}
