#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows: Redis as a program, on machines that are 60 ms apart with links of 100 Mbit/s. Needs root.
# The volume has 48 MiB that do not compress. Machine 4 has no replica.

# The harness restarts this script.
[ "${XOS_SITES_PID:-}" = $$ ] || exec 3>&1 1>&2
here=$(dirname "$0")
. "$here/../sites/lib.sh" >/dev/null
. "$here/../sites/programs.sh"
. "$here/lib/rows.sh"

clients=$here/lib/sites_load.py
bytes=$((48 << 20))

backup_row() { # name, machine
	local start=$EPOCHREALTIME
	ctl "$2" vnode backup app "$XOS_TMP/$1" || bail "the backup failed"
	row "$1" "$(jq -n "$bytes / 1e4 / ($EPOCHREALTIME - $start) | round / 100")" MB/s "one TCP stream" "$stream"
	run_ok "the backup has the data" test "$(stat -c %s "$XOS_TMP/$1")" -gt $bytes >/dev/null
}

sites_up a b c c
mkdir "$XOS_TMP/first"
head -c $bytes /dev/urandom >"$XOS_TMP/first/random"
app_start from "$XOS_TMP/first" size 128M port 7100 listen 7100 nosync -- redis-server --port 7100 --protected-mode no
node_start 4
node_start 4 vnoded
wait_until 120 app_is 4 '.state == "running"' || bail "machine 4 does not reach the program"
link_set all all 60 0 100
# Agents keep a round-trip time for up to 4 s.
sleep 4
wait_until 60 app_whole
primary=$(app_primary)
other=$((primary % 3 + 1))

ms=$("$clients" idle_reads "$(address "$primary")" 7100) || bail "the reads failed"
row read_at_60ms_ms "$ms" ms
spawn_on "$primary" "$clients" serve "$(address "$primary")" $bytes
sleep 2
stream=$(ns $other "$clients" fetch "$(address "$primary")") || bail "the TCP stream failed"
backup_row backup_at_60ms_vs_tcp $other
backup_row backup_at_60ms_no_replica 4
done_testing >/dev/null
