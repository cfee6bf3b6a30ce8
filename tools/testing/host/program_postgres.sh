#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# PostgreSQL keeps every acknowledged row while its machine is killed, paused, cut off and drained,
# and while all machines die at once. XOS_FAILOVERS is the number of these faults.

. "$(dirname "$0")/lib/machines.sh"
. "$(dirname "$0")/lib/program.sh"
. "$top/tools/testing/host/lib/program_faults.sh"

pg=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
export PGUSER=postgres PGPORT=15432 PGCONNECT_TIMEOUT=60
sql() { timeout 120 "$pg/psql" -XqAt -v ON_ERROR_STOP=1 -h "$(address "$1")" "${@:2}"; }

client() { # machine
	while [ ! -e stop ] && [ -d "$XOS_TMP" ]; do
		yes "INSERT INTO t SELECT gen_random_uuid() FROM pg_sleep(0.03) RETURNING id;" | head -n 50 |
			sql "$1" >>"acknowledged.$1" 2>/dev/null || sleep 0.3
	done
}
acknowledged() { cat acknowledged.* | wc -l; }
missing() { sql "${@:2}" -c 'SELECT id FROM t' | sort | comm -13 - "$1" | wc -l; } # sorted file, machine

program=db
program_machines_up
install -d -o postgres initial
setpriv --reuid postgres --regid postgres --clear-groups "$pg/initdb" -NkA trust --no-locale initial >/dev/null ||
	bail "initdb failed"
# /run/postgresql may be missing, or in use by the system's server.
echo "unix_socket_directories = ''" >>initial/postgresql.conf
echo 'host all all all trust' >>initial/pg_hba.conf
holds "PostgreSQL starts" on 1 vnode run db data "$XOS_TMP/db" from ./initial user postgres \
	port 5432 listen $PGPORT nosync replicas 3 -- "$pg/postgres" -D "$XOS_TMP/db"
wait_until 60 sql 1 -c "CREATE TABLE IF NOT EXISTS t (id uuid PRIMARY KEY, pad text DEFAULT repeat('x', 1000))" ||
	bail "no database: $(tail "$g"/*/vnoded.log)"
clients=()
for i in 1 2 3; do
	touch acknowledged.$i
	spawn client $i
	clients+=($!)
done
progress

kinds=(kill pause cut blackout drain)
for ((n = 0; n < ${XOS_FAILOVERS:-5}; n++)); do
	holds "it serves after fault $n: ${kinds[n % 5]}" fault "${kinds[n % 5]}" "$(primary 1)"
done
sort acknowledged.* >before-backup
holds "it is backed up under load" on 2 vnode backup db backup

machine_join 4
start_machine 4
wait_until 180 machines_serve 4 4
lost=$(primary 1)
agent_stop "$lost" vnoded KILL
agent_stop "$lost" xosd KILL
wait_until 120 on 4 node remove "m$lost"
holds "the replica of a lost machine is rebuilt on a new one" \
	wait_until 180 program_is 4 db ".lagging == [] and (.current | index(\"$(address 4):7430\"))"
holds "which takes over" on 4 vnode move db to "$(address 4)"
progress
touch stop
wait "${clients[@]}"

sort acknowledged.* >all
is "$(missing all 4)" 0 "none of $(acknowledged) acknowledged rows is lost"
run_ok "pg_amcheck is clean" "$pg/pg_amcheck" -h "$(address 4)" --install-missing --heapallindexed postgres
run_ok "e2fsck is clean" on 4 vnode export db exported
on 4 vnode delete db
holds "the backup is restored" on 4 vnode restore db backup check "$pg/pg_isready -h 127.0.0.1"
is "$(missing before-backup 4)" 0 "with every row that was acknowledged before it"
for i in 1 2 3 4; do
	[ $i = "$lost" ] || holds "vnoded $i stops cleanly" agent_stop $i vnoded
done
holds "no mount or loop device is left" wait_until 60 volumes_released
done_testing
