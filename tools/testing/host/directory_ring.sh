#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# What a scheduler needs of the directory's ring backend: records of users, conditional updates,
# quotas, plans, cursors, and a watch that misses nothing and resumes at another node.

. "$(dirname "$0")/lib/grid.sh"

plan 32

grid_built

# A change may time out on a busy machine; these can be repeated.
put() { wait_until 60 ctl "$1" dir provide "${@:2}" >/dev/null; }
field() { ctl "$1" -j dir get jobs "$2" | jq -r ".records[0].$3"; }
plan_of() { ctl 0 -j dir query jobs "$1" explain | jq -r '"\(.plan | join("; ")): \(.examined) \(.found)"'; }
events() { jq -r 'select(.key) | "\(.event):\(.key)"' "$1" | paste -sd ' '; }
has_event() { grep -q "\"event\":\"$2\".*\"key\":\"$3\"" "$1"; }

run_ok "a grid comes up" grid up 3
wait_until 60 ctl 0 dir namespace add small backend ring quota 2 writers alice,@7
wait_until 60 ctl 0 dir namespace add jobs backend ring index state,n ttl 1h
wait_until 60 ctl 0 dir namespace add soft backend kad
is "$(ctl 1 -j dir namespace | jq -r '[.[].name] | join(" ")')" "small jobs soft nodes" \
	"namespaces are listed in the order of their addition"

# Owners and conditions.
put 0 jobs j state=new owner sched permanent
v=$(field 1 j version)
is "$(field 2 j owner) $(field 2 j permanent)" "sched true" "a record belongs to a user, for good"
run_fail_with 'record exists' "if-absent refuses it" ctl 1 dir provide jobs j state=x owner sched if-absent
wait_until 60 ctl 1 dir provide jobs j state=taken owner sched permanent if-version "$v" >/dev/null
is "$(field 2 j attributes.state)" taken "another node updates it"
run_fail_with 'is permanent' "but does not make it expire unasked" ctl 1 dir provide jobs j state=x owner sched
run_fail_with 'expected version' "nor with the old version" ctl 2 dir provide jobs j state=x owner sched if-version "$v"
run_fail_with 'expected version' "nor withdraws it" ctl 2 dir withdraw jobs j owner sched if-version "$v"
run_fail_with 'no such record' "nor as another owner" ctl 2 dir withdraw jobs j owner other
run_ok "its owner withdraws it" ctl 2 dir withdraw jobs j owner sched
run_fail_with 'backend ring' "kad has no owners" ctl 0 dir provide soft j a=1 owned

# Quotas.
put 0 small a n=1 ttl 1h
put 1 small b n=1 ttl 1h
run_fail_with 'namespace is full' "a quota counts the records of all nodes" ctl 2 dir provide small c n=1
run_ok "a record in a full namespace can change" put 1 small b n=2 ttl 1s
run_ok "and frees its slot when it expires" put 2 small c n=1 ttl 1h
run_ok "a quota can be lifted" ctl 0 dir namespace set small quota none
run_ok "which takes effect" put 0 small d n=1
run_fail_with 'cannot be changed' "an index cannot be added later" ctl 0 dir namespace set small index n

# Plans and cursors.
load() { for i in $(seq 60); do echo "dir provide jobs r$i n=$i state=$((i % 2)) other=$i"; done | ctl 0 -b -; }
wait_until 120 load >/dev/null
is "$(plan_of 'n in (3, 5) or state == 7')" "index n: 3; index n: 5; index state: 7: 2 2" "in and or use indexes"
is "$(plan_of 'state == 1 and n > 10 and n < 14')" "index n: 10..14: 5 2" "the more selective index is used"
is "$(plan_of 'key == r7')" "index key: r7: 1 1" "a key needs no scan"
is "$(plan_of 'other == 7')" "scan all records: 60 1" "other attributes do"
pages() { # query
	local cursor='' page

	for _ in $(seq 20); do
		page=$(ctl 1 -j dir query jobs "$1" limit 7 ${cursor:+after "$cursor"})
		jq -r '.records[].attributes.n' <<<"$page"
		cursor=$(jq -r '.cursor // ""' <<<"$page")
		[ -n "$cursor" ] || break
	done
}
is "$(pages 'n <= 10 or state == 0' | sort -n | paste -sd ' ')" "$(seq -s ' ' 10) $(seq -s ' ' 12 2 60)" \
	"cursors return each record once"
is "$(pages 'n > 40 order by n desc' | paste -sd ' ')" "$(seq -s ' ' 60 -1 41)" "and keep an order"
cursor=$(ctl 1 -j dir query jobs 'n > 1' limit 1 | jq -r .cursor)
run_fail_with 'same query' "a cursor of another query is refused" ctl 1 dir query jobs 'n > 2' after "$cursor"

# Watches.
"$XOS_BIN/xosctl" -r "$g/1/run" -j -d dir watch jobs 'n >= 60 or stat == 1' >"$XOS_TMP/w1" 2>"$XOS_TMP/w1.err" &
watcher=$!
wait_until 60 grep -q synced "$XOS_TMP/w1"
run_ok "a watch warns of a misspelled attribute" grep -q "'stat'" "$XOS_TMP/w1.err"
put 0 jobs w n=100
put 0 jobs w n=101
put 0 jobs w n=101
put 0 jobs w n=5
put 2 jobs brief n=200 ttl 1s
wait_until 60 has_event "$XOS_TMP/w1" destroy brief
kill $watcher
is "$(events "$XOS_TMP/w1")" "exists:r60 create:w change:w destroy:w create:brief destroy:brief" "it misses no change"
position=$(jq -r 'select(.event == "change") | .position' "$XOS_TMP/w1")
put 0 jobs late n=300
"$XOS_BIN/xosctl" -r "$g/2/run" -j dir watch jobs after "$position" 'n >= 60' >"$XOS_TMP/w2" &
watcher=$!
wait_until 60 has_event "$XOS_TMP/w2" create late
kill $watcher
is "$(events "$XOS_TMP/w2")" "destroy:w create:brief destroy:brief create:late" "and resumes at another node"
run_fail_with 'no longer kept' "a lost position is an error" ctl 0 dir watch jobs after 1
run_fail_with 'backend ring' "kad has no positions" ctl 0 dir watch soft after 1
run_fail_with 'no such namespace' "a watch needs a namespace" ctl 0 dir watch nowhere

build_client dir-client
run_ok "libxos does the same" wait_until 60 "$XOS_TMP/dir-client" "$g/1/run" jobs

run_ok "all go down" grid down
