#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0
#
# A full consumer group and an index of the release, during and after an upgrade.

. "$(dirname "$0")/lib/grid.sh"

publish() { seq -f 'publish t %g' 220 | ctl old 0 txn run id "$1"; }
takes() { # version, node, pending messages in the end
	ctl "$1" "$2" topic fetch t g count 256 redeliver 1h >>"$XOS_TMP/fetched"
	ctl "$1" "$2" topic groups t | grep "waiting $((1100 - $3)) pending $3 "
}
knows_versions() { ctl new 1 ring show && ctl new 1 status; }
page() { ctl "$1" "$2" -j dir query jobs "$3"; }
finds() { test "$(page new 1 "$2" | jq -r '[.records[].key] | join("")')" = "$1"; }
continues() {
	local first query='order by n limit'

	first=$(page old 0 "$query 2") || return 1
	test "$({ echo "$first" && page new 1 "$query 9 after $(jq -r .cursor <<<"$first")"; } |
		jq -rs '[.[].records[].key] | sort | join("")')" = abcd
}

must "a grid of the release starts" grid_up old group-key
for i in 1 2 3 4 5; do must "it stores messages" eventually publish "p$i"; done
must "and fills a group" eventually takes old 0 1024
must "it makes a namespace" eventually ctl old 0 dir namespace add jobs backend ring index n,os ttl 1h
for record in a,1,12 b,1,12.0 c,1,11.9 d,2,12.0.1; do
	IFS=, read -r key n os <<<"$record"
	must "and a record" eventually ctl old 0 dir provide jobs "$key" n="$n" os="version:$os"
done

must "node 1 stops" grid_stop TERM 1
must "and is upgraded" grid_start new 1
must "it sees the other nodes" eventually knows_versions
must "it reads the index in order" eventually finds dcba 'order by n desc'
must "and finds equal versions in it" eventually finds ba 'os == 12.0.0 order by os, key desc'
must "it continues from a cursor of the release" eventually continues
must "it keeps the group within the old limit" eventually takes new 1 1024
must "so the release can use it" eventually ctl old 0 topic retry t g "$(head -n 1 "$XOS_TMP/fetched" | cut -f 1)" after 1h

must "the other nodes stop" grid_stop TERM 0 2
must "and are upgraded" grid_start new 0 2
must "the group then delivers the rest" eventually takes new 1 1100
must "and no message twice" test -z "$(cut -f 1 "$XOS_TMP/fetched" | sort | uniq -d)"
done_testing
