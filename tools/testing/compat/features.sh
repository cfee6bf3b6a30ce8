#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# quick: 0.1.0 0.2.0
#
# After an upgrade with a full stop, the features of later versions work on what the release stored.
# The parts share one grid: PART_before runs on the release, PART_after on this tree.

. "$(dirname "$0")/lib/grid.sh"

put_page() { ctl new 1 key put page - <value; }
sizes_before() {
	must "the release stores a long list" redis_all 0 < <(echo DEL list && seq 0 2999 | xargs -n 100 echo RPUSH list)
}
sizes_after() {
	head -c 100000 /dev/urandom >value
	seq -f 'write many/%.0f v' 200 >many
	must "a transaction of 200 keys commits" eventually ctl new 1 txn run many
	must "a large value is written" eventually put_page
	is "$(reply ctl new 2 key get page raw | cksum)" "$(cksum <value)" "and read"
	must "an element is removed" redis_all 1 <<<'LREM list 1 1500'
	is "$(redis_all 2 <<<'LRANGE list 1499 1500' | xargs)" "1499 1501" "from the middle of the old list"
	must "the list is trimmed" redis_all 1 <<<'LTRIM list -1800 -1'
	is "$(redis_all 0 <<<'LINDEX list 0')" 1199 "to its last elements"
}

finds() { # namespace, query, keys
	test "$(ctl new 1 -j dir query "$1" "$2" | jq -r '[.records[].key] | join("")')" = "$3"
}
queries_before() {
	must "it makes a namespace with backend kad" eventually ctl old 0 dir namespace add soft ttl 1h
	must "and one with an index" eventually ctl old 0 dir namespace add mixed backend ring index n
	must "which gets a record" eventually ctl old 1 dir provide mixed a n=1 ttl 1h
}
queries_after() {
	must "a permanent record is added" eventually ctl new 0 dir provide mixed b n=2 owned permanent
	must "the index has both" eventually finds mixed 'n in (1, 2) order by n' ab
	must "a record with new units is provided" eventually ctl new 0 dir provide soft a price=0.50 size=1gb
	must "and found" eventually finds soft 'price < 1 and size > 1MB' a
}

# The longest names that are stored without abbreviation.
key=$(printf %01024d 1)
field=$(printf %01006d 2)
names_before() {
	must "it stores a long key and field" redis_all 0 <<<"HSET $key $field old"
}
names_after() {
	must "a longer field is stored" redis_all 1 <<<"HSET $key ${field}x new"
	is "$(redis_all 2 <<<"HMGET $key $field ${field}x" | xargs)" "old new" "beside the old one"
}

takes() { # version, messages to fetch, pending messages in the end
	ctl "$1" 0 topic fetch backlog g count "$2" redeliver 1h >>fetched
	reply ctl "$1" 0 topic groups backlog | grep "waiting $((1100 - $3)) pending $3 "
}
backlog_before() {
	seq -f 'publish backlog %g' 220 >messages
	for i in 1 2 3 4 5; do must "it stores messages" eventually ctl old 0 txn run id "p$i" messages; done
	must "and delivers 1,024 to a group" eventually takes old 256 1024
}
backlog_after() {
	must "a pending message is deferred" eventually \
		ctl new 0 topic retry backlog g "$(head -n 1 fetched | cut -f 1)" after 1h
	must "the group delivers the rest" eventually takes new 256 1100
	is "$(cut -f 1 fetched | sort | uniq -c | awk '{ print $1 }' | sort -u)" 1 "and no message twice"
}

index_before() {
	local record name n os

	must "it makes an index of versions" eventually ctl old 0 dir namespace add jobs backend ring index n,os ttl 1h
	for record in a,1,12 b,1,12.0 c,1,11.9 d,2,12.0.1; do
		IFS=, read -r name n os <<<"$record"
		must "and record $name" eventually ctl old 0 dir provide jobs "$name" n="$n" os="version:$os"
	done
	reply ctl old 0 -j dir query jobs 'order by n limit 2' >first-page
}
index_after() {
	must "the index is read in order" eventually finds jobs 'order by n desc' dcba
	must "and has equal versions" eventually finds jobs 'os == 12.0.0 order by os, key desc' ba
	reply ctl new 1 -j dir query jobs "order by n limit 9 after $(jq -r .cursor first-page)" >second-page
	is "$(jq -rs '[.[].records[].key] | sort | join("")' {first,second}-page)" abcd \
		"a query continues from a cursor of the release"
}

claims() { # expected
	test "$1" = "$(ctl new 1 -j claim list |
		jq -r '[.[] | "\(.machine):\(.job):\(.parts.memory)"] | sort | join(" ")')"
}
claim() { # version, job, bytes, [machines]
	ctl "$1" 1 select "machine in (m1, m2) limit ${4:-2} min ${4:-2} claim 1h as $2 take memory = $3B"
}
redelivered() { ctl new 1 topic fetch t g wait 5s redeliver 1s | awk '$2 > 1 && $3 == "m"' | grep -q .; }
owners_before() {
	must "it grants a claim" eventually claim old kept 5
	must "and another" eventually claim old ended 1
	must "it stores a message" eventually ctl old 0 topic publish t m
	must "and a group" eventually ctl old 0 topic fetch t g redeliver 1s
}
owners_after() {
	run_ok "the stored claims are whole" eventually claims "m1:ended:1B m1:kept:5B m2:ended:1B m2:kept:5B"
	run_ok "a job is resized" eventually claim new kept 3
	run_ok "the job is renewed" eventually ctl new 0 claim renew kept 1h min 2
	run_fail_with 'fewer machines' "a request for too many machines is refused" claim new kept 1 3
	run_ok "the group continues" eventually redelivered
	run_ok "and can be removed" eventually ctl new 1 topic ungroup t g

	must "node 2 stops" grid_stop KILL 2
	run_ok "a job is released meanwhile" eventually ctl new 1 claim release ended
	must "node 2 returns" grid_start new 2
	run_ok "and keeps only the other job" eventually claims "m1:kept:3B m2:kept:3B"
}

parts=(sizes queries)
! release_since 0.2.0 || parts+=(names backlog index owners)

must "a grid of the release starts" grid_up old group-key
for part in "${parts[@]}"; do "${part}_before"; done
must "the grid is upgraded after a full stop" grid_upgrade KILL
must "it finds every machine" eventually all_machines new 1
for part in "${parts[@]}"; do "${part}_after"; done
done_testing
