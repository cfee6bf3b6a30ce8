#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 240
#
# No silent wrong answer: warnings reach the user from remote nodes, values keep their spelling,
# directory queries are right above the size of a result, and lost topic messages are an error.

. "$(dirname "$0")/lib/grid.sh"

plan 89

grid_built

whole() { test "$(ctl 0 select count)" = "complete, 2 found"; }
hosts() { ctl 0 select as hosts "$@" 2>&1 | paste -sd ' '; }
last() { ctl 0 dir query "$@" 2>&1 | tail -n 1; }
keys() { ctl 0 -j dir query "$@" 2>&1 | jq -r '[.records[].key] | join(" ")' 2>&1; }
watch() { timeout 60 "$XOS_BIN/xosctl" -r "$g/0/run" dir watch "$@"; }
where_cores() { test "$(hosts true where 'load1 / cores < 9999 order by machine')" = "m0 m1"; }

export XOS_GRID_CONF=$'[topics]\nmessages = 100\n[select]\naccept = go >= 1.9\n[grid]'
grid up 2 --replicas 1 >/dev/null || bail "no grid"
wait_until 60 whole || bail "the machines do not find each other"

ctl 0 attr set cuda 9.2
ctl 1 attr set cuda 12.4
ctl 1 attr set python 3.10
ctl 1 attr set features "$(seq -f 'feature%g' -s ' ' 300)"
is "$(hosts 'cuda >= 11.0')" m1 "decimals compare as numbers"
is "$(hosts 'memory >= 1mb order by cuda desc')" "m1 m0" "and sort as numbers"
is "$(hosts 'features contains feature300')" m1 "a long value is searched to its end"
matches "$(ctl 1 attr show | grep '^features')" 'feature300$' "and is shown whole"
run_fail_with 'version\(python\).*decimals or versions' "a value that may be a version fails the query" ctl 0 select 'python >= 3.9'
is "$(hosts 'version(python) >= 3.9')" m1 "unless that names the type"
run_fail_with 'decimals or versions' "so does a claim" ctl 0 select 'python < 3.9 limit 1 claim 1h as job'
prints_nothing "which takes no machine" ctl 0 claim list
run_fail_with 'where: .*decimals or versions' "and a placement" ctl 0 vnode deploy sum vn-counter.so where 'python < 3.9'
ctl 0 attr set python 3.9
run_fail_with 'decimals or versions' "and an order" ctl 0 select 'order by python desc limit 1'
is "$(hosts 'order by version(python) desc limit 1')" m1 "unless that names the type"
run_fail_with 'decimals or versions.*accept' "and a job that 'accept' cannot judge" ctl 0 select 'true with go = 1.21'
is "$(hosts 'order by machine with go = 2.21')" "m0 m1" "but no other job"
ctl 0 attr set price 1.25
ctl 1 attr set price 0.75
is "$(hosts 'order by price / cores limit 1')" m1 "arithmetic reads untyped decimals"
api() { curl -s -m 60 --noproxy '*' --json "$2" "http://$(<"$g/address"):9400/v1/$1"; }
is "$(api select '{"query": "python >= 3.9"}' | jq -r '"\(.status) \(.error)"')" '400 EDOM' "and a query over HTTP"
matches "$(ctl 0 -j select 'memroy > 1' 2>/dev/null | jq -r '.warnings[]')" "did you mean 'memory'" "JSON has the warnings"
run_ok "'where' sees the number of cores" wait_until 60 where_cores
matches "$(hosts true where 'laod1 > 0')" "where: column 1: no machine .* 'laod1'; did you mean 'load1'" "and reports a misspelt name"

# Long sort keys and long values to show.
image=registry.example.org/platform/payments/settlement-service-worker-image-build
huge=$(printf 'x%.0s' {1..240})
for i in 0 1; do
	ctl $i attr set image "$image-$i"
	ctl $i attr set huge "$huge$i"
done
is "$(hosts 'order by image'), $(hosts 'order by image desc')" "m0 m1, m1 m0" "long values are sorted by their end"
cursor=$(ctl 0 -j select 'order by image desc limit 1' | jq -r .cursor)
is "$(hosts "order by image desc limit 1 after $cursor")" m0 "and a cursor continues after them"
run_fail_with 'too long to decide the order' "a sort key that does not fit fails the query" ctl 0 select 'order by huge limit 1'
run_fail_with 'too long to decide the order' "and a claim" ctl 0 select 'order by huge limit 1 claim 1h as job'
prints_nothing "which takes no machine" ctl 0 claim list
is "$(hosts 'order by machine desc, huge')" "m1 m0" "unless the part that fits decides"
is "$(api select '{"query": "has features show features, image"}' | grep -o -e feature300 -e "$image-1" | xargs)" \
	"feature300 $image-1" "'show' returns whole values"
ctl 1 attr set more "$(seq -f 'more%g' -s ' ' 300)"
run_fail_with "'show' are too long" "or fails" ctl 0 select 'show features, more'

