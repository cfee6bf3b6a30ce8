#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The life cycle of programs: options, reserved ports, deadlines, undone changes, stop, and logs.
# shellcheck disable=SC2016 # expanded by the program

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
addr=$(grid up 3 --vnodes | jq -r '.nodes[0].vnode | split(":")[0]')
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 3
install -m 644 "$top/tools/testing/host/lib/program_shell.py" shell.py
server="/usr/bin/python3 -IS $XOS_TMP/shell.py serve"
inside() { /usr/bin/python3 -IS shell.py "$addr" $((2000 + ${2:-0})) "$1" </dev/null; } # command, [node]
names() { ctl 0 -j vnode show all | jq -r '[.[].name] | unique | join(" ")'; }
only() { [ "$(names)" = "$1" ]; }

for bad in 'port 1,1' 'port 1,2 listen 3' 'port 80:80' 'cpu nan' 'memory 512' 'stop-signal X' 'hostname a/b' \
	'source any' 'start-timeout 0' 'secret-file a=b' 'size 1G' http 'check http://a/b' 'local-ports 0' 'local-ports 25,all'; do
	# shellcheck disable=SC2086
	run_fail_with "${bad%% *}" "'$bad' is refused" ctl 0 vnode run bad $bad -- true
done

most=$(awk '/^MemTotal/ { print int($2 / 1024 * 0.6) "M" }' /proc/meminfo)
cat >grid.yaml <<EOF
programs:
  idle: {command: [server], stopped: yes, port: [80, 81], listen: [off, 3000], stop-signal: sigint, stop-timeout: 1min}
  a: {command: [sleep, 9999], replicas: 1, memory: $most, cpu: 0.5}
  b: {command: [sleep, 9999], replicas: 2, memory: $most}
EOF
holds "programs need neither a port nor a volume" ctl 0 apply grid.yaml
is "$(ctl 1 export | ctl 2 apply -) $(ctl 1 apply grid.yaml)" "No changes. No changes." "their options survive an export"
run_ok "and are shown" program_is 0 idle '.state == "stopped" and .source == "client" and .hostname == "idle" and
	.["stop-signal"] == "INT" and .ports == [{port: 80, listen: 0}, {port: 81, listen: 3000}]'
machines() { [ "$(ctl 0 select "$2" count)" = "complete, $1 found" ]; } # number, query
holds "each replica is a job, unless it is stopped" wait_until 60 machines 3 "jobs == 1 and memory - memory-unclaimed > 1MiB"
holds "half a CPU claims a core" wait_until 60 machines 1 'cores - cores-unclaimed == 1'
run_fail_with 'lower .memory' "memory is counted on every replica" ctl 0 vnode run c memory "$most" -- sleep 9999
run_fail_with 'lower .memory' "also in a change" ctl 0 vnode restart idle memory "$most"
run_fail_with 'in use by the program idle' "a stopped program keeps its ports" ctl 0 vnode run c port 80 listen 3000 -- true
ctl 0 vnode restart idle stopped listen off >/dev/null
holds "until it gives them up" wait_until 30 ctl 0 vnode run c stopped replicas 1 port 80 listen 3000 -- true
ctl 0 vnode delete c purge
run_fail_with 'without a volume' "a volume cannot be added" ctl 0 vnode restart a data /srv/a
refusals() { for i in 0 1 2; do vnode_counter $i program_claims_refused; done | jq -s add; }
run_ok "refusals are counted" test "$(refusals)" -gt 0
wait_until 60 ctl 0 vnode place b replicas 1
holds "a removed replica frees its machine" wait_until 60 machines 1 'jobs == 0'
holds "a program does not count against its own placement" wait_until 60 ctl 0 vnode place a where 'jobs == 0'
for name in a b; do wait_until 120 program_is 0 $name '.state == "running"'; done
ctl 0 secret set key <<<1 >/dev/null
ctl 0 vnode restart idle stopped secret-file /run/key=key >/dev/null
run_fail_with 'uses this secret' "the secret of a file cannot be deleted" ctl 0 secret delete key
run_fail_with 'status 1' "a new program must run as long as a changed one" ctl 0 vnode run c -- sh -c 'sleep 1; false'
holds "a stopped one needs no secrets" ctl 0 vnode restart a stopped secret A=absent
ctl 0 vnode restart b secret A=key -- sh -c '[ $A = 1 ] && exec sleep 9999' >/dev/null
run_fail_with 'program b does not start.*status 1.*has its previous one again' "a secret that stops its program is undone" ctl 0 secret set key <<<2
run_fail_with 'has its previous one again' "and so is the next one, at once" ctl 0 secret set key <<<2
holds "and the program runs again" wait_until 60 program_is 0 b '.state == "running"'
matches "$(program_field 0 b undone)" 'secret key.*status 1' "its status has the reason"
is "$(ctl 0 secret set key <<<1)" 'secret key unchanged' "with the previous value"
secrets=$(ctl 0 secret list)
set_secret() { exec xosctl -r "$g/0/run" secret set key <<<3; }
spawn set_secret &>/dev/null
setter=$!
secrets_changed() { [ "$(ctl 0 secret list)" != "$secrets" ]; }
wait_until 60 secrets_changed
stop $setter KILL
undone_again() { [ "$(ctl 0 history | grep -c '^. secret key')" = 7 ]; }
holds "also if the command is killed" wait_until 60 undone_again
is "$(ctl 0 secret set key <<<1)" 'secret key unchanged' "to the same value"
for name in idle a b; do ctl 0 vnode delete $name; done

