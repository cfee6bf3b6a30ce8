#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0+
#
# The placement of a deployed service survives an upgrade after a full stop. The removed options
# vnode.spares and vnode.neighbour stop nothing, and are reported until they are deleted.

. "$(dirname "$0")/lib/grid.sh"

declare -A pid
vnodeds_start() { # version
	local i d

	for i in 0 1 2; do
		d=$g/$i
		printf '%s\n' '[grid]' 'name = local' 'insecure = yes' "group-key = $g/group.key" \
			'[node]' "listen = $(grid_address)" "port = $((10400 + i))" "data-dir = $d/vnode" \
			"run-dir = $d/run" 'user =' '[vnode]' "services = ${build[$1]}/lib" \
			"host = ${build[$1]}/bin/xos-vnhost" >"$d/services.conf"
		[ $i != 2 ] || echo 'neighbour = 127.0.0.1:10400' >>"$d/services.conf"
		spawn "${build[$1]}/bin/vnoded" --config "$d/services.conf" >>"$d/vnoded.log" 2>&1
		pid[$i]=$!
		eventually ctl "$1" $i vnode show || return 1
	done
	eventually vnodeds_found "$1"
}
vnodeds_found() { ctl "$1" 0 -j select 'has agent.vnoded' | jq -en 'input.found == 3'; }
has_voters() { ctl new 0 -j vnode show sum | jq -e "any(.. | .voters?; . == $1)"; }
placement() { ctl new 0 export | sed -n 's/^    \(replicas\|where\): //p' | xargs; }
reports() { ctl new "$1" status | grep "$2"; } # node, text
quiet() { ctl new 0 -j status >status.json; grep -q . status.json && ! grep 'spares was removed' status.json; }

must "a grid of the release starts" grid_up old group-key
must "with vnoded" vnodeds_start old
must "it deploys a service" ctl old 0 -w 120000 vnode deploy sum "${build[old]}/lib/vn-counter.so" \
	replicas 2 where 'cores >= 1'
must "and stores the setting spares" eventually ctl old 0 config set vnode.spares 'cores >= 1'
for i in 0 1 2; do stop "${pid[$i]}"; done

must "the grid is upgraded" grid_upgrade
must "new vnodeds start, one with neighbour in its file" vnodeds_start new
must "the service has its replicas" eventually has_voters 2
is "$(placement)" "2 cores >= 1" "and its placement"
run_ok "status reports the option in the file" eventually reports 2 'neighbour was removed: run xosd.*services.conf'
run_ok "and the stored setting" eventually reports 0 'spares was removed: .*vnode place.*config unset'
printf '%s\n' 'settings:' '  vnode.spares: cores >= 2' >grid.yaml
matches "$(ctl new 0 apply grid.yaml 2>&1; echo "exit $?")" 'spares was removed and is ignored.*exit 0$' \
	"a grid file with it applies, with a warning"
must "the setting can be deleted" eventually ctl new 0 config unset vnode.spares
run_ok "which ends the report" eventually quiet
is "$(placement)" "2 cores >= 1" "that update has kept the placement"
must "which can be changed" ctl new 0 -w 120000 vnode place sum replicas 3
is "$(placement)" "3 cores >= 1" "without losing its query"
for i in 0 1 2; do stop "${pid[$i]}"; done
done_testing
