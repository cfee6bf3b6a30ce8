#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Data directories and key backups that a release wrote open whole. All agents
# stop before any is upgraded, so no old replica can hide what a new one lost.

. "$(dirname "$0")/lib/dataset.sh"

declare -A backup_format=([0.1.0]=1 [0.2.0]=2 [0.3.0]=3 [0.4.0]=4)

in_database() { # name
	grep -raq "marker-of-$1" "$g"/0/data/store.db*
}
only_in_log() { # name
	! in_database "$1" && cat "$g"/0/data/store.log/*.log | grep -aq "marker-of-$1"
}

# The agent applies its log to the database after 8 MiB of changes.
apply_log() {
	seq -f "SET filler:%g $(printf '%060000d' 0)" 160 | redis_all 0 &&
		eventually in_database early
}

all_have_format() { # number
	for i in 0 1 2; do [ "$(db_format $i)" = "$1" ] || return 1; done
}

# Does the data set have the Redis value formats from 2 on, and both heads of large values?
has_value_formats() {
	local head

	[[ $(ctl old 0 key get early:packed) == '\xf5xR\x02'* ]] &&
		[[ $(ctl old 0 key get early:gaps) == '\xf5xR\x03'* ]] || return 1
	if release_since 0.3.0; then
		[[ $(ctl old 0 key get early:fields) == '\xf5xR\x04\x02'* ]] &&
			[[ $(ctl old 0 key get early:members) == '\xf5xR\x04\x04'* ]] || return 1
	fi
	for head in 01 02; do
		LC_ALL=C grep -raqP '\xf9\x3c\x8e\x07\xd1\x5a\xb4\x62.{7}\x'$head "$g/0/data" || return 1
	done
}

# The database, the log and the identity of a new node. The database's header may still be in its WAL.
has_first_formats() {
	local log=("$g"/0/data/store.log/*.log)

	cp "$g"/0/data/store.db{,-wal} . && sqlite3 store.db 'pragma user_version' | grep -x 3 &&
		cmp -n 8 "${log[0]}" <(printf 'XOSL\0\0\0\2') && grep -x 'format 1' "$g/0/data/identity"
}

# In layout 2 the key of a batch of messages is that of its topic, followed by the mark of a subkey.
has_topic_layout_2() { LC_ALL=C grep -raqP '\x00xos\x00topic/tearly\x00xos\x00#\x9c\xf8' "$g/0/data"; }

short_keys() { seq -f 'short:%0100g' 12000; }
convert_to_rocksdb() {
	grid_stop TERM 0 1 2 || return 1
	for i in 0 1 2; do printf '%s\n' '[limits]' 'sqlite-mib = 1' >>"$g/$i/xosd.conf"; done
	grid_start old 0 1 2 || return 1
	short_keys | sed 's/$/ v/' | xargs -n 200 echo MSET | redis_all 0 && eventually all_have_format 6
}

# Replace some of the long values that the release has stored.
convert_database() { # resulting format
	seq -f "SET filler:%g $(printf '%060000d' 1)" 5 | redis_all 0 && eventually all_have_format "$1"
}

node_ids() { # version
	for i in 0 1 2; do ctl "$1" $i -j status | jq -ren 'input.id' || return 1; done
}

upgrade_stopped_grid() { # kind, signal, format of the database in the end
	local kind=$1 format=$3

	must "$kind: a grid of the release starts" grid_up old "$kind"
	run_ok "$kind: with database format 3, log format 2 and identity format 1" eventually has_first_formats
	must "$kind: it stores a data set" write_set old 0 early
	! release_since 0.2.0 || run_ok "$kind: with every value format" eventually has_value_formats
	! release_since 0.4.0 || run_ok "$kind: and topic layout 2" eventually has_topic_layout_2
	must "$kind: which reaches the database" apply_log
	! release_since 0.2.0 || must "$kind: of format 5" eventually all_have_format 5
	[ "$format" != 6 ] || must "$kind: and then RocksDB" convert_to_rocksdb
	must "$kind: it stores a second set" write_set old 1 late
	must "$kind: the release reads the first" record_set old 2 early
	must "$kind: and the second" record_set old 2 late
	node_ids old >ids.expected || bail "the release shows no identities"
	must "$kind: it writes a backup" eventually ctl old 0 backup "$kind.backup"
	matches "$(ctl new 0 backup verify "$kind.backup")" "^format ${backup_format[$XOS_RELEASE]}," "$kind: of its format"
	must "$kind: and a last key" eventually ctl old 0 key put last value
	must "$kind: all agents stop on SIG$2" grid_stop "$2" 0 1 2
	if [ "$2" = KILL ]; then
		# Later releases apply the log when they are idle; only the last key is still in it.
		release_since 0.2.0 ||
			run_ok "$kind: the second set is in the log but not in the database" only_in_log late
		cp -a "$g/0/data" left-0
		cp -a "$g/1/data" left-1
	fi

	must "$kind: new agents start on the data" grid_start new 0 1 2
	node_ids new >ids.actual
	same_file ids.expected ids.actual "$kind: the nodes keep their identities"
	check_set new 0 early "$kind: the first set is whole"
	check_set new 1 late "$kind: the second set is whole"
	is "$(reply ctl new 2 key get last)" value "$kind: so is the last key"
	is "$(bounded "${build[new]}/bin/xosctl" -r "$g/2/run" topic subscribe late as reader count 1)" \
		two "$kind: a subscriber continues at its cursor"
	is "$(printf '%s\n' 'RPUSH late:list x' 'HSET late:hash a 2 c 3' 'HLEN late:hash' 'INCR late:number' |
		redis 2 | xargs)" "62 1 63 -41" "$kind: old values can be changed"
	run_ok "$kind: with new long values the format is $format" convert_database "$format"
	must "$kind: the new agents stop" grid_stop KILL 0 1 2
	must "$kind: and start again" grid_start new 0 1 2
	check_set new 2 early "$kind: the first set is still whole"
	is "$(seq -f 'GETRANGE filler:%g 59999 -1' 160 | redis_all 0 | uniq -c | xargs)" "5 1 155 0" \
		"$kind: so are the long values of both formats"
	[ "$format" != 6 ] || is "$(short_keys | xargs -n 100 echo MGET | redis_all 1 | grep -cx v)" 12000 \
		"$kind: and the short ones"
	grid old down
}

restore_in_new_grid() { # file, description
	must "a new grid starts" grid new up 1 --replicas 1
	run_ok "it restores $2" ctl new 0 restore "$1"
	for name in early late; do
		report_keys new 0 $name >keys.actual 2>&1
		sed '/^committed/,$d' $name.expected >keys.expected
		same_file keys.expected keys.actual "the keys of the $name set are whole"
	done
	grid old down
}

! full || upgrade_stopped_grid secure TERM 5
if release_is_last || { full && release_since 0.2.0; }; then
	upgrade_stopped_grid group-key KILL 6
else
	upgrade_stopped_grid group-key KILL 5
fi
restore_in_new_grid group-key.backup "a backup of the release"
run_ok "the new xosctl salvages data directories of the release" \
	"${build[new]}/bin/xosctl" salvage salvaged left-0 left-1
restore_in_new_grid salvaged "what was salvaged"
done_testing
