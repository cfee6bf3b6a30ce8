#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Services, programs and their secrets in the grid file.
# shellcheck disable=SC2016 # expanded by the program

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
addr=$(grid up 3 --vnodes | jq -r '.nodes[0].vnode | split(":")[0]')
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 3
install -m 644 "$top/tools/testing/host/lib/program_shell.py" shell.py
inside() { /usr/bin/python3 -IS shell.py "$addr" 900 "$1" </dev/null; }
edited() { sed "$2" site/grid.yaml >site/edited.yaml && ctl 0 "$1" site/edited.yaml; } # command, script

mkdir -p site/initial
echo hello >site/initial/greeting
cp "$top/build/release/lib/vn-counter.so" site/sum.so
cat >site/grid.yaml <<EOF
services:
  sum: {service: sum.so, replicas: 2}
programs:
  app:
    command: [/usr/bin/python3, -IS, $XOS_TMP/shell.py, serve, 80]
    data: $XOS_TMP/srv/app
    from: initial
    size: 32M
    port: 80
    env: {MODE: 022, TEXT: "a: \"b\"\n", PLAIN: '\$\${A}:\$\$PATH:\$6\$s\$AB/c', PASSWORD: {secret: db}}
EOF
run_fail_with "yaml:4: there is no secret 'db'" "a missing secret is named" ctl 0 apply site/grid.yaml
ctl 1 secret set db <<<first-value >/dev/null
for value in '${DB}' 'x://u:${DB:-a}@h' '/bin:$PATH' '$db_password'; do
	run_fail_with 'MODE refers to a variable.*secret.*\$\$' "the value $value is refused" edited apply "s|022|'$value'|"
done
run_fail_with 'absent: No such file' "so is a missing directory" edited apply s/initial/absent/
run_fail_with "yaml:4: there is no user" "an unknown user" edited apply '$a\    user: absent'
run_fail_with "yaml:4: .*is in use" "a taken port" edited apply "\$a\    listen: $(ctl 0 -j status | jq -r '.addr | split(":")[-1]')"
run_fail_with "port 900 is already in use by the program app" "and one given twice" edited apply 's/app:/& \&a/; $a\    listen: 900\n  twin: *a'
prints_nothing "before anything is created" ctl 0 vnode show all
run_fail_with 'program app: .*cannot execute' "a program that does not start is an error" edited apply s/python3/absent/

# Each lseek() of this command takes 0.3 s, so it fills its volume for minutes.
mkdir large
head -c 40M /dev/zero | tr '\0' x >large/file
stall() { # name
	rm -f trace
	ASAN_OPTIONS=detect_leaks=0 spawn strace -D -o trace -e trace=lseek -e inject=lseek:delay_enter=300ms \
		"$XOS_BIN/xosctl" -r "$g/1/run" vnode run "$1" data "$XOS_TMP/srv/$1" from large size 64M port 80 -- true >stalled.out 2>&1
	stalled=$!
	wait_until 120 grep -qs SEEK_DATA trace || bail "the upload does not begin: $(cat stalled.out)"
}
stall app
run_fail_with 'another command is creating' "a volume that is being filled is left alone" ctl 0 apply site/grid.yaml
kill -STOP $stalled
crash() { kill -KILL "$(pgrep -P "$(pgrep -P "$(pgrep -P "$(cat "$g/0/pid")")")")"; } # the job of the worker
recorded() { [[ $(ctl 0 history | grep '^. program app' | cut -c1 | tr -d '\n') =~ $1 ]]; }
spawn "$XOS_BIN/xosctl" -r "$g/0/run" apply site/grid.yaml >killed.out 2>&1
wait_until 120 recorded '\+$'
crash
stop $! KILL
ended() { ctl 1 -j operation | jq_true ".[-1].state == \"$1\""; }
holds "an abandoned one is replaced, although the command and its job are killed" wait_until 120 ended "done"
run_ok "the history has the interrupted addition once" recorded '^(\+-)+\+$'
kill -CONT $stalled
wait $stalled
matches "$(cat stalled.out)" 'created the virtual node again' "the stalled command fails"
is "$(ctl 0 apply site/grid.yaml)" "No changes." "and does not delete the program"
prints_nothing "without 'listen', no port is open" ss -Hltn 'sport < 1024'
matches "$(edited apply '$a\    listen: 900')" 'app \(restarts\).*listen: off -> 900' "a change names its restart"
is "$(inside 'echo $MODE $PASSWORD $(cat greeting); echo kept >note')" "022 first-value hello" \
	"the program has its variables, its secret and its files"
