#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0 0.3.0
# quick: last
#
# Topics with messages from before and after an upgrade are read, saved, restored and deleted whole,
# also by the xosctl of the release. A deletion survives a node of the release that rewrites the topic.

. "$(dirname "$0")/lib/grid.sh"

# The order of these names by length differs from that by bytes.
topics=(a aaa b bb long)

fill() { # first, last, last of the long topic
	local topic

	for topic in "${topics[@]}"; do
		seq -f "PUBLISH $topic $topic%g" "$1" "$([ "$topic" = long ] && echo "$3" || echo "$2")"
	done | redis 0 | { ! grep -v '^0$'; }
}
contents() {
	local topic count

	ctl new 1 -j topic list | jq -r '.[] | "\(.topic) \(.messages)"' | while read -r topic count; do
		[ "$count" = 0 ] || bounded "${build[new]}/bin/xosctl" -r "$g/1/run" topic subscribe "$topic" oldest count "$count"
	done
}
is_whole() { contents >actual && same_file expected actual "$1"; }
retained() { ctl old 1 -j topic list | jq ".[] | select(.topic == \"$1\") | .messages"; }
retains() { [ "$(retained "$1")" = "$2" ]; } # topic, messages
upgraded() { ctl new 0 -j status | jq -en 'input | ."feature-level" >= 3'; }
# A backup has every stored batch, also one that its topic no longer counts.
stores_none() { ctl new 0 backup all && ! grep -aq "$1" all; }

for topic in "${topics[@]}"; do seq -f "$topic%g" "$([ "$topic" = long ] && echo 300 || echo 4)"; done >expected
must "a grid of the release starts" grid_up old group-key
must "it stores messages" fill 1 2 2
if release_is_last; then
	must "and a topic that takes many transactions to delete" redis_all 0 < <(seq -f 'PUBLISH gone %g' 400)
	must "node 0 stops" grid_stop TERM 0
	must "and is upgraded" grid_start new 0
	must "it begins to delete the topic" ctl new 0 topic delete gone
	must "an old node publishes meanwhile, which drops the mark of the deletion" ctl old 1 topic publish gone later
	diag "messages at that time: $(retained gone)"
	must "the deletion ends" eventually retains gone 1
	is "$(bounded "${build[old]}/bin/xosctl" -r "$g/1/run" topic subscribe gone oldest count 1)" later "and spares that message"
	must "the old node deletes the rest" ctl old 1 topic delete gone
fi
must "it stops" grid_stop TERM 0 1 2
must "and is upgraded" grid_start new 0 1 2
must "the feature level rises" eventually upgraded
must "it stores more" fill 3 4 300
is_whole "subscribers get all of them in order"

for tool in old new; do must "the $tool xosctl writes a backup" eventually ctl $tool 0 backup $tool.backup; done
run_fail_with 'format version 4' "the release refuses the new one" ctl old 0 backup verify new.backup
for tool in new old; do
	for topic in b extra; do must "$topic gets a later message" ctl new 0 topic publish $topic unsaved; done
	must "the $tool xosctl restores its backup" ctl $tool 0 restore $tool.backup replace
	is_whole "with all messages"
	run_ok "the later ones are removed" stores_none unsaved
done
must "a topic gets messages of both layouts again" ctl new 0 topic publish long long301
must "and is deleted" ctl new 0 topic delete long
run_ok "none of them remains" eventually stores_none 'long[0-9]'
done_testing
