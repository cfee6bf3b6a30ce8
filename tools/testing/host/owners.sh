#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 400
#
# One user cannot change the claims, records, subscribers or consumer groups of another. alice and
# bob may write; eve may only read and subscribe.

. "$(dirname "$0")/lib/grid.sh"

plan 81

grid_built

machines() { test "$(ctl 0 select count 2>&1)" = "complete, $1 found"; }
post() { # status, user, operation, body
	local c=$XOS_TMP/$2
	test "$1" = "$(curl -s -m 30 --noproxy '*' -o "$XOS_TMP/reply" -w '%{http_code}' \
		--cacert "$c/authorities.pem" --cert "$c/certificate.pem" --key "$c/key.pem" \
		--json "$4" "https://$host:9500/v1/$3")"
}
# A busy machine may fail a request, and new rules take a moment.
must() { wait_until 60 post 200 "$@" || bail "$*: $(cat "$XOS_TMP/reply")"; }
gets() { run_ok "$1" wait_until 30 post "${@:2}"; }
listed() { test "$(ctl 0 -j claim list | jq -r '[.[] | "\(.machine):\(.owner)"] | sort | join(" ")')" = "$1"; }
claims() { run_ok "$1" wait_until 60 listed "$2"; }
train() { echo "{\"query\": \"$1 order by machine limit ${2:-1} min ${2:-1} claim 1h as train\"}"; }

run_ok "a secure grid comes up" grid up 3 --secure
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
for user in alice bob eve; do
	"$XOS_BIN/xosctl" vo issue client $user out "$XOS_TMP/$user" dir "$g/vo" passphrase-fd 3 \
		3<"$g/vo.passphrase" >/dev/null
done
for rule in {alice,bob}\ {write\ claim/,publish,subscribe} eve\ {read,subscribe}; do
	read -ra words <<<"$rule"
	wait_until 30 ctl 0 acl add "${words[@]}"
done
for backend in kad ring; do
	wait_until 30 ctl 0 dir namespace add $backend backend $backend ttl 1h readers @client writers @readers
done
wait_until 30 ctl 0 dir namespace add invited writers eve
wait_until 60 machines 3

# --- claims -----------------------------------------------------------------------------------
must alice select "$(train true)"
gets "a user cannot renew another's job" 404 bob claims/renew '{"job": "train", "ttl_ms": 1000}'
gets "or release it" 404 bob claims/release '{"job": "train"}'
gets "or do so in a query" 404 bob select/from '{"space": "nodes", "where": "true release train min 1"}'
gets "or name its owner" 403 bob claims/release '{"job": "train", "owner": "alice"}'
must bob select "$(train true)"
claims "jobs of the same name get different machines" "m0:alice m1:bob"
run_fail "an administrator must say which one to release" ctl 1 claim release train
wait_until 30 ctl 1 claim release train owner bob >/dev/null
claims "and can" "m0:alice"
run_ok "a unique name needs no owner" wait_until 30 ctl 1 claim renew train 1h

must alice select "$(train true 3)"
grid kill 2
gets "a release succeeds while a machine is down" 200 alice claims/release '{"job": "train"}'
must alice select "$(train 'machine == m1')"

# --- records ----------------------------------------------------------------------------------
record() { echo "{\"space\": \"$1\", \"key\": \"$2\"}"; }
for space in kad ring; do
	must alice directory/provide "$(record $space offer)"
	gets "$space: a user cannot replace another's record" 403 bob directory/provide "$(record $space offer)"
	gets "$space: a read-only user adds none" 403 eve directory/provide "$(record $space new)"
done
# A provide succeeds with one holder, and only node 1 will keep its memory.
replicated() { post 200 alice directory/provide "$(record kad offer)" && grep -q '"holders":2' "$XOS_TMP/reply"; }
wait_until 60 replicated || bail "node 1 does not hold the record"
gets "unless the namespace lists it as a writer" 200 eve directory/provide "$(record invited new)"
run_ok "writing some keys does not admit to the namespace nodes" post 403 bob directory/provide "$(record nodes mine)"
wait_until 30 ctl 0 dir namespace set nodes writers bob
gets "being its writer does" 200 bob directory/provide "$(record nodes mine)"
gets "a machine's record cannot be replaced" 403 bob directory/provide "$(record nodes m0)"
gets "or withdrawn" 403 bob directory/withdraw "$(record nodes m0)"
gets "or forged at another node" 403 bob directory/provide "$(record nodes m2)"

grid kill 0
run_fail_with "keep their claims" "a release that cannot be stored fails" ctl 1 -w 60000 claim release other
grid start 0
grid start 2
wait_until 60 machines 3
caught_up() { test "$(counter 2 select_released_late)" = 1; }
run_ok "the machine that was down ends the released claim" wait_until 60 caught_up
claims "a later claim of the job stays" "m1:alice"
for space in kad ring; do
	gets "$space: after a restart, the record cannot be replaced" 403 bob directory/provide "$(record $space offer)"
	gets "$space: or withdrawn" 403 bob directory/withdraw "$(record $space offer)"
	gets "$space: except by its user" 200 alice directory/withdraw "$(record $space offer)"
