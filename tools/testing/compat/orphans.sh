#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: last
#
# The release leaves the elements of a collection that xosctl overwrites or deletes. A new agent frees them
# only on request, and then nothing that evidently belongs to a client or to a restore.

. "$(dirname "$0")/lib/grid.sh"

id='\x80\x81\x82\x83\x84\x85\x86\x87\x88\x89\x8a\x8b\x8c\x8d\x8e\x8f'
long=$(printf 'n%.0s' {1..2000})
elements() { reply ctl "$1" 0 key range from '\xffe' to '\xfff' | wc -l; }
has_elements() { [ "$(elements "$1")" = "$2" ]; } # version, number
logged() { grep -q "$1" "$g"/0/*log; }

leave_orphans() {
	grid old up 1 --replicas 1 || return 1
	redis_all 0 <<-EOF || return 1
		DEL kept:list
		$(seq -f 'HSET kept:%g a 1' 1500)
		RPUSH kept:list $(seq 3000 | xargs)
		SET $long value
		SELECT 5
		SADD kept:set a
	EOF
	ctl old 0 key put '\xffe-a-key-of-a-client' v && ctl old 0 key put "\\xffe${id}field" v &&
		ctl old 0 key put "\\xffrestore/$id" restored || return 1
	kept=$(elements old)
	redis_all 0 <<-EOF || return 1
		HSET gone:hash a 1 b 2
		RPUSH gone:list $(seq 3000 | xargs)
	EOF
	ctl old 0 key put gone:hash text && ctl old 0 key del gone:list && has_elements old $((kept + 3002))
}
upgrade() { grid_stop TERM 0 && grid_start new 0; }

must "the release leaves elements behind" leave_orphans
must "a client has a key that looks like one" ctl old 0 key put "\\xffe\\xf0$id" v
must "a new agent starts on the data" upgrade
must "and completes the upgrade" eventually grid_level_reached
# A search would begin 5 seconds after a start.
must "it starts again" upgrade
sleep 15
run_ok "by default it frees nothing" has_elements new $((kept + 3003))
must "the client's key is removed" ctl new 0 key del "\\xffe\\xf0$id"
must "the search is requested" ctl new 0 config set redis.free-orphans yes
run_ok "it finds both collections" eventually logged 'freeing the elements of 2 Redis collections'
run_ok "and frees only their elements" eventually has_elements new "$kept"
is "$(redis 0 hget kept:1500 a) $(redis 0 lindex kept:list -1) $(redis 0 -n 5 smembers kept:set) $(redis 0 keys 'nn*')" \
	"1 3000 a $long" "the others are whole"
grid old down

must "the release leaves elements behind again" leave_orphans
must "and a client has a key of random bytes" ctl old 0 key put "\\xfa\\x01$id" v
must "a new agent starts on that data" upgrade
must "the search is requested there" eventually ctl new 0 config set redis.free-orphans yes
run_ok "it reports what it cannot tell from such keys" eventually logged '2 groups of keys .* are kept'
run_ok "and keeps it" has_elements new $((kept + 3002))
done_testing
