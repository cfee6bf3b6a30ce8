#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Commands on virtual nodes that are interrupted, repeated, or run without a majority.
# shellcheck disable=SC2016 # expanded by other shells

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
grid up 3 --vnodes >grid.json || bail "no grid"
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 3
command=("$XOS_BIN/xosctl" -r "$g/0/run" -w 600000 vnode)
vnode() { "${command[@]}" "$@"; }
placement() { vnode show "$1" | grep -o 'desired replicas.*'; }
has_replica() { ctl "$1" -j vnode show | jq_true "any(.name == \"$2\")"; } # node, name

app=(app stopped replicas 3 data "$XOS_TMP/app" size 32M port 80 listen 2000 source client -- true)
vnode deploy sum vn-counter.so >/dev/null || bail "no service"
vnode run "${app[@]}" >/dev/null || bail "no program"
run_fail_with 'exists already' "a repeated run does not blame its own port" vnode run "${app[@]}"
for name in sum app; do
	wait_until 60 vnode backup $name $name.backup
	wait_until 60 vnode place $name replicas 2 where 'machine != m2'
	run_fail_with 'too few machines.*nothing was changed' "a restore of $name checks its query first" \
		vnode restore $name $name.backup replace where 'machine == absent'
	holds "$name is restored" vnode restore $name $name.backup replace
	is "$(placement $name)" 'desired replicas 2  where machine != m2' "and keeps the placement"
done
wait_until 60 eval 'ctl 0 node drain m2 force wait 0; ctl 2 attr show | grep ^drained'
run_fail_with 'too few machines.*2 of 3' "a drained machine takes no new replica" \
	vnode restore app app.backup replace replicas 3 where 'has machine' dry-run
wait_until 60 ctl 0 node undrain m2
wait_until 60 eval 'ctl 0 node drain m1 force wait 0; ctl 1 attr show | grep ^drained'
run_fail_with 'too few machines.*1 of 2; nothing was changed' "nor a program's replica that it has now" \
	vnode restore app app.backup replace
wait_until 60 ctl 0 node undrain m1
vnode restart app stopped listen 2100 size 64M >/dev/null
matches "$(vnode restore app app.backup replace definition dry-run)" "listen: 2100 -> 2000.*size: 64M -> 32M" \
	"a restore of the definition names another port and size"

printf '#!/bin/sh\nexec flock -F copying sleep 999\n' >slow-cp
chmod +x slow-cp
mkdir export.tmp
TMPDIR=$PWD/export.tmp spawn unshare --mount sh -c 'mount --bind slow-cp /bin/cp && exec "$@"' - \
	"${command[@]}" export app exported >export.out 2>&1
wait_until 60 eval '! flock -n copying true' || bail "the copy does not begin: $(cat export.out)"
matches "$(ls -l /proc/$!/fd)" "$PWD/exported/xosctl" "an export keeps its image beside the files"
stop $! KILL
holds "a killed export stops copying" wait_until 30 flock -n copying true
holds "and leaves no temporary directory" wait_until 30 rmdir export.tmp

spawn "${command[@]}" run deaf port 80 -- sh -c "echo waiting; until [ -e $XOS_TMP/go ]; do sleep 0.2; done" >run.out 2>&1
wait_until 120 eval 'vnode logs deaf | grep waiting'
stop $!
matches "$? $(cat run.out)" '^143 .*the grid deletes the program if' "an interrupted run reports what follows"
touch go
is_deleted() { vnode deleted | grep ^deaf && ! ctl 0 export | grep deaf && ctl 0 history last 1 | grep '^- program deaf'; }
holds "the grid deletes the program that does not start, and its entry" wait_until 120 is_deleted
run_fail_with 'it is stopped' "it stays once it is undeleted" vnode undelete deaf
vnode delete deaf
for name in app sum; do vnode delete $name; done
run_fail_with 'where: .*expected' "a restore reports a malformed query" vnode restore sum sum.backup where 'machine =='
run_fail_with 'too few machines' "a restore under a free name checks its query too" \
	vnode restore sum sum.backup where 'machine == absent'
run_fail_with 'only 1 of 2 replicas' "and fails if the service cannot get all its replicas" \
	vnode restore sum sum.backup replicas 2 where 'machine == m0'
vnode delete sum

"${CC:-gcc}" -shared -fPIC -o slow.so -include unistd.h -xc - \
	<<<'__attribute__((constructor)) static void hang(void) { for (;;) sleep(999); }'
for m in 0 1; do
	spawn "${command[@]}" deploy slow$m ./slow.so replicas 1 where "machine == m$m" time-max 600000 >deploy.out 2>&1
	wait_until 60 has_replica $m slow$m
	vnode delete slow$m
	holds "a deletion ends the wait for a service on m$m" wait_until 30 grep 'has deleted' deploy.out
	stop $!
	holds "and frees the name" vnode deploy slow$m vn-counter.so replicas 3
done

signal_majority() { cat "$g"/[12]/{,vnoded.}pid | xargs kill "-$1"; }
unlisted() { vnode show all >shown 2>&1 && ! grep -w "$1" shown; }
wait_until 60 vnode backup slow1 slow1.backup
matches "$(vnode restore slow1 slow1.backup replace 2>&1 && vnode show slow1)" \
	'lacks replicas|done.*voters 3' "a restore waits for the replicas of a service"
wait_until 120 eval 'vnode show slow1 | grep "voters 3"'
signal_majority STOP
run_fail_with 'Error: the store is unavailable' "it is refused on a machine that is cut off" \
	vnode restore slow1 slow1.backup replace
holds "and deletes nothing" has_replica 0 slow1
run_fail_with 'deleted, except' "a deletion without a majority is incomplete" vnode delete slow0 force
signal_majority CONT
holds "it completes when the machines continue" wait_until 60 unlisted slow0

# These replicas never receive the request.
wait_until 60 vnode call slow1 add 7
signal_majority STOP
run_fail_with 'deleted, except' "another one is lost in a crash" vnode delete slow1 force
for i in 1 2; do grid kill $i; done
for i in 1 2; do grid start $i; done
wait_until 120 ctl 0 key put probe 1
holds "the majority then repairs the virtual node" wait_until 120 has_replica 0 slow1
sleep 5
holds "and keeps its data" wait_until 60 eval 'vnode call slow1 get | grep "^[1-9]"'
wait_until 60 volumes_released
done_testing