is "$(inside 'echo "$PLAIN"')" '${A}:$PATH:$6$s$AB/c' "an escaped reference and a password hash are text"
first=$(ctl 2 -j history last 1 | jq '.[0].version')
rm -r site/initial
matches "$(ctl 2 diff site/grid.yaml)" 'app \(restarts\).*listen: 900 -> off' "omitting 'listen' closes the port"
echo '    listen: 900' >>site/grid.yaml
is "$(ctl 2 apply site/grid.yaml)" "No changes." "'from' is not needed again"
ctl 1 export >first.yaml
is "$(ctl 2 apply - prune <first.yaml)" "No changes." "an export equals the grid"
stall unfinished
stop $stalled KILL

matches "$(ctl 2 secret set db <<<second-value)" 'app restarted' "a new secret restarts the program"
is "$(inside 'echo $PASSWORD')" second-value "with its value"
run_fail_with 'uses this secret' "it cannot be deleted" ctl 0 secret delete db
is "$({ ctl 0 history && ctl 0 export && ctl 0 vnode status app; } | grep -c second-value)" 0 "and is not shown"

# The new command fails only once the test has killed apply.
sed "s|command: .*|command: [sh, -c, 'echo waiting; until [ -e $XOS_TMP/go ]; do sleep 0.1; done; false']|" site/grid.yaml >site/bad.yaml
echo "  later: {command: [absent], data: /srv/later, port: 80}" >>site/bad.yaml
interrupt() { # command to run first
	rm -f go
	spawn "$XOS_BIN/xosctl" -r "$g/0/run" apply site/bad.yaml >killed.out 2>&1
	wait_until 120 program_is 0 app '.command[0] == "sh"'
	"$1"
	stop $! KILL
	touch go
}
interrupt true
holds "a bad change is undone although apply was killed" wait_until 120 program_is 0 app '.state == "running" and .command[0] != "sh"'
is "$(ctl 0 apply site/grid.yaml 2>/dev/null) $(ctl 0 export)" "No changes. $(cat first.yaml)" "the entries are put back, also that of a step that never began"
is "$(ctl 0 -j history | jq -c '[.[].changes | select(any(.name == "later")) | map(.action + " " + .name) | sort]')" \
	'[["added later","changed app"],["changed app","removed later"]]' "the history has the file as one transaction, and its undo"
interrupt crash
# The copy of another machine may still end with the previous operation, which has failed too.
id=$(ctl 0 -j operation | jq -r '.[-1].id')
has_failed() { ctl "$1" -j operation | jq_true ".[-1] | (.id | tostring) == \"$id\" and .state == \"failed\""; }
holds "the next job reports the failure of that step" wait_until 120 has_failed 1
wait_until 120 has_failed 2
matches "$(ctl 2 operation | tail -n 2)" 'failed .program app.*does not start' "on every machine"
is "$(ctl 0 apply site/grid.yaml 2>/dev/null) $(ctl 0 vnode show all | grep -c later)" "No changes. 0" "and begins no other"
# No later command records these changes.
abandon() { # name, command
	rm -f go
	spawn "$XOS_BIN/xosctl" -r "$g/0/run" vnode "$2" "$1" -- sh -c "until [ -e $XOS_TMP/go ]; do sleep 0.1; done; false" >killed.out 2>&1
	wait_until 120 eval 'ctl 1 export | grep until'
	stop $! KILL
	touch go
}
as_before() { [ "$(ctl 1 export)" = "$(cat first.yaml)" ]; }
abandon app restart
holds "the leader puts the entry back after a killed 'vnode restart'" wait_until 60 as_before
matches "$(ctl 1 history last 1)" 'an agent.*program app.*until.* -> /usr/bin/python3' "which the history shows"
matches "$(edited apply s/python3/absent/ 2>&1; echo $?)" $'previous command.*\nCorrect the cause.*2$' "a change that fails is undone, and no other one is claimed"
matches "$(ctl 1 history last 2)" 'absent.* -> /usr/bin/python3' "also in the history"
run_fail_with 'are fixed' "an option that cannot change is refused" edited apply 's/replicas: 2/config: x/'

