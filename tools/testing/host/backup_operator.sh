#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# An operator can back up everything and restore keys, but not permissions, topics or the records
# of the directory, whose keys it cannot write directly either.

. "$(dirname "$0")/lib/grid.sh"

[ "$(id -u)" = 0 ] || skip_all "switching users needs root"
plan 22

grid_built
d=$XOS_TMP
mkdir -p "$g/0/run" "$d/files"
cp "$XOS_BIN/xosctl" "$d/xosctl"
chmod 755 "$d" "$g" "$g/0" "$g/0/run" "$d/xosctl"
chown 4242 "$d/files"
operator() { setpriv --reuid 4242 --regid users --clear-groups "$d/xosctl" -r "$g/0/run" "$@"; }
cat >"$d/xosd.conf" <<-CONF
	[grid]
	insecure = yes
	group-key = $d/group.key
	create = yes
	replicas = 1
	[node]
	machine = m1
	listen = 127.53.201.1
	data-dir = $d/data
	run-dir = $g/0/run
	user =
	group = users
	[redis]
	listen = 127.53.201.1
	port = 8400
CONF
(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$d/group.key")
spawn setpriv --groups users "$XOS_BIN/xosd" --config "$d/xosd.conf" 2>"$d/log"
run_ok "a node serves" wait_until 60 ctl 0 key put k saved

operator backup "$d/files/keys" >"$d/out"
ctl 0 topic publish news one >"$d/out"
run_ok "an operator makes a full backup" operator backup "$d/files/all"
run_fail_with 'only root' "it cannot set an upload command" operator backup schedule upload true
ctl 0 key put k changed
run_fail_with "run the restore as root" "but cannot restore its topics" \
	operator restore "$d/files/all" replace
is "$(ctl 0 key get k)" changed "which fails before the first write"
run_ok "'keys-only' works" operator restore "$d/files/all" replace keys-only
run_ok "so does a backup that has only keys" operator restore "$d/files/keys" replace
is "$(ctl 0 key get k) $(ctl 0 -j topic show news | jq .messages)" "saved 1" "the topic is untouched"

ctl 0 dir namespace add jobs backend ring writers bob
ctl 0 dir provide jobs saved n=1 permanent >"$d/out"
operator backup "$d/files/records" >"$d/out"
ctl 0 dir withdraw jobs saved
ctl 0 dir provide jobs later n=2 permanent >"$d/out"
key='\xffd\x04jobsh'
run_fail_with "belong to the directory" "an operator cannot write a key of the directory" \
	operator key put "$key" x
run_fail_with "belong to the directory" "nor delete it" operator key del "$key"
run_fail_with "belong to the directory" "nor in a transaction" operator txn run - <<<"delete $key"
records() { ctl 0 -j dir query jobs | jq -r '.records[].key'; }
run_ok "its restore succeeds" operator restore "$d/files/records" replace keys-only
is "$(records)" later "and leaves the records as they are"
ctl 0 restore "$d/files/records" replace keys-only >"$d/out"
is "$(records)" saved "root restores them"

redis() { redis-cli -h 127.53.201.1 -p 8400 "$@"; }
redis hset prices pear 100 >"$d/out"
header=$(operator key get prices stored raw | od -An -v -tx1 | tr -d '\n' | sed 's/ /\\x/g')
run_fail_with "root" "an operator cannot copy the header of a hash" operator key put alias "$header" stored
operator txn run - <<<"write alias $header" >"$d/out"
is "$(redis type alias)" string "in a transaction it is a string"
operator backup "$d/files/hash" >"$d/out"
redis mset k changed prices gone >"$d/out"
run_ok "but can restore it" operator restore "$d/files/hash" replace keys-only
is "$(redis hget prices pear)" 100 "with its elements"

# As "init from" leaves it. xosd notices it with the next change of the desired state.
mkdir "$d/data/pending-restore" && touch "$d/data/pending-restore/state"
ctl 0 config set vnode.replace-after 61 >"$d/out"
restore_pending() { ! ctl 0 backup "$d/probe" strict &>"$d/out" && grep -q 'not finished restoring' "$d/out"; }
wait_until 60 restore_pending
run_fail_with 'is not replaced' "its backup replaces no file while a restore is pending" operator backup "$d/files/all"
rm -r "$d/data/pending-restore"
ctl 0 -y init abandon 2>"$d/out"
run_fail_with 'only root can save the users, settings' "its backup lacks the settings, and says so" operator backup "$d/files/new"
run_ok "but has the keys" operator backup verify "$d/files/new"
run_ok "it replaces a file when the restore has been abandoned" operator backup "$d/files/all" partial
