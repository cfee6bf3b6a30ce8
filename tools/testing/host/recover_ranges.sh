#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 400
#
# Two of five machines are lost, and with them the majority of some keys. The other three stay a grid.

. "$(dirname "$0")/lib/machines.sh"

recover() { on "$via" "$@" recover ranges </dev/null; }
explains() { [[ $(recover 2>&1) =~ $1 ]]; }
has_all() { [ "$(on "$1" -w 3000 key range | grep -c '^k')" = 300 ]; }
revoked() { on "$1" status | grep -c 'is revoked' >/dev/null; }

machines_up 3
seq -f 'key put k%03.0f v' 300 | wait_until 90 on 1 -b - >/dev/null
for m in 4 5; do
	machine_join $m
	wait_until 120 machines_serve 1 $m || bail "m$m does not serve"
done
via=1
run_fail_with 'majority of every key' "a grid that works is not repaired" recover -y

# The owners of the last keys in the two classes that have two machines.
read -ra lost < <(on 1 -j ring show |
	jq -r '[.nodes[] | select(has("start") and (has("end") | not)) | .machine[1:]] | join(" ")')
[ ${#lost[@]} = 2 ] || bail "unexpected classes: $(on 1 ring show)"
mapfile -t left < <(seq 5 | grep -vx -e "${lost[0]}" -e "${lost[1]}")
via=${left[0]}
for m in "${lost[@]}"; do agent_stop "$m" xosd KILL; done
# The age and the repair must not depend on what the others had in memory.
for m in "${left[@]}"; do agent_stop "$m"; done
for m in "${left[@]}"; do agent_start "$m"; done
run_ok "the question has the age of the surviving replica" \
	wait_until 120 explains 'removed: m. m.[^ ].*keys from "k.*the data on m. is from 20.* [0-9]+ (s|minutes) ago'
run_fail_with 'recover ranges' "a plain recover names the repair" on "$via" -y recover config "$g/$via/xosd.conf"
run_fail "some keys are unavailable" has_all "$via"

# The command dies when it first waits: for the revocations, or for the new owners.
for _ in 1 2 3 4; do
	HOME=$g/$via XOS_RUN_DIR=$g/$via/run strace -o "$XOS_TMP/trace" -e inject=clock_nanosleep:signal=KILL \
		xosctl -y recover ranges </dev/null >"$XOS_TMP/out" 2>&1
	wait_until 20 has_all "${left[1]}" >/dev/null && break
done 2>/dev/null
run_ok "an interrupted repair brings every key back" wait_until 60 has_all "${left[1]}"
matches "$(recover -y 2>&1)" '2 machines were removed' "and its repetition removes the lost machines"
run_ok "and can be written" on "${left[2]}" key put z new
run_ok "three machines remain" wait_until 180 machines_serve "$via" 3
for m in "${lost[@]}"; do agent_start "$m"; done
run_ok "a lost machine that returns is refused" wait_until 90 revoked "${lost[0]}"
is "$(on "$via" key get z)" new "and changes nothing"
done_testing
