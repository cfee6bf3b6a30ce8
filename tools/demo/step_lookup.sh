# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

kernel_answers() { # namespace
	ctl "$1" -j lookup show | jq '[.[].stats.answered] | add'
}

table_there() { # namespace
	ctl "$1" -j lookup show | json_is '.[0].arcs > 0 and .[0]["lease-ms"] > 0'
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
	show m0 key put $key hello
	mapfile -t replicas < <(ctl m0 -j lookup get $key | jq -r '.[].addr | "m" + .[14:15]')
	say "  $key has its replicas on ${replicas[*]}"
	held "${replicas[0]} reads it while the agents of the other two are stopped" \
		eventually read_while_stopped $key "${replicas[@]}"
	show "${replicas[0]}" lookup reads
}

step_lookup() {
	local before after key=square/0012 by_kernel by_agent
	step "reads, and who owns a key: answered by the kernel"
	hot_read
	held "xos_lookup of m2 has the table of the ring" eventually table_there m2
	before=$(kernel_answers m2)
	show m0 lookup get $key via "$(addr_of m2)"
	by_kernel=$(ctl m0 -j lookup get $key via "$(addr_of m2)")
	after=$(kernel_answers m2)
	show m2 -s lookup show
	held "the kernel of m2 answered (counter $before -> $after)" test $((after - before)) -ge 2
	measured "lookups answered in softirq" "$((after - before)) of 2"
	held "xos_lookup is unloaded" rmmod xos_lookup
	by_agent=$(ctl m0 -j lookup get $key via "$(addr_of m2)")
	held "the agent gives the same answer" test "${by_kernel:-none}" = "$by_agent"
	# Boundaries may still move after the crash of step 3, and keys in transfer have no owner.
	held "and all five nodes are still in the ring" eventually ring_complete m2
}
