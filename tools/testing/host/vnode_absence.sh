#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# runs-in: ci
#
# A virtual node is deleted while its only machine hangs or is off. It must acknowledge nothing
# when the machine returns.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
grid up 4 --vnodes >grid.json || bail "no grid"
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 4

on_m3=(replicas 1 where 'machine == m3')
signal() { kill "-$1" "$(<"$g/3/$2")"; } # signal, pid file
add() { ctl 3 -w 60000 vnode call "$1" add 1; }
delete() { wait_until 60 ctl 0 vnode delete "$1" || bail "$1 cannot be deleted"; }
refused() { # exit status of the client, description
	if [ "$1" = 0 ] && [ "$(vnode_counter 3 absences_unchecked)" != 0 ]; then
		skip "$2" "a slow host has delayed the store"
	else
		run_ok "$2" test "$1" != 0
	fi
}
for name in paused rebooted kept; do
	ctl 0 -w 120000 vnode deploy $name vn-counter.so "${on_m3[@]}" >/dev/null || bail "no service"
	wait_until 60 add $name
done
ctl 0 -w 120000 vnode run echo "${on_m3[@]}" port 80 listen 2000 source client -- /usr/bin/python3 -ISc '
import socketserver
class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(line)
socketserver.ThreadingTCPServer(("", 80), Echo).serve_forever()' >/dev/null || bail "no program"
exec 3<>"/dev/tcp/$(jq -r '.nodes[0].vnode | split(":")[0]' grid.json)/2003"
echoes() { echo hello >&3 && read -rt 60 -u 3; }
holds "the program responds" echoes

# The requests arrive before xosd continues, so vnoded cannot know of the deletions yet.
signal STOP pid
signal STOP vnoded.pid
delete paused
delete echo
add paused &>paused.out &
paused=$!
add kept &>kept.out &
kept=$!
echoes 2>/dev/null &
program=$!
signal CONT vnoded.pid
sleep 0.5
signal CONT pid
wait $paused
deleted=$?
wait $program
echoed=$?
wait $kept
is $? 0 "after a pause, a virtual node that still exists serves"
refused $deleted "a deleted service acknowledges nothing"
refused $echoed "nor does a deleted program"

# vnoded starts before xosd.
grid kill 3
delete rebooted
spawn vnoded --config "$g/3/vnoded.conf" &>>"$g/3/vnoded.log"
echo $! >"$g/3/vnoded.pid"
wait_until 60 ctl 3 vnode show
add rebooted &>rebooted.out &
rebooted=$!
sleep 1.5
grid start 3
wait $rebooted
refused $? "nor does a service that was deleted during a reboot"

before=$(vnode_counter 3 absences_unchecked)
signal STOP pid
signal STOP vnoded.pid
sleep 2
signal CONT vnoded.pid
run_ok "without xosd, a virtual node serves after the time limit" add kept
run_ok "which is counted" test "$(vnode_counter 3 absences_unchecked)" -gt "$before"
signal CONT pid
wait_until 60 volumes_released
done_testing
