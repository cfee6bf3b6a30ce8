#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
#
# Names of any bytes and of 64 KiB, and removals of half of a collection, on five nodes and beside a
# real redis-server. XOS_ELEMENTS is the size of the collections.

. "$(dirname "$0")/lib/grid.sh"

plan 15

grid_built
export PYTHONDONTWRITEBYTECODE=1

run_ok "a grid of five comes up" grid up 5
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
spawn redis-server --bind "$host" --port 8399 --save '' --appendonly no --daemonize no \
	--protected-mode no --dir "$XOS_TMP" --logfile "$XOS_TMP/redis.log"
wait_until 20 redis-cli -h "$host" -p 8399 ping || bail "redis-server does not answer"

names() { python3 "$top/tools/testing/host/lib/redis_names.py" "$host" 8399 8400 "$@"; }
xos() { redis-cli -h "$host" -p 8403 "$@"; }
flushed() { [ "$(xos flushall)" = OK ]; }
no_elements() { [ "$(ctl 0 key range prefix '\xffe' limit 1 && echo end)" = end ]; }
# A busy machine can make any write time out, so a check starts again from empty servers.
fresh() { flushed && redis-cli -h "$host" -p 8399 flushall && names "$@"; }
attempts() { fresh "$@" || fresh "$@" || fresh "$@"; }
denied() { xos "$@" | grep -q NOPERM; }

run_ok "WATCH, BLPOP and expiry work with such keys" attempts events
run_ok "so do scans, databases and collections" attempts keys
run_ok "a backup of a prefix has the long keys" \
	wait_until 120 ctl 0 backup "$XOS_TMP/prefix" prefix url:
xos eval "return redis.call('del', unpack(redis.call('keys', 'url:*')))" 0 >/dev/null
run_ok "and is restored" wait_until 240 ctl 4 restore "$XOS_TMP/prefix" replace
run_ok "with their whole names" wait_until 120 names compare
wait_until 120 flushed
run_ok "no name outlasts its key" wait_until 120 no_elements

run_ok "large removals get the same replies" attempts removals "${XOS_ELEMENTS:-9000}"
run_ok "a backup that follows at once is complete" wait_until 120 ctl 0 backup "$XOS_TMP/all"
run_ok "the collections are the same" wait_until 120 names compare
run_ok "the backup is restored" wait_until 240 ctl 4 restore "$XOS_TMP/all" replace
run_ok "without the removed elements" wait_until 120 names compare

long=$(printf %05000d 0)
wait_until 60 ctl 0 acl add default write mine:
run_ok "a permission for a prefix excludes other long keys" wait_until 60 denied get "other:$long"
run_ok "and includes its own" wait_until 60 xos -e set "mine:$long" v

run_ok "the grid goes down" grid down
