#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# A command that changes users, their rules and their namespaces does all of that or nothing,
# wherever it is killed, and whatever runs beside it.

. "$(dirname "$0")/lib/machines.sh"

x() { on 1 "$@"; }
access() { printf '%s\n' export 'dir namespace' 'acl show' | x -b -; }

no_operation() { x -j operation | jq -e 'all(.ended)' >/dev/null; }

# Kill the command before its first request, then before its second, and so on, until it has an effect.
is_atomic() { # description, arguments
	local before first n

	before=$(access)
	for ((n = 1; n < 100; n++)); do
		HOME=$g/1 XOS_RUN_DIR=$g/1/run ASAN_OPTIONS=detect_leaks=0 strace -o trace -e trace=sendto \
			-e inject=sendto:signal=KILL:when=$n xosctl -y "${@:2}" >out 2>&1 && break
		wait_until 60 no_operation
		first=$(access)
		[ "$first" = "$before" ] || break
	done 2>/dev/null
	x -y "${@:2}" >out 2>&1
	[ "$first" != "$before" ] || first="no run was killed after its first effect"
	is "$first" "$(access)" "$1"
}

grid_built
machine_init 1 replicas 1
wait_until 90 x key put k 1 || bail "the grid does not serve"
cd "$XOS_TMP" || bail "no directory"
x user add old read o call db account 4001 >out
x user add gone read g >out
x user add stays read s account 4002 >out
x dir namespace add jobs readers old,gone,stays writers gone

is_atomic "'user add' stores the rules with the user" user add new write n call db
is_atomic "'user set' changes the rules with 'call'" user set new read n call web
x acl add cert call db
is_atomic "so does the rule none" acl add cert none
is_atomic "'user del' revokes, and removes the rules and the name in namespaces" user del old
is "$(x acl show old) $(x dir namespace | grep -c old)" " 0" "nothing of that user is left"

echo '{settings: {topics.messages: 77}, users: {stays: {write: s}, added: {read: a}}}' >grid.yaml
is_atomic "'apply' adds, changes, unmaps and prunes users together" apply grid.yaml prune
digest=$(printf gone | sha256sum)
matches "$(x history)" "revocation [89a-f]${digest:1:23}" "and revokes the certificates of the pruned name"
run_ok "the grid then agrees with the file" x diff grid.yaml prune
matches "$(x dir namespace)" 'jobs.*readers stays writers @0' "and the pruned user has left the namespace"

x user set stays read other
x config set topics.messages 78 >out
x backup saved >out 2>&1
x apply grid.yaml >out
x dir namespace set jobs readers added
is_atomic "a restore brings back rules, namespaces and settings together" restore saved replace

for i in {1..8}; do
	x user add racer read "r$i" call "c$i" out "racer$i" >"won$i" 2>/dev/null &
	racers+=($!)
	x user add "own$i" read "o$i" >/dev/null 2>&1 &
	racers+=($!)
done
wait "${racers[@]}"
winner=$(grep -l password won? | tr -dc 0-9)
is "$(x acl show racer | xargs)" "racer read r$winner racer call c$winner\$" "of several who add a name, one wins with its own rules"
is "$(x acl show | grep -c '^own. read o.$')" 8 "other names are added at the same time"

x acl add @client read public
x user del racer >out
prints_nothing "where @client has permissions, the rule that guards a deleted name is removed too" x acl show racer
matches "$(x history last 2)" 'permissions racer.*none: .not set. -> yes' "after it was in force"
done_testing
