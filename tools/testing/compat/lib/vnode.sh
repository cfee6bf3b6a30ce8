# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154
#
# Three vnoded, each of the release or of this tree. Sourced after release.sh, with NET set.
# Each node is driven by the xosctl of its agent. The release makes the credentials.

declare -A version=([old]=${build[old]} [new]=${build[new]})
NODES=3 adds=0 XOS_VNODE_BUILD=${build[old]}
unset build
# shellcheck source=tools/testing/host/lib/vnode.sh
. "$compat/../host/lib/vnode.sh"

node_bin=()
ctl() { "${node_bin[$1]}/xosctl" -w 5000 -r "$d/$1/run" "${@:2}" 2>&1; } # node, words...

boot() { # version, nodes...
	local i from=${version[$1]}
	local services=${XOS_VNODE_SERVICES:-$from/lib}

	for i in "${@:2}"; do
		sed -i "s,^host = .*,host = $from/bin/xos-vnhost,; s,^services = .*,services = $services," \
			"$d/$i/conf"
		node_bin[i]=$from/bin
		bin=$from/bin start "$i"
	done
}

at_revision() { # node, revision of all its groups
	[ "$(ctl "$1" -j vnode show | jq -c 'map(.revision) | unique')" = "[$2]" ]
}
