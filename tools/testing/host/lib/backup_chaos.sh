# SPDX-License-Identifier: GPL-2.0-or-later
# Backups and restores during grid_chaos.sh, whose $d, $nodes and ctl() they use. Either may fail
# during a fault. A backup that succeeds must be complete, and a collection is never half restored.
# shellcheck shell=bash disable=SC2154

backup_redis() { timeout 20 redis-cli -h "10.77.0.$1" -a chaos --no-auth-warning "${@:2}"; }

# Two backups of a list that needs several transactions to restore: 1..150 and 1..200.
backup_chaos_setup() {
	seq 150 | xargs -n 50 echo rpush backup:list | backup_redis 1 &&
		ctl 2 backup "$d/backup.150" prefix backup: &&
		seq 151 200 | xargs echo rpush backup:list | backup_redis 1 &&
		ctl 3 backup "$d/backup.200" prefix backup: &&
		ctl 4 backup "$d/backup.all"
}

# Until $d/stop exists, print one line per operation; those of violations begin with "wrong".
backup_chaos_loop() {
	local n=0 list
	while [ ! -e "$d/stop" ] && [ $((++n)) -lt 10000 ]; do
		ctl $((n % nodes + 1)) restore "$d/backup.$((n % 2 ? 150 : 200))" replace
		list=$(backup_redis $(((n + 1) % nodes + 1)) lrange backup:list 0 -1)
		case $list in
		"$(seq 150)" | "$(seq 200)") ;;
		1* | ERR*damaged*) echo "wrong list: ${list:0:200}" ;;
		esac
		if ctl $(((n + 2) % nodes + 1)) backup "$d/backup.all"; then
			ctl 1 backup verify "$d/backup.all" || echo "wrong backup"
		fi
		sleep 0.5
	done 2>&1
}

# The last backup that succeeded restores a whole list.
backup_chaos_check() {
	local list
	# A fault can end a snapshot. Such a backup fails, and leaves the previous file.
	! grep -E '^wrong|is incomplete: ' "$d/backup.log" | grep -v 'is incomplete: it is not consistent[^;]*$' || return 1
	backup_redis 1 del backup:list
	ctl 2 restore "$d/backup.all" prefix backup: || return 1
	list=$(backup_redis 3 lrange backup:list 0 -1)
	[ "$list" = "$(seq 150)" ] || [ "$list" = "$(seq 200)" ]
}
