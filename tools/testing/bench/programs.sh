#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# PostgreSQL under "xosctl vnode run" on three nodes of this host, beside its own synchronous
# replication and beside HAProxy, and without "nosync" beside a copy with it.
# Needs root. The sides take turns; each row is a median.
set -eu -o pipefail
top=$(cd "$(dirname "$0")/../../.." && pwd)
pg=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
seconds=${XOS_BENCH_SECONDS:-8} turns=${XOS_BENCH_TURNS:-3} kills=${XOS_BENCH_KILLS:-5}
d=$(mktemp -d)
pids=()
export PGUSER=postgres

grid() { "$top/scripts/grid" "$@" --dir "$d/grid"; }
ctl() { "$top/build/release/bin/xosctl" -r "$d/grid/$1/run" "${@:2}"; }
as_postgres=(setpriv --reuid postgres --regid postgres --clear-groups)
finish() {
	kill "${pids[@]}" 2>/dev/null || true
	wait
	grid down || true
	rm -rf "$d"
}
trap finish EXIT
await() {
	for _ in $(seq 3000); do
		"$@" >/dev/null 2>&1 && return
		sleep 0.02
	done
	echo "programs.sh: timed out: $*" >&2
	return 1
}
serve() { # directory, port, options
	"${as_postgres[@]}" "$pg/postgres" -D "$1" -h "$PGHOST" -p "$2" -k '' "${@:3}" >>postgres.log 2>&1 &
	pids+=($!)
	await "$pg/pg_isready" -p "$2"
}
whole() { ctl 0 -j vnode status "${1:-db}" | jq -en 'input | .state == "running" and (.current | length) == 3'; }
primary() { echo $(($(ctl 0 -j vnode status "${1:-db}" | jq -r '.node | split(":")[1]') - 10400)); }
tps() { "$pg/pgbench" -n -c 16 -j 2 -T "$seconds" -p "$@" | awk '/^tps/ { print int($3) }'; }
declare -A listen=([db]=15432 [barrier]=15442)
port_of() { # port, or program and distance from its primary as in db+1
	if [[ $1 = *+* ]]; then echo $((listen[${1%+*}] + ($(primary "${1%+*}") + ${1#*+}) % 3)); else echo "$1"; fi
}
compare() { # name, its server, peer, its server, options of pgbench
	for _ in $(seq "$turns"); do
		echo "[$(tps "$(port_of "$2")" "${@:5}"), $(tps "$(port_of "$4")" "${@:5}")]"
	done | jq -cs --arg name "$1" --arg peer "$3" '
		map(. + [(.[0] / .[1] * 1000 | round) / 1000]) | sort_by(.[2]) | .[length / 2 | floor] as $m
		| {$name, value: $m[0], unit: "txn/s", $peer, peer_value: $m[1], low: .[0][2], high: .[-1][2]}'
}

# From the kill to the first successful query, less the time from the start of PostgreSQL until it is ready.
failover() {
	local old other killed answered log
	await whole
	old=$(primary) other=$(((old + 1) % 3))
	"$pg/psql" -Xq -p $((15432 + other)) -c CHECKPOINT
	killed=$EPOCHREALTIME
	kill -KILL "$(cat "$d/grid/$old/vnoded.pid")"
	await "$pg/psql" -X -p $((15432 + other)) -c 'SELECT 1'
	answered=$EPOCHREALTIME
	log=$(ctl $other vnode logs db)
	awk -v pause="$(jq -n "$answered - $killed")" '/starting PostgreSQL/ { start = $1 }
		/ready to accept/ { ready = $1 } END { printf "%.3f\n", pause - (ready - start) }' <<<"$log"
	grid kill "$old"
	grid start "$old"
}

chmod 1777 "$d"
cd "$d"
PGHOST=$(grid up 3 --vnodes | jq -r '.nodes[0].vnode | split(":")[0]')
export PGHOST
"${as_postgres[@]}" "$pg/initdb" -NA trust --no-locale main >/dev/null
printf 'host %s all %s trust\n' all 127.0.0.0/8 replication 127.0.0.0/8 all 198.19.255.2/32 >>main/pg_hba.conf
serve main 6432
"$pg/pgbench" -iq -s 16 -p 6432 2>/dev/null
kill $!
wait
pids=()
run() { # name, options
	ctl 0 vnode run "$1" data "$d/$1" from main user postgres port 5432 listen "${listen[$1]}" replicas 3 "${@:2}" -- \
		"$pg/postgres" -D "$d/$1" -c 'log_line_prefix=%n ' >/dev/null
}
run db nosync
run barrier
for i in 1 2; do
	cp -a main standby$i
	touch standby$i/standby.signal
done
sync -f .
serve main 6432 -c 'synchronous_standby_names=ANY 1 (*)'
for i in 1 2; do serve standby$i $((6432 + i)) -c "primary_conninfo=host=$PGHOST port=6432"; done
printf '%s\n' global 'maxconn 100' 'listen pg' 'mode tcp' "bind $PGHOST:6440" "server main $PGHOST:6432" >haproxy.cfg
haproxy -q -f haproxy.cfg &
pids+=($!)
await "$pg/pg_isready" -p 6440
await whole
await whole barrier
for port in 6432 "${listen[@]}"; do
	"$pg/psql" -Xq -p "$port" -c 'CREATE EXTENSION pg_prewarm' -c "SELECT pg_prewarm(oid, 'read')
		FROM pg_class WHERE relname LIKE 'pgbench%'" >/dev/null
done

compare pgbench_select_vs_proxy db+0 HAProxy 6440 -S
compare pgbench_select_relayed db+1 HAProxy 6440 -S
compare pgbench_vs_sync_replication db+0 "PostgreSQL with two standbys" 6432
compare pgbench_select_barrier barrier+0 "with nosync" db+0 -S
compare pgbench_barrier barrier+0 "with nosync" db+0
ctl 0 vnode stop barrier >/dev/null
for _ in $(seq "$kills"); do failover; done |
	jq -cs 'sort | {name: "failover_overhead_s", value: .[length / 2 | floor], unit: "s"}'
