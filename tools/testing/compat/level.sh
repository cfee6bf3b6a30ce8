#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: last
#
# The feature level rises when the last agent of the last member is upgraded or removed, and lasts.
# A new grid starts at the newest level. xosctl reports an agent of the release.

. "$(dirname "$0")/lib/grid.sh"

level() { # node
	ctl new "$1" -j status |
		jq -r '[."feature-level"] + ([."feature-level-held-by"[].machine] | sort) | join(" ")'
}
shows() { [ "$(level "$1")" = "$2" ]; } # node, level and holders
# A wrong rise would come within this time, unless the machine is slow.
stays() { eventually shows "$@" && sleep 5 && shows "$@"; }
replace() { grid_stop TERM "$2" && grid_start "$1" "$2"; } # version, node
restart_two() { grid_stop KILL 0 1 && grid new start 0 && grid new start 1; }

vnoded_start() { # version
	cat >vnoded.conf <<-EOF
		$(sed -n '/^\[grid\]/p; /^\(name\|insecure\|group-key\) =/p' "$g/2/xosd.conf")
		[node]
		listen = $(grid_address)
		port = 7600
		data-dir = $XOS_TMP/vnoded
		run-dir = $g/2/run
		user =
		group =
		[vnode]
		services = ${build[$1]}/lib
		host = ${build[$1]}/bin/xos-vnhost
	EOF
	spawn "${build[$1]}/bin/vnoded" --config vnoded.conf 2>>log
	vnoded=$!
	eventually ctl "$1" 2 vnode show
}
vnoded_stop() { kill "$vnoded" && eventually ended "$vnoded"; }
epochs() { ctl new 0 -j ring show | jq -cen 'input | select(.count == 3) | [.nodes[].epoch]'; }

must "a grid of the release starts" grid_up old group-key
must "with a vnoded on machine 2" vnoded_start old
matches "$(ctl new 0 ring show 2>&1 >/dev/null)" "^Warning: xosd runs release $XOS_RELEASE, .* restart xosd" \
	"the new xosctl reports an xosd of the release"
matches "$(ctl new 2 vnode show 2>&1 >/dev/null)" "^Warning: vnoded runs an earlier release" "and a vnoded"
must "node 0 is upgraded" replace new 0
prints_nothing "but not its own release" eval 'ctl new 0 ring show 2>&1 >/dev/null'
must "the xosctl of the release writes through it" eventually ctl old 0 key put old tool
is "$(reply ctl old 0 key get old)" tool "and reads"
must "the other two hold the level back" eventually shows 0 "3 m1 m2"
must "node 0 can still go back" replace old 0
for i in 0 1 2; do must "xosd $i is upgraded" replace new $i; done
must "the old vnoded holds the level back" stays 0 "3 m2"
matches "$(ctl new 0 status)" "feature level 3 of 4, held back by m2" "the status names its machine"
matches "$(curl -s --noproxy '*' "http://$(grid_address):9400/metrics")" \
	'xos_feature_level_held_by.machine="m2"' "and so does a metric"
doctor_says() { ctl new 0 doctor | grep -E "$1"; }
must "and doctor" eventually doctor_says 'warning +versions +m2 has not reported feature level 4'
before=$(reply epochs)
must "that vnoded stops" vnoded_stop
must "and is upgraded" vnoded_start new
for i in 0 1 2; do must "node $i reaches level 4" eventually shows $i 4; done
must "doctor finds the upgrade complete" eventually doctor_says 'ok +versions'
is "$(reply epochs)" "$before" "every node has kept its arc"
must "vnoded stores the level" eventually grep -qx 4 "$XOS_TMP/vnoded/feature-level"
must "vnoded stops" vnoded_stop
must "all nodes crash" grid_stop KILL 0 1 2
must "vnoded starts without xosd" vnoded_start new
old_vnoded_is_refused() {
	sed "s/7600/7601/; s|^data-dir = .*|&-old|; s|^run-dir = .*|run-dir = $g/1/run|" vnoded.conf >old.conf
	spawn "${build[old]}/bin/vnoded" --config old.conf 2>>old.log
	local pid=$!

	eventually ctl old 1 vnode show &&
		{ ctl old 1 -w 2000 vnode create c service vn-counter.so members "$(grid_address)":760{0,1} || true; } &&
		eventually grep "refused: the peer runs release $XOS_RELEASE" log && kill $pid
}
must "and still refuses a peer of the release" old_vnoded_is_refused
must "vnoded stops" vnoded_stop
must "one starts alone" grid new start 1
must "it has the level without any peer" eventually shows 1 4
grid old down
rm -rf "$g"

must "a second grid of the release starts" grid_up old group-key
for i in 0 1; do must "node $i is upgraded" replace new $i; done
must "the old node crashes" grid_stop KILL 2
must "it holds the level back while it is down" stays 0 "3 m2"
must "the others restart together" restart_two
must "and serve" eventually ctl new 0 key put k v
must "it still holds the level back" stays 0 "3 m2"
matches "$(ctl new 0 status)" "held back by m2 .down." "the status says that it is down"
must "it is removed" eventually ctl new 0 node remove m2
for i in 0 1; do must "node $i reaches level 4" eventually shows $i 4; done
must "the old node starts again" grid old start 2
is_reported() { ctl new 0 status | grep "machine m2 .* runs release $XOS_RELEASE and is refused; upgrade it"; }
must "the others refuse it" eventually is_reported
must "once upgraded, it serves" replace new 2
must "and has the level" eventually shows 2 4
is "$(reply ctl new 2 key get k)" v "and the key"
grid old down
rm -rf "$g"

must "a third grid of the release starts" grid_up old group-key
must "with a key" eventually ctl old 1 key put k v
must "its founder crashes" grid_stop KILL 0
rm -rf "$g"/0/{data,run}/*
must "and is installed again with this release" grid new start 0
must "it joins the grid instead of founding another" eventually grep "already exists.*this node joins it" "$g/0/log"
must "at the level of that grid" eventually shows 0 "3 m1 m2"
is "$(reply ctl new 0 key get k)" v "and reads the key"
grid old down
rm -rf "$g"

must "a grid of this release starts" grid_up new group-key
for i in 0 1 2; do must "node $i has level 4" eventually shows $i 4; done
is "$(cat "$g"/?/log | grep -o 'the grid has feature level.*' | sort -u)" "the grid has feature level 4" \
	"and none has had another"

done_testing
