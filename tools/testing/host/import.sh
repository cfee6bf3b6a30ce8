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
	# Only an importing node takes a new epoch; without one, late gossip takes the slot back.
	at "$2" cluster setslot "$1" importing "$(at 8380 cluster myid)"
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
at 8380 -c set k7 changed keepttl >out
run_fail_with "'k7'.*differs.*'replace'" "a repetition names a value that differs" import 8380
is "$(target get k7)" 7 "and keeps it"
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
for port in 8381 8382; do at $port shutdown nosave; done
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

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=old.example \
	-keyout key.pem -out cert.pem 2>out
server 8386 --tls-port 8387 --tls-cert-file "$PWD/cert.pem" --tls-key-file "$PWD/key.pem" \
	--tls-ca-cert-file "$PWD/cert.pem"
over_tls() { ctl 0 import from 127.0.0.1:8387 "$@" password-file <(echo secret) to "$host:8400"; }
at 8386 eval "for i = 1, 600 do
	local value = i .. string.rep('x', i > 300 and i <= 330 and 200000 or 1)
	redis.call('rpush', 'list', value)
	redis.call('hset', 'hash', i, value)
end" 0 >out
run_fail_with "add 'tls'" "a TLS port needs the option" over_tls
run_fail_with 'cacert' "an unknown authority is refused" over_tls tls tls-name old.example
run_fail_with 'does not match' "and so is another name" over_tls cacert cert.pem
trust=(cacert cert.pem tls-name old.example)
run_fail_with "check 'cert'" "a missing client certificate is explained" over_tls "${trust[@]}"
matches "$(over_tls "${trust[@]}" cert cert.pem key key.pem)" '^copied 2 ' "keys are copied over TLS"
is "$(target lrange list 0 -1 | cksum)" "$(at 8386 lrange list 0 -1 | cksum)" "a list of long elements is whole"
is "$(target hvals hash | sort | cksum)" "$(at 8386 hvals hash | sort | cksum)" "and so is a hash"
matches "$(target info commandstats)" 'cmdstat_rpush:calls=([5-9]|[1-9][0-9])' "the pieces are cut by their size"
at 8386 >out <<EOF
SADD s a b
ZADD z 0.1 a inf b
XADD x 1-1 a b
XGROUP CREATE x g 0
XADD y 1-1 a b
XADD q 1-1 a b
XADD q 2-1 a b
XGROUP CREATE q g 0
XREADGROUP GROUP g c STREAMS q >
XDEL q 2-1
XADD r 1-1 a b
XGROUP CREATE r g 0
XREADGROUP GROUP g c STREAMS r >
SET t v
EOF
again() { over_tls "${trust[@]}" cert cert.pem key key.pem; }
target set list:xos-import mine >out
again >out
run_ok "equal keys of every type are accepted" again
is "$(target get list:xos-import)" mine "the temporary name of a large key is no user's key"
at 8386 >out <<EOF
LSET list 599 y
HSET hash 600 y
SREM s a
SADD s c
ZADD z 0.2 a
XGROUP SETID x g 1-1
XADD y 2-1 a b
XDEL y 2-1
XACK q g 1-1
XCLAIM r g c 0 1-1
EXPIRE t 1000
EOF
run_fail_with 'existing 9 .* different 9' "and changed ones are not" again

restore() { python3 -c 'import sys; sys.stdout.buffer.write(bytes.fromhex(sys.argv[1]))' "$2" | target -x restore "$1" 0; }
restore set 140d0d0000000200816102816202ff0e0011686fb8e70f2bac >out
is "$(target smembers set | xargs)" "a b" "RESTORE reads a set of Redis 8.8"
restore stream "150110000000000000000100000000000000011d1d0000000a0001010001010181610200010201000100018162020401ff
	0101010101000001010167010101010000000000000001000000000000000161e507cca20100000101016361e507cca2010000
	61e507cca201000001000000000000000100000000000000015000641678cac01bb132" >out
is "$(target xpending stream g | xargs)" "1 1-1 1-1 c 1" "and a stream of Valkey 9.1"

repeats() { ctl 0 import "$@" nonsense 2>&1 | grep -c 'given twice'; }
is "$(repeats from "$host" user a to "$host" user b)" 0 "each server has its own options"
is "$(repeats from "$host" user a cacert c user b to "$host")" 1 "but only one value for each"
done_testing
