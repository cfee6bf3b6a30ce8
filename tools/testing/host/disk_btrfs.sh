#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# xosd on a real btrfs that another program fills, while it runs and before it starts.

if [ "$(id -u)" = 0 ] && [ -z "${XOS_OWN_MOUNTS:-}" ]; then
	XOS_OWN_MOUNTS=1 exec unshare --mount "$0"
fi

. "$(dirname "$0")/lib/grid.sh"

grid_built
disk=$g/0/data
mkdir -p "$XOS_TMP/btrfs"
truncate -s 160M "$XOS_TMP/image"
mkfs.btrfs -q "$XOS_TMP/image" >/dev/null 2>&1
mount -o loop "$XOS_TMP/image" "$XOS_TMP/btrfs" 2>/dev/null ||
	skip_all "mounting btrfs needs root, a loop device and kernel support"
# shellcheck disable=SC2016 # expanded at the end
at_exit 'grid kill 0; umount -l "$disk" "$XOS_TMP/btrfs"'

grid up 1 --replicas 1 >/dev/null || bail "no grid"
grid kill 0
cp -a "$disk/." "$XOS_TMP/btrfs"
mount --bind "$XOS_TMP/btrfs" "$disk"
grid start 0 >/dev/null

reads() { [ "$(ctl 0 key get stable)" = "$1" ]; }
serves() { ctl 0 status | grep ' serving'; }
# btrfs frees some space with each sync, so keep filling until the node notices.
fill() {
	head -c 200M /dev/zero >>"$disk/filler"
	sync -f "$disk"
	ctl 0 -w 1000 key put probe 1
	ctl 0 status | grep 'the disk is full'
}

run_ok "a key is stored" wait_until 60 ctl 0 key put stable 1
spawn timeout 120 redis-benchmark -h "$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)" \
	-p 8400 -c 1 -t set -n 1000000 >/dev/null 2>&1
load=$!
run_ok "the node turns read-only when the disk fills up" wait_until 90 fill
stop $load
run_ok "it serves reads" reads 1
grid kill 0
head -c 200M /dev/zero >>"$disk/filler" 2>/dev/null
grid start 0 >/dev/null
run_ok "it starts on the full disk and serves reads" wait_until 60 reads 1
rm "$disk/filler"
sync -f "$disk"
run_ok "it recovers when there is space" wait_until 90 serves
run_ok "and accepts writes" wait_until 60 ctl 0 key put stable 2
run_fail "the store never failed" grep 'store failed' "$g/0/log"
done_testing
