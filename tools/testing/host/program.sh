#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The commands, errors and isolation of "xosctl vnode run", with a server that executes shell commands.
# shellcheck disable=SC2016 # expanded by that server

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

# The server must not be reachable from the machine's own network.
[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
addr=$(grid up 4 --vnodes | jq -r '.nodes[0].vnode | split(":")[0]')
install -m 644 "$top/tools/testing/host/lib/program_shell.py" shell.py
data=$XOS_TMP/srv/app
server=(/usr/bin/python3 -IS "$XOS_TMP/shell.py" serve 80)
at() { /usr/bin/python3 -IS shell.py "$addr" "$@"; } # port, command
inside() { at $((900 + ${2:-0})) "$1" </dev/null; }  # command, [node]
primary() { echo $(($(program_field 0 app node | cut -d: -f2) - 10400)); }
run() { ctl 3 vnode run "$1" data "$data" size 32M port 80 listen 900 "${@:2}"; }
kill_node() { grid kill "$1" || bail "node $1 does not run"; }

kill_node 3
sed -i 's/^\[programs\]/&\nallow = no/' "$g/3/vnoded.conf"
grid start 3
wait_until 120 ctl 3 key put probe 1
wait_until 60 vnodeds_found 3 4
mkdir initial
echo hello >initial/greeting
ln initial/greeting initial/link

run_fail_with 'as root' "root is refused" run app user root -- true
run_fail_with 'are required' "the command is required" run app
run_fail_with 'absent: No such file' "a missing source is named" run app from absent -- true
timeout 120 sh -c 'while :; do echo >>initial/journal; sleep 0.01; done' &
writer=$!
wait_until 60 test -s initial/journal
run_fail_with 'changed during the copy' "so is one that a server writes to" run app from initial -- true
stop $writer
holds "a program starts from a machine without a replica" \
	run app from initial replicas 3 env 'A=b c' local-ports 9999 -- "${server[@]}"
wait_until 60 program_whole 0 app || bail "no program: $(tail "$g"/*/vnoded.log)"
run_fail_with 'refuses programs' "a machine can refuse" run other listen 1900 replicas 4 -- true
run_fail_with 'no-such-file: command not found' "a missing binary is named" run other listen 1900 -- no-such-file
run_fail_with 'last words.*status 7' "a crash shows the output, and frees the name" \
	run other listen 1900 -- sh -c 'echo last words; exit 7'
run_fail_with 'already in use' "a port that is taken is named" run other -- "${server[@]}"
run_fail_with 'not a service' "commands for services are refused" ctl 0 vnode policy app hot

is "$(inside 'cat greeting' 0) $(inside 'stat -c %h.%U link' 1) $(inside 'echo $A $PWD' 2)" \
	"hello 2.nobody b c $data" "each gateway reaches the program, which has its files and environment"
matches "$(ctl 3 vnode logs app)" 'shell is listening' "its output is shown"
prints_nothing "the machine sees neither its files nor its port" eval "test ! -e $data && ss -Hltn sport 80"
is "$(inside "cat $g/group.key /dev/loop0 /proc/1/environ 2>&1 | grep -c denied; pgrep vnoded")" 3 \
	"it sees no credentials, devices or agents"
outside=()
for port in 9998 9999; do
	spawn /usr/bin/python3 -IS shell.py serve $port >outside.$port
	outside+=($!)
	wait_until 60 test -s outside.$port
done
call="python3 -IS $XOS_TMP/shell.py 198.19.255.2"
is "$(inside "$call 9999 'echo outside'")" outside "it reaches the local port that its option names"
is "$(inside "echo before-\$((6 * 7)) >called; $call 9999 'grep -rqs before-\$((6 * 7)) $g/?/vnode && echo stored'")" stored \
	"what it wrote before an outgoing call is stored when that arrives"
matches "$(inside "$call 9998 true 2>&1")" ConnectionRefusedError "another local port is refused"
matches "$(ctl 3 vnode logs app)" "port 9998 .*'local-ports'" "and its output says why"
for process in "${outside[@]}"; do stop "$process"; done

head -c 12M /dev/urandom >random
sum=$(cksum <random)
for i in 0 1; do
	is "$(at $((900 + i)) 'tee big' <random | cksum)" "$sum" "12 MiB pass both ways through gateway $i"
done

run_fail_with 'previous command' "a command that fails is rolled back" ctl 1 vnode restart app -- false
is "$(inside 'cksum <big')" "$sum" "a restart keeps unsynced files"
holds "options change" ctl 1 vnode restart app user daemon proxy check 'test ! -e /dev/shm/sick'
matches "$(inside 'stat -c %U big; echo $p' 2)" "^daemon.PROXY TCP4 [0-9.]+ $addr [0-9]+ 902" \
	"the files follow the user, and the client's address is passed on"
inside 'touch /dev/shm/sick'
holds "a failing check restarts the program" \
	wait_until 90 program_is 0 app '.state == "running" and (.problem | test("failed its check"))'

matches "$(inside 'fallocate -l 40M filler')" 'No space left' "a full volume fails writes"
reported() { ctl "$(primary)" doctor 2>&1 | grep 'vnode grow app'; }
holds "and doctor says what to do" wait_until 60 reported
holds "it grows" ctl 0 vnode grow app 300M
is "$(inside 'fallocate -l 200M filler && rm filler && cksum <big')" "$sum" "and has the space and its files"
run_fail_with 'cannot shrink' "it does not shrink" ctl 0 vnode grow app 64M

wait_until 60 program_whole 0 app
target=$((($(primary) + 1) % 3))
holds "it moves" ctl 3 vnode move app to "$addr:$((10400 + target))"
is "$(primary)" $target "to the chosen node"

# A request that reaches a paused primary after its successor began to serve.
other=$(((target + 1) % 3))
exec 5<>"/dev/tcp/$addr/$((900 + target))"
echo 'echo new >acknowledged; echo ready; read x; echo stale' >&5
read -rt 60 _ <&5
paused=$(cat "$g/$target/vnoded.pid")
kill -STOP "$paused"
is "$(inside 'cat acknowledged' $other)" new "a new client waits for the successor, which has the unsynced file"
echo >&5
kill -CONT "$paused"
is "$(timeout 60 cat <&5 2>/dev/null; echo $?)" 1 "the old primary resets its client instead of answering"
exec 5>&-

wait_until 60 program_whole 0 app
late=$((($(primary) + 1) % 3))
other=$(((late + 1) % 3))
kill_node $late
inside 'for i in $(seq 30); do dd if=big of=hot bs=1M count=1 skip=$((i % 9)) conv=notrunc,fsync; done' $other >/dev/null
grid start $late
holds "a replica returns after the log was trimmed" wait_until 90 program_whole $other app
copied=$(vnode_counter $late volume_copied_bytes)
run_ok "and copies only what changed ($copied bytes)" test "$copied" -gt 0 -a "$copied" -lt 6000000

kill_node $late
rm "$g/$late"/vnode/volumes/*.img
grid start $late
rebuilt() { [ "$(vnode_counter $late volume_copied_bytes)" -gt 12000000 ] && program_whole $other app; }
holds "a lost image is rebuilt" wait_until 120 rebuilt
holds "and takes over" ctl 0 vnode move app to "$addr:$((10400 + late))"
inside 'echo unsynced >note'
holds "an export passes e2fsck" ctl 3 vnode export app exported
is "$(cksum <exported/big) $(cat exported/note)" "$sum unsynced" "and has the files"

kill_node 0
kill_node 1
wait_until 60 program_is 2 app '.problem | test("no replica leads")'
holds "without a majority nothing stays mounted" wait_until 60 volumes_released
run_fail_with 'no leader' "the backup of the last replica is incomplete" ctl 2 vnode backup app backup
grid start 0
grid start 1
head -c -1 backup >truncated
run_fail_with 'not a whole backup' "a truncated backup is refused" ctl 0 vnode restore copy truncated
run_fail_with 'program app: volume.*no leader' "a whole one is read, and says so too" ctl 0 backup verify backup
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 4
run_fail_with 'has ended, but it is incomplete' "as does its restore beside the original" ctl 0 vnode restore copy backup listen 2000
is "$(at 2000 'cksum <big' </dev/null)" "$sum" "with its files"

holds "a deleted program comes back" eval 'ctl 0 vnode delete copy && wait_until 60 ctl 0 vnode undelete copy'
is "$(at 2000 'cksum <big' </dev/null)" "$sum" "with its files and its port"
run_ok "programs are deleted" eval 'ctl 0 vnode delete app purge && ctl 0 vnode delete copy purge'
holds "with their mounts and loop devices" wait_until 60 volumes_released
prints_nothing "and images" find "$g" -name '*.img'
done_testing
