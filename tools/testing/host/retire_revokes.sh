#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# runs-in: ci
#
# A machine that was retired or removed has no access, unless it may have the last copy of something.

. "$(dirname "$0")/lib/machines.sh"

refused() { on "$1" attr show && grep -q "is revoked (node m$1)" "$g"/?/xosd.log && ! on "$1" -w 3000 key get card; }
restart() { agent_stop "$1" && agent_start "$1"; }
says() { [[ $(on "${@:2}" 2>&1) =~ $1 ]]; } # pattern, machine, arguments

machines_up 3
wait_until 60 on 1 key put card 4111
for i in 4 5 6 7; do machine_join $i; done
wait_until 180 machines_serve 1 7 || bail "the grid does not serve"

run_ok "a machine is retired" on 1 node retire m7 wait 200
restart 7
holds "and refused after a restart" wait_until 60 refused 7
run_fail_with 'revoked.*xosctl invite' "cancelling says how to join again" on 1 node retire m7 cancel
run_fail_with 'revoke.*xosctl invite' "also on that machine" on 7 node retire m7 cancel
agent_stop 7

run_ok "a machine retires itself" on 6 node retire m6 wait 200
holds "and is refused" wait_until 60 refused 6
agent_stop 6

wait_until 60 says 'retired' 1 node retire m5 wait 0
holds "the grid revokes a machine when no command waits" wait_until 180 refused 5
agent_stop 5
rm -r "${g:?}/5"
machine_join 5
holds "it joins again as a new node" wait_until 180 machines_serve 1 5

agent_stop 4
run_ok "a dead machine is removed" wait_until 60 on 1 node remove m4
agent_start 4
holds "and refused when it starts" wait_until 60 refused 4
agent_stop 4

wait_until 180 machines_serve 1 4 || bail "the grid does not recover"
for i in 2 3 5; do agent_stop $i; done
holds "one that may have the last copy is not revoked" wait_until 60 says 'not revoked.*no longer counts' 1 node remove m3
for i in 2 3 5; do agent_start $i; done
holds "and returns" wait_until 180 on 3 key get card

done_testing
