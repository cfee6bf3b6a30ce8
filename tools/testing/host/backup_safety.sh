#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Mistakes at the command line, encryption, uploads, retention, and what a restore changes.
# shellcheck disable=SC2016 # the upload command expands $1

. "$(dirname "$0")/lib/machines.sh"

x() { on 1 "$@"; }
terminal() { XOS_NO_QUESTIONS='' SHELL=/bin/sh XOS_RUN_DIR=$g/1/run script -qec "$2" /dev/null <<<"$1"; }
answer() { terminal "$1" "xosctl ${*:2}"; }
sql() { x vnode call db sql "$1"; }
reports() { on "${2:-1}" -j status | jq -r '.problems[]? | select(.name == "backup") | .text' | grep -E "$1"; }
schedule() { x backup schedule "$@" >out 2>&1; }
aged_set() { # days ago, time of day, interval and keep
	local name
	name=sets/m1/$(date -ud "$1 days ago" +%Y%m%d)T$2Z
	mkdir -p "$name" && echo "$3" >"$name/.retention" && echo "$name"
}

grid_built
cd "$XOS_TMP" || bail "no directory"
export TMPDIR=$XOS_TMP
for name in key other; do age-keygen -o $name 2>out || bail "age is not installed"; done
public=$(age-keygen -y key)
machine_init 1 replicas 1
wait_until 90 x topic publish t1 m || bail "no grid"
matches "$(x backup topics 2>&1)" 'also has 1 topics' "a backup without keys does not look empty"
wait_until 90 x key put k saved
x config set selections.reports 'cores > 0' topics.messages 777 dns.port 0 >out
agent_start 1 vnoded
wait_until 90 x vnode deploy db vn-sqlite.so || bail "no virtual node"
sql 'CREATE TABLE t(n); INSERT INTO t VALUES (1)' >out

# --- words and files --------------------------------------------------------------------------
matches "$(x backup list)" 'no backups are scheduled' "'backup list' lists"
for word in lsit verfy schedule now; do
	run_fail_with 'looks like a command' "'$word' is no file" x backup $word
done
matches "$(x backup last 2>&1)" 'items.*Warning: without "encrypt' "'last' is one, with a warning about clear text"
: >target
ln -s target link
ln -s unmounted/keys dangling
x backup link >out 2>&1
run_ok "a backup follows a link" test -L link -a -s target
x vo token node out link
run_ok "so does a token" grep -q BEGIN target
run_fail_with 'cannot follow' "a link to nowhere is refused" x backup dangling
run_fail_with 'minutes or months' "so is an ambiguous unit" x backup schedule every 1M
run_fail_with 'give only one' "a backup drops no prefix" x backup part prefix a prefix k
matches "$(x key range limit 2 limit 1 2>&1)" "given twice.*'2' is ignored" "a script is warned of a repeated option"
run_fail_with cancelled "and a terminal is asked" answer n key range limit 2 limit 1
run_ok "but not about a value that equals a keyword" answer n key range from to to z
run_fail_with '"vnode delete db" deletes.*cancelled' "a destructive command asks, with its full name" answer '' vnode d db
for name in t1 t2 t3; do x topic publish $name m >out; done
run_ok "'y' confirms" answer y topic delete t1
run_ok "and so does -y" answer n topic delete t2 -y
echo 'xosctl topic delete t3; exit $?' >cleanup.sh
run_fail_with cancelled "a shell with job control is asked" terminal n 'sh -m cleanup.sh'
run_ok "a script that was started from a terminal is not" terminal n 'sh cleanup.sh'

# --- restore ----------------------------------------------------------------------------------
x user add contractor write '' >out
x config set topics.messages 77 >out
x backup old encrypt "$public" >out
x vnode backup db db.age encrypt "$public"
run_fail "an encrypted backup shows no data" grep -qaE 'contractor|CREATE TABLE' old db.age
run_fail_with 'identity FILE' "it needs a key" x restore old replace
run_fail_with 'no identity matched' "the right one" x backup verify old identity other
run_ok "age alone decrypts it" x backup verify <(age -d -i key old)
run_fail_with 'public key' "a private key is no recipient" x backup new encrypt "$(tail -n 1 key)"

