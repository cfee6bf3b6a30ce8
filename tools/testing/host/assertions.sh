#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Every assertion of the test library can fail, and so does a test whose agent crashes.
# This test judges with its own code, because the library is what it tests.
# shellcheck disable=SC2016 # the test under test expands its lines

here=$(dirname "$(readlink -f "$0")")
count=0
failed=0

expect() { # status, text of the output, body of a test
	local output status=0
	output=$(bash -c ". '$here/lib/grid.sh'; cd \$XOS_TMP; ${before:-:}; $3; done_testing" 2>&1) || status=$?
	count=$((count + 1))
	if [ $status = "$1" ] && [[ $output = *"$2"* ]]; then
		echo "ok $count - status $1: $3"
	else
		failed=1
		printf 'not ok %d - status %d, wanted %d and "%s": %s\n' $count $status "$@"
		echo "# ${output//$'\n'/$'\n# '}"
	fi
}
passes() { expect 0 'ok 1' "$1"; }
fails() { expect 1 "${2:-not ok}" "$1"; }

fails : 'checked nothing'
fails 'plan 2; ok a; exit' 'planned 2'
fails 'ok a; exit' 'planned nothing'
fails 'ok a; (not_ok b) >/dev/null' 'in a subshell'
fails 'ok a; x=$(bail b)' 'in a subshell'
fails 'ok a; ! no-such-program 2>/dev/null' 'command not found'

passes 'is a a x'
fails 'is a b x'
fails 'is "$(false)" "$(false)" x'
fails 'is "null null" "null null" x'
fails 'is a a'
passes 'matches abc "^a.c" x'
fails 'matches abc d x'
fails 'matches abc "$unset" x'
fails 'matches abc "(" x'
for assertion in run_ok holds prints_nothing; do
	passes "$assertion x true"
	fails "$assertion x false"
	fails "$assertion x"
done
fails 'prints_nothing x echo a'
fails 'prints_nothing x eval "cat missing | sort"'
passes 'holds x wait_until 9 true'
fails 'holds x wait_until 0 false'
fails 'holds x wait_until 9' TAP

passes 'run_fail x false'
passes 'run_fail x grep a /dev/null'
fails 'run_fail x true'
fails 'run_fail x'
fails 'run_fail x no-such-program'
fails 'run_fail x /dev/null'
fails 'run_fail x grep -s a missing'
fails 'f() { cat missing | grep a; }; run_fail x f'
fails 'run_fail x test "" -gt 1'
fails 'run_fail x timeout 0.01 sleep 60'
fails 'run_fail x sh -c "kill -KILL \$\$"'
fails 'run_fail x python3 -c "assert 0"'
fails 'run_fail x ctl 0 key get k'
passes 'run_fail_with "No such file" x env LC_ALL=C cat missing'
fails 'run_fail_with refused x false'
fails 'run_fail_with a x echo a'

passes 'holds x jq_true "all(. > 0)" <<<"[1]"'
fails 'holds x jq_true "all(. > 0)" <<<"[0]"'
fails 'holds x jq_true true </dev/null'
for command in status 'ring show' 'member show' 'vnode show'; do
	fails "holds x jq_true true < <(ctl 0 -j $command)"
done

passes 'relay echo ok a'
fails 'relay echo not ok a'
fails 'relay true'
fails 'relay python3 -c "print(\"ok a\"); assert 0"'
fails 'relay python3 -c "import threading; print(\"ok a\"); threading.Thread(target=lambda: 1 / 0).start()"'
fails 'relay sh -c "printf \"ok a\"; exit 3"'

fails 'ok a; xosd --config missing' 'exit status 2'
passes 'ok a; may_exit xosd --config missing'
passes 'ok a; spawn xosd --config missing; allow_exit $!; wait'
fails 'ok a; echo "==1==ERROR: AddressSanitizer: SEGV" >agent.log' AddressSanitizer
fails 'ok a; echo "request 7 (add) received SIGSEGV" >log' SIGSEGV
passes 'ok a; allow_service_crashes; echo "request 7 (add) received SIGSEGV" >log'

# The agent waits for its configuration, and writes no log.
before='ulimit -c 0; mkfifo conf; ok a'
for agent in xosd vnoded handoffd frontd; do
	fails "may_exit spawn $agent --config conf 2>/dev/null; exec 3>conf; stop \$! ABRT" 'fatal signal SIGABRT'
done
before='run_ok up grid up 1 --replicas 1'
passes 'grid kill 0'
fails 'kill -STOP "$(cat "$g/0/pid")"; XOS_GRID_STOP=1 run_ok x grid down' 'did not stop'
fails 'kill -SEGV "$(cat "$g/0/pid")"; grid down' 'fatal signal'
fails 'echo "a.c:1:2: runtime error: overflow" >>"$g/0/log"; grid down' 'runtime error'

echo "1..$count"
exit $failed
