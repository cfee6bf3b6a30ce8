# SPDX-License-Identifier: GPL-2.0-or-later
# Faults of three machines under the virtual node $program; sourced after machines.sh and program.sh.
# The test defines acknowledged(), which counts its clients' successful writes.
# shellcheck shell=bash disable=SC2154

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"

primary() { program_field "$1" "$program" node | sed 's/.*\.//; s/:.*//'; }

start_machine() {
	printf '%s\n' '[programs]' "runner = $g/runner.sock" "listen = $(address "$1")" >>"$g/$1/vnoded.conf"
	agent_start "$1" vnoded
	wait_until 60 on "$1" vnode show || bail "vnoded $1 does not start"
}

program_machines_up() {
	local i
	machines_up 3
	spawn xos-runner "$g/runner.sock" root
	for i in 1 2 3; do start_machine $i; done
	wait_until 60 vnodeds_found 1 3
}

exceeds() { [ "$(acknowledged)" -gt "$1" ]; }
progress() { wait_until 120 exceeds $(($(acknowledged) + 10)); }

taken_over() { # from this machine
	wait_until 120 program_is $(($1 % 3 + 1)) "$program" ".state == \"running\" and .node != \"$(address "$1"):7430\"" && progress
}
fault() { # kind, machine
	local status=0 i
	case $1 in
	kill)
		agent_stop "$2" vnoded KILL
		taken_over "$2" || status=1
		agent_start "$2" vnoded
		;;
	pause)
		kill -STOP "${pid[$2.vnoded]}"
		taken_over "$2" || status=1
		kill -CONT "${pid[$2.vnoded]}"
		;;
	cut)
		nft "table ip cut { chain c { type filter hook input priority 0; th dport != 7430 th sport != 7430 accept;
			ip saddr $(address "$2") drop; ip daddr $(address "$2") drop; }; }"
		taken_over "$2" || status=1
		nft delete table ip cut
		;;
	drain)
		on "$2" node drain "m$2" && taken_over "$2" || status=1
		on "$2" node undrain "m$2"
		;;
	blackout)
		kill -KILL "${pid[1.vnoded]}" "${pid[2.vnoded]}" "${pid[3.vnoded]}"
		for i in 1 2 3; do agent_stop $i vnoded KILL; done
		for i in 1 2 3; do agent_start $i vnoded; done
		;;
	esac
	wait_until 120 program_whole "$2" "$program" && progress && return $status
}