x user set contractor read public: >out
x config set topics.messages 88 >out
x key put k changed
x key put newer 1
sql 'INSERT INTO t VALUES (2)' >out
x vnode place db replicas 1 where 'has machine' nowait
run_ok "the restore of a virtual node has a dry run" x vnode restore db db.age identity key replace dry-run
is "$(sql 'SELECT sum(n) FROM t')" 3 "which changes nothing"
holds "a virtual node is restored in place" x vnode restore db db.age identity key replace
is "$(sql 'SELECT sum(n) FROM t')" 1 "with the data of the backup"
matches "$(x vnode show db)" 'has machine' "and its present placement"

changes='remove permission contractor read public:
add permission contractor write
change setting topics.messages, value: 88 -> 77
change key k
remove key newer'
is "$(x restore old replace dry-run identity <(cat key) | sed '$d')" "$changes" \
	"a dry run names each change, and none is to the virtual node"
is "$(x -j restore old replace dry-run identity key | jq .differing)" 2 "it counts the keys that differ"
run_fail_with 'vnode restore NAME db.age' "the file of a virtual node leads to its command" x restore db.age identity key
run_fail_with cancelled "a terminal is asked" answer n restore old replace identity key
is "$(x key get k) $(x acl show contractor)" "changed contractor read public:" "neither changes anything"
is "$(x restore old replace identity key 2>&1 | sed -nE 's/^xosctl: ((add|change|remove) )/\1/p')" "$changes" \
	"the restore names the same changes"
is "$(x -j restore old replace dry-run identity key | jq -c .changes)" '[]' "and has made them"
matches "$(x -j history | jq -c '.[] | select(.command == "restore")')" contractor "the history has its permissions"
x key put k changed
answer y restore old replace identity key >out
is "$(grep -c 'db exists and stays' out)" 1 "its notices are not repeated after the question"
is "$(x key get k)" saved "it also makes them after 'y'"

# --- retention and uploads --------------------------------------------------------------------
expired=$(aged_set 9 000000 '86400 5')
daily=$(aged_set 2 000000 '86400 5')
extra=$(aged_set 2 120000 '86400 5')
schedule every 366d keep 1 dir "$PWD/sets"
first=$(x -j backup run due | jq -r .path)
run_ok "a new schedule deletes only what the old one would" test ! -e "$expired" -a -d "$daily" -a ! -e "$extra"
sleep 1
schedule every 366d keep 1 dir "$PWD/sets"
schedule copies 1
prints_nothing "a repeated or changed schedule makes no backup due" x backup run due
schedule encrypt "$public" upload '! (: </dev/tty) && cp -r "$1" -t '"$PWD/remote"
run_fail_with 'not copied off the grid' "a new key does, and its upload fails" x backup run due
run_ok "that backup displaces none" test -d "$first"
matches "$(x restore "$first" replace dry-run 2>out)" "encrypt: $public -> .not set" \
	"a restore names the options of the schedule that it would end"
run_ok "a virtual node is found in the directory of a backup" x vnode restore db "$first" replace dry-run
is "$(x -j backup verify "$first" | jq -c 'map(.vnode)')" '[null,"db"]' "which is verified as a whole"
rm "$first/vnode-db"
run_fail_with 'no file "vnode-db"' "so a missing file is noticed" x backup verify "$first"
run_ok "the grid reports the failure" wait_until 60 reports 'upload command did not succeed'
matches "$(x backup schedule show)" 'upload command: cp: .*remote' "and the schedule has its output"
mkdir remote
sleep 1
schedule keep 3
answer '' backup run now >out
is "$(find remote -name keys.age -o -name vnode-db.age | wc -l)" 4 "the next run also uploads the missed backup, without a terminal"

