#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 1800
#
# Models of a commit and its takeover, and of leases and the takeover of keys
# (tools/testing/model/): spin looks at every order of events, and finds bugs that
# are planted in them.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 58

top=$(cd "$(dirname "$0")/../../.." && pwd)
command -v spin >/dev/null || bail "spin is not installed (scripts/setup debug)"
cd "$XOS_TMP" || bail "no folder to work in"

check() { # model, defines; prints the number of errors
	spin -a "${@:2}" "$top/tools/testing/model/$1.pml" >spin.log 2>&1 || return 1
	gcc -w "${optimise:--O2}" -DSAFETY -DCOLLAPSE -DMEMLIM=3000 -o pan pan.c || return 1
	./pan -m1000000 >pan.log 2>&1
	! grep -q 'MEMLIM bound\|out of memory\|depth too small' pan.log || return 1
	sed -n 's/.*errors: //p' pan.log
}

is "$(check txn_commit -DKEYS=1 -DSETTLERS=1)" 0 "a manager and one who takes over never disagree"
matches "$(grep 'states, stored' pan.log)" '^ *[0-9]{6,}' "and all states were looked at"
is "$(check txn_commit -DKEYS=1 -DSETTLERS=1 -DBUG=2)" 1 "found: a ballot below the promised one is accepted"
is "$(check txn_commit -DKEYS=1 -DSETTLERS=1 -DBUG=3)" 1 "found: an abort leaves no floor"
is "$(check txn_commit -DKEYS=1 -DSETTLERS=1 -DBUG=6)" 1 "found: what was accepted before is ignored"
is "$(check txn_commit -DKEYS=1 -DSETTLERS=1 -DBUG=9)" 1 "found: to accept the manager's abort leaves no floor"
is "$(check txn_commit -DKEYS=1 -DSETTLERS=1 -DBUG=10)" 1 "found: one owner without room aborts"

is "$(check txn_nonce)" 0 "three ballots agree although nonces override the low watermark"
is "$(check txn_nonce -DBUG=1)" 1 "found: a marker is deleted before all owners know of the abort"
is "$(check txn_nonce -DBUG=2)" 1 "found: a coordinator without a vote repeats a nonce"
is "$(check txn_nonce -DBUG=3)" 1 "found: a nonce outlasts its promise"

# Thrifty commits. The manager's own abort multiplies the states, so the larger models leave it out.
is "$(check txn_thrifty -DTAKEOVERS=1)" 0 "the manager and recovery agree about a thrifty write"
matches "$(grep 'states, stored' pan.log)" '^ *[0-9]{6,}' "and all states were searched"
is "$(check txn_thrifty -DABORTS=0 -DTAKEOVERS=2)" 0 "also after two takeovers"
is "$(check txn_thrifty -DABORTS=0 -DRECOVERIES=2)" 0 "and so do two recovery coordinators"
is "$(check txn_thrifty -DBUG=1)" 1 "found: recovery aborts although no voter denies the commit"
is "$(check txn_thrifty -DBUG=2)" 1 "found: an abort is accepted by the low watermark alone"
is "$(check txn_thrifty -DBUG=3)" 1 "found: an abort is forgotten before all voters know of it"
is "$(check txn_thrifty -DABORTS=0 -DRECOVERIES=2 -DBUG=4)" 1 "found: a late vote needs no nonce"
is "$(check txn_thrifty -DABORTS=0 -DTAKEOVERS=1 -DBUG=5)" 1 "found: a successor denies a copied vote"
is "$(check txn_thrifty -DABORTS=0 -DTAKEOVERS=2 -DBUG=6)" 1 "found: a copy of a copy names no voter"

# Takeovers of two of three classes at once, by nodes that may stop at any point.
two=(-DNODES=5 -DCLAIMS=2 -DWRITES=0)
is "$(check ring_lease "${two[@]}")" 0 "no two nodes serve a key of one class"
matches "$(grep 'states, stored' pan.log)" '^ *[0-9]{6,}' "and all states were looked at"
is "$(check ring_lease -DNODES=4 -DCLAIMS=1)" 0 "what was acknowledged is there after a takeover"
is "$(check ring_lease -DNODES=4 -DCLAIMS=1 -DWRITES=0 -DBUG=1)" 1 "found: a lease is renewed for an epoch that was passed"
is "$(check ring_lease "${two[@]}" -DBUG=2)" 1 "found: a lease counts though its giver knows other epochs"
is "$(check ring_lease -DNODES=4 -DCLAIMS=1 -DWRITES=0 -DBUG=3)" 1 "found: an epoch is noted although a lease binds"
is "$(check ring_lease "${two[@]}" -DBUG=4)" 1 "found: copies come from who has only heard of the epoch"
is "$(check ring_lease -DNODES=4 -DCLAIMS=1 -DBUG=5)" 1 "found: replicas that do not agree are a majority"
is "$(check ring_lease "${two[@]}" -DBUG=6)" 1 "found: a discarded epoch still counts as recorded"

# Confirmations, withdrawals, resumption and seals
optimise=-O1
is "$(check takeover -DEPOCHS=3)" 0 "an owner resumes exactly if it has no successor, with three classes"
is "$(check takeover -DR=5 -DMOVING=1)" 0 "and with five"
for bug in CONFIRM_OF_ONE CONFIRMS_PASSED RESUMES_CONFIRMED STALE_GRANTOR SAVES_WITHDRAWN NEVER_WITHDRAWS \
	SEAL_UNREPAIRED SEAL_IGNORED COLLECTS_UNSEALED STALE_CONFIRMS; do
	is "$(check takeover -DEPOCHS=3 "-DBUG=$bug")" 1 "found: a takeover with $bug"
done

# Changes of the replica count. These searches take less time than an optimising compiler.
optimise=-O0
for counts in 1:3 3:5 3:2 3:1; do
	is "$(check reconfigure "-DOLD=${counts%:*}" "-DNEW=${counts#*:}")" 0 "a change from ${counts/:/ to } replicas loses no write"
done
for bug in NO_FENCE NO_DRAIN NO_LAST_CHANGES SEALED_READS SEAL_VOLATILE OLD_REQUESTS; do
	is "$(check reconfigure -DOLD=1 -DNEW=3 "-D$bug")" 1 "found: a change of the replica count with $bug"
done
is "$(check reconfigure -DOLD=3 -DNEW=1 -DNO_MERGE)" 1 "found: a change of the replica count with NO_MERGE"
is "$(check reconfigure -DOLD=3 -DNEW=1 -DVACANT=4)" 0 "a decrease that drops a vacant class loses no write"
is "$(check reconfigure -DOLD=3 -DNEW=2 -DVACANT=1 -DSUBST=4)" 0 "nor does one with a substitute"
is "$(check reconfigure -DOLD=5 -DNEW=3 -DVACANT=5 -DSUBST=24)" 0 "or with two"
for bug in VACANT_LEASED VACANT_SOURCE; do
	is "$(check reconfigure -DOLD=3 -DNEW=1 -DVACANT=4 "-D$bug")" 1 "found: a change of the replica count with $bug"
done