done

# --- topics -----------------------------------------------------------------------------------
group='"topic": "t", "group": "g"'
must alice topics/publish '{"topic": "t", "message": "m"}'
n=$(grep -o '"number":[0-9]*' "$XOS_TMP/reply" | cut -d: -f2)
must alice topics/read '{"topic": "t", "name": "log", "oldest": true}'
must alice groups/fetch "{$group, \"count\": 9}"
gets "a user cannot advance another's subscriber" 403 bob topics/read "{\"topic\": \"t\", \"name\": \"log\", \"confirm\": $((n + 1))}"
gets "nor its own beyond the topic's end" 400 alice topics/read "{\"topic\": \"t\", \"name\": \"log\", \"confirm\": $((n + 2))}"
gets "or overwrite a group as a subscriber" 400 eve topics/read '{"topic": "t", "name": "\u0000gg"}'
gets "a read-only user cannot take a group's messages" 403 eve groups/fetch "{$group}"
gets "or acknowledge them" 403 eve groups/ack "{$group, \"numbers\": [$n]}"
gets "or do so in a transaction" 403 eve txn/run "{\"steps\": [{\"kind\": \"ack\", $group, \"number\": $n}]}"
gets "or delete the topic" 403 eve topics/delete '{"topic": "t"}'
gets "but can have a group of its own" 200 eve groups/fetch '{"topic": "t", "group": "mine"}'
run_ok "and is told that it holds nothing" jq -e .lossy "$XOS_TMP/reply"
must eve topics/read '{"topic": "t", "name": "mine"}'
run_ok "also as a subscriber" jq -e .lossy "$XOS_TMP/reply"
gets "a user who may publish can join a group" 200 bob groups/ack "{$group, \"numbers\": [$n]}"
gets "but not remove it" 403 bob groups/delete "{$group}"
wait_until 30 ctl 0 acl add eve write group/t
gets "a rule admits other consumers" 200 eve groups/fetch "{$group}"
gets "the owner removes the group" 200 alice groups/delete "{$group}"
must alice groups/create '{"topic": "q", "group": "g"}'
must bob groups/create '{"topic": "q", "group": "glance", "lossy": true}'
must bob topics/publish '{"topic": "q", "message": "m"}'
gets "a user cannot delete the messages that another's group awaits" 403 bob topics/delete '{"topic": "q"}'
is "$(ctl 0 -j topic groups q | jq '.[] | select(.group == "g") | .waiting')" 1 "and they stay"
gets "the group's owner can, in spite of a lossy group" 200 alice topics/delete '{"topic": "q"}'
gets "and so can others once nothing is awaited" 200 bob topics/delete '{"topic": "q"}'

# --- dead letters: eve has their group before any job fails ---------------------------------------
holder() { ctl 0 -j topic groups "$1" | jq -e ".[] | select(.group == \"g\") | $2" >/dev/null; }
fails() { post 200 alice groups/fetch "{\"topic\": \"$1\", \"group\": \"g\"}" && holder "$1@dead:g" '.waiting == 1'; }
for way in fetch create; do
	dead="\"topic\": \"$way@dead:g\", \"group\": \"g\""
	must eve groups/$way "{$dead$([ $way = fetch ] || echo ', "lossy": true')}"
	must alice groups/create "{\"topic\": \"$way\", \"group\": \"g\", \"attempts\": 1}"
	must alice topics/publish "{\"topic\": \"$way\", \"message\": \"m\"}"
	ctl 0 topic fetch $way g redeliver 1ms >/dev/null
	wait_until 60 fails $way || bail "no dead letter"
	run_ok "$way: the dead letter is held" holder $way@dead:g '.lossy | not'
	run_ok "$way: the group's first user cannot take it" post 403 eve groups/fetch "{$dead}"
	run_ok "$way: or remove the group" post 403 eve groups/delete "{$dead}"
	gets "$way: the owner of the job can" 200 alice groups/delete "{$dead}"
done

# --- dead letters: the rules of dash cover their name, but not the topic --------------------------
"$XOS_BIN/xosctl" vo issue client dash out "$XOS_TMP/dash" dir "$g/vo" passphrase-fd 3 3<"$g/vo.passphrase" >/dev/null
for rule in {publish,subscribe}\ orders@ {publish,subscribe}\ mine 'subscribe jobs' 'write group/jobs@'; do
	read -ra words <<<"$rule"
	wait_until 30 ctl 0 acl add dash "${words[@]}"
done
redis=(redis-cli -h "$host" -p 8500 --tls --cacert "$XOS_TMP/dash/authorities.pem"
	--cert "$XOS_TMP/dash/certificate.pem" --key "$XOS_TMP/dash/key.pem")
