# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154
#
# The machines of vip_lib.sh with all agents. MACHINE/build links to the installed version, and the
# file "members" lists the machines for the clients.

{ [ -w /dev/fuse ] && [ -w /dev/loop-control ] && unshare -n nft add table bridge probe; } ||
	skip_all "needs root, FUSE, loop devices and nf_tables"
{ [ -x "$nginx" ] && [ -x /usr/bin/redis-server ]; } || skip_all "needs nginx and redis-server"
[ -x "${build[new]}/selftests/handoffd_nft" ] || bail "handoffd_nft is not built (make helpers)"

agents=(vnoded runner handoffd sites xosd)

admin() { # machine, arguments
	echo "$(date +%T) $1: xosctl ${*:2}" >&2
	PATH=$PWD/$1/build/bin:$PATH on "$1" -w 120000 "${@:2}"
}

members_set() {
	machines=("$@")
	echo "$*" >members.new && mv members.new members
}

machine_install() { # version, machine
	local d=$PWD/$2
	ln -sfn "${build[$1]}" "$d/build"
	printf '%s\n' '[grid]' "credentials = $d/data/credentials" '[node]' "listen = 192.0.2.1${2#m}" \
		"data-dir = $d/vnoded" "run-dir = $d/run" 'user =' '[vnode]' "host = ${build[$1]}/bin/xos-vnhost" \
		'[programs]' "runner = $d/runner.sock" >"$d/vnoded.conf"
}

agent_start() { # machine, agent
	# shellcheck disable=SC2034 # for unit_start
	local d=$PWD/$1 PATH=$PWD/$1/build/bin:$PATH handoffd=$PWD/$1/build/selftests/handoffd_nft
	echo "== $(date +%T) start" >>"$d/$2.log"
	case $2 in
	runner) rm -f "$d/runner.sock" && launch "$1" runner xos-runner "$d/runner.sock" root ;;
	vnoded) launch "$1" vnoded vnoded --config "$d/vnoded.conf" ;;
	*) unit_start "$1" "$2" ;;
	esac
}

machine_start() {
	local agent
	for agent in runner xosd vnoded handoffd sites; do agent_start "$1" $agent; done
}

signal() { # signal, machine, agents
	local agent
	for agent in "${@:3}"; do kill "-$1" "${pid[$2.$agent]}" || return; done
}

# Fails unless each agent has ended as this signal should end it.
machine_stop() { # machine, TERM or KILL
	local agent status=0
	[ "$2" = TERM ] || signal KILL "$1" "${agents[@]}" || status=1
	for agent in "${agents[@]}"; do
		unit_stop "$1" "$agent" "$2"
		case $2.$?.$agent in
		TERM.0.* | TERM.143.runner | KILL.137.*) ;;
		*) echo "$agent of $1 has ended with an unexpected status" >&2 && status=1 ;;
		esac
	done
	return $status
}

# Disconnect a machine, and discard what a reboot discards. Unsynced writes survive.
power_off() { # machine, TERM or KILL
	local status=0
	[ "$2" = TERM ] || ns rt ip link set "v$1" nomaster
	machine_stop "$1" "$2" || status=1
	ns rt ip link set "v$1" nomaster
	ns "$1" ip address flush to "$vip"
	ns "$1" nft flush ruleset
	rm -rf "$1/run"
	return $status
}
power_on() { ns rt ip link set "v$1" master br0 && machine_start "$1"; }

machine_enrol() { # version, machine
	local line address=192.0.2.1${2#m} PATH=${build[$1]}/bin:$PATH
	machine_install "$1" "$2"
	printf '%s\n' '[redis]' "listen = $address" "password-file = $PWD/password" \
		'[http]' "tls-listen = $address" 'tls-port = 9443' '[limits]' 'pending-mib = 2' >>"$2/xosd.conf"
	if [ "$2" = m1 ]; then
		on m1 init machine m1 replicas 3 config "$PWD/m1/xosd.conf" || return
	else
		read -ra line < <(reply on m1 invite config "$PWD/m1/xosd.conf" | grep '^xosctl join') &&
			eventually lan_join "$2" "${line[2]}" "${line[4]}" || return
	fi
	machine_start "$2"
}

grid_create() {
	local m PATH=${build[old]}/bin:$PATH
	chmod 755 .
	install -d -o nobody srv
	install -m 600 <(echo endurance) password
	lan_make m{1..5}
	members_set m{1..5}
	ns cl sysctl -qw net.ipv4.tcp_syn_retries=1
	for m in "${machines[@]}"; do machine_enrol old "$m" || return; done
	eventually ring_whole && eventually lan_ready && eventually lan_vnodes_ready
}

agents_run() {
	local m agent
	for m in "${machines[@]}"; do
		for agent in "${agents[@]}"; do
			! ended "${pid[$m.$agent]}" || { echo "$agent of $m has ended" && return 1; }
		done
	done
}

reports() { # machine, jq condition, arguments of xosctl
	local out
	out=$("$1/build/bin/xosctl" -r "$1/run" -j "${@:3}") && jq_true "$2" <<<"$out" >/dev/null && return
	echo "$1: ${*:3}: $out"
	return 1
}
ring_whole() { reports m1 ".complete and .count == ${#machines[@]} and all(.nodes[]; .leased)" ring show; }

# Three replicas have applied what any of them had committed a moment earlier.
service_whole() {
	local m
	for m in "${machines[@]}" "${machines[@]}"; do "$m/build/bin/xosctl" -r "$m/run" -j vnode show; done |
		jq -cs 'map(.[] | select(.name == "db"))' | tee /dev/stderr |
		jq_true 'length == 6 and (.[3:] | map(.applied) | min) >= (.[:3] | map(.committed | numbers) | max // infinite)'
}

grid_whole() {
	local m
	sleep 1
	ring_whole &&
		reports m1 '.state == "running" and (.current | length) == 3 and .lagging == []' vnode status app &&
		reports m1 '.[0].placement | length >= 3 and all(.state == "serving")' vip show &&
		service_whole || return
	for m in "${machines[@]}"; do
		! "$m/build/bin/xosctl" -r "$m/run" -j status | grep replica_behind || return
	done
	echo "holders of the vip: $(holders | xargs)"
	[ "$(holders | wc -l)" = 1 ]
}
