#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0+
#
# A program with its volume and a deployed service, both made by the release: they survive an upgrade
# after SIGKILL of all agents, and their backups restore. rolling.sh upgrades one machine at a time.

. "$(dirname "$0")/lib/grid.sh"

if ! { [ -w /dev/fuse ] && [ -w /dev/loop-control ] && unshare --mount --pid --fork true; }; then
	skip_all "programs need root, FUSE and loop devices"
fi
# The program executes shell commands, so the machine's own network must not reach it.
[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
chmod 755 "$XOS_TMP"
install -m 644 "$XOS_TOP/tools/testing/host/lib/program_shell.py" shell.py

declare -A pid
declare -A format=([app]='format 1, program app' [sum]='format 3, virtual node sum')
! release_since 0.4.0 || format=([app]='format 2, program app' [sum]='format 4, virtual node sum')

vnode() { ctl "$1" "$2" -w 120000 vnode "${@:3}"; } # version, node, words
whole() {
	ctl new 0 -j vnode status app |
		jq -en 'input | .state == "running" and (.current | length) == 3 and .lagging == []'
}
committed() { ctl new 0 -j vnode show app | jq -e '.. | .committed? | numbers'; }
has_revision() { ctl "$1" 0 -j vnode show sum | jq -en "input | any(.. | .revision?; . == $2)"; } # version, revision
at_rest() {
	local before
	has_revision new 5 && before=$(committed) && sleep 2 && [ "$(committed)" = "$before" ]
}
vnodeds_found() { ctl "$1" 0 -j select 'has agent.vnoded' | jq -en 'input.found == 3'; }
has_volume_format_1() { printf '\0\0\0\1' | cmp -n 4 "$g"/0/vnode/volumes/*.table -; }
released() { ! grep -qsF "$XOS_TMP/" /proc/[0-9]*/mountinfo /sys/block/loop*/loop/backing_file; }

# Unlike scripts/grid, give each machine its own runner, which is upgraded with it.
machine_start() { # version, node
	local d=$g/$2 bin=${build[$1]}/bin address

	address=$(grid_address)
	printf '%s\n' '[grid]' 'name = local' 'insecure = yes' "group-key = $g/group.key" \
		'[node]' "listen = $address" "port = $((10400 + $2))" "data-dir = $d/vnode" "run-dir = $d/run" 'user =' \
		'[vnode]' "services = ${build[$1]}/lib" "host = $bin/xos-vnhost" \
		'[programs]' "runner = $d/runner.sock" "listen = $address" "port-offset = $2" >"$d/programs.conf"
	rm -f "$d/runner.sock"
	spawn "$bin/xos-runner" "$d/runner.sock" root >>"$d/runner.log" 2>&1
	pid[$2.runner]=$!
	eventually test -S "$d/runner.sock" || return 1
	spawn "$bin/vnoded" --config "$d/programs.conf" >>"$d/vnoded.log" 2>&1
	pid[$2.vnoded]=$!
	eventually vnode "$1" "$2" show
}
machines_start() { # version
	for i in 0 1 2; do machine_start "$1" $i || return 1; done
	eventually vnodeds_found "$1"
}
machine_stop() { # signal, node
	stop "${pid[$2.vnoded]}" "$1"
	stop "${pid[$2.runner]}"
	grid_stop "$1" "$2"
}
machines_stop() { # signal
	for i in 0 1 2; do machine_stop "$1" $i || return 1; done
	eventually released
}

# Print the output of a command in the program's directory; fail unless it succeeded.
inside() { # port, command
	local out

	out=$(/usr/bin/python3 -IS shell.py "$(grid_address)" "$1" "$2 && echo done" </dev/null) &&
		[[ $out == *done ]] && echo -n "${out%done}"
}
files='stat -c "%n %h %U %a %s" big greeting link sparse && readlink symlink && cksum big greeting sparse && printenv A'

# Each entry is a file on the volume and a request to the service. Both steps may be repeated.
entries=0
add_entry() { # node of the release
	entries=$((entries + 1))
	eventually inside $((900 + $1)) "echo $entries >entry.$entries && sync entry.$entries ." &&
		eventually vnode old "$1" call sum session "$session" $entries add $entries
}
check_state() { # node, description
	reply inside $((900 + $1)) "$files && sort -n entry.*" >actual
	{ cat files.expected && seq $entries; } >expected
	same_file expected actual "$2: the program has its files"
	is "$(reply vnode new "$1" call sum log | xargs)" "$(seq $entries | xargs)" "$2: the service has its state"
}

has_old_options() {
	ctl new 0 -j vnode status "$1" |
		jq -en 'input | .nosync and .["shared-tmp"] and .["volatile-files"] and .["local-ports"] == "all" and .source == "client"'
}
check_options() { # name, description
	run_ok "$2 has the release's behaviour as options, but sees its clients" eventually has_old_options "$1"
	is "$(reply inside 901 "ls $shared")" "$shared" "it sees the machine's temporary files"
	is "$(reply inside 901 "python3 -IS $XOS_TMP/shell.py 198.19.255.2 9999 'echo local' </dev/null")" local "and its local ports"
}

suggested() { ctl new 0 doctor 2>&1 | grep "restart $1 hostname"; }
rolled_back() { [[ $(vnode new 0 status copy) == *running*'listen 950'* ]]; }

# Release 0.3.0 gave a program no host name, and let two programs have one port.
check_programs_of_0_3() {
	must "doctor suggests a host name" eventually suggested app
	# The suggestion comes from the program's claim, which also reserves its port.
	for name in copy twin; do must "also for $name" eventually suggested $name; done
	is "$(reply inside 901 'uname -n')" "$(uname -n)" "because the program still has its machine's"
	must "a program shares its port with another" eventually vnode new 0 backup copy copy.backup
	run_fail_with 'in use by the program twin' "which a restore in place would lose" vnode new 0 restore copy copy.backup replace
	TMPDIR=$PWD run_fail_with 'returning to the previous' "one with another port fails" vnode new 0 restore copy copy.backup replace listen 960 user absent
	run_ok "and is rolled back" eventually rolled_back
	for name in copy twin; do must "$name is deleted" vnode new 0 delete $name; done
}

shared=$(mktemp /var/tmp/xos-test.XXXXXX)
at_exit "rm -f $shared"
spawn /usr/bin/python3 -IS shell.py serve 9999 >/dev/null
mkdir initial
install -d -o nobody srv
echo hello >initial/greeting
ln initial/greeting initial/link
cp "${build[old]}/lib/vn-counter.so" sum.so
must "a grid of the release starts" grid_up old group-key
must "with vnoded and runners" machines_start old
must "it runs a program" vnode old 0 run app data "$XOS_TMP/srv/app" from initial size 32M port 80 listen 900 \
	replicas 3 env 'A=b c' -- /usr/bin/python3 -IS "$XOS_TMP/shell.py" serve 80
must "and deploys a service" vnode old 0 deploy sum ./sum.so
rm sum.so
session=$(reply vnode old 0 session sum)
must "the program writes files" eventually inside 900 \
	'seq 200000 >big && chmod 640 big && truncate -s 5M sparse && ln -sf big symlink && sync -f .'
reply inside 901 "$files" >files.expected
matches "$(<files.expected)" "link 2 nobody.*$(seq 200000 | cksum) big.*b c\$" "and reads them"
run_ok "its volume has format 1" eventually has_volume_format_1
must "both store an entry" add_entry 1
! release_since 0.4.0 || must "the service has revision 4" eventually has_revision old 4
for name in app sum; do
	must "the release backs up $name" eventually vnode old 0 backup $name $name.backup
	matches "$(ctl old 0 backup verify $name.backup)" "^${format[$name]}" "in the release's format"
done
must "both store another entry" add_entry 2
if ! release_since 0.4.0; then
	must "the release restores a copy" vnode old 0 restore copy app.backup listen 950
	vnode old 0 restore twin app.backup listen 950 >/dev/null 2>&1
fi
must "all agents die" machines_stop KILL

must "new agents start on the data" grid_start new 0 1 2
must "with vnoded and runners" machines_start new
check_state 1 "after a full stop"
must "all replicas of the volume are current" eventually whole
must "the service gets revision 5, and the log of the program comes to rest" eventually at_rest
release_since 0.4.0 || check_programs_of_0_3
check_options app "the stored program"
adopted() { ctl new 0 -j history | jq -en 'input | [.[] | select(.person == "") | .changes[] | select(.action == "added") | .name] |
	map(select(. == "app" or . == "sum")) | sort == ["app", "sum"]'; }
run_ok "both get their entries, once" eventually adopted
ctl new 0 export | grep -Ev 'nosync|shared-|volatile-files|local-ports|source:|listen:' >old.yaml
is "$(ctl new 0 apply old.yaml 2>&1)" "No changes." "a grid file from before these options keeps them"
must "the first program gets a host name" eventually vnode new 0 restart app hostname app
must "and writes beside its directory" eventually inside 901 'echo 1 >../new && mv ../new ../log'
is "$(cat srv/log)" 1 "to the machine's disk"
rmdir srv/app
must "the loss of its mount point restarts it" eventually grep -q 'was removed or moved' "$g"/?/vnoded.log
check_state 1 "after that"
must "an export passes the file system check" vnode new 0 export app exported
is "$(cksum <exported/big)" "$(seq 200000 | cksum)" "and has the data"

for name in app sum; do
	matches "$(ctl new 0 backup verify $name.backup)" "^${format[$name]}" "the backup of $name verifies"
done
for name in app sum; do
	must "$name is deleted" vnode new 0 delete $name
	must "and restored" eventually vnode new 0 restore $name $name.backup
done
entries=1
must "the restored replicas are current" eventually whole
check_state 2 "from the backups"
check_options app "the restored program"
must "a copy gets a host name" eventually vnode new 0 restore named app.backup listen 970 hostname named
must "and still writes to the machine's disk" eventually inside 970 'echo 2 >../named'
is "$(cat srv/named)" 2 "beside its directory"
must "all agents stop and release their volumes" machines_stop TERM
done_testing
