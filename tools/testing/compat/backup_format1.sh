#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0
#
# Key backups of format 1, which lack permissions and, for a prefix, the elements of collections.

. "$(dirname "$0")/lib/grid.sh"

plan 10

d=$XOS_TMP

run_ok "a grid of the release comes up" grid old up 1 --replicas 1
printf '%s\n' 'set u:k v' 'hset u:h a 1' 'rpush l a b' | redis 0 >"$d/out"
ctl old 0 backup "$d/full" >"$d/out"
ctl old 0 backup "$d/prefix" prefix u: >"$d/out"
header=$(ctl old 0 key get u:h)
grid old down

run_ok "a grid of this tree comes up" grid new up 1 --replicas 1
run_fail_with "the hash 'u:h' is incomplete.*nothing was restored" \
	"a prefix backup without elements is refused" ctl new 0 restore "$d/prefix"
run_ok "'partial' restores it" ctl new 0 restore "$d/prefix" partial
is "$(redis 0 keys '*')" u:k "without the empty hash"

# A restore by the release wrote only the header.
ctl new 0 key put u:h "$header" stored
matches "$(redis 0 hgetall u:h)" 'the key is damaged' "a hash without its elements cannot be read"
matches "$(ctl new 0 backup verify "$d/full")" '^format 1, all keys: 6 items' "its full backup verifies"
matches "$(ctl new 0 restore "$d/full" replace 2>&1)" 'contains no permissions.*6 keys written' \
	"and restores with a warning"
is "$(redis 0 hgetall u:h | xargs) $(redis 0 lrange l 0 -1 | xargs)" "a 1 a b" "which repairs the hash"
prints_nothing "without marking its elements as garbage" ctl new 0 key range prefix '\xffg'