# Another home directory stands for a machine without the authority.
HOME=$PWD xosctl -r "$g/1/run" backup schedule encrypt "$(age-keygen -y other)" >out 2>&1
x vo issue client later >out 2>&1
schedule keep 4
run_ok "the authority is not encrypted to a key that was set elsewhere" grep -q 'still needs the previous key' out
run_ok "until its owner agrees" schedule authority
run_fail "which ends the warning" grep Warning out
matches "$(x apply - <<<"backup: {dir: $PWD/sets}" 2>&1)" 'in clear text' "a grid file without a key gets the warning"
echo "backup: {dir: $PWD/sets, encrypt: $public}" >grid.yaml
HOME=$PWD xosctl -r "$g/1/run" apply grid.yaml >out 2>&1
matches "$(x apply grid.yaml 2>&1)" 'needs the previous key.*No changes' "an unchanged file repeats the one about the authority"
schedule keep 4
echo 'services: {broken: {service: /bin/true}}' >>grid.yaml
run_fail_with 'other changes are in force' "a service fails after the schedule is stored" x apply grid.yaml
is "$(x -j backup schedule show 2>&1 | jq -r .encrypt 2>&1)" "$public" "a key in the grid file needs no further step"

# The list of namespaces is too full for '@0' to replace the name.
x user add q read a call db >out
seq -f "dir namespace add n%g backend kad readers q writers $(printf "w%049d," 1 2 3 4)$(printf w%033d 5)" 10 69 | x -b -
x user add revoked read a >out
x backup whole >out 2>&1
x user set revoked write a >out
x vo revoke revoked >out
x user del q >out 2>&1
matches "$? $(<out)" '^2 .*credentials of q are revoked, but its permissions may remain' "'user del' revokes even if it fails"
is "$(x acl show q | xargs)" 'q read a q call db$' "and does nothing else"
x restore whole replace >out 2>&1
is "$(x acl show revoked)" "revoked read a" "a user that was only revoked gets the rules of the backup"
x apply - <<<'users: {q: {read: b}}' >out 2>&1
is "$? $(x acl show q | grep -c 'read b') $(x user show | grep -c '^q ')" "2 0 0" "apply creates no user that would inherit namespaces"
x dir namespace delete n10
run_ok "it can be repeated" x user del q
seq -f 'dir namespace delete n%g' 11 69 | x -b -

x apply - <<<'users: {audit: {read: a}}' >out
x user renew audit out audit >renewed
x dir namespace add jobs backend ring index n
x dir namespace add books backend kad readers audit writers auditor,audit,@7
x user add reused write old: call old >out
x dir namespace add former backend kad readers reused,@7
x dir namespace add present backend kad readers @7
x backup rekeyed >out 2>&1
x user del reused >out
x user add reused read new: >out
x dir namespace set present readers @7,reused
x user del audit >out
wait_until 30 x dir provide jobs j1 n=1 >out
x topic fetch t4 g2
x dir namespace set jobs quota 5
closed='readers @0 writers auditor,@7'
matches "$(x dir namespace)" "$closed" "a deleted user leaves the namespaces, which stay restricted"
x user add late call db >out
id=$(x -j user add half read a | jq -r .id)
x dir namespace add notes backend kad readers half,@7
x vo revoke "$id" >out
x user add half read b >out
matches "$(x dir namespace)" 'notes .*readers @7' "a new user inherits nothing from a revoked one"
x dir namespace set notes readers half,@7
x vo revoke half >out
matches "$(x apply - <<<'users: {half: {read: c}}') $(x dir namespace)" 'user half .removes the name.*notes [^@]*readers @7' \
	"nor does one from a grid file, whose plan says so"
schedule encrypt "$(age-keygen -y other)"
x restore rekeyed replace >out 2>&1
matches "$(<out)" 'user audit stays deleted' "a restore says that it brings no deleted user back"
run_fail "nor its revoked password" grep 'add credential' out
matches "$(<out)" 'remove record j1 of namespace jobs.*remove group g2 of topic t4' "it names records and consumer groups"
run_fail "and not their keys" grep -F '\x' out
is "$(grep -oE '(add|change|remove) namespace (jobs|notes) ' out | xargs)" "remove namespace notes change namespace jobs" \
	"it distinguishes a redefined namespace from a removed one"
