#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
#
# Radicale and a Flask application keep every acknowledged item, once, while their machine is killed,
# paused, cut off and drained, and while all machines die at once. XOS_FAILOVERS is the number of faults.

. "$(dirname "$0")/lib/machines.sh"
. "$(dirname "$0")/lib/program.sh"
. "$top/tools/testing/host/lib/program_faults.sh"

url() { echo "http://$(address "$1"):8000$path"; }
fetch() { curl -sf --noproxy '*' -m 300 "$(url 1)" "$@"; }
acknowledged() { cat "$program".? | grep -c ' 201 '; }
with_status() { awk -v status="$1" '$2 ~ status { print $1 }' "$program".? | sort; }
start() {
	holds "$program: it starts" on 1 vnode run "$program" data "$XOS_TMP/data" size 1G port 80 listen 8000 http "$@"
	wait_until 120 program_whole 1 "$program" || bail "no program: $(tail "$g"/*/vnoded.log)"
}

exercise() {
	local kinds=(drain kill pause cut blackout) clients=() i n
	for i in 1 2 3; do
		spawn /usr/bin/python3 -IS "$top/tools/testing/host/lib/program_client.py" "$program" "$(url $i)" "$program.stop" >"$program.$i"
		clients+=($!)
	done
	progress
	for ((n = 0; n < ${XOS_FAILOVERS:-5}; n++)); do
		holds "$program: it serves after fault $n: ${kinds[n % 5]}" fault "${kinds[n % 5]}" "$(primary 1)"
		[ $n != 0 ] || prints_nothing "$program: the drain has failed no request" sed '/ 201 /d' "$program".?
	done
	touch "$program.stop"
	wait "${clients[@]}"
	fetch | grep -oP '^(UID:)?\Kitem-\w+' | sort >stored
	prints_nothing "$program: none of $(acknowledged) acknowledged items is lost" comm -23 <(with_status 201) stored
	prints_nothing "$program: no item was stored twice, or in spite of a refusal" comm -13 <(with_status '201|502|error') stored
	run_ok "$program: e2fsck is clean" on 1 vnode export "$program" "$program.files"
	on 1 vnode delete "$program"
}

program_machines_up

program=notes path=/
install -D -m 644 "$top/tools/testing/host/lib/program_notes.py" initial/notes.py
start from initial -- /usr/bin/gunicorn --bind :80 --timeout 0 notes:app
exercise
is "$(sqlite3 notes.files/notes.db 'PRAGMA integrity_check')" ok "notes: integrity_check is clean"

program=cards path=/user/book/
radicale=(/usr/bin/radicale --config '' --auth-type none --hosts 127.0.0.1:80 --storage-filesystem-folder)
start -- "${radicale[@]}" "$XOS_TMP/data"
fetch -u user: -X PUT -H 'Content-Type: text/vcard' -d '' || bail "no address book"
exercise
run_ok "cards: Radicale verifies its storage" "${radicale[@]}" cards.files --verify-storage

for i in 1 2 3; do holds "vnoded $i stops cleanly" agent_stop $i vnoded; done
holds "no mount or loop device is left" wait_until 60 volumes_released
done_testing
