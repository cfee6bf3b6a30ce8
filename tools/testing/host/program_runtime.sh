#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# What xos-runner gives a program: its root, names, secrets, limits, stop and repair; and "vnode exec".
# shellcheck disable=SC2016 # expanded beside the program

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

grid up 2 --replicas 1 --vnodes >/dev/null || bail "no grid"
wait_until 60 vnodeds_found 0 2
data=$XOS_TMP/link/app
run() { ctl 0 vnode run app data "$data" from initial size 32M replicas 1 "$@"; }
inside() { ctl 0 vnode exec "${2:-app}" -- sh -c "$1" </dev/null; }

mkdir -p srv/app srv/code initial
ln -s srv link
echo 1 | tee srv/setting >srv/code/version
cat >initial/server <<'END'
trap 'sleep 0.5; echo $1 >>saved; exit' TERM USR1
touch /dev/shm/ready
while :; do sleep 1 & wait; done
END
ln -s /bin/sh initial/shell
ln -s "$data/saved" initial/own
for target in "$XOS_TMP/initial/server" ../app2; do
	ln -s "$target" initial/wal
	run_fail_with 'wal is a symbolic link' "a link out of the volume is refused" run -- true
	rm initial/wal
done

echo first | ctl 0 secret set key >/dev/null
holds "a program starts" run hostname fixed secret KEY=key secret-file /run/secrets/key=key \
	secret-file "$data/.key=key" check 'test -e /dev/shm/ready' stop-timeout 100s -- sh -c 'sh server orphan; true'
is "$(inside 'uname -n; cat /etc/hostname; getent hosts fixed' | xargs)" "fixed fixed 127.0.0.1 fixed" "its host name resolves"
is "$(inside 'echo $KEY $(cat /run/secrets/key .key) $(stat -c %U.%a .key)')" "first firstfirst nobody.400" "it has its secrets"

head -c 1M /dev/urandom >random
for i in 0 1; do
	is "$(ctl $i vnode exec app -- cat <random | cksum)" "$(cksum <random)" "exec passes input and output on node $i"
done
is "$(ctl 0 vnode exec app -- sh -c 'echo a; echo b >&2; exit 9' <random 2>errors; echo $? "$(cat errors)")" $'a\n9 b' \
	"and standard error and the status, also with unread input"
matches "$(ctl 0 vnode exec app -- absent 2>&1 </dev/null; echo $?)" 'absent: command not found.*127' "a missing command is named"
matches "$(script -qec "stty rows 33; $XOS_BIN/xosctl -r $g/0/run vnode exec app -- stty size" /dev/null </dev/null)" '33 ' "a terminal is passed on"
spawn "$XOS_BIN/xosctl" -r "$g/0/run" vnode exec app -- sleep "9999.$$"
client=$!
wait_until 60 pgrep -fx "/[a-z/]*sleep 9999.$$"
run_fail_with 'denied' "the same account on the machine cannot reach the volume" \
	runuser -u nobody -- ls "/proc/$(pgrep -fx "/[a-z/]*sleep 9999.$$")/cwd/"
stop $client
holds "the command ends with xosctl" wait_until 60 eval "! pgrep -fx '/[a-z/]*sleep 9999.$$'"

mv srv old
rm -r old/app
install -d -o nobody srv/app srv/code
echo 2 | tee srv/setting srv/new >srv/code/version
run_ok "a command sees the machine's new files" inside 'test "$(cat ../setting ../new ../code/version | xargs)" = "2 2 2"'
is "$(inside 'echo; timeout 60 sh -c "while test -e ../new; do sleep 0.1; done" && echo gone' | { read -r && rm srv/new && cat; })" \
	gone "and a running one their removal"
inside "echo kept >$data/note"

ctl 0 vnode restart app stop-signal USR1 stop-timeout 20s -- sh -c 'trap : USR1; sh server child; true' >/dev/null
is "$(inside 'cat note')" kept "the volume stays mounted when the machine's directories are replaced"
is "$(inside 'cat saved')" orphan "a server that outlives its script stops in order"
ctl 0 vnode restart app stop-timeout 1s -- sh -c 'trap "" USR1; sh server deaf' >/dev/null
is "$(inside 'tail -n 1 saved')" child "so does one whose script keeps the signal"
echo second | ctl 0 secret set key >/dev/null
holds "a changed secret restarts the program" wait_until 60 inside 'grep second .key'
matches "$(ctl 0 vnode logs app)" 'has not stopped in 1 s' "which is killed at the deadline"
run_ok "and counted" test $(($(vnode_counter 0 program_stop_timeouts) + $(vnode_counter 1 program_stop_timeouts))) -gt 0

