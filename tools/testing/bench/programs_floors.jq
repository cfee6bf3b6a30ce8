# SPDX-License-Identifier: GPL-2.0-or-later
# Fails when a row of build/bench-programs.json is missing or worse than its floor.
INDEX(.name)
| [
	(select(.pgbench_vs_sync_replication.ratio < 0.4) | "pgbench_vs_sync_replication is below 0.4\n"),
	(select(.pgbench_select_vs_proxy.ratio < 0.6) | "pgbench_select_vs_proxy is below 0.6\n"),
	(select((.failover_overhead_s.value // infinite) > 3) | "failover_overhead_s is above 3\n")
]
| if . == [] then "all floors hold" else add | halt_error(1) end
