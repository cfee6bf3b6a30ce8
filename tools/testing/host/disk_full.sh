#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A node whose own keys have filled its disk accepts deletes, and gives the space back.

if [ "$(id -u)" = 0 ] && [ -z "${XOS_OWN_MOUNTS:-}" ]; then
	XOS_OWN_MOUNTS=1 exec unshare --mount "$0"
fi

. "$(dirname "$0")/lib/grid.sh"

grid_built
disk=$g/0/data
mkdir -p "$XOS_TMP/small"
mount -t tmpfs -o size=48m tmpfs "$XOS_TMP/small" 2>/dev/null || skip_all "mounting a tmpfs needs root"
# shellcheck disable=SC2016 # expanded at the end
at_exit 'grid kill 0; umount -l "$disk" "$XOS_TMP/small"'

grid up 1 --replicas 1 >/dev/null || bail "no grid"
grid kill 0
cp -a "$disk/." "$XOS_TMP/small"
mount --bind "$XOS_TMP/small" "$disk"
grid start 0 >/dev/null

host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
value=$(head -c 60000 /dev/zero | tr '\0' v)
redis() { redis-cli -h "$host" -p 8400 "$@"; }
is_full() { ctl 0 status | grep 'the disk is full'; }
# The node also refuses writes for a moment when the log and the database hold the same data.
fill() {
	local n keys
	keys=$(redis dbsize)
	for ((n = keys; n < keys + 50; n++)); do
		echo "SET k$n $value"
	done | timeout 3 redis-cli -h "$host" -p 8400 >/dev/null
	[ "$keys" -gt 200 ] && [ "$(redis dbsize)" = "$keys" ] && is_full
}
delete_all() {
	seq -f 'k%g' 0 999 | xargs -n 20 echo DEL | redis >/dev/null
	[ "$(redis dbsize)" = 0 ]
}
small() { [ "$(stat -c %s "$disk/store.db")" -lt 2000000 ]; }
not_full() { ! is_full; }

run_ok "the node serves" wait_until 60 ctl 0 key put k0 1
run_ok "more than 12 MB of its keys fill the disk" wait_until 180 fill
grid kill 0
grid start 0 >/dev/null
run_ok "after a restart it accepts deletes" wait_until 120 delete_all
run_ok "the database shrinks" wait_until 120 small
run_ok "the node has space again" wait_until 60 not_full
run_ok "and accepts writes" wait_until 60 ctl 0 key put again "$value"
run_fail "the store never failed" grep 'store failed' "$g/0/log"
done_testing