ctl 1 vnode restart app env MODE=077 >/dev/null
matches "$(ctl 0 history last 2)" 'vnode restart.*env MODE: 022 -> 077' "commands are in the history of every machine"
echo >>site/sum.so
holds "a service gets a new file, policy and placement" edited apply '/^programs/,$d; s/replicas: 2/replicas: 3, policy: hot/'
matches "$(ctl 0 vnode show sum)" "$(sha256sum <site/sum.so | cut -c1-64).*policy hot.*voters 3" "and has them"
echo >>site/sum.so
run_fail_with 'untried: yes' "an upgrade without a trial is refused" edited diff 's/replicas: 2/policy: hot/'
holds "unless the file allows it" edited apply '/^programs/,$d; s/replicas: 2/policy: hot, untried: yes/'
holds "a repeated placement returns" ctl 0 vnode place sum replicas 3
ctl 2 export version "$first" | sed '/ service: /a\    untried: yes' >earlier.yaml
holds "an earlier version is applied" ctl 0 apply earlier.yaml
is "$(ctl 1 export)" "$(cat first.yaml)" "and restores both definitions"

is_gone() { ! ctl 0 vnode show all | grep "^$1"; }
holds "the grid deletes the unfinished volume of a killed 'vnode run'" wait_until 120 is_gone unfinished
matches "$(ctl 0 apply - prune <<<'{}')" 'app holds data.*sum holds data' "prune names what it keeps"
is "$(inside 'cat note')" kept "and the data is there"
kill -STOP "$(cat "$g/1/vnoded.pid")" "$(cat "$g/2/vnoded.pid")"
holds "a virtual node loses its leader" wait_until 60 eval "ctl 0 -w 2000 vnode status app here | grep 'no replica leads'"
is "$(ctl 0 export)" "$(cat first.yaml)" "export works meanwhile"
holds "and so does diff" ctl 0 diff first.yaml
holds "so do its logs" wait_until 60 ctl 0 -w 2000 vnode logs app
kill -CONT "$(cat "$g/1/vnoded.pid")" "$(cat "$g/2/vnoded.pid")"
mkdir only-xosd && ln -s "$g/0/run/xosd.sock" only-xosd
is "$(xosctl -r only-xosd export)" "$(cat first.yaml)" "export needs no vnoded"
wait_until 120 program_whole 0 app
ctl 0 vnode backup app app.backup
run_fail_with 'is a backup of app' "its backup does not replace another virtual node" ctl 0 vnode restore sum app.backup replace
ctl 0 vnode delete app
holds "the program is deleted by its command" wait_until 60 volumes_released

echo 'settings: {grid.replicas: 1}' >replicas.yaml
XOS_NO_QUESTIONS='' SHELL=/bin/sh run_fail_with 'deletes copies.*cancelled' "a terminal is asked before copies are deleted" \
	script -qec "$XOS_BIN/xosctl -r $g/0/run apply replicas.yaml" /dev/null <<<n
holds "a file changes the replica count" ctl 0 apply replicas.yaml
is "$(ctl 0 config get grid.replicas) $(ctl 0 apply replicas.yaml)" "1 No changes." "once"
matches "$(ctl 0 history last 1)" 'apply.*setting grid.replicas.*3 -> 1' "with one record"
run_fail_with 'join more machines' "a count that does not fit is refused" ctl 0 apply - <<<'settings: {grid.replicas: 5}'
matches "$(ctl 0 history last 1)" 'grid.replicas.*5 -> 1' "and its entry is put back"

chosen() { ctl 0 apply - <<<"services: {dice: {service: $PWD/site/sum.so, replicas: 1$1}}"; }
holds "a service needs no choice of its entropy" chosen ''
holds "which can be made later" chosen ', entropy: fixed'
matches "$(ctl 0 export)" 'entropy: fixed' "and is exported"
is "$(chosen '')" "No changes." "a file without the choice keeps it"
done_testing
