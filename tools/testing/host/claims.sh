#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 400
#
# What a scheduler relies on, with xosctl: one query over static and dynamic attributes, claims,
# publishing inside a transaction, and consumer groups.

. "$(dirname "$0")/lib/grid.sh"

plan 63

grid_built

whole() { test "$(ctl 0 select count)" = "complete, 3 found"; }
hosts() { ctl 0 select as hosts "$@" 2>/dev/null | sort | paste -sd ' '; }
# A busy machine may leave an answer partial. Each of these commands can be repeated.
gives() { # expected, description, command
	local want=$1 what=$2 got
	shift 2
	same() { got=$("$@" 2>&1); [ "$got" = "$want" ]; }
	wait_until 30 same "$@"
	is "[$got]" "[$want]" "$what"
}
claims() { ctl "$1" -j claim list "${@:2}" | jq -r '[.[] | "\(.machine):\(.job)\(.parts.slots // "")"] | sort | join(" ")'; }
renewed() { ctl 1 claim renew "$@" | sort | paste -sd ' '; }

run_ok "a grid of three comes up" grid up 3
for i in 0 1 2; do
	ctl $i attr set slots 4
	ctl $i attr set speed $((10 * i + 10))
	wait_until 30 ctl $i dir provide nodes "extra$i" queue=$((30 - 10 * i)) ttl 1h >/dev/null
done
wait_until 60 whole

gives "m1 m2" "'where' sees static and dynamic attributes" hosts true where 'queue / speed <= 1 and load1 >= 0'
run_fail_with "only a query with 'where' sees the dynamic attribute 'load1'" "without it, the load is refused" \
	ctl 0 select count 'cores >= 1 and load1 < 100'
gives "m1 m2" "the order sees them too, in one argument" hosts 'has slots where true order by queue / speed limit 2'
gives "m2" "a limit before 'where' applies after the condition" hosts 'limit 1' where 'queue == 10'
gives "m1 m2" "between two limits, the attributes of several records still count together" \
	hosts 'limit 3' where 'queue / speed <= 1 and load1 >= 0 limit 3'
ctl 0 dir provide nodes boast speed=99 >/dev/null
gives "m2" "and no record overrides a static attribute" hosts 'limit 3' where 'speed > 25 limit 3'
ctl 0 dir withdraw nodes boast >/dev/null
wait_until 30 ctl 0 dir namespace add offers backend ring
for i in 0 1 2; do wait_until 30 ctl $i dir provide offers o price=$((i == 1 ? 50 : 40)); done
gives "m1 m2" "records of any namespace are combined with static attributes" \
	hosts true from offers where 'price / speed < 3 and kernel > 2.6'
gives "m2" "after a first step that has a 'where'" hosts 'true where queue < 15' from offers where 'price / speed < 3'
gives "m2" "also in the clauses" hosts 'has slots' from offers where 'order by price / speed spread rack max 1 limit 1'
gives "m2" "and the result can be claimed" hosts true where 'queue < 25 order by queue spread rack max 1 limit 1 claim 1h as best'
gives "m2" "a repeated claim keeps its machine, even if another is better" \
	hosts true where 'queue > 25 order by speed limit 1 claim 1h as best'
finds_none() { [[ $(ctl 0 select "$1" 2>&1) = 'complete, 0 found'* ]]; }
run_ok "all or nothing" wait_until 30 finds_none 'limit 3 min 3 claim 1h as all'
gives "m2:best" "leaves nothing behind" claims 1
ctl 0 select 'limit 3 min 3 claim 1h as best take slots = 5' >/dev/null 2>&1
gives "m2" "a claim that fails keeps what the job held" renewed best 1h
ctl 2 claim release best >/dev/null
gives "" "a release frees it" claims 0
matches "$(ctl 1 claim renew best 1h 2>&1; echo "status $?")" "status 2" "then a renewal fails"

# Every list format, with every kind of query.
for i in 0 1 2; do ctl $i attr set cores 32; done
formats() {
	local as
	for as in hosts slurm hostfile; do ctl 0 select as $as "$@" 2>/dev/null | sort; done | paste -sd ' '
}
lists() { gives "m1 m2 m[1-2] m1 slots=$1 m2 slots=$1" "lists of: ${*:2}" formats "${@:2}"; }
lists 32 'speed > 10 show cpu-flags, speed'
lists 32 true where 'queue < 25 show queue'
lists 32 'order by speed desc limit 2' where 'queue > 0 show queue'
lists 32 'speed > 10' from offers where 'price > 0 show price'
lists 32 'speed > 10 limit 2 claim 1h as mpi'
lists 32 'true renew 1h as mpi'
lists 1 'speed > 10 limit 2 claim 1h as mpi take memory = 1MiB'
gives "m1 m2" "claimed memory is subtracted" hosts 'memory - memory-unclaimed == 1MiB'
lists 2 'speed > 10 limit 2 claim 1h as mpi take slots = 2'
lists 6 true where 'queue < 25 limit 2 claim 1h as mpi take cores = 6, slots = 1'
lists 4 'speed > 10 limit 2 claim 1h as mpi take slots = 1, cores = 4 show speed'
lists 4 'true renew 1h as mpi'
lists 4 'true claims of mpi'
gives "m0" "machines are ordered by their jobs" hosts 'order by jobs limit 1'
gives "m1 m2" "also with records" hosts true from offers where 'price > 0 and cores-unclaimed == 28'
gives "" "a count lists nothing" formats count
released() { ctl 0 select as hostfile 'true release mpi' >/dev/null; claims 0; }
gives "" "a release can be listed" released

