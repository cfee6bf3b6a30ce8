# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

web_vip=2001:db8:5::80
notes="http://[$web_vip]/notes/"

# Start what the previous steps have killed, or have not started.
prepare_web() {
	local s agent
	modprobe -a fuse loop
	for s in $replicas; do
		ip -n rt link set "v$s" up
		[ -e "$run/$s/vnoded.conf" ] || vnoded_conf "$s"
		[ -e "$run/$s/handoffd.conf" ] || handoffd_conf "$s"
		ip netns exec "$s" "$bin/xos-runner" "$run/$s/runner.sock" xos </dev/null >>"$run/$s/runner.log" 2>&1 &
		for agent in xosd handoffd vnoded; do
			kill -0 "$(pid_of "$s" $agent)" || "start_$agent" "$s"
		done 2>/dev/null
	done
	# The shell would report each agent that is killed.
	disown -a
	wait_for 120 web_machines_ready
}

web_machines_ready() {
	local s
	[ "$(ctl s2 select 'has agent.vnoded and has agent.handoffd' | grep -cw 's[0-9]')" = 3 ] || return
	for s in $replicas; do
		ctl "$s" vnode show && ctl "$s" key put demo/ready yes || return
	done
}

web_vip_ready() {
	ctl s2 -j vip show | jq -e ".[] | select(.vip == \"$web_vip\").placement | map(select(.state == \"serving\")) | length == 3"
}

# Runs at the client: keep a connection to one machine, and send a request before and after it dies.
idle_client() { # vip, machine, FIFO that announces its death
	local line
	for _ in $(seq 40); do
		exec 7<>"/dev/tcp/$1/80"
		[ -z "$(ss -N "$2" -Htn state established '( sport = :80 )')" ] || break
	done
	for _ in before after; do
		cat <<<$'HEAD / HTTP/1.1\r\nHost: files\r\n\r' >&7
		read -rt 120 line <&7 && echo "${line%$'\r'}"
		while read -rt 120 line <&7 && [ "$line" != $'\r' ]; do :; done
		[ ! -p "$3" ] || { read -rt 300 <>"$3" && rm "$3"; }
	done
}

uploads() { grep -h 'txt$' "$run"/notes.?; }
notes_stored() { uploads | grep -c '^201 '; }
notes_exceed() { [ "$(notes_stored)" -gt "$1" ]; }
notes_present() {
	in_ns cl curl -sSfg -m 120 "$notes" | grep -oP 'href="\K\w+\.txt' >"$run/notes.found" &&
		! uploads | grep '^201 ' | grep -vFf "$run/notes.found"
}

step_web() {
	local victim idle name writers=() t0
	step 8 "an unmodified web application behind an address, and its machine killed under load"
	t0=$(now_ms)
	held "three machines can run programs" prepare_web || return
	set -- vnode run files data /srv/files from "$here/site" size 32M port 8000 listen 80 http vip $web_vip \
		-- nginx -e stderr -p /srv/files -c nginx.conf
	say "$dim# xosctl $*$off"
	held "one command replicates a WebDAV store on Debian's nginx" ctl s2 -w 60000 "$@" || return
	held "its three machines serve $web_vip" wait_for 60 web_vip_ready || return
	victim=s$(ctl s2 -j vnode status files | grep -oP '"node": ?"\[2001:db8:5::1\K\d')
	mkfifo "$run/killed"
	in_ns cl bash -c "$(declare -f idle_client); idle_client $web_vip $victim $run/killed" >"$run/idle" &
	idle=$!
	held "a client keeps a connection to $victim, which runs the program" wait_for 90 test -s "$run/idle" || return
	for name in a b c; do
		ip netns exec cl curl -s --rate 1/s -m 120 -X PUT -d note "${notes}${name}[1-600].txt" \
			-w '%{stderr}%{http_code} %{time_total} %{url}\n' >/dev/null 2>"$run/notes.$name" &
		writers+=($!)
	done
	held "three more upload files" wait_for 90 notes_exceed 8
	say "  machine $victim is killed"
	kill_machine "$victim"
	echo 1<>"$run/killed"
	wait $idle
	held "the first client gets its next response on the same connection" \
		test "$(grep -c '200 OK' "$run/idle")" = 2
	held "the others continue" wait_for 120 notes_exceed $(($(notes_stored) + 5))
	kill "${writers[@]}"
	held "all $(notes_stored) acknowledged files are there" notes_present
	measured "uploads by HTTP status" "$(uploads | cut -d' ' -f1 | sort | uniq -c | awk '{ print $1, "x", $2 }' | paste -sd,)"
	measured "longest wait of an upload when its machine dies" "$(uploads | awk '$2 > s { s = $2 } END { printf "%d ms", s * 1000 }')"
	measured "this step" "$((($(now_ms) - t0) / 1000)) s"
}
