#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: last
#
# Five machines of the last release, with clients of every service, are upgraded one at a time.
# Then random faults and administrator commands follow. m1 is never restarted, so that leaks show.
#
#   XOS_MINUTES=N       duration after the upgrade, 30 by default
#   XOS_SEED=N          chooses the same events again
#   XOS_EVENTS='A B'    only these events of events.sh
#
# The agents' logs and the samples of resource use stay in build/test-logs/endurance.

here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source-path=SCRIPTDIR
. "$here/../compat/lib/release.sh"
. "$here/../selftests/xos/vip_lib.sh"
. "$here/machines.sh"
. "$here/events.sh"

export PYTHONPATH=$here/../host/lib
minutes=${XOS_MINUTES:-30}
seed=${XOS_SEED:-$RANDOM}
diag "seed $seed"

keep_logs() {
	local out=$XOS_TOP/build/test-logs/endurance
	rm -rf "$out" && mkdir -p "$out" && cp --parents ./*.log m*/*.log "$out"
}

# Low limits on what is retained, so that the light load reaches them within minutes.
services_create() {
	local first='machine in (m1, m2, m3)'
	certificate_make site "IP:$vip"
	admin m1 config set topics.messages 300 grid.idempotency-minutes 2 vnoded.vnode.idempotency-minutes 2 &&
		admin m1 user add load all out load &&
		admin m1 dir namespace add ring backend ring index n &&
		admin m1 dir namespace add kad backend kad index n ttl 1h &&
		admin m1 topic fetch jobs workers &&
		admin m1 vip add "$vip" port 443 server localhost:8080 certificate site.pem key site.key \
			where 'cores >= 1' drain-deadline 2 nowait &&
		admin m1 vnode deploy db "${build[old]}/lib/vn-sqlite.so" where "$first" &&
		admin m1 vnode call db sql 'CREATE TABLE t(slot INTEGER PRIMARY KEY, value TEXT)' &&
		admin m1 vnode run app data "$XOS_TMP/srv/app" size 32M port 7000 listen 7000 where "$first" -- \
			/usr/bin/redis-server --port 7000 --requirepass "$(<password)" --save '' \
			--appendonly yes --appendfsync always --auto-aof-rewrite-min-size 256kb &&
		admin m1 vnode place db where 'cores >= 1' &&
		admin m1 vnode place app where 'cores >= 1'
}

# The file "progress" has a line for each client: its name, its completed steps and its last error.
_advanced() { # pattern of exempt clients
	awk -v exempt="^($1)\$" 'NR == FNR { before[$1] = $2; next }
		$1 !~ exempt && $2 < before[$1] + 3 { print "no progress: " $0; stuck = 1 }
		END { exit stuck || NR == FNR }' progress.before progress
}
clients_advance() { cp progress progress.before && eventually _advanced "${1:-}"; }

# These two clients wait for one machine: that of the claim, and the provider of the records.
others_serve() { clients_advance 'claims|kad'; }

# The run continues after a failed phase if the grid recovers.
phase() { # description, command
	local status=0
	diag "$(date +%T) $1"
	"${@:2}" >phase.out 2>&1 || status=$?
	{ echo "== $1" && cat phase.out; } >>phases.log
	if ((status)); then not_ok "$1" "$(tail -n 20 phase.out)"; else ok "$1"; fi
	must "all agents run, the grid is whole, and every client makes progress" recovered
}
recovered() { agents_run && eventually grid_whole && clients_advance; }

upgrade() { # machine
	local agent status=0
	admin "$1" node drain "$1" wait 300 || status=1
	machine_install new "$1"
	machine_stop "$1" TERM || status=1
	for agent in xosd vnoded; do
		ns "$1" "$1/build/bin/$agent" --config "$PWD/$1/$agent.conf" --check-config || status=1
	done
	others_serve || status=1
	machine_start "$1"
	eventually admin "$1" node undrain "$1" && return $status
}
level_risen() { on m1 -j status | jq_true '."feature-level" == (."feature-level-supported" | numbers)'; }
upgrade_finish() {
	eventually level_risen && admin m1 vnode upgrade db "${build[new]}/lib/vn-sqlite.so"
}

at_exit keep_logs
must "five machines of the release form a grid" grid_create
must "it has every service" services_create
spawn ip netns exec "$(ns_name cl)" python3 -Bu "$here/clients.py" "$vip" "$seed" &>clients.log
clients=$!
phase "the clients start" eventually test -s progress
phase "a backup before the upgrade" backups admin m1
for m in "${machines[@]}"; do phase "$m is upgraded" upgrade "$m"; done
phase "the feature level rises, and the service is upgraded" upgrade_finish
phase "the service's buffers are filled" python3 -B "$here/growth.py" fill m1

spawn python3 -B "$here/growth.py" sample m1 "xosd=${pid[m1.xosd]}" "vnoded=${pid[m1.vnoded]}" \
	"handoffd=${pid[m1.handoffd]}" "frontd=${pid[m1.sites]}" "runner=${pid[m1.runner]}" >usage.log
sampler=$!
end=$((SECONDS + minutes * 60))
while ((SECONDS < end)); do
	next_event
	sleep 5
done
holds "resource use was sampled to the end" kill -0 $sampler
stop $sampler

touch stop
holds "the clients finish" wait $clients
relay cat clients.log
if ((minutes >= 30)); then
	relay python3 -B "$here/growth.py" judge usage.log
else
	skip "resource use levels off" "needs 30 minutes"
fi
for m in "${machines[@]}"; do holds "the agents of $m stop cleanly" machine_stop "$m" TERM; done
done_testing
