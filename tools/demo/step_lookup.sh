# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

kernel_answers() { # namespace
	in_ns "$1" "$bin/xosctl" -j lookup show | jq '[.[].stats.answered] | add'
}

table_there() { # namespace
	in_ns "$1" "$bin/xosctl" -j lookup show | jq -e '.[0].arcs > 0 and .[0]["lease-ms"] > 0'
}

reads_by_kernels() { # namespace
	ctl "$1" -j lookup reads | jq '.["by-kernels"]'
}

# Stop two replicas' agents for one read, which is well within their lease of 3 s.
read_while_stopped() { # key, reader, the other two replicas
	local before value pids=("$(pid_of "$3" xosd)" "$(pid_of "$4" xosd)")
	for _ in $(seq 20); do echo "key get $1"; done >"$run/batch"
	ctl "$2" -b "$run/batch" >/dev/null
	before=$(reads_by_kernels "$2")
	kill -STOP "${pids[@]}"
	value=$(ctl "$2" -w 500 key get "$1")
	kill -CONT "${pids[@]}"
	[ "$value" = hello ] && [ "$(reads_by_kernels "$2")" -gt "$before" ]
}

hot_read() {
	local key=demo/hot replicas
	ctl s1 key put $key hello >/dev/null
	mapfile -t replicas < <(ctl s1 -j lookup get $key | jq -r '.[].addr | "s" + .[14:15]')
	say "  $key has its replicas on ${replicas[*]}"
	held "${replicas[0]} reads it while the agents of the other two are stopped" \
		wait_for 60 read_while_stopped $key "${replicas[@]}"
	show ctl "${replicas[0]}" lookup reads
}

step_lookup() {
	local before after key=pkg/bash:amd64 by_kernel by_agent
	step 4 "reads, and who owns a key: answered by the kernel"
	hot_read
	held "xos_lookup of s3 has the table of the ring" wait_for 20 table_there s3
	before=$(kernel_answers s3)
	show ctl s1 lookup get $key via "$(addr_of s3)"
	by_kernel=$(ctl s1 -j lookup get $key via "$(addr_of s3)")
	after=$(kernel_answers s3)
	show in_ns s3 "$bin/xosctl" -s lookup show
	held "the kernel of s3 answered (counter $before -> $after)" test $((after - before)) -ge 2
	measured "lookups answered in softirq" "$((after - before)) of 2"
	rmmod xos_lookup
	say "  xos_lookup removed"
	by_agent=$(ctl s1 -j lookup get $key via "$(addr_of s3)")
	held "the agent gives the same answer" test "$by_kernel" = "$by_agent"
	# Boundaries may still move after the crash of step 3, and keys in transfer have no owner.
	held "and all five nodes are still in the ring" wait_for 60 ring_complete s3 5
}
