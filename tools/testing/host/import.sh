#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# xosctl import copies everything or fails: clusters, replicas, Sentinel and expiring hash fields.
# redis_types.sh covers the data types.

. "$(dirname "$0")/lib/grid.sh"

grid_built
cd "$XOS_TMP" || bail "no scratch directory"
grid up 1 --replicas 1 >out || bail "no grid"
host=$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf")

at() { REDISCLI_AUTH=secret redis-cli -h 127.0.0.1 -p "$@"; }
target() { redis-cli -h "$host" -p 8400 "$@"; }
import() { ctl 0 import from "127.0.0.1:$1" password-file <(echo secret) to "$host:8400" "${@:2}"; }
server() { # port, options
	mkdir "$1"
	printf '%s\n' "port $1" 'bind 127.0.0.1' 'requirepass secret' "dir $PWD/$1" 'logfile log' >"$1/conf"
	spawn redis-server "$1/conf" "${@:2}"
	wait_until 60 at "$1" ping || bail "redis-server does not start"
}
proxy() { # port, port of the server
	spawn python3 "$top/tools/testing/host/lib/redis_newer.py" "$@"
	wait_until 60 at "$1" ping || bail "the proxy does not start"
}
ports=(8380 8381 8382 8383)
cluster_ok() {
	for port in "${ports[@]}"; do at "$port" cluster info | grep -q state:ok || return 1; done
}
give_slot() { # slot, port of its new owner
	for port in "$2" 8380 8381 8382; do at "$port" cluster setslot "$1" node "$(at "$2" cluster myid)"; done
}

for port in "${ports[@]}"; do server "$port" --cluster-enabled yes --masterauth secret; done
at 8380 cluster addslotsrange 0 4999 16383 16383 >out
run_fail_with 'serves 5001 of 16384 slots' "a cluster with unassigned slots is refused" import 8380
at 8381 cluster addslotsrange 5000 9999 >out
at 8382 cluster addslotsrange 10000 16382 >out
for port in 8381 8382 8383; do at $port cluster meet 127.0.0.1 8380 >out; done
wait_until 120 cluster_ok || bail "no Redis Cluster"
at 8383 cluster replicate "$(at 8380 cluster myid)" >out
seq 60 | sed 's/.*/SET k& & EX 100000/' | at 8380 -c >out

own=$(at 8381 dbsize)
matches "$(import 8381 one-shard)" "^copied $own existing 0" "'one-shard' copies one primary"
matches "$(import 8380)" "^copied $((60 - own)) existing $own" "otherwise all shards are copied"
is "$(seq -f 'GET k%g' 60 | target)" "$(seq 60)" "with their values"
matches "$(import 8383 replace)" '^copied 60 ' "also when a replica is named"
at 8381 cluster setslot 5000 migrating "$(at 8382 cluster myid)" >out
for port in 8380 8381; do
	run_fail_with 'moving at 127.0.0.1:8381' "a migrating slot is refused through $port" import $port
done
at 8381 cluster setslot 5000 stable >out

proxy 8390 8380
touch hold
import 8390 >moved 2>&1 &
wait_until 60 test -e held
give_slot 16383 8382 >out
rm hold
wait $!
matches "$? $(cat moved)" '^2 .*are moving' "a slot that moves during the import fails it"
at 8381 shutdown nosave
run_fail_with "cannot connect to the source cluster's shard" "so does a shard that is down" import 8380

server 8384 --sentinel
run_fail_with 'is a Sentinel' "a Sentinel is refused" import 8384
server 8385 --replicaof 127.0.0.1 8381
run_fail_with 'not in sync' "and a replica without its primary" import 8385
at 8385 replicaof no one >out
run_ok "an empty server is not" import 8385

proxy 8391 8385
at 8385 >out <<EOF
HSET plain a 1
HSET small a 1 expiring 2
HSET large $(seq -f 'f%g v' 600 | xargs) expiring 2
EOF
run_fail_with "'small'.*persist-fields.*copied 1 .* failed 2" "hashes with expiring fields are named" \
	import 8391
is "$(target keys '[^k]*')" plain "and not copied"
run_ok "'persist-fields' accepts them" import 8391 persist-fields
is "$(target hlen small) $(target hlen large)" "2 601" "with all fields"
done_testing
