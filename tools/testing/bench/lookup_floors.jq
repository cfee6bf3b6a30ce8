# SPDX-License-Identifier: GPL-2.0-or-later
# Fails when a ratio of build/bench-lookup.json is missing or below its floor.
(map({(.name): .ratio}) | add) as $ratio
| {
	lookup_kernel_vs_agent: 2.3,
	read_vs_memcached: 1.5,
	get_latency_off_vs_on: 1.3,
	get_p99_busy_off_vs_on: 5,
	write_throughput_on_vs_off: 0.9
}
| to_entries
| map(select($ratio[.key] < .value) | "\(.key): \($ratio[.key]) is below the floor of \(.value)\n")
| if . == [] then "all ratios are above their floors" else add | halt_error(1) end
