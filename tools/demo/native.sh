# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154,SC2034
#
# The machines of "make demo": the agents of scripts/grid on a loopback address.

steps="grid select store vnode web"
hosts=$servers
# Not in the checkout, whose path may be too long for a socket or closed to the program's account.
run=$(realpath -m "${DEMO_TMP:-/var/tmp}")/xos-demo-$EUID
web_vip=
web_port=13400
finished=

# The agents outlive the tour, so they inherit neither its terminal nor its descriptors. An
# interrupt waits for the command, so that every agent that was started has its PID recorded.
grid() { XOS_BIN=$bin setsid -w "$top/scripts/grid" "$@" --dir "$run/grid" 8>&- 9>&-; }

exec_on() { exec "${@:2}" 8>&- 9>&-; }
run_dir() { echo "$run/grid/${1#m}/run"; }
machine_at() { echo "m${1: -1}"; }
kill_machine() { grid kill "${1#m}"; }
start_machine() { grid start "${1#m}"; }
logs() { find "$run" -maxdepth 3 -name '*log' -type f -size +0 | sort; }
port_of() { jq ".nodes[${1#m}].$2_port" "$run/grid.json"; } # machine, service
gateway() { echo "http://$address:$(port_of "$1" vnode_http)"; }
web_url() { echo "http://$address:$((web_port + ${1#m}))"; }

# All ports of the grid end in 400 or 500, plus the offset, plus the number of a machine.
free_port_offset() {
	local -A used=()
	local port offset
	while read -r port; do
		port=$((16#$port))
		((port < 7400 || port >= web_port + 100 || port % 1000 / 200 != 2)) || used[$((port % 100 / 10 * 10))]=1
	done < <(cat /proc/net/{tcp,udp}{,6} 2>/dev/null | awk '$4 ~ /^0[7A]$/ { sub(/.*:/, "", $2); print $2 }')
	for offset in {0..90..10}; do
		[ -n "${used[$offset]:-}" ] || { echo "$offset" && return; }
	done
	say "other servers use too many ports between 7400 and $((web_port + 99)); see 'ss -lntup'" >&2
	return 1
}

start_grid() {
	local offset
	offset=$(free_port_offset) || return
	web_port=$((web_port + offset))
	grid up 5 --vnodes --port-offset "$offset" ${DEMO_SECURE:+--secure} >"$run/grid.json" &&
		address=$(jq -r '.nodes[0].vnode | split(":")[0]' "$run/grid.json")
}

# start_grid has started them.
start_vnodeds() { :; }

lock_directory() {
	[ -e "$run" ] || mkdir "$run" || die "cannot create $run; set DEMO_TMP to a writable directory"
	[[ -d $run && -O $run && ! -L $run ]] ||
		die "$run is not a directory of yours; remove it, or set DEMO_TMP to another directory"
	exec 9<"$run"
	flock -n 9 || die "another demo is running in $run; wait for it, or leave its shell"
}

remove_grid() {
	[ ! -e "$run/grid/nodes" ] || grid down || die "cannot stop the grid in $run/grid"
	find "$run" -xdev -mindepth 1 -delete
}

stop_demo() {
	if [ -e "$run" ]; then
		lock_directory
		remove_grid && rmdir "$run" && say "The demo's grid is stopped, and its data is deleted."
	elif [ -e "${run%-*}-0/grid" ]; then
		die "the running grid belongs to root; run 'sudo make demo-stop'"
	else
		say "No demo is running."
	fi
}

# Stop the grid unless the tour has finished. After a failure, keep its logs.
clean_up() {
	local status=$? saved=
	trap '' INT TERM HUP PIPE
	# The interrupted command may have had its output redirected.
	exec >&8 2>&8
	[ -z "$finished" ] || return
	jobs -pr | xargs -r kill 2>/dev/null
	wait
	[ $status -ne 1 ] || saved=$(logs | xargs -rd '\n' tail -vn +1)
	remove_grid
	if [ -n "$saved" ]; then
		say "$saved" >"$run/failure.log"
		say "demo: the grid is stopped; its logs are in $run/failure.log"
	else
		rmdir "$run"
		say "demo: the grid is stopped"
	fi
}

prepare() {
	lock_directory
	exec 8>&2
	trap clean_up EXIT
	trap 'exit 130' INT TERM HUP PIPE
	[ ! -e "$run/grid/nodes" ] || say "Stopping the grid of the previous demo."
	remove_grid
	say "Each machine of this grid, m0 to m4, is a group of processes. Their data is in $run."
}

# Each line works on its own, in the shell from which make was called.
conclude() {
	local sudo='' xosctl=xosctl line action
	[[ $EUID != 0 || ${SUDO_UID:-0} = 0 || -n ${SHELL_AT_END:-} ]] || sudo='sudo '
	[ -n "${SHELL_AT_END:-}" ] || xosctl=$sudo$(quoted "${bin#"$PWD"/}/xosctl" -r "$(run_dir m0)")
	must "the console responds" fetch cl "http://$address:$(port_of m0 http)/"
	! command -v redis-cli >/dev/null || suggest redis-cli -h "$address" -p "$(port_of m1 resp)" incr visits
	say
	say "The grid is still running. Its console is at ${bold}http://$address:$(port_of m0 http)/$off"
	say "Commands to go on with:"
	say
	for line in "${suggestions[@]}"; do
		[ -z "${http_proxy:-}${all_proxy:-}${ALL_PROXY:-}" ] || line=${line/#curl/"curl --noproxy '*'"}
		say "    ${line/#xosctl/"$xosctl"}"
	done
	line=$top/scripts/grid
	for action in kill start; do
		say "    $sudo$(quoted "${line#"$PWD"/}" $action 3 --dir "$run/grid")"
	done
	say
	if [ -n "${SHELL_AT_END:-}" ]; then
		say "Leaving this shell stops the grid and deletes its data."
		open_shell
	else
		say "To stop it and delete its data: $sudo$(quoted make demo-stop ${DEMO_TMP:+"DEMO_TMP=$DEMO_TMP"})"
		finished=yes
	fi
}
