#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0 0.2.0 0.3.0
# quick: 0.3.0
#
# A rolling upgrade that skips a release is refused before it changes any file. A stopped grid
# upgrades directly, and an old node that returns does not disturb it. A running grid of 0.4.0
# is refused until it has reached feature level 3, whatever level the node itself has stored.

. "$(dirname "$0")/lib/grid.sh"

kind=group-key
! release_since 0.2.0 || kind=secure

files() { # directory
	find "$1" -mindepth 1 -printf '%p %y %m %T@\n' -type f -exec sha256sum {} + | sort
}

refuses_to_start() { # agent, directory, message
	local status=0

	files "$2" >before
	may_exit bounded "${build[new]}/bin/$1" --config "$2/$1.conf" 2>refusal || status=$?
	matches "$(cat refusal)" "cannot start: $3" "$1 names the peer, its release and what to do"
	is "RestartPreventExitStatus=$status" "$(grep ^RestartPrevent "$XOS_TOP/agents/$1/$1.service")" \
		"systemd does not restart it"
	files "$2" >after
	same_file before after "and it has changed no file"
}
too_old="runs release [0-9. or]*${XOS_RELEASE}[0-9. or]*\. Upgrade all machines, one release at a time, to 0.4.0 first"

vnoded_start() { # node, version
	mkdir -p "v$1"
	cat >"v$1/vnoded.conf" <<-EOF
		$(sed -n '/^\[grid\]/p; /^\(name\|insecure\|group-key\) =/p' "$g/$1/xosd.conf")
		$([ $kind != secure ] || echo "credentials = $g/$1/data/credentials")
		[node]
		listen = $(grid_address)
		port = 760$1
		data-dir = $XOS_TMP/v$1/data
		run-dir = $g/$1/run
		user =
		group =
		[vnode]
		services = ${build[$2]}/lib
		host = ${build[$2]}/bin/xos-vnhost
	EOF
	spawn "${build[$2]}/bin/vnoded" --config "v$1/vnoded.conf" 2>>log
	vnoded[$1]=$!
	eventually ctl "$2" "$1" vnode show
}
vnoded_stop() { kill "${vnoded[$1]}" && eventually ended "${vnoded[$1]}"; }
reports_old_peer() {
	ctl new 0 -j status | jq -r '.problems[] | select(.name == "old_release") | .text' |
		grep -E ":7402.* runs release .*$XOS_RELEASE.* is refused; upgrade it"
}
has_level() { ctl "$1" "$2" -j status | jq_true ".\"feature-level\" == $3"; } # version, node, level

must "a $kind grid of the release starts" grid_up old $kind
must "it stores a key" eventually ctl old 0 key put k v

# The founder has no seed, so it depends on the peers that contact it.
for i in 0 1; do
	must "node $i crashes" grid_stop KILL $i
	refuses_to_start xosd "$g/$i" ".*:740[0-2]\)? $too_old"
	must "the release starts again" grid_start old $i
done
run_fail_with "use the xosctl of the agent's release" "the new xosctl refuses its agents" ctl new 0 key get k

for i in 0 1; do must "vnoded $i of the release starts" vnoded_start $i old; done
must "they share a virtual node" ctl old 0 vnode create counter service vn-counter.so \
	members "$(grid_address)":760{0,1}
must "one stops" vnoded_stop 1
refuses_to_start vnoded "$XOS_TMP/v1" ".*:7600\)? $too_old"
must "the other stops" vnoded_stop 0

must "the grid stops" grid_stop TERM 0 1 2
for i in 0 1; do must "node $i is upgraded directly" grid new start $i; done
must "they serve" eventually ctl new 0 key put second v
must "node 2 returns with the old release" grid old start 2
must "it is reported" eventually reports_old_peer
must "an upgraded node crashes" grid_stop KILL 1
refuses_first_start() {
	rm -f "$g/1/data/peers-0.4.0"
	may_exit timeout 10 "${build[new]}/bin/xosd" --config "$g/1/xosd.conf" 2>&1 | grep "cannot start: .*runs release"
}
must "a first start is refused although another peer is upgraded" eventually refuses_first_start
touch "$g/1/data/peers-0.4.0"
must "a later start beside the old node succeeds" grid new start 1
must "the grid still serves" eventually ctl new 1 key put third v
must "the old node stops" grid_stop TERM 2
must "and is upgraded directly" grid_start new 2
for key in k second third; do is "$(reply ctl new 2 key get $key)" v "it reads the key $key"; done
for i in 0 1 2; do must "node $i reaches level 4" eventually has_level new $i 4; done

if release_since 0.3.0; then
	grid old down
	rm -rf "$g" v0 v1
	# shellcheck disable=SC2154 # release.sh sets compat, and build is associative
	build[last]=$("$compat/build-release" 0.4.0)/build/release
	must "a second grid of the release starts" grid_up old secure
	for i in 0 1; do
		must "node $i stops" grid_stop TERM $i
		must "and is upgraded to 0.4.0" grid_start last $i
	done
	held_by_m2() { ctl last 0 -j status | jq_true '[."feature-level-held-by"[].machine] == ["m2"]'; }
	must "node 2 holds the level back" eventually held_by_m2
	must "a vnoded of 0.4.0 starts" vnoded_start 1 last
	must "and stops" vnoded_stop 1
	must "node 2 stops" grid_stop TERM 2
	level_2="runs release 0.4.0, but its grid has not reached feature level 3. Run 0.4.0 here"
	refuses_to_start vnoded "$XOS_TMP/v1" "this machine's xosd $level_2"
	must "node 1 stops" grid_stop TERM 1
	refuses_to_start xosd "$g/1" "machine m0 .* $level_2"
	must "node 2 is upgraded to 0.4.0" grid last start 2
	must "the level rises without node 1" eventually has_level last 0 3
	must "node 1, which has stored level 2, is upgraded" grid_start new 1
	must "and has level 3" has_level new 1 3
	must "so is its vnoded" vnoded_start 1 new
fi

done_testing
