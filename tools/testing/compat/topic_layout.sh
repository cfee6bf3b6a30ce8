#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# quick: 0.3.0 last
#
# The messages that a release stored in layout 1 move to layout 2, in the grid and when a backup of the
# release is restored. No message and no position of a reader is lost. Beside nodes of the last release
# nothing moves. An xosctl that does not know layout 2 gets no backup.

. "$(dirname "$0")/lib/grid.sh"

# The order of these names by length differs from that by bytes.
topics=(a aaa b bb long)

fill() { # first, last, last of the long topic
	local topic

	for topic in "${topics[@]}"; do
		seq -f "PUBLISH $topic $topic%g" "$1" "$([ "$topic" = long ] && echo "$3" || echo "$2")"
	done | redis 0 | { ! grep -v '^0$'; }
}
subscribe() { bounded "${build[$(version_of "$1")]}/bin/xosctl" -r "$g/$1/run" topic subscribe "${@:2}"; } # node, arguments
contents() { # node
	local topic count

	reply ctl "$(version_of "$1")" "$1" -j topic list | jq -r '.[] | "\(.topic) \(.messages)"' | while read -r topic count; do
		[ "$count" = 0 ] || subscribe "$1" "$topic" oldest count "$count"
	done
}
is_whole() { contents "$1" >actual && same_file expected actual "$2"; } # node, description
# A backup has every stored batch under its stored key, also one that its topic no longer counts.
stores() { ctl new 0 backup all && grep -aq "$1" all; }
stores_none() { ctl new 0 backup all && ! grep -aq "$1" all; }
layout1=topic/b

must "a grid of the release starts" grid_up old group-key
must "it stores messages" fill 1 2 200
# A message in chunks.
! release_since 0.3.0 || must "and a large one" redis 0 -x publish large < <(seq -s , 50000 | tr -d '\n')
must "a named subscriber reads some" subscribe 0 long as reader oldest count 40
! release_since 0.4.0 || must "a group is created" eventually ctl old 0 topic fetch aaa workers latest
if release_since 0.4.0; then
	must "the release writes a backup" eventually ctl old 0 backup old.backup
	must "and restores it, which writes layout 1" ctl old 0 restore old.backup replace
fi
if release_since 0.2.0; then
	must "the release saves its topics" eventually ctl old 0 backup old.backup
	must "in layout 1" grep -aq "$layout1" old.backup
fi
contents 1 >saved
is "$(grep -c . saved)" "$(release_since 0.3.0 && echo 209 || echo 208)" "the release reads its messages"
cp saved expected

if release_is_last; then
	must "two nodes stop and are upgraded" eval 'grid_stop TERM 0 && grid_start new 0 && grid_stop TERM 1 && grid_start new 1'
	is_whole 1 "an upgraded node reads layout 1"
	is_whole 2 "and so does the other"
	run_ok "which is still in use" stores "$layout1"
	must "the last node stops" grid_stop TERM 2
	must "and is upgraded" grid_start new 2
else
	must "the grid stops and is upgraded" grid_upgrade
fi
must "it stores more messages" fill 3 4 0
for topic in "${topics[@]:0:4}"; do seq -f "$topic%g" 4; done >expected
tail -n +9 saved >>expected
is_whole 1 "subscribers get all of them in order"
must "the feature level rises" eventually grid_level_reached
must "no batch stays in layout 1" eventually stores_none "$layout1"
is_whole 1 "subscribers still get all messages"
is "$(subscribe 2 long as reader count 1)" long41 "the named subscriber continues at its position"
is "$(reply ctl new 0 topic names long)" "reader waiting 159 lossy yes" "and holds no messages, as before"
! release_since 0.4.0 ||
	is "$(reply ctl new 0 topic groups aaa)" "workers waiting 2 pending 0 losses 0" "the group still holds them"

if release_since 0.2.0; then
	if ! release_since 0.4.0; then
		run_fail_with 'too old' "the xosctl of the release gets no backup" ctl old 0 backup refused
		run_fail "not even a part" test -e refused
	fi
	must "a topic is added" ctl new 0 topic publish extra unsaved
	must "the backup of the release is restored" ctl new 0 restore old.backup replace
	run_ok "in layout 2" stores_none "$layout1"
	cp saved expected
	is_whole 1 "with all messages"
	is "$(subscribe 2 long as reader count 1)" long41 "and the position"
	is "$(reply ctl new 0 topic names long)" "reader waiting 159 lossy yes" "of a subscriber that holds no messages"
	run_ok "the later messages are removed" stores_none 'unsaved\|aaa4'
fi
must "a topic is deleted" ctl new 0 topic delete long
run_ok "none of its messages remains" eventually stores_none 'long[0-9]'
done_testing