ctl 0 vnode run c -- sleep 9999 >/dev/null
primary=$(program_field 0 c node)
other=$(grid status | jq --arg at "$primary" '[.nodes[].vnode != $at] | index(true)')
ctl 0 vnode place c replicas 1 where "machine == \"m$other\"" nowait
holds "a group shrinks although its primary must be removed" wait_until 120 program_is 0 c \
	".state == \"running\" and .node != \"$primary\" and (.current | length) == 1"
ctl 0 vnode delete c

for i in 0 1 2; do
	spawn ctl $i vnode run "racer$i" stopped port 80 listen 3000 -- true >"racer$i.out" 2>&1
	racers[i]=$!
done
wait "${racers[@]}"
winner=$(sed -n 's/ is stopped$//p' racer?.out)
matches "$winner" '^racer.$' "one of three concurrent commands gets a port"
holds "and the others leave nothing" wait_until 60 only "$winner"
ctl 0 vnode delete "$winner"

matches "$(ctl 0 vnode run plain stopped port 80 -- true 2>&1)" 'only programs can connect' "a command publishes no port by default"
ctl 0 apply - <<<'programs: {twin: {command: ["true"], stopped: yes, port: 80}}' >/dev/null
options() { ctl 0 -j vnode status "$1" | jq -cS 'del(.name, .hostname, .node, .seconds, .current, .lagging, .machines)'; }
is "$(options plain)" "$(options twin)" "and has the defaults of a grid file"
run_ok "which are the safe ones" program_is 0 plain '.source == "client" and .listen == 0 and
	([.nosync, .["shared-tmp"], .["local-ports"]] | all(. == null))'
for i in 0 1 2; do
	spawn ctl $i vnode restart twin stopped env "RACER$i=yes" >"racer$i.out" 2>&1
	racers[i]=$!
done
wait "${racers[@]}"
is "$(ctl 0 export | grep -c 'RACER[012]')" 3 "concurrent changes of a program's options all take effect"
risky=(listen 3000 source local shared-tmp shared-parents volatile-files local-ports all)
ctl 0 vnode restart twin stopped "${risky[@]}" >/dev/null
ctl 0 apply - <<<'programs: {twin: {command: ["true"], stopped: yes, port: 80}}' >/dev/null
is "$(options twin)" "$(options plain)" "an option that the file lacks returns to its default"
for name in plain twin; do ctl 0 vnode delete $name; done

holds "a program with nosync starts" ctl 0 vnode run app data "$XOS_TMP/app" size 32M port 80 listen 2000 nosync -- \
	sh -c "[ -e cookie ] || echo \$(date +%N) | tee cookie; exec $server 80"
cookie=$(inside 'cat cookie')
has_output() { ctl "$1" vnode logs app here | grep -x -A1 "$cookie" | grep 'shell is listening'; }
for i in 0 1 2; do wait_until 60 has_output $i >/dev/null; done
old=$(($(program_field 0 app node | cut -d: -f2) - 10400))
other=$(((old + 1) % 3))
grid kill $old
wait_until 120 program_is $other app '.state == "running"'
is "$(inside 'echo $(uname -n) $(cat cookie)' $other)" "app $cookie" "a successor has its host name and its unsynced first files"
matches "$(ctl $other vnode logs app)" "^$cookie.shell is listening.-- moved to " "and the previous primary's output"
grid start $old
holds "which a returning replica fetches" wait_until 120 has_output $old
wait_until 120 program_whole 0 app
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 1 3
matches "$(ctl 0 export | grep -v nosync | ctl 0 diff -)" 'restarts.*nosync' "a file that lacks nosync removes it"
matches "$(ctl 0 export | sed 's/source: client/source: local/' | ctl 0 diff -)" 'source.*local' "a file can choose 'source local'"

ctl 0 vnode backup app saved >/dev/null
holds "a restore in place may keep the port" ctl 1 vnode restore app saved replace dry-run
run_fail_with 'in use by the program app' "a restored copy does not get the port" ctl 1 vnode restore copy saved
run_fail_with 'no user' "one that does not start" ctl 1 vnode restore copy saved listen 2100 user absent
run_fail_with "'data' is required" "or would lose its volume" ctl 1 vnode restore -- copy saved listen 2100 data off
run_fail_with 'status 7' "or whose new command fails" ctl 1 vnode restore other saved listen 2101 -- sh -c 'exit 7'
holds "is removed" wait_until 60 only app

spawn "$XOS_BIN/xosctl" -r "$g/0/run" vnode restart app start-timeout 2 listen 2200 -- sh -c "exec $server 81" >/dev/null 2>&1
wait_until 120 program_is 1 app '.listen == 2200 or .undone'
stop $! KILL
holds "the grid undoes a change with a wrong port, without xosctl" \
	wait_until 120 program_is 1 app '.state == "running" and (.undone | test("did not listen on port 80"))'
is "$(inside 'cat cookie')" "$cookie" "and serves as before"
undo_recorded() { ctl 0 history | grep -A1 'program-undo app' | grep 'did not listen'; }
holds "the history has the undo" wait_until 60 undo_recorded
holds "a recovery that writes may exceed the timeout" ctl 0 vnode restart app source local start-timeout 8 -- \
	sh -c "[ -e redo ] || timeout 10 sh -c 'while dd if=/dev/zero of=redo bs=128k count=1 conv=fsync; do sleep 0.5; done'; exec $server 80"

is "$(ctl 1 vnode stop app), $(ctl 2 vnode stop app)" "app is stopped, app is stopped" "it stops"
holds "and has no processes" wait_until 60 volumes_released
matches "$(ctl 0 vnode move app)" 'is stopped' "also at another replica"
holds "it starts" ctl 2 vnode start app
is "$(inside 'cat cookie')" "$cookie" "with its files"
ctl 0 vnode delete app
wait_until 60 volumes_released
done_testing