# 12 slots, 15 jobs, at three nodes at once.
pids=()
for j in $(seq 15); do
	ctl $((j % 3)) select as hosts "limit 1 claim 1h as j$j take slots = 1" >"$XOS_TMP/j$j" 2>/dev/null &
	pids+=($!)
done
wait "${pids[@]}"
prints_nothing "jobs that race never oversubscribe a machine" awk "++jobs[\$1] > 4" "$XOS_TMP"/j*
fill() {
	for j in $(seq 15); do hosts "limit 1 claim 1h as j$j take slots = 1" >/dev/null; done
	before=$(claims 0)
	test "$(wc -w <<<"$before")" = 12
}
holds "and all slots can be used" wait_until 60 fill
gives "m0 m1 m2" "each counts as a job" hosts true where 'jobs == 4'
for i in 0 1; do grid kill $i && grid start $i; done
wait_until 60 whole 2>/dev/null
gives "$before" "claims survive a restart" claims 0
recorded() { ctl 0 -j dir get nodes m0 | jq -r '.records[0].attributes.jobs'; }
gives 4 "the machine's record counts them" recorded
wait_until 30 ctl 2 dir provide nodes batch jobs=70
gives "m2" "a provided number of jobs takes precedence" hosts true where 'jobs == 70'
run_ok "and still exclude others" wait_until 30 finds_none 'limit 1 claim 1h as late take slots = 1'
matches "$(ctl 0 select 'limit 1 claim 1h as x take slost = 1' 2>&1)" "did you mean 'slots'" "a misspelt part is reported"
matches "$(ctl 0 select 'limit 1 claim 1h as x take memory = 4' 2>&1)" "column 37: .*unit" "so is a size without a unit"

# --- transactions and groups ----------------------------------------------------------------
txn() { # node, id, steps
	printf '%s\n' "${@:3}" | ctl "$1" txn run id "$2"
}
commit() { wait_until 60 txn "$@" >/dev/null 2>&1; }
kept() { ctl 0 -j topic show "$1" | jq .messages; }
groups() { ctl 1 topic groups jobs; }
# A fetch that fails may have taken messages; they come again after the redelivery time.
fetch_once() { ctl "$1" topic fetch jobs workers wait 60s "${@:2}" >"$XOS_TMP/fetched"; }
fetch() { wait_until 60 fetch_once "$@" && cat "$XOS_TMP/fetched"; }

run_ok "a transaction writes and publishes" commit 0 t1 'publish jobs a' 'create k 1' 'publish jobs b' 'publish other x'
run_ok "its repetition does nothing" commit 1 t1 'publish jobs a' 'create k 1' 'publish jobs b' 'publish other x'
refused() { txn 1 "$2" "${@:3}" 2>&1 | grep -q "$1"; }
run_ok "one whose step fails is refused" wait_until 30 refused 'step 2: a key has another value' t2 'publish jobs no' 'create k 2'
run_ok "so is one whose expectation fails" wait_until 30 refused 'another version' t3 'publish jobs no' 'expect k 1 1'
run_ok "and one that names the grid's own keys" wait_until 30 refused 'own keys' t4 'publish jobs no' 'write \x00xos\x00acl x'
gives 2 "none of them has published" kept jobs
pids=()
for i in 0 1 2; do
	(for n in 1 2 3 4; do commit $i "p$i$n" "publish busy $i$n" 'add sum 1'; done) &
	pids+=($!)
done
wait "${pids[@]}"
gives 12 "transactions that race all publish" kept busy
gives 12 "and write" ctl 0 key get sum

IFS=$'\t' read -r a _ text < <(fetch 0 redeliver 20s)
is "$text" a "a group starts with the oldest message"
IFS=$'\t' read -r b first text < <(fetch 1 redeliver 1s)
is "$text" b "the next consumer gets the next one"
run_ok "the first is acknowledged with a write" commit 2 t5 "ack jobs workers $a" 'write done a'
run_ok "the repetition of that succeeds" commit 2 t5 "ack jobs workers $a" 'write done a'
run_ok "another acknowledgement is refused" wait_until 30 refused 'step 2: .*not pending' t6 'write done twice' "ack jobs workers $a"
gives a "with its write" ctl 0 key get 'done'
IFS=$'\t' read -r n again text < <(fetch 2 redeliver 20s)
is "$n $text $((again > first))" "$b b 1" "what is not acknowledged is redelivered"
wait_until 30 ctl 0 topic retry jobs workers "$b:$again"
IFS=$'\t' read -r _ again text < <(fetch 1 redeliver 20s)
is "$text" b "also on request"
gives "workers waiting 0 pending 1 losses 0" "the group is listed" groups

wait_until 30 ctl 0 topic retry jobs workers "$b:$again"
gone() { ctl 0 topic delete jobs; ! ctl 0 topic show jobs >/dev/null 2>&1; }
wait_until 60 gone 2>/dev/null
lost() { fetch_once 0 2>&1 | grep -q 'discarded before this group'; }
run_ok "a group that lost a message is told" wait_until 60 lost
wait_until 30 ctl 0 topic ungroup jobs workers
gives "" "a group can be removed" groups

build_client sched-client
# A restart has ended the node's records.
wait_until 30 ctl 1 dir provide nodes extra1 queue=20
client() { "$XOS_TMP/sched-client" "$g/2/run" "c$((++tries))" 2>>"$XOS_TMP/client.log"; }
run_ok "libxos does the same" wait_until 60 client
[ ! -s "$XOS_TMP/client.log" ] || diag "$(cat "$XOS_TMP/client.log")"