is "$(x acl show | grep -cE '^audit +read')" 0 "nor its permissions"
matches "$(x dir namespace)" "$closed" "also in namespaces"
is "$(x user show late | grep -c call) $(grep -c 'change user late' out)" "0 1" "a later user loses 'call'"
is "$(x history last 1 | grep -cE 'user audit|permissions late')" 0 "and records only what it changes"
is "$(x user show reused | grep -c old) $(x acl show reused | xargs) $(grep -c 'user reused keeps' out)" "0 reused read new: 1" \
	"a new user with the name of a deleted one keeps its own permissions"
is "$(x dir namespace | grep reused | cut -d' ' -f1)" present "and its own namespaces"
matches "$(<out)" 'needs the previous key' "it warns if the restored schedule's key does not open the authority"
latest=$(HOME=$PWD xosctl -r "$g/1/run" -j backup run now 2>out | jq -r .path)
run_fail_with 'authority needs another key' "so does the verification" x backup verify "$latest" identity key
run_ok "which passes with both keys" x backup verify "$latest" identity <(cat key other)

# --- init from; backup_rebuild.sh has several machines, clients and programs ------------------
machine_files 5
matches "$(on 5 init from "$latest" identity key partial machine 'm 5' config "$g/5/xosd.conf" 2>&1 | sed '/^Error/q')" \
	'authority; continuing without it.*Error: .*not a valid machine name' "with 'partial', a missing key is no error"
mv "$g/1/.xos/vo/passphrase" .
matches "$(x backup schedule authority 2>&1)" 'not contain the passphrase' "a passphrase that is not stored gets a warning"
x backup locked encrypt "$public" >out 2>&1
machine_files 4
run_fail_with "old grid's certificate authority needs" "and 'init from' says which one it needs" \
	on 4 init from locked identity key partial listen "$(address 4)" passphrase-fd 3 config "$g/4/xosd.conf" 3<<<wrong
run_fail_with 'nothing to resume' "'init resume' then has no grid" on 4 init resume config "$g/4/xosd.conf"
agent_stop 1 vnoded
agent_stop 1
sets=(remote/*)
machine_files 3
run_fail_with 'not a valid machine name' "'init from' can fail after it has decrypted the backup" \
	on 3 init from "${sets[1]}" identity key machine 'm 3' config "$g/3/xosd.conf"
run_fail "and then leaves no copy" test -e "$g/3/data/pending-restore"
machine_init 2 from "${sets[1]}" identity key
# A directory in place of the file delays the restore of the virtual node.
pending=$g/2/data/pending-restore/vnode-db
cp "$pending" vnode-db
ln -sf "$PWD" "$pending"
agent_start 2 vnoded
wait_until 90 on 2 vnode deploy db vn-sqlite.so
on 2 backup schedule dir "$PWD/sets" >out 2>&1
mv -T vnode-db "$pending"
run_ok "an empty virtual node does not count as restored" wait_until 120 reports 'vnode-db yet: another command' 2
run_fail_with 'not finished restoring' "apply does not run before the restore has ended" on 2 apply - <<<'{}'
is "$(on 2 -j history | jq -c '[.[].changes | map(.name | select(test("reports|messages|dns.port"))) | select(length > 0)]')" \
	'[["selections.reports","topics.messages"],["dns.port"]]' "only the settings of listeners wait for the keys"
on 2 vnode delete db
run_ok "a grid of one machine is rebuilt" timeout 300 xosctl init resume config "$g/2/xosd.conf"
is "$(on 2 key get k) $(on 2 vnode call db sql 'SELECT n FROM t')" "saved 1" "with its data"
is "$(on 2 -j history | jq -r '.[] | "export version \(.version)"' | on 2 -b - | grep -oE 'inherit|contractor' | sort -u)" \
	contractor "with no version in which a user lacks its rules"
run_ok "and its authority" cmp "$g"/[12]/.xos/vo/authority.key
mkdir "$g/3/data/pending-restore"
machine_join 3
run_fail "'join' discards the copy of an interrupted attempt" test -e "$g/3/data/pending-restore"

done_testing
