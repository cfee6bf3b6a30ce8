#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# xosd on a disk that hangs or has no space for writes that were allocated in advance: it reports
# the problem, keeps serving reads, loses nothing and recovers without a restart.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/bad-disk.sh"

bad_grid() { LD_PRELOAD=$bad_disk grid "$@" >/dev/null; }
XOS_GRID_CONF=$'[limits]\npending-mib = 4\n[grid]' bad_grid up 1 --replicas 1 || bail "no grid"
addr=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)

redis() { timeout 60 redis-cli -h "$addr" -p 8400 "$@"; }
replies() { [ "$(redis "${@:2}")" = "$1" ]; } # reply, command
# shellcheck disable=SC2016 # jq's variable
has_problem() { ctl 0 -j status | jq_true --arg name "$1" 'any(.problems[]?; .name == $name)'; }
healthy() { ctl 0 -j status | jq_true '.state == "serving" and .problems == null'; }
metric() { curl -s -H 'Accept: application/openmetrics-text' "http://$addr:9400/metrics" | "$top/tools/testing/openmetrics" "$1"; }
healthz() { curl -s -o /dev/null -w '%{http_code}' "http://$addr:9400/healthz"; }

# Enough data to change segments and to move the journal into the database. Acknowledged keys are
# listed in $XOS_TMP/acked.
value=$(head -c 30000 /dev/zero | tr '\0' v)
writer() { # prefix
	for i in $(seq 100000); do
		[ ! -e "$XOS_TMP/stop" ] || break
		! replies OK set "$1:$i" "$value" || echo "$1:$i" >>"$XOS_TMP/acked"
	done
}
writer_start() {
	rm -f "$XOS_TMP/stop"
	spawn writer "$1"
	writer_pid=$!
}
writer_stop() {
	touch "$XOS_TMP/stop"
	wait "$writer_pid"
}
has_written() { [ "$(grep -c "^$1:" "$XOS_TMP/acked")" -ge "$2" ]; } # prefix, count
lost() { sed 's/^/strlen /' "$XOS_TMP/acked" | redis | grep -cvx 30000; }

run_ok "a key is stored" wait_until 60 replies OK set stable 1
for fault in full-write full-sync quota; do
	writer_start $fault
	wait_until 60 has_written $fault 30
	touch "$XOS_BAD_DISK/$fault"
	run_ok "$fault: the node reports a full disk" wait_until 60 has_problem disk_full
	is "$(metric xos_store_full) $(metric xos_problem_disk_full)" "1 1" "$fault: also in its metrics"
	is "$(redis get stable)" 1 "$fault: it serves reads"
	run_fail "$fault: it acknowledges no write" ctl 0 -w 1000 key put refused 1
	rm "$XOS_BAD_DISK/$fault"
	run_ok "$fault: it recovers when there is space" wait_until 60 healthy
	run_ok "$fault: and accepts writes" wait_until 60 has_written $fault 60
	writer_stop
done
is "$(lost)" 0 "every acknowledged write is there"

grid kill 0
touch "$XOS_BAD_DISK/full-write"
bad_grid start 0
run_ok "a node starts on a full disk and serves reads" wait_until 60 replies 1 get stable
run_ok "it reports the full disk" wait_until 60 has_problem disk_full
is "$(lost)" 0 "it has every acknowledged write"
rm "$XOS_BAD_DISK/full-write"
run_ok "it recovers without a write to prompt it" wait_until 60 healthy
run_ok "and accepts writes" wait_until 60 replies OK set stable 2

touch "$XOS_BAD_DISK/hang-db"
wait_until 60 replies OK set slow "$value"
run_ok "a background commit hangs" wait_until 120 test -e "$XOS_BAD_DISK/hanging"
# Longer than the threshold of disk_stalled.
sleep 7
run_ok "writes continue in the log" wait_until 60 replies OK set slow 2
is "$(metric xos_problem_disk_stalled)" 0 "so the disk does not count as hung"
rm "$XOS_BAD_DISK/hang-db"

touch "$XOS_BAD_DISK/hang"
writer_start hang
run_ok "a sync that hangs is reported" wait_until 60 has_problem disk_stalled
matches "$(ctl 0 status)" "CRITICAL xosd: a disk sync in $g/0/data has not completed" "by xosctl status"
run_ok "in the log, after 5 s" grep -q 'has not completed for 5 s' "$g/0/log"
matches "$(curl -s "http://$addr:9400/")" '>CRITICAL</span> [^/]*xosd on m0:</span> a disk sync' "on the status page"
is "$(curl -s "http://$addr:9400/status.json" | jq -r '.problems[0].name')" disk_stalled "in status.json"
is "$(healthz) $(metric xos_problem_disk_stalled)" "503 2" "by /healthz and the metrics"
run_ok "the probe of writes fails too" wait_until 120 has_problem writes_failing
rm "$XOS_BAD_DISK/hang"
run_ok "the report ends when the sync does" wait_until 60 healthy
is "$(healthz) $(metric xos_problem_disk_stalled)" "200 0" "everywhere"
writer_stop

grid kill 0
grid start 0 >/dev/null
run_ok "the log is intact after all this" wait_until 60 replies 2 get stable
is "$(lost)" 0 "and no acknowledged write is lost"
done_testing
