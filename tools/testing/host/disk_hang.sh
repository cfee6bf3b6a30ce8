#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The agents of a machine whose disk hangs keep serving while commands make them write files.
# A command is not reported as done before its file is durable.

. "$(dirname "$0")/lib/machines.sh"
. "$(dirname "$0")/lib/bad-disk.sh"

must() { wait_until 60 "$@" >/dev/null || bail "$*"; }

machines_up 3
cd "$XOS_TMP" || bail "no directory"
agent_stop 3
LD_PRELOAD=$bad_disk agent_start 3
LD_PRELOAD=$bad_disk agent_start 3 vnoded
must on 3 key put order paid
must on 1 user add leaver all out leaver
must on 3 vnode deploy counter "$top/build/release/lib/vn-counter.so" replicas 1

reads() { [ "$(on 3 key get order)" = paid ]; }
revocations() { grep -c 'revocations in force' "$g/3/xosd.log"; }
revoked_since() { [ "$(revocations)" -gt "$1" ]; }
times_out() { on 3 -w 1000 "$@"; [ $? = 4 ]; }

touch "$XOS_BAD_DISK/hang"
before=$(revocations)
on 1 user del leaver &>/dev/null
run_ok "a revocation is in force although it cannot be saved" wait_until 60 revoked_since "$before"
run_ok "xosd serves reads" wait_until 60 reads
run_ok "'attr set' waits for the disk" times_out attr set colour red
run_ok "so does 'issuer keep'" times_out issuer keep
run_ok "and the deletion of a virtual node" times_out -y vnode delete counter
run_ok "xosd still serves" reads
run_ok "and so does vnoded" on 3 vnode show

agent_stop 1
agent_stop 2
run_fail_with 'may not survive a restart.*does not respond' "a revocation fails without the disk and the store" \
	on 3 vo revoke 0123456789abcdef0123456789abcdef
rm "$XOS_BAD_DISK/hang"
run_ok "it succeeds when the disk is back" on 3 vo revoke 0123456789abcdef0123456789abcdef
matches "$(on 3 attr show)" 'colour.*red' "the other work has been done"
done_testing
