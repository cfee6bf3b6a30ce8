#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# runs-in: ci
#
# Virtual nodes are deleted and restored while a machine, an agent or the command itself is absent.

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
delete() { wait_until 60 try_delete "$1" || bail "$1 cannot be deleted"; }
try_delete() { ctl 0 vnode delete "$1" force &>deleted.out; }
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
matches "$(<deleted.out)" 'Warning: a majority of the replicas does not respond' \
	"a deletion warns of replicas that can still serve"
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

pause_vnoded() {
	signal STOP vnoded.pid
	sleep 2
	signal CONT vnoded.pid
}
ends_early() {
	before=$(vnode_counter 3 absences_unchecked)
	pause_vnoded
	add kept && [ "$(vnode_counter 3 absences_unchecked)" = "$before" ]
}
holds "with xosd, a virtual node serves before the time limit" wait_until 120 ends_early

signal STOP pid
pause_vnoded
run_ok "without xosd, a virtual node serves after the time limit" add kept
run_ok "which is counted" test "$(vnode_counter 3 absences_unchecked)" -gt "$before"
holds "further short pauses start no new wait" wait_until 60 ends_early
signal CONT pid
wait_until 120 ctl 3 key put probe 2
wait_until 60 vnodeds_found 0 4

ctl 0 -w 120000 vnode deploy sum vn-counter.so replicas 2 where 'machine != m3' >/dev/null || bail "no service"
wait_until 60 ctl 0 vnode backup sum sum.backup

# This command has read the registry when it connects to vnoded, unless that read has timed out.
signal STOP vnoded.pid
began=$SECONDS
# shellcheck disable=SC2016 # expanded by the inner shell
ASAN_OPTIONS=detect_leaks=0 spawn strace -o trace -e trace=connect sh -c 'echo $$ >late.pid && exec "$@"' - \
	xosctl -r "$g/3/run" -w 600000 vnode delete sum &>late.out
late=$!
wait_until 60 grep -s vnoded.sock trace || bail "the command does not connect"
kill -STOP "$(<late.pid)"
elapsed=$((SECONDS - began))
signal CONT vnoded.pid
TMPDIR=$PWD wait_until 120 ctl 0 vnode restore sum sum.backup replace || bail "no restore"
wait_until 60 add sum
kill -CONT "$(<late.pid)"
if wait $late && [ $elapsed -ge 2 ]; then
	skip "a suspended deletion spares a later virtual node" "a slow host has delayed the store"
	wait_until 120 ctl 0 vnode restore sum sum.backup replace
else
	matches "$(<late.out) $(add sum)" 'another command has created.* 2 ' \
		"a suspended deletion spares a later virtual node"
fi

xosd_ended() { grid status | jq_true '.nodes[3].pid == null'; }
stop_xosd() {
	signal TERM pid
	wait_until 60 xosd_ended || bail "xosd does not stop"
}
stop_xosd
TMPDIR=$PWD run_fail_with 'xosd does not run here' "without xosd, a restore deletes no deployed service" \
	ctl 3 -w 60000 vnode restore sum sum.backup replace
grid start 3
delete sum
wait_until 60 eval "ctl 3 vnode show all >shown && ! grep -w sum shown"
stop_xosd
matches "$(ctl 3 -w 60000 vnode restore sum sum.backup 2>&1; echo "status $?")" 'has one replica for now.*status 2' \
	"it can take a free name, which is no whole restore"
vnoded_ended() { grid status | jq_true '.nodes[3].vnode_pid == null'; }
signal TERM vnoded.pid
wait_until 60 vnoded_ended || bail "vnoded does not stop"
grid start 3
placed() { ctl 0 vnode show sum | grep 'desired replicas 2  where machine != m3'; }
holds "and gets the placement of the backup when both agents have restarted" wait_until 120 placed

# Questions on a terminal stay open while other commands run.
mkfifo answer
exec 4<>answer
ask() { # machine, words of "vnode"
	rm -f asked.out
	XOS_NO_QUESTIONS='' TMPDIR=$PWD script -qec "xosctl -r $g/$1/run -w 120000 vnode ${*:2}" /dev/null <&4 &>asked.out &
	asking=$!
	wait_until 120 grep -sF '[y/N]' asked.out || bail "no question: $(<asked.out)"
}
agree() { echo y >&4 && wait $asking; }
wait_until 60 vnodeds_found 3 4
wait_until 60 ctl 3 vnode backup kept kept.backup
ask 3 restore kept kept.backup replace
wait_until 60 ctl 0 vnode place kept where 'machine == m3 and true'
agree
matches "$? $(ctl 3 vnode show kept)" '^0 .*m3 and true' "a restore keeps a placement that changes during its question"
ask 3 delete kept here
TMPDIR=$PWD wait_until 120 ctl 3 vnode restore kept kept.backup replace
agree
matches "$? $(<asked.out)" '^2 .*nothing was deleted' "a deletion of the local replica spares a later one"
ask 0 delete fresh
wait_until 120 ctl 1 vnode deploy fresh vn-counter.so replicas 1
agree
matches "$? $(<asked.out)" '^2 .*nothing was deleted' "so does one that began while the name was free"
wait_until 60 volumes_released
done_testing
