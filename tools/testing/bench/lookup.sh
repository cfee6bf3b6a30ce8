#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Rows, in a VM that counts instructions: a grid of three with certificates, first without
# xos_lookup and then with it. Documentation/measurements.rst describes each row.
. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/lib/rows.sh"

[ -n "${XOS_VM:-}" ] || bail "not in the VM (make bench-lookup)"
exec 3>&1 >&2
. "$(dirname "$0")/../selftests/xos/lookup_grid_lib.sh"

load=$XOS_TOP/build/release/bench/lookup_load
count=1000
clients=(2 8 50)
declare -A got

rate() { # node, arguments of redis-benchmark
	ns g redis-benchmark -h "$(grid_address)" -p $((8400 + $1)) -d 100 --csv "${@:2}" |
		awk -F'"' 'END { printf "%d", $4 }'
}

gets() { # count, pause in microseconds, [command prefix]
	ns g "${@:3}" "$load" get "$(grid_address)" 8400 "$1" "$2" "$(pid_of 1)" || bail "GET failed"
}

replica_reads() { ctl 1 -j -s status | jq .counters.dht_replica_reads; }

# The coordinator and its client have priority, as if they had a machine of their own.
busy_p99() { # mode
	local i pids=() p99
	for i in 1 2; do
		spawn ip netns exec "$(ns_name g)" redis-benchmark -h "$(grid_address)" -p $((8400 + i)) \
			-c 8 -P 64 -l -q -t ping_mbulk >/dev/null
		pids+=($!)
	done
	sleep 1
	chrt -f -p 10 "$(pid_of 0)"
	read -r _ p99 _ < <(gets 300 2000 chrt -f 10)
	chrt -o -p 0 "$(pid_of 0)"
	for i in "${pids[@]}"; do stop "$i"; done
	got[$1_p99]=$p99
}

measure() { # mode
	local mean cpu before c
	grid up 3 --secure || bail "no grid"
	wait_until 60 ctl 0 key put ready yes
	rate 0 -t set -r 100 -n 2000 -c 1 -P 50 >/dev/null
	gets 600 0 >/dev/null
	before=$(replica_reads)
	read -r mean _ cpu < <(gets $count 0)
	got[$1_mean]=$mean
	[ "$1" = on ] || got[agent]=$((cpu * count / ($(replica_reads) - before)))
	busy_p99 "$1"
	for c in "${clients[@]}"; do
		got[$1_get$c]=$(rate 0 -t get -r 100 -n $((2 * count)) -c "$c")
	done
	got[$1_cold]=$(rate 0 -t get -r 100000000 -n $count -c 1)
	# Other keys than those in the table, which stays full, so that every write has to search it.
	got[$1_set]=$(rate 0 -r 1000 -n $((2 * count)) -c 16 set 'w:__rand_int__' value)
	ctl 0 lookup reads
	grid down
}

per_second() { echo $((1000000000 / $1)); }

command -v memcached >/dev/null || bail "no memcached (scripts/setup bench)"
mount -t tmpfs tmpfs "$XOS_TMP" && at_exit "umount -l $XOS_TMP"
measure off
mod_load xos_lookup || bail "no module"
measure on
value=$(ns g "$load" kernel value $count) || bail "no reads"
version=$(ns g "$load" kernel version $count) || bail "no reads"
spawn ip netns exec "$(ns_name g)" memcached -u nobody -l 127.0.0.1 -p 11211 -U 11211 -t 1
wait_until 30 ns g "$load" memcached 11211 1 $! || bail "memcached does not answer"
memcached=$(ns g "$load" memcached 11211 $count $!)

row lookup_kernel_vs_agent "$(per_second "$value")" 1/s xosd "$(per_second "${got[agent]}")"
row read_vs_memcached "$(per_second "$value")" 1/s memcached "$(per_second "$memcached")"
row read_version_vs_value "$(per_second "$version")" 1/s value "$(per_second "$value")"
row get_latency_off_vs_on $((got[off_mean] / 1000)) us on $((got[on_mean] / 1000))
row get_p99_busy_off_vs_on $((got[off_p99] / 1000)) us on $((got[on_p99] / 1000))
row write_throughput_on_vs_off "${got[on_set]}" 1/s off "${got[off_set]}"
row get_cold_on_vs_off "${got[on_cold]}" 1/s off "${got[off_cold]}"
for c in "${clients[@]}"; do
	row "get_${c}_clients_on_vs_off" "${got[on_get$c]}" 1/s off "${got[off_get$c]}"
done
exec 1>/dev/null
done_testing
