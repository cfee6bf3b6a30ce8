#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The setting limits.io-threads, and clients that die, at a node with I/O threads and one without.

. "$(dirname "$0")/lib/grid.sh"

plan 19
grid_built
unset XOS_IO_THREADS
run_ok "a grid comes up" grid up 2 --replicas 1 --secure
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
cli() { timeout 30 redis-cli -h "$host" -p $((8400 + $1)) "${@:2}"; }
task_files() { cat "/proc/$(<"$g/$1/pid")"/task/*/"$2"; }

run_fail_with 'auto or a number' "a wrong number of threads is refused" ctl 0 config set limits.io-threads many
run_ok "the grid gets two threads" ctl 0 config set limits.io-threads 2
printf '%s\n' '[limits]' 'io-threads = 0' >>"$g/1/xosd.conf"
# A node stores its copy of the settings shortly after a change.
restarts_with() { # node, threads
	grid kill "$1" && grid start "$1" >/dev/null && wait_until 60 ctl "$1" config show &&
		[ "$(task_files "$1" comm | grep -c xos-io)" = "$2" ]
}
run_ok "a node starts them" wait_until 120 restarts_with 0 2
run_ok "unless its file has 0" restarts_with 1 0
is "$(task_files 0 status | grep -E '^(CapPrm|Seccomp|NoNewPrivs):' | sort -u | wc -l)" 3 \
	"all threads have the same capabilities and system call filter"
wait_until 60 complete 0 2
# The ring is complete before the leases are back, and a node that cannot serve disconnects its clients.
for node in 0 1; do
	wait_until 60 ctl $node key put probe 1
	wait_until 60 curl -sf -m 10 --noproxy '*' "http://$host:$((9400 + node))/healthz"
done

probed() { ss -Htno state established "sport = :$1" | grep -qE 'keepalive,[0-9.]+(sec|ms)'; }
for port in 8400 8500 9400 9500; do
	exec 5<>"/dev/tcp/$host/$port"
	run_ok "port $port probes an idle client within a minute" wait_until 30 probed $port
	exec 5>&-
done

# With 5,000 further commands, the node has stopped reading when the worker dies.
for node in 0 1; do
	for job in {0,5000}-{close,vanish}; do
		python3 "$(dirname "$0")/lib/worker.py" "$host" $((8400 + node)) "jobs-$node-$job" "${job%-*}" "${job#*-}" ||
			bail "a worker failed"
	done
done
dropped() { # node, how
	local clients
	clients=$(cli "$1" client list) && ! grep -q "name=jobs-[^ ]*$2" <<<"$clients"
}
for how in close vanish; do
	for node in 0 1; do
		run_ok "node $node drops workers that $how" wait_until 120 dropped $node $how
		is "$(for queue in "jobs-$node-"{0,5000}"-$how"; do
			cli $node lpush "$queue" job && cli $node rpop "$queue"
		done | xargs)" "1 job 1 job" "and later jobs stay in their queues"
	done
done

exec 5<>"/dev/tcp/$host/8400" 6<>"/dev/tcp/$host/8500"
pid=$(<"$g/0/pid")
kill "$pid"
stopped() { ! grep -qs '^State:.[^Z]' "/proc/$pid/status"; }
run_ok "the node stops with open connections" wait_until 60 stopped
