#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
# runs-in: soak
#
# "init from" has founded the grid, but nothing restores the backup, as after an interruption.

. "$(dirname "$0")/lib/machines.sh"

found() { on 2 init from "$XOS_TMP/backup" machine m2 listen "$(address 2)" config "$g/2/xosd.conf" "$@"; }
problem() { on 2 -j status | jq -r '.problems[]? | select(.name == "backup") | .text'; }
reported() { problem | grep -c 'no process is restoring.*init resume' >/dev/null; }
quiet() { on 2 -j status | jq_true 'all(.problems[]?; .name != "backup")' >/dev/null; }
restorer() { pgrep -P "$(pgrep -P "$(pgrep -P "${pid[$1.xosd]}")")" 2>/dev/null; } # machine
locked() { ! flock -n "$g/$1/data/pending-restore" true; }                          # machine
start_without_worker() { PATH=$XOS_TMP/bin:$PATH agent_start "$1"; }                # machine

grid_built
install -Dt "$XOS_TMP/bin" "$XOS_BIN/xosd"
machine_init 1 replicas 1
wait_until 90 on 1 key put k saved
on 1 backup "$XOS_TMP/backup" >/dev/null
agent_stop 1

machine_files 2
found replicas 3 &>/dev/null
agent_start 2
wait_until 60 locked 2 || bail "no restore was started"
wait_until 60 on 2 status >/dev/null
# Longer than the interval of the check.
sleep 12
run_ok "a restore that waits for more machines is not reported as missing" quiet
kill -KILL -- "-$(restorer 2)"
wait_until 30 eval '! locked 2'
run_ok "a job that is killed is started again" wait_until 60 locked 2
agent_stop 2
start_without_worker 2
run_fail_with 'not restored yet.*init resume' "a repeated init names the missing step" found
run_ok "and so does status" wait_until 60 reported
join_line=$(on 2 -j invite config "$g/2/xosd.conf" | jq -r .join)
for m in 3 4; do machine_join $m; done
reported_elsewhere() { on 3 -j status | grep -c 'm2 has not finished.*no process is restoring it' >/dev/null; }
run_ok "the other machines report it too" wait_until 90 reported_elsewhere
cp "$XOS_TMP/backup" "$XOS_TMP/original"
run_fail_with 'm2 has not finished restoring' "a strict backup of the empty grid is refused" \
	on 3 backup "$XOS_TMP/backup" strict
run_fail_with 'is not replaced' "so is one that would replace a file" on 3 backup "$XOS_TMP/backup"
run_fail_with 'is not replaced' "also for a prefix" on 3 backup "$XOS_TMP/backup" prefix k
on 3 backup schedule keep 1 copies 3 dir "$XOS_TMP/sets" &>/dev/null || bail "no schedule"
run_fail_with 'not finished restoring' "a new schedule does not let an empty backup displace another" on 3 backup run now
run_ok "a backup that is due waits" on 3 backup run due
is "$(on 3 -j backup schedule show | jq -c '[.keep, (.results | length)]')" '[1,0]' "and is no failed attempt"
run_ok "the file is unchanged" cmp "$XOS_TMP/backup" "$XOS_TMP/original"
matches "$(on 3 init resume config "$g/3/xosd.conf" 2>&1)" 'm2 has not finished' "init resume elsewhere names the machine"
agent_stop 2
wait_until 90 on 3 key put probe 1
run_fail_with 'can replace good ones' "abandoning the restore of a lost machine needs a confirmation" \
	on 3 init abandon </dev/null
for time in once twice; do run_ok "it is abandoned $time" wait_until 90 on 3 -y init abandon; done
run_ok "and backups work" wait_until 90 on 3 backup "$XOS_TMP/partial" strict
on 3 backup schedule off >/dev/null
wait_until 90 on 3 key put k newer
agent_start 2
run_fail_with 'has ended this restore' "when the machine returns, it does not continue" \
	on 2 init resume config "$g/2/xosd.conf"