ctl 0 dir namespace add long-ring backend ring index tenant,image ttl 1h
ctl 0 dir namespace add long-kad backend kad index tenant,image ttl 1h
for ns in long-ring long-kad; do
	for hour in 09 17 12; do
		wait_until 30 ctl 1 dir provide $ns h$hour tenant=6f1c2a9e-3b7d-4c58-9a10-5e2f8d4b7c31 \
			created=2027-01-09T$hour:00:00Z image="$image-$hour" huge="$huge$hour"
	done
	wait_until 30 ctl 0 dir get $ns h12 >/dev/null
	is "$(keys $ns 'order by tenant, created desc'), $(keys $ns 'order by tenant, created limit 1')" "h17 h12 h09, h09" "$ns: a second sort key counts after a UUID"
	is "$(keys $ns 'order by image desc limit 2'), $(keys $ns 'order by image')" "h17 h12, h09 h12 h17" "$ns: so does the end of a long value"
	run_fail_with 'too long to decide the order' "$ns: a sort key that does not fit fails the query" ctl 0 dir query $ns 'order by huge limit 1'
done
matches "$(ctl 0 select true from long-ring where 'features contains feature300 order by image desc show features, created')" \
	'T17:00.*feature300' "'from' combines long values with records"

# The readers of "nodes". Over HTTP the user is "default".
ctl 0 config set http.plain-api yes >/dev/null
ctl 0 acl add default write claim/
ctl 1 dir provide nodes private ipmi-password=hunter2 >/dev/null
secret='true where has ipmi-password show ipmi-password'
reads() { api select "{\"query\": \"$secret\"}" | grep -q hunter2; }
status() { api "$@" | jq -r '.status // "ok"'; }
run_ok "by default every user may use 'where'" wait_until 30 reads
ctl 0 dir namespace set nodes readers pay writers pay
is "$(status select "{\"query\": \"$secret\"}")" 403 "but only the readers of nodes, once it has some"
is "$(status select '{"query": "true where has ipmi-password limit 1 claim 1h as job"}')" 403 "also in a claim"
is "$(status select/from '{"query": "true", "space": "nodes", "where": "has ipmi-password"}')" 403 "and with 'from nodes'"
is "$(status select/from '{"query": "limit 3", "space": "nodes", "where": "has ipmi-password limit 1"}')" 403 "also after a limit"
ctl 0 dir namespace set long-ring readers default
is "$(status select/from "{\"query\": \"$secret\", \"space\": \"long-ring\", \"where\": \"true\"}")" 403 "and before another 'from'"
is "$(status select '{"query": "true"}') $(status select/from '{"query": "true", "space": "long-ring", "where": "true"}')" "ok ok" "other queries need no permission"
is "$(hosts 'true where has ipmi-password')" m1 "nor does an administrator"
ctl 0 dir namespace set nodes readers default
run_ok "a listed reader may use 'where'" reads
is "$(status select/from '{"query": "true", "space": "nodes", "where": "has ipmi-password"}')" ok "and 'from nodes'"

ctl 0 dir namespace add ring backend ring index cores,python,cost,ver ttl 1h
ctl 0 dir namespace add kad backend kad index python,cost,ver ttl 1h replicas 2
for ns in ring kad; do
	wait_until 30 ctl 1 dir provide $ns a commit=1234d cores=8 country=NO id=007 python=3.10
	wait_until 30 ctl 0 dir get $ns a >/dev/null
	is "$(ctl 0 dir get $ns a | tr -s ' ')" "a commit=1234d cores=8 country=NO id=007 python=3.10" "$ns: values keep their spelling"
	is "$(last $ns 'cores in 4..16 and version(python) > 3.9 and country != SE')" "complete, 1 found" "$ns: and are found"
	run_fail_with 'decimals or versions' "$ns: but not by a guess" ctl 0 dir query $ns 'python > 3.9'
	run_fail_with 'decimals or versions' "$ns: nor taken for 3.1" ctl 0 dir query $ns 'python == 3.1'
	run_fail_with 'decimals or versions' "$ns: nor watched" watch $ns 'python > 3.9'
	watch $ns 'go > 1.9' >"$XOS_TMP/watch" 2>&1 &
	watcher=$!
	ctl 0 dir provide $ns b python=3.9 go=2.1 price=9.5 >/dev/null
	wait_until 30 grep -q go= "$XOS_TMP/watch"
	ctl 0 dir provide $ns c go=1.21 price=9.25 >/dev/null
	wait $watcher
	matches "$? $(tail -n 1 "$XOS_TMP/watch")" '^2 .*decimals or versions' "$ns: a watch ends at such a record"
	run_fail_with 'decimals or versions' "$ns: an order fails" ctl 0 dir query $ns 'order by python desc limit 1'
	is "$(keys $ns 'price < 9.5'), $(keys $ns 'has price order by price')" "c, c b" "$ns: prices are decimals"
	for r in 'd cost=0.0116 ver=v1.9' 'e cost=0.011 ver=v1.10' 'f cost=12.2400 ver=v1.28' 'g cost=3.06 ver=none'; do
		read -ra words <<<"$r"
		ctl 0 dir provide $ns "${words[@]}" >/dev/null
	done
	is "$(keys $ns 'has cost order by number(cost)')" "e d g f" "$ns: number() reads any number of decimals"
	is "$(keys $ns 'has cost order by cost desc')" "f g d e" "$ns: so does an order by an index"
	is "$(keys $ns 'cost == 12.24')" f "$ns: trailing zeros do not matter"
	is "$(keys $ns 'has ver order by ver desc limit 2'), $(ctl 0 dir query $ns 'ver >= v1.9 count' 2>/dev/null)" \
		"f e, complete, 3 found" "$ns: v1.10 is a version"
	run_ok "$ns: a record that cannot match does no harm" ctl 0 dir query $ns 'has price and python > 3.9'
	matches "$(ctl 0 dir query $ns 'pyhton > 3' 2>&1)" "no record .* 'pyhton'" "$ns: a misspelled attribute is reported"
	run_fail "$ns: another node cannot withdraw the record" ctl 0 dir withdraw $ns a
