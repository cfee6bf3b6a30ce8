#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A program's lease during an outage and with a hung vnoded, bad blocks, and the limit on dirty data.
# shellcheck disable=SC2016 # expanded by the program

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/programs.sh"

sites_up a b c
cd "$XOS_TMP" || exit
install -d -m 777 shared first
for name in a b; do yes "contents of $name" | head -c 4M >first/$name; done
# Each instance keeps appending its own number to a file of the machine, and syncing its volume.
app_start from first size 256M port 7000 listen 7000 http -- sh -c 'id=$(date +%s%N)
	while sleep 0.1; do echo $id >>$0; done &
	while sleep 0.2; do date >now; sync now; done &
	exec /usr/bin/python3 -m http.server 7000' "$XOS_TMP/shared/beats"

serves() { curl -sf --noproxy '*' -m 60 "http://$(address "$1"):7000/$2" | cmp - "first/$2"; } # machine, file
beats() { [ "$(wc -l <shared/beats)" -ge "$1" ]; }
continues() { wait_until 60 beats $(($(wc -l <shared/beats) + 20)); }
instances() { uniq shared/beats | wc -l; }
more_instances() { [ "$(instances)" -gt "$1" ]; }
rot() { # machine, file
	local image=("$SITES_DIR/$1"/vnode/volumes/*.img) at
	at=$(grep -abom1 "contents of $2" "${image[0]}" | cut -d: -f1)
	printf X | dd of="${image[0]}" bs=1 seek="$at" conv=notrunc status=none
}
repaired() { ctl "$1" -j vnode counters | jq -e '.volume_repaired_blocks > 0'; }

check_lease() { # how the program is frozen
	continues
	before=$(instances)
	link_set all all 0 100
	sleep 2
	link_set all all 0
	holds "$1: the program continues after an outage of 2 s" continues
	is "$(instances)" "$before" "without a restart"

	old=$(app_primary)
	kill -STOP "${agent_pid[$old.vnoded]}"
	holds "a successor replaces a hung vnoded" wait_until 60 more_instances "$before"
	continues
	kill -CONT "${agent_pid[$old.vnoded]}"
	wait_until 60 app_whole
	is "$(instances)" "$(sort -u shared/beats | wc -l)" "and the old instance has not run since"
}
check_lease cgroup
holds "the program stops" ctl 1 vnode stop app
mount -t tmpfs -o ro none /sys/fs/cgroup || bail "cannot hide the cgroups"
holds "and starts without a cgroup" ctl 1 vnode start app
check_lease signals

device() { grep -lsF "$XOS_TMP" /sys/block/loop*/loop/backing_file | cut -d/ -f1-4; }
limits() { cat "$(device)/bdi/strict_limit"; }
# Another grid may have taken the device.
clean() { "$XOS_BIN/xos-runner" --clean && [ -z "$(device)" ] && { grep -x 0 "$1/bdi/strict_limit" || test -e "$1/loop"; }; }
if [ -w /sys/block/loop0/bdi/strict_limit ]; then
	is "$(limits)" 1 "dirty data is limited"
	used=$(device)
	stop "$runner" KILL
	holds "the limit of a killed runner is removed" wait_until 60 clean "$used"
	spawn "$XOS_BIN/xos-runner" /run/runner.sock root
	wait_until 120 app_whole
	holds "the program restarts with nosync" ctl 1 vnode restart app nosync
	is "$(limits)" 0 "which has no limit"
fi
mount -t tmpfs -o ro none /sys/devices/virtual/bdi || bail "cannot hide the kernel's limits"
holds "it restarts as on Linux 6.1" ctl 1 vnode restart app nosync off
holds "and writes a large file" ctl 1 vnode exec app -- sh -c 'head -c 64M /dev/zero >large; sleep 1; rm large' </dev/null
run_ok "which is held up" test "$(ctl "$(app_primary)" -j vnode counters | jq .program_dirty_waits)" -gt 0

primary=$(app_primary)
other=$((primary % 3 + 1))
rot "$primary" a
rot $other a
rot $other b
holds "a block that is bad on two machines is served" serves 1 a
holds "after a repair" repaired "$primary"
holds "a backup succeeds on a damaged replica" ctl $other vnode backup app backup
holds "and repairs it" repaired $other
run_ok "it is compressed" test "$(stat -c %s backup)" -lt 500000

for i in 1 2 3; do node_kill $i vnoded; done
rot 1 b
node_start 1 vnoded
wait_until 60 app_is 1 '.problem | test("no replica leads")'
run_fail_with 'volume is damaged' "the last replica does not back up a bad block" ctl 1 vnode backup app bad
run_fail_with 'damaged: b' "its export names the file" ctl 1 vnode export app out
run_ok "and saves the others" cmp out/a first/a
done_testing
