#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Redis as a program keeps its acknowledged writes while the disks of its replicas fill up.

if [ -z "${XOS_OWN_MOUNTS:-}" ] && unshare --mount true 2>/dev/null; then
	XOS_OWN_MOUNTS=1 exec unshare --mount "$0"
fi
. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

volumes() { echo "$g/$1/vnode/volumes"; }
fill() { cat /dev/zero >"$(volumes "$1")/filler" 2>/dev/null; }
redis() { timeout 60 redis-cli -h "$addr" -p $((6379 + $1)) "${@:2}"; }
store() { [ "$(redis "$1" -x set "$2" <value)" = OK ]; } # node, key
reports_full() { ctl "$1" vnode status redis here | grep 'disk of this machine is full'; }

addr=$(grid up 3 --vnodes | jq -r '.nodes[0].vnode | split(":")[0]')
for i in 0 1 2; do
	mkdir "$(volumes $i)"
	mount -t tmpfs -o size=16M tmpfs "$(volumes $i)" || bail "cannot mount a tmpfs"
	at_exit "umount -l $(volumes $i)"
done
seq 30000 >value
wait_until 60 vnodeds_found 0 3
holds "Redis starts" ctl 0 vnode run redis data "$XOS_TMP/redis" port 6379 listen 6379 nosync size 32M replicas 3 \
	check 'redis-cli ping | grep PONG' -- redis-server --protected-mode no --appendonly yes --appendfsync always
wait_until 60 program_whole 0 redis
holds "and stores a value" wait_until 60 store 0 a

first=$(($(program_field 0 redis node | cut -d: -f2) - 10400))
second=$(((first + 1) % 3)) third=$(((first + 2) % 3))
fill $first
holds "another replica takes over from a full disk" wait_until 120 store $second b
holds "which is reported" wait_until 60 reports_full $first

fill $second
fill $third
# The write waits until the primary steps down, which closes the connection.
reply=$(timeout 3 redis-cli -h "$addr" -p $((6379 + second)) -x set c <value 2>&1)
matches "$? $reply" '^(124 |1 Error: (Connection reset by peer|Server closed the connection))$' \
	"with all disks full a write is not acknowledged"
rm "$g"/?/vnode/volumes/filler
holds "writes continue when there is space" wait_until 120 store $second d
wait_until 60 program_whole 0 redis
holds "the first replica can serve again" ctl 0 vnode move redis to "$addr:$((10400 + first))"
is "$(redis $first mget a b d | grep . | cksum)" "$(cat value value value | cksum)" "with all acknowledged values"
done_testing
