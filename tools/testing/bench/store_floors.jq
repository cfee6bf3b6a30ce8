# SPDX-License-Identifier: GPL-2.0-or-later
# Prints the key store's main figures in build/bench.json. Fails when one is worse than its floor.
def pad($n): tostring | . + (" " * ($n - length) // "");
def line: "\(.[0] | pad(62))\(.[1] // "-" | pad(10))\(.[2] // "-" | pad(7))\(.[3] // "-")";
def missed: .[2] and if .[3] > .[2] then .[1] < .[2] else .[1] > .[2] end;

INDEX(.name)
| [
	["SET speed-up from 3 to 12 nodes, by the busiest node", .scaleout_set_n12_speedup.value, 2, 3.5],
	["GET speed-up from 3 to 12 nodes", .scaleout_get_n12_speedup.value, 2.3, 3.5],
	["SET speed-up with three nodes on each of three machines", .scaleout_set_3x3_speedup.value],
	["GET speed-up with three nodes on each of three machines", .scaleout_get_3x3_speedup.value],
	["Instructions per write at saturation, 192 nodes over 12", .saturation_instructions_n192.ratio, 1.5, 1.1],
	["Protocol thread's time per TLS GET, I/O threads off over on", .io_threads_gain.value, 1.4, 2.5],
	["Writes, times etcd", .write_c64.ratio, 8, 15],
	["Reads, times etcd", .read_c64.ratio, 16, 25],
	["Read-modify-writes, times etcd", .rmw_c64.ratio, 11, 20],
	["Pipelined SET, times redis-server", .resp_set_p16_c64.ratio, 0.4, 0.7],
	["Pipelined GET, times redis-server", .resp_get_p16_c64.ratio, 0.65, 1],
	["SETs of one key at 60 ms, times etcd's puts", .sites_hot_set.ratio, 0.5, 1.5],
	["INCRs of one key at 60 ms, times etcd's puts", .sites_hot_incr.ratio, 0.5, 1.5],
	["libxos additions to one key at 60 ms, times etcd's puts", .sites_hot_add.ratio, 0.5, 1.5],
	["Far site's increments of a shared counter in 25 s", .sites_far_increments.value, 50, 150],
	["Errors of the counter's clients", .sites_far_errors.value, 0, 0],
	["Pipeline with the third replica 200 ms away, over all near", .sites_near_pipeline.ratio, 2, 1.1],
	["Time of a 1 MB write at 60 ms and 1% loss, over etcd's", .sites_large_write.ratio, 3, 1],
	["Rebuilding a replica at 80 ms, times one TCP stream", .sites_rebuild.ratio, 0.4, 0.9],
	(("publish", "group", "script", "incr", "directory") as $row
	 | ["shared_\($row): rate through all nodes over one", .["shared_" + $row].ratio, 0.4, 0.9]),
	["Speed-up of 1,000 topics from 3 to 12 nodes", .topics_speedup.value, 2.3, 3.5],
	["Acknowledged and delivered messages, times JetStream", .publish_vs_jetstream.ratio, 1.2, 3],
	["Busiest node's messages, 1,000 subscribing nodes over 30", .fanout_busiest.ratio, 3, 1.5]
]
| map(select(.[1]))
| (["", "measured", "floor", "goal"], .[] | line),
  (map(select(missed) | "worse than its floor: \(.[0])\n") | select(. != []) | add | halt_error(1))
