#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Key backups of format 1, which lack permissions and, for a prefix, the elements of collections;
# and this tree's xosctl with an agent of that release.

. "$(dirname "$0")/../host/lib/grid.sh"

plan 12

grid_built
d=$XOS_TMP
old=$("$top/tools/testing/compat/build-release" c4c58ec)/build/release/bin || bail "cannot build c4c58ec"
redis() { timeout 60 redis-cli -h "$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf")" -p 8400 "$@"; }
old_ctl() { "$old/xosctl" -r "$g/0/run" "$@"; }
old_grid() { XOS_BIN=$old "$old/../../../scripts/grid" "$@" --dir "$g"; }

run_ok "a grid of the release comes up" old_grid up 1 --replicas 1
printf '%s\n' 'set u:k v' 'hset u:h a 1' 'rpush l a b' | redis >"$d/out"
old_ctl backup "$d/full" >"$d/out"
old_ctl backup "$d/prefix" prefix u: >"$d/out"
matches "$(ctl 0 backup "$d/new" 2>&1)" 'no permissions.*6 items' "xosctl says what an old agent hides"
run_fail_with "not a whole backup" "the release refuses format 2" old_ctl restore "$d/new" replace
old_grid down

run_ok "a grid of this tree comes up" grid up 1 --replicas 1
run_fail_with "the hash 'u:h' is incomplete.*nothing was restored" \
	"a prefix backup without elements is refused" ctl 0 restore "$d/prefix"
run_ok "'partial' restores it" ctl 0 restore "$d/prefix" partial
is "$(redis keys '*')" u:k "without the empty hash"

old_ctl restore "$d/prefix" replace >"$d/out"
matches "$(redis hgetall u:h)" 'the key is damaged' "the release restored a hash that cannot be read"
matches "$(ctl 0 backup verify "$d/full")" '^format 1, all keys: 6 items' "its full backup verifies"
matches "$(ctl 0 restore "$d/full" replace 2>&1)" 'contains no permissions.*6 keys written' \
	"and restores with a warning"
is "$(redis hgetall u:h | xargs) $(redis lrange l 0 -1 | xargs)" "a 1 a b" "which repairs the hash"
is "$(ctl 0 key range prefix '\xffg')" "" "without marking its elements as garbage"