is "$(on 3 key get k)" newer "and overwrites nothing"
abandoned() { problem | grep -c 'was abandoned; delete' >/dev/null; }
run_ok "its decrypted copy is reported" wait_until 60 abandoned
run_ok "but blocks no backup" on 3 backup "$XOS_TMP/partial" strict
rm -r "$g/2/data/pending-restore"
run_ok "its deletion ends the report" wait_until 60 quiet
for m in 2 3 4; do agent_stop $m; done

machine_files 5
on 5 init from "$XOS_TMP/backup" machine m5 listen "$(address 5)" config "$g/5/xosd.conf" replicas 1 &>/dev/null
spawn xosctl init resume config "$g/5/xosd.conf" &>/dev/null
hung=$!
wait_until 30 locked 5 || bail "no restore was started"
kill -STOP "$hung"
agent_start 5
not_begun() { on 5 status | grep -c 'm5 has not finished.*reported no progress' >/dev/null; }
run_ok "a restore that hangs before it begins is reported" wait_until 60 not_begun
stop "$hung" KILL
run_ok "the worker then restores the backup" wait_until 90 test ! -e "$g/5/data/pending-restore"
is "$(on 5 key get k)" saved "with its keys"
run_ok "and ends the report" on 5 backup "$XOS_TMP/partial" strict
seq -f 'key put z%05g saved' 3000 >"$XOS_TMP/batch"
on 5 -b "$XOS_TMP/batch" >/dev/null || bail "no keys"
on 5 backup "$XOS_TMP/large" &>/dev/null || bail "no large backup"
mkdir -p "$g/5/data/pending-restore/done"
on 5 init resume config "$g/5/xosd.conf" &>/dev/null
run_ok "a restore that was killed at its very end is cleaned up" test ! -e "$g/5/data/pending-restore"
agent_stop 5

machine_files 6
on 6 init from "$XOS_TMP/backup" machine m6 listen "$(address 6)" config "$g/6/xosd.conf" &>/dev/null
on 6 init resume config "$g/6/xosd.conf" &>"$XOS_TMP/resumed" &
resuming=$!
wait_until 60 grep -q 'waiting until the grid serves' "$XOS_TMP/resumed"
rm -r "$g/6/data/pending-restore"
wait $resuming
matches "$? $(tail -1 "$XOS_TMP/resumed")" '^2 .*incomplete.*init abandon' "a restore whose files are deleted fails"

# The restore stops at a request in the middle of the keys, and continues after it was abandoned.
machine_files 7
on 7 init from "$XOS_TMP/large" machine m7 listen "$(address 7)" config "$g/7/xosd.conf" replicas 1 &>/dev/null
start_without_worker 7
wait_until 90 on 7 key put probe 1
ASAN_OPTIONS=detect_leaks=0 spawn strace -f -o "$XOS_TMP/trace" -e trace=sendto -e inject=sendto:signal=STOP:when=30 \
	"$XOS_BIN/xosctl" init resume config "$g/7/xosd.conf" &>"$XOS_TMP/resumed"
resuming=$!
wait_until 60 grep -q 'stopped by SIGSTOP' "$XOS_TMP/trace" || bail "the restore does not stop"
is "$(on 7 key get z00001; on 7 key get z03000 2>/dev/null)" saved "a restore hangs between two batches"
on 7 -y init abandon &>/dev/null || bail "init abandon has failed"
on 7 key put z03000 newer >/dev/null
kill -CONT "$(awk '/stopped by SIGSTOP/ { print $1 }' "$XOS_TMP/trace")"
wait $resuming
is "$? $(on 7 key get z03000)" '2 newer' "it writes no more after it was abandoned"

copy=$g/7/data/pending-restore
exec {lock}<"$copy"
flock "$lock"
on 7 init resume config "$g/7/xosd.conf" &>"$XOS_TMP/waited" {lock}<&- &
resuming=$!
wait_until 60 grep -q 'waiting for the running restore' "$XOS_TMP/waited"
rm -r "$copy"
exec {lock}<&-
wait $resuming
matches "$? $(tail -1 "$XOS_TMP/waited")" '^2 .*has ended this restore' "a command that waits for a restore does not take its deletion for success"
done_testing