done

# A node provides 128 kad records, and a result has 1024.
churn() { for i in $(seq 140); do printf 'dir provide kad j%s n=1\ndir withdraw kad j%s\n' "$i" "$i"; done | ctl 1 -b -; }
run_ok "withdrawn records free their slots" churn
for i in $(seq 1100); do echo "dir provide ring j$i n=$i python=3.9"; done | ctl 0 -b - >/dev/null
is "$(last ring 'n > 1090')" "complete, 10 found" "only matching records fill a result"
is "$(last ring 'has n count')" "complete, 1100 found" "a count is not limited by it"
is "$(ctl 0 -j dir query ring 'has n order by n desc limit 2' | jq -r '[.records[].key, .outcome, .matched] | join(" ")')" \
	"j1100 j1099 limit-reached 1100" "nor is an order with a limit"
run_fail_with 'decimals or versions' "an order by an index sees 3.10 behind a full page of 3.9" ctl 0 dir query ring 'order by python desc limit 1'
is "$(keys ring 'order by version(python) desc limit 1')" a "and finds it as a version"
ctl 0 dir namespace add pages backend ring index python ttl 1h
{ seq -f 'j%g python=2' 2100 && printf '%s\n' 'new python=3.10' 'old python=3.9'; } | sed 's/^/dir provide pages /' | ctl 0 -b - >/dev/null
run_fail_with 'decimals or versions' "and on a later page, behind whole numbers" ctl 0 dir query pages 'order by python'
ctl 0 dir provide pages dotted python=3.9.1 >/dev/null
run_fail_with 'decimals or versions' "also if the first page has seen a version" ctl 0 dir query pages 'order by python'
printf 'dir provide pages %s\n' 'a python=v2' 'b python=v2' 'c python=v10' 'd python=v1.9' 'e python=v2x' | ctl 0 -b - >/dev/null
is "$(ctl 0 -j dir query pages 'python ~ v* order by python' | jq -r '[.records[].key] | join(" ")')" "e d a b c" "v2 is a version between v1.9 and v10"
printf 'dir provide pages %s\n' 'f python=3e-07' 'g python=1e-05' 'h python=1e-05' 'i python=0.5' | ctl 0 -b - >/dev/null
is "$(keys pages 'key in (f, g, h, i) and python < 1 order by python'), $(keys pages 'key in (f, g, i) and python > 2e-06 order by python')" "f g h i, g i" "1e-05 is a number"
matches "$(ctl 0 select 'order by nosuch limit 1' 2>&1)" "has the attribute 'nosuch'" "a limit does not hide that no machine has the sort key"

ctl 0 topic publish t first >/dev/null
ctl 0 topic create t subscriber reader oldest lossy
ctl 0 topic subscribe t as reader count 1 >/dev/null
seq -f 'topic publish t m%g' 200 | ctl 0 -b - >/dev/null
trimmed() { ctl 0 -j topic show t | jq_true '.messages < 200' >/dev/null; }
wait_until 30 trimmed
ctl 0 -j topic subscribe t as reader count 1 >"$XOS_TMP/read" 2>/dev/null
is "$? $(jq -s 'any(.lost)' "$XOS_TMP/read")" "2 true" "a subscriber that lost messages fails"

grid kill 1 >/dev/null
is "$(for more in '' ', "partial": true'; do api select "{\"query\": \"count deadline 1s\"$more}"; done | jq -c '[.status, .outcome]' | xargs)" \
	'[503,partial] [null,partial]' "over HTTP a partial result fails unless it is accepted"

grid start 1 >/dev/null
run_ok "a provider withdraws its record after a restart" wait_until 60 ctl 1 dir withdraw kad a
run_fail "but only once" ctl 1 dir withdraw kad a

run_ok "all go down" grid down