device=$(basename "$(readlink "/sys/dev/block/$(inside 'stat -c %Hd:%Ld .')")")
[[ $device = loop* ]] || bail "the volume is not on a loop device"
echo test >"/sys/fs/ext4/$device/trigger_fs_error"
holds "a failed file system is noticed" wait_until 60 eval "grep -q 'file system of the volume has failed' $g/*/vnoded.log"
holds "and repaired" wait_until 60 inside 'grep kept note && touch new'
ctl 0 vnode export app exported >/dev/null
is "$(stat -c %s exported/.key) $(stat -c %U:%a exported)" "0 root:700" "the volume holds no secret, and other programs cannot enter its export"

chown nobody srv
ctl 0 vnode restart app >/dev/null
run_fail_with 'denied' "no file can be created above the volume, where a restart would lose it" inside 'chmod 777 ..; touch ../stray'
run_ok "the machine's directories there are writable" inside 'touch ../code/log'
ctl 0 vnode restart app volatile-files >/dev/null
inside 'touch ../stray'
holds "with volatile-files such a file is reported" wait_until 60 program_is 0 app '.problem | test("srv/stray")'
inside 'rm /dev/shm/ready'
holds "a failed check is in its log" wait_until 60 eval '[[ $(ctl 0 vnode logs app) = *"check has failed"* ]]'

install -d -o nobody home
holds "a program runs with shared-parents" ctl 0 vnode run old data "$XOS_TMP/home/lib/data" size 32M replicas 1 port 8000 \
	shared-parents -- /usr/bin/python3 -ISm http.server -b 127.0.0.1
run_ok "and creates its mount point" rmdir home/lib/data
echo 1 >home/lib/new
run_ok "whose removal changes nothing" inside 'cp ../new ~/kept && cp kept ../../a && mv ../../a ../../b' old
is "$(cat home/b) $(ls home/lib)" "1 new" "its files above the volume are the machine's"
chown nobody home/lib
run_fail_with 'shares with the machine' "which gets no secret file" ctl 0 vnode restart old secret-file "$XOS_TMP/home/b=key"
ctl 0 vnode restart old source client secret-file "$XOS_TMP/home/lib/data/key=key" >/dev/null
inside 'cat kept key >../beside' old
is "$(xargs <home/lib/beside)" "1 second" "new options keep that view"
ctl 0 export >grid.yaml
run_ok "export shows the option" grep 'shared-parents: .yes' grid.yaml
holds "a grid file without it removes it" eval 'grep -v shared-parents grid.yaml | ctl 0 apply -'
run_fail_with 'denied' "the directories are then private" inside 'touch ../private' old
ctl 0 vnode delete old >/dev/null
holds "a program with only a volume and a port runs" ctl 0 vnode run plain data "$XOS_TMP/home/lib/data" size 32M replicas 1 \
	port 8001 -- /usr/bin/python3 -ISm http.server -b 127.0.0.1 8001
chmod 1777 home
run_fail_with 'denied' "and gets private directories too" inside 'touch ../plain || touch ../../plain' plain

holds "a program needs no volume" ctl 0 vnode run worker replicas 1 memory 64M cpu 0.5 -- sleep infinity
run_ok "its home takes only a cache" inside '! touch file && touch ~/.cache/file' worker
run_fail_with 'volatile-files' "which is explained" ctl 0 vnode run writer replicas 1 -- sh -c 'touch file && exec sleep infinity'
holds "unless it has that option" ctl 0 vnode run writer replicas 1 volatile-files -- sh -c 'touch file && exec sleep infinity'
name=xos-test-$$
temporary=$(printf "%s/$name " /tmp /var/tmp /dev/shm)
[ ! -d /run/lock ] || temporary+=/run/lock/$name
at_exit "rm -f $temporary /var/tmp/$name.machine"
touch "/var/tmp/$name.machine"
run_ok "a program writes temporary files" inside "touch $temporary" plain
prints_nothing "which another one of its user finds nowhere" \
	inside "ls $temporary /proc/[0-9]*/root/tmp/$name /proc/[0-9]*/cwd/$name 2>/dev/null; pgrep -f 'http[.]server'; true" worker
prints_nothing "nor does the machine" eval "ls $temporary 2>/dev/null; true"
prints_nothing "a program sees none of the machine's" inside 'find /tmp/ /var/tmp/ -mindepth 1' worker
is "$(inside 'echo $(($(stat -fc %b*%S /var/tmp) >> 20))' worker)" 64 "its own are limited"
run_fail_with 'has its own /tmp' "a script there is explained" ctl 0 vnode run script replicas 1 -- sh "$XOS_TMP/initial/server"
ctl 0 vnode restart plain shared-tmp >/dev/null
run_ok "with shared-tmp it has the machine's" inside "test -e /var/tmp/$name.machine" plain
if limits=$(inside 'cd /sys/fs/cgroup$(sed -n s/^0:://p /proc/self/cgroup) && cat memory.max cpu.max' worker 2>&1); then
	is "$limits" $'67108864\n50000 100000' "its limits are set"
else
	matches "$(program_field 0 worker problem)" 'not enforced' "limits that cannot be enforced are reported"
fi
done_testing
