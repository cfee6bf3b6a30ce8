#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# An idempotency key outlasts other keys, restarts and a restore, through HTTP and the control
# socket. Only a user above its share is refused.

. "$(dirname "$0")/../selftests/xos/lib.sh"

NODES=3 NET=201 adds=0
. "$(dirname "$0")/lib/vnode.sh"
for i in 1 2 3; do
	printf '%s\n' 'heartbeat-ms = 250' 'keys-max = 4' 'idempotency-keys = 20' \
		'[http]' "listen = $(address $i)" 'port = 7480' >>"$d/$i/conf"
	start $i
done
create_ready till vn-counter.so
create_ready db vn-sqlite.so

# Both repeat a request while its outcome is open, as their users would.
post() { # node, path, key, body: the status and the reply
	local status

	for _ in $(seq 200); do
		status=$(curl -s -m 60 -o "$d/body" -w '%{http_code}' -H "Idempotency-Key: $3" -d "$4" \
			"http://$(address "$1"):7480/$2")
		[[ $status =~ ^(000|503|504)$ ]] || break
		sleep 0.1
	done
	echo "$status $(cat "$d/body")"
}
call() { # node, virtual node, key, operation and arguments...
	local out

	for _ in $(seq 200); do
		out=$(ctl "$1" vnode call "$2" idempotency-key "${@:3}") && break
		[[ $out =~ $undecided ]] || break
		sleep 0.1
	done
	echo "$out"
}

is "$(post 1 till/add payment 100)" "200 100 1" "a request with a key is executed"
is "$(call 2 till refund add 1000)" "1100 2" "so is one from xosctl"
is "$(for n in $(seq 18); do post 1 till/add "other-$n" 0; done | grep -c ^200)" 18 "many others follow"
is "$(post 3 till/add payment 100)" "200 100 1" "a repetition gets the first reply"
is "$(call 3 till payment add 100)" "100 1" "also from xosctl"
matches "$(call 1 till payment add 7)" 'used for another request' "another request with that key is refused"

matches "$(post 2 till/add late 1)" '^429 .*too many idempotency keys' "a user above its share gets no new key"
is "$(jq -r .executed "$d/body")" no "and nothing is executed"
is "$(for n in $(seq 9); do call 1 till "local-$n" add 0; done | tail -n 1)" "1100 29" "another user gets its share"
matches "$(call 1 till local-10 add 1)" 'too many idempotency keys; not executed' "and no more"

in_session() { ctl "$1" -w 60000 vnode call db session "$session" 1 sql "$2"; }
follower=$(($(await_leader db) % 3 + 1))
session=$(ctl $follower -w 60000 vnode session db)
wait_until 60 in_session $follower 'SELECT 1' >"$d/out"
run_fail_with 'used for another request' "a forwarded request with a used number of a session is refused" \
	in_session $follower 'SELECT 2'

long="CREATE TABLE t(v); SELECT hex(zeroblob(5000))"
is "$(post 1 db/sql long "$long" | cut -c1-6)" "200 00" "a long reply is delivered"
matches "$(post 2 db/sql long "$long")" '^410 .*no longer stored' "a repetition is told that it is not stored"
is "$(jq -r .executed "$d/body")" yes "and that the request was executed"
matches "$(call 3 db long sql "$long")" 'executed earlier' "xosctl says the same"

for i in 1 2; do wait_until 60 ctl $i vnode snapshot till >"$d/out"; done
crash_nodes 1 2 3
for i in 1 2 3; do start $i; done
is "$(post 1 till/add payment 100)" "200 100 1" "a key survives a restart"
has_keys() { [ "$(field "$1" till idempotency_keys)" = 29 ]; }
holds "in a snapshot" wait_until 60 has_keys 2
holds "and in the log" wait_until 60 has_keys 3

is "$(read_all till get)" "1100 29" "each request was executed once"

backup() { ctl "$(await_leader till)" -w 60000 vnode backup till "$d/till.backup"; }
run_ok "the service is backed up" wait_until 60 backup
run_ok "and restored" ctl 1 -y -w 60000 vnode restore till "$d/till.backup" replace partial
is "$(call 1 till refund add 1000)" "1100 2" "a key survives that too"
done_testing
