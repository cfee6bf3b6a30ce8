#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
# runs-in: soak
#
# Two of three machines are replaced. No command leaves a replica behind or drains a needed machine.

. "$(dirname "$0")/lib/machines.sh"

hosts() { [ "$(on 3 select as hosts "$1" | sort | xargs)" = "$2" ]; }
has_sum() { [ "$(on 3 vnode call "$1" get)" = '7 1' ]; }
registered() { [[ $(on 1 ring leave 2>&1) == *'replicas on this machine (manual, sum)'* ]]; }
listed_on_m6() { [ -e "$g/6/data/has-replicas" ] && says 'machine \(manual' 6 ring leave; }
says() { [[ $(on "${@:2}" 2>&1) =~ $1 ]]; } # pattern, machine, arguments

machines_up 3
for i in 1 2 3; do agent_start $i vnoded; done
wait_until 60 hosts 'has agent.vnoded' 'm1 m2 m3' || bail "no vnoded"
wait_until 60 on 1 key put greeting hello
on 1 -w 120000 vnode deploy sum vn-counter.so >/dev/null || bail "cannot deploy"
on 1 -w 120000 vnode create manual service vn-counter.so members "$(address 1)" >/dev/null
for name in sum manual; do on 1 -w 60000 vnode call $name add 7 >/dev/null; done

holds "ring leave names the replicas that it would strand" wait_until 60 registered
run_ok "cancelling no leave is harmless" on 1 ring leave cancel
run_fail_with 'no machine "m9"' "retire checks the name" on 3 node retire m9
holds "a needed machine is not retired" wait_until 60 says 'keys need 3.*virtual node sum' 3 node retire m1 wait 0
run_ok "one machine is drained" on 3 node drain m2 wait 120
holds "a second drain names all obstacles" wait_until 60 \
	says 'keys would.*manual would.*sum would.*m2 is drained.*not in force' 3 node drain m1 wait 0
holds "and has no effect" wait_until 60 hosts 'has drained' m2
on 3 node undrain m2 >/dev/null

for i in 4 5; do machine_join $i machine m4 && agent_start $i vnoded; done
wait_until 180 machines_serve 3 5 || bail "the new machines do not serve"
holds "doctor reports two machines with one name" wait_until 60 says 'warning +names +[^(]*both named m4' 3 doctor
for verb in drain retire; do
	run_fail_with 'both named m4.*\[node\] machine' "$verb refuses that name" on 3 node $verb m4 wait 0
done
for agent in xosd vnoded; do agent_stop 5 $agent; done
sed -i 's/^machine = .*/machine = m5/' "$g/5/xosd.conf"
for agent in xosd vnoded; do agent_start 5 $agent; done
holds "one of them is renamed as advised" wait_until 90 hosts 'has agent.vnoded and not has drained' 'm1 m2 m3 m4 m5'
wait_until 180 machines_serve 3 5 || bail "the renamed machine does not serve"
run_fail "which ends the warning" says 'both named' 3 doctor
wait_until 60 on 3 select 'machine == m2 limit 1 min 1 claim 10min as job take cores = 1'
holds "a retirement waits for a claim" wait_until 60 says 'not retired yet.*claims remain' 3 node retire m2 wait 2
holds "status says so" wait_until 60 says 'retiring m2 .*claims remain' 4 status
run_fail_with 'being retired' "undrain does not end it" on 3 node undrain m2
wait_until 60 on 3 vnode backup sum "$XOS_TMP/sum.backup"
holds "a restore there is refused before it deletes anything" wait_until 60 \
	says 'restore the service on another' 2 vnode restore sum "$XOS_TMP/sum.backup" replace dry-run
holds "cancel ends the retirement" says 'm2 stays' 4 node retire m2 cancel
on 3 claim release job >/dev/null

on 1 backup schedule every 1d dir "$g/backups" >/dev/null 2>&1
run_ok "m1 makes a backup" wait_until 120 on 1 backup run now
on 2 node retire m2 wait 300 >"$XOS_TMP/m2" 2>&1 &
second=$!
run_ok "a machine is retired from another one" on 5 node retire m1 wait 300
wait $second
matches "$(<"$XOS_TMP/m2")" 'm2 is retired' "and one by itself at the same time"
for i in 1 2; do holds "m$i deletes its issuer key" wait_until 60 test ! -e "$g/$i/data/credentials/issuer.key"; done
agent_stop 1
agent_start 1
holds "a retired machine is refused after a restart" wait_until 90 grep -q 'is revoked (node m1)' "$g"/[345]/xosd.log
holds "and logs that it is retired" wait_until 60 grep -q 'retired and does not join' "$g/1/xosd.log"
run_ok "and gets no issuer key" test ! -e "$g/1/data/credentials/issuer.key"
for i in 1 2; do for agent in xosd vnoded; do agent_stop $i $agent KILL; done; done
holds "the command can be repeated, and names what stays" \
	says '\.xos/vo.*backups on m1.*/backups/m1/.*m1 is retired' 4 node retire m1 wait 60
for name in sum manual; do holds "$name has moved" wait_until 60 has_sum $name; done
run_ok "so have the keys" wait_until 60 on 4 key get greeting
for i in 4 5; do run_ok "m$i has the issuer key" test -s "$g/$i/data/credentials/issuer.key"; done

machine_files 6
printf '%s\n' '[grid]' 'client = yes' >>"$g/6/xosd.conf"
invitation=$(on 3 invite | grep '^xosctl join')
HOME=$g/6 XOS_RUN_DIR=$g/6/run wait_until 90 bash -c \
	"$invitation machine m6 listen $(address 6) config $g/6/xosd.conf" >/dev/null
for agent in xosd vnoded; do agent_start 6 $agent; done
wait_until 90 on 3 vnode place manual replicas 1 where 'machine == m6'
holds "a machine without keys takes a replica" wait_until 90 listed_on_m6
holds "and is no member" machines_serve 3 3
holds "its only replica prevents a drain" wait_until 60 says 'manual would lose' 3 node drain m6 wait 0
holds "a query without another match prevents a retirement" says 'cannot retire.*virtual node manual' 3 node retire m6 wait 0
wait_until 60 on 3 vnode place manual replicas 1 where 'machine in (m3, m6)'
run_ok "a machine without keys is retired" on 3 node retire m6 wait 300
holds "a cancellation says how to join again" says 'revoked.*xosctl invite' 3 node retire m6 cancel
for agent in xosd vnoded; do agent_stop 6 $agent KILL; done
holds "and its replica has moved" wait_until 60 has_sum manual

wait_until 60 says 'machine \(.*sum' 5 ring leave
agent_stop 5
run_fail_with 'vnoded still runs' "a machine with a running replica is not removed" on 3 -w 60000 node remove m5
agent_stop 5 vnoded
agent_stop 4
holds "removing one warns of a lost majority" says 'Warning: some keys have no majority.*is not revoked.*no longer counts' \
	3 -w 60000 node rem m5

done_testing
