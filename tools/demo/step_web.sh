# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

# Print why this machine cannot run the program, if it cannot.
web_obstacle() {
	if [ "$EUID" != 0 ]; then
		say "its volume needs root; run 'make demo' as root or with sudo"
	elif ! { : <>/dev/fuse && [ -b "$(losetup -f)" ] && unshare --mount --net --pid --fork true; } 2>/dev/null; then
		say "it needs FUSE, loop devices and namespaces, which this system denies; 'make demo-kernel' has them"
	elif [ ! -e /usr/lib/apache2/modules/mod_dav_fs.so ] || ! command -v mke2fs >/dev/null; then
		say "it needs the packages apache2-bin and e2fsprogs"
	fi
}

# Sets primary, and survivor to another machine with a current replica.
find_primary() { # machine to ask, number of current replicas
	local addrs
	addrs=$(ctl "$1" -j vnode status files | jq -ern "input |
		select(.state == \"running\" and (.current | length) >= $2) | .node + \" \" + (.current - [.node] | min)") &&
		primary=$(machine_at "${addrs% *}") && survivor=$(machine_at "${addrs#* }")
}

# Runs at the client: keep a connection to one machine, and send a request before and after it dies.
idle_client() { # vip, machine, FIFO that announces its death
	local line there
	for _ in $(seq 40); do
		exec 7<>"/dev/tcp/$1/80"
		there=$(ss -N "$2" -Htn state established '( sport = :80 )')
		[ -z "$there" ] || break
	done
	[ -n "$there" ] || return
	for _ in before after; do
		cat <<<$'HEAD /hello.txt HTTP/1.1\r\nHost: files\r\n\r' >&7
		read -rt 120 line <&7 && echo "${line%$'\r'}"
		while read -rt 120 line <&7 && [ "$line" != $'\r' ]; do :; done
		[ ! -p "$3" ] || { read -rt 300 <>"$3" && rm "$3"; }
	done
}

connect_to_primary() {
	held "its three machines serve $web_vip" eventually vip_serves "$web_vip" 3
	mkfifo "$run/killed"
	exec_on cl bash -c "$(declare -f idle_client); idle_client $web_vip $primary $run/killed" >"$run/idle" &
	idle=$!
	held "a client keeps a connection to $primary" eventually test -s "$run/idle"
}

connection_survives() {
	echo 1<>"$run/killed"
	wait "$idle"
	held "its client gets the next response on the same connection" prints 2 grep -c '200 OK' "$run/idle"
}

uploads() { grep -h 'txt$' "$run"/notes.?; }
notes_stored() { uploads | grep -c '^201 '; }
notes_exceed() { [ "$(notes_stored)" -gt "$1" ]; }
notes_present() {
	local urls
	mapfile -t urls < <(uploads | awk '$1 == 201 { print $3 }')
	prints "$(printf 'note%.0s' "${urls[@]}")" fetch cl "${urls[@]}"
}

step_web() {
	local obstacle primary survivor victim url name writers=()
	step "an unmodified program: Apache as a file store, and its machine killed under load"
	obstacle=$(web_obstacle)
	if [ -n "$obstacle" ]; then
		say "  left out: $obstacle"
		left_out+=("step $current, the unmodified program: $obstacle")
		return
	fi
	need_vnodeds
	[ -z "$web_vip" ] || need_handoffds
	mkdir -p "$run/site/www"
	cp "$here/site/httpd.conf" "$run/site"
	echo "Hello from a replicated volume." >"$run/site/www/hello.txt"
	show m1 vnode run files data "$run/files" from "$run/site" size 32M port 8000 listen "$web_port" \
		http ${web_vip:+vip "$web_vip"} -- apache2 -DFOREGROUND -f "$run/files/httpd.conf"
	held "it runs, and its directory has three replicas" eventually find_primary m1 3
	victim=$primary url=$(web_url "$survivor")
	[ -z "$web_vip" ] || connect_to_primary
	for name in a b c; do
		exec_on cl "${curl[@]}" --no-globoff --rate 1/s -X PUT -d note "$url/${name}[1-600].txt" \
			-w '%{stderr}%{http_code} %{time_total} %{url}\n' >/dev/null 2>"$run/notes.$name" &
		writers+=($!)
	done
	held "three clients upload files to $url" eventually notes_exceed 8

	crash "$victim" "which runs Apache"
	[ -z "$web_vip" ] || connection_survives
	held "the uploads continue" eventually notes_exceed $(($(notes_stored) + 5))
	kill "${writers[@]}"
	wait "${writers[@]}" 2>/dev/null
	must "Apache runs again" eventually find_primary "$survivor" 2
	held "Apache now runs on $primary" test "$primary" != "$victim"
	held "all $(notes_stored) acknowledged files have their contents" notes_present
	measured "uploads by HTTP status" "$(uploads | cut -d' ' -f1 | sort | uniq -c | awk '{ print $1, "x", $2 }' | paste -sd,)"
	measured "longest wait of an upload when Apache's machine dies" "$(uploads | LC_ALL=C awk '$2 > s { s = $2 } END { printf "%d ms", s * 1000 }')"

	revive "$victim"
	held "the directory has three current replicas again" eventually find_primary m1 3
	suggest xosctl vnode status files
	suggest curl "$url/hello.txt"
}
