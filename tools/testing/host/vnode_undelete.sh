#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Deleting a virtual node needs a majority, and can be undone for three days.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
grid up 4 --vnodes >/dev/null || bail "no grid"
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 4

# m3 has no replica.
vnode() { ctl "${at:-3}" -w 60000 vnode "$@"; }
deploy() { # name, first value
	vnode deploy "$1" vn-counter.so replicas 3 where 'machine != m3' >/dev/null || bail "no service"
	wait_until 60 vnode call "$1" add "$2"
}
value() { vnode call "$1" get | cut -d' ' -f1; }
deleted() { ctl 3 -j vnode deleted | jq -r '[.[].name] | join(" ")'; }
lists() { [ "$(deleted)" = "$1" ]; }
marks() { [ "$(compgen -G "$g/?/vnode/*.out" | wc -l)" = "$1" ]; }
repaired() { grep -qs 'till: the replica at .* is repaired' "$g"/?/vnoded.log && ctl 2 -j vnode show | jq_true '.[0].voters == 3'; }
ended() { ! kill -0 "$1"; }
stop_vnoded() {
	local pid
	pid=$(<"$g/$1/vnoded.pid")
	kill -KILL "$pid"
	wait "$pid"
	wait_until 60 ended "$pid"
} 2>/dev/null
start_vnoded() {
	spawn vnoded --config "$g/$1/vnoded.conf" &>>"$g/$1/vnoded.log"
	echo $! >"$g/$1/vnoded.pid"
	wait_until 60 ctl "$1" vnode show
}

deploy till 7
for i in 1 2; do stop_vnoded $i; done
at=0 run_fail_with "no majority.*'force'" "without a majority, nothing is deleted" vnode delete till
stop_vnoded 0
run_fail_with "no majority.*'force'" "nor without any replica" vnode delete till
for i in 0 1 2; do start_vnoded $i; done
holds "and the service returns" wait_until 60 vnode call till add 1

holds "with a majority it is deleted" vnode delete till
run_fail_with 'no replica' "and takes no calls" vnode call till get
stop_vnoded 1
start_vnoded 1
prints_nothing "also after a restart" ctl 1 vnode show
holds "it is listed as deleted" wait_until 60 lists till
deploy till 100
run_fail_with 'exists already' "it does not come back while its name is taken" vnode undelete till
vnode delete till
wait_until 60 lists 'till till'
run_fail_with '2 deleted virtual nodes.*group NUMBER' "purge does not guess which of two is meant" vnode purge till
holds "the latest one of that name comes back" vnode undelete till
is "$(value till)" 100 "with its data"
is "$(ctl 3 history last 2 | grep -o '^. service till' | xargs)" '- service till + service till' "the history has both steps"
holds "purge leaves no way back" vnode delete till purge
wait_until 60 lists till

for i in 1 2; do stop_vnoded $i; done
at=0 run_fail_with 'without a majority' "one replica of three does not bring the earlier one back" vnode undelete till
at=0 run_fail_with 'without a majority' "nor does a repetition" vnode undelete till
start_vnoded 1
at=0 holds "with a majority, the same command does" vnode undelete till
is "$(value till)" 8 "with its data"
matches "$(vnode show till)" 'desired replicas 3  where machine != m3' "and its placement"
start_vnoded 2
holds "a replica that was away is repaired" wait_until 120 repaired
holds "and no longer counts as deleted" wait_until 60 marks 0

for i in 1 2; do stop_vnoded $i; done
at=0 holds "force needs no majority" vnode delete till force
for i in 1 2; do start_vnoded $i; done
holds "the others keep their data when they return" wait_until 60 marks 3
stop_vnoded 0
sed -i "s/^1 [0-9]*/1 $((EPOCHSECONDS - 3 * 86400))/" "$g"/0/vnode/*.out
start_vnoded 0
holds "a replica is erased after three days" wait_until 60 marks 2
holds "purge erases the others" vnode purge till
holds "at once" wait_until 60 marks 0
wait_until 60 lists ''
run_fail_with 'no deleted virtual node' "then it is gone" vnode undelete till

deploy lone 5
vnode delete lone
wait_until 60 marks 3
for i in 1 2; do
	stop_vnoded $i
	sed -i "s/^1 [0-9]*/1 $((EPOCHSECONDS - 3 * 86400))/" "$g/$i"/vnode/*.out
	start_vnoded $i
done
wait_until 60 marks 1
run_fail_with "erased.*backup lone FILE partial" "one replica of three cannot serve" vnode undelete lone
recover() { vnode backup lone lone.backup partial && vnode delete lone here && vnode restore lone lone.backup partial; }
at=0 holds "the advice works" recover
holds "and brings the service back" wait_until 60 vnode call lone get
run_fail_with 'no leader' "its backup is marked as incomplete" ctl 0 backup verify lone.backup
run_fail_with "no leader.*nothing was changed" "and does not replace the service unasked" ctl 0 -y vnode restore lone lone.backup replace
vnode delete lone purge
vnode purge lone 2>/dev/null

program() { vnode run "$1" stopped replicas 1 port 80 "${@:2}" -- true >/dev/null || bail "no program"; }
wait_until 60 vnodeds_found 0 4
program old listen 3000
vnode delete old
wait_until 60 lists old
program new listen 3000
run_fail_with 'port 3000 .* program new' "a program does not come back to a port that another has taken" vnode undelete old
vnode delete new
holds "until that is free" wait_until 60 vnode undelete old
echo value | ctl 3 secret set needed >/dev/null
vnode run needy replicas 1 secret A=needed -- sleep 9999 >/dev/null || bail "no program"
vnode delete needy
wait_until 60 eval 'deleted | grep -q needy'
run_fail_with 'vnode purge needy' "a deleted program keeps its secret" ctl 3 secret delete needed
echo value | ctl 3 secret set unused >/dev/null
run_ok "but no other" ctl 3 secret delete unused
vnode purge needy
run_ok "until it is purged" ctl 3 secret delete needed
vnode run once replicas 1 data /srv size 32M -- sh -c 'mkdir ran && sync . && exec sleep 9999' >/dev/null || bail "no program"
vnode delete once
run_fail_with "is back" "a program that comes back but does not start is an error" vnode undelete once
done_testing