must dash topics/read '{"topic": "jobs"}'
spawn stdbuf -oL "${redis[@]}" psubscribe 'orders@*' 'mine*' >"$XOS_TMP/heard"
wait_until 60 grep -qF 'mine*' "$XOS_TMP/heard" || bail "dash does not subscribe"
for topic in orders jobs mine; do
	must alice groups/create "{\"topic\": \"$topic\", \"group\": \"g\", \"attempts\": 1}"
	must alice topics/publish "{\"topic\": \"$topic\", \"message\": \"m\"}"
	ctl 0 topic fetch $topic g redeliver 1ms >/dev/null
	wait_until 60 fails $topic || bail "no dead letter"
done
run_ok "a pattern delivers the dead letters of a permitted topic" wait_until 60 grep -q mine@dead:g "$XOS_TMP/heard"
must alice topics/publish '{"topic": "orders@last", "message": "m"}'
wait_until 60 grep -q orders@last "$XOS_TMP/heard"
is "$(grep '^orders@[a-z]' "$XOS_TMP/heard")" orders@last "and no others"
matches "$(timeout 5 stdbuf -oL "${redis[@]}" subscribe orders@dead:g 2>&1)" NOPERM "nor does a subscription"
run_ok "or a read" post 403 dash topics/read '{"topic": "orders@dead:g", "oldest": true}'
run_ok "the refusal names the original topic" grep -qF "for 'orders';" "$XOS_TMP/reply"
run_ok "they cannot be fetched" post 403 dash groups/fetch '{"topic": "orders@dead:g", "group": "g"}'
run_ok "or forged" post 403 dash topics/publish '{"topic": "orders@dead:g", "message": "m"}'
run_ok "a rule that admits consumers must cover the topic too" post 403 dash groups/fetch '{"topic": "jobs@dead:g", "group": "g"}'
gets "a user of the topic can fetch its dead letters" 200 dash groups/fetch '{"topic": "mine@dead:g", "group": "g"}'

# --- a new user with the name of a deleted one ---------------------------------------------------
shop() { rm -rf "$XOS_TMP/shop" && ctl 0 user add shop "$@" subscribe s out "$XOS_TMP/shop" >/dev/null; }
group='"topic": "s", "group": "g"'
named='"topic": "s", "name": "log"'
payment='{"id": "1", "steps": [{"kind": "publish", "topic": "sale", "message": "m"}]}'
shop publish s
must shop groups/create "{$group}"
must shop groups/create '{"topic": "s", "group": "glance"}'
must shop groups/create '{"topic": "s", "group": "glance", "lossy": true}'
must shop subscribers/create "{$named}"
must shop txn/run "$payment"
must shop topics/publish '{"topic": "s", "message": "m"}'
n=$(grep -o '"number":[0-9]*' "$XOS_TMP/reply" | cut -d: -f2)
ctl 0 topic fetch s g redeliver 1ms >/dev/null
wait_until 60 ctl 0 user del shop >/dev/null
shop
wait_until 60 post 403 shop topics/publish '{"topic": "sale", "message": "m"}'
must shop groups/fetch '{"topic": "s", "group": "glance"}'
refused() { run_ok "$1" post 403 shop "${@:2}"; }
refused "one who may only subscribe cannot fetch from a holding group of that name" groups/fetch "{$group}"
refused "or acknowledge in a transaction" txn/run "{\"steps\": [{\"kind\": \"ack\", $group, \"number\": $n}]}"
refused "or make it lossy" groups/create "{$group, \"lossy\": true}"
refused "or remove it" groups/delete "{$group}"
refused "or advance a holding subscriber" topics/read "{$named, \"confirm\": $((n + 1))}"
refused "or remove that" subscribers/delete "{$named}"
refused "or let a lossy group hold" groups/create '{"topic": "s", "group": "glance"}'
wait_until 60 ctl 0 user set shop publish s subscribe s >/dev/null
gets "with the permission, it finds the job again" 200 shop groups/ack "{$group, \"numbers\": [$n]}"
must shop txn/run "$payment"
run_ok "and repeats no transaction" jq -e .repeated "$XOS_TMP/reply"

# --- rules ------------------------------------------------------------------------------------
wait_until 30 ctl 0 backup "$XOS_TMP/backup" >/dev/null
run_ok "the permissions of a user are removed" wait_until 30 ctl 0 acl del eve
run_ok "twice" wait_until 30 ctl 0 acl del eve
is "$(ctl 0 acl show eve)" "eve none" "which leaves a rule"
gets "that allows nothing" 403 eve keys/get '{"key": "k"}'
wait_until 30 ctl 0 acl add @client write
wait_until 30 ctl 0 acl del eve none
gets "until it is removed by name" 200 eve keys/put '{"key": "k", "value": ""}'
wait_until 30 ctl 0 acl add newcomer read public/
wait_until 60 ctl 0 restore "$XOS_TMP/backup" replace >/dev/null 2>&1
is "$(ctl 0 acl show newcomer)" "newcomer none" "a restore does not open the grid to a newer user"
wait_until 30 ctl 0 acl add guest items=5
run_fail_with "name it" "a quota is lifted only by name" ctl 0 acl del guest
wait_until 30 ctl 0 dir namespace set nodes writers alice
run_fail_with "open to all" "deleting the namespace nodes does not open it" ctl 0 dir namespace delete nodes
