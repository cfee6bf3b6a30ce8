#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A virtual node runs another file of its service while clients write to it and its leader is
# killed: nothing is lost or doubled. A file that answers otherwise, writes another state, crashes
# or is not there is found by the trial, and nothing changes.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 24

NODES=3 NET=37
adds=120
XOS_VNODE_SERVICES=$XOS_TMP/services
mkdir "$XOS_TMP/services"
. "$(dirname "$0")/lib/vnode.sh"
allow_service_crashes

# The counter, changed by an expression of sed.
version() { # file, expression
	sed "$2" "$top/tools/samples/vnode/vn-counter.c" >"$d/version.c"
	! cmp -s "$d/version.c" "$top/tools/samples/vnode/vn-counter.c" || [ -z "$2" ] || return 1
	"${CC:-$("$top/scripts/compiler")}" -std=gnu23 -D_GNU_SOURCE -shared -fPIC -pthread -I"$top/agents" -I"$top/agents/libxos" \
		-o "$XOS_VNODE_SERVICES/$1" "$d/version.c"
}
version one.so '' || bail "the sample does not compile"
upgrade() { ctl "$1" -w 60000 vnode upgrade counter "${@:2}"; }
service() { for i in 1 2 3; do field $i counter service; done | sort -u | tr '\n' ' '; }

# The third machine has its own service directory, and runs nothing else.
cp -r "$XOS_VNODE_SERVICES" "$d/3/services"
sed -i "s|^services = .*|services = $d/3/services\naccept-code = no|" "$d/3/conf"
for i in 1 2 3; do start $i; done
run_ok "a virtual node is made" create counter one.so
run_ok "it gets a leader" wait_until 30 ready counter
wait_until 60 open_session counter || bail "no session"
for i in 1 2 3 4 5; do once 1 counter add 1; done >"$d/out"

# What the trial finds.
run_fail_with 'no service none.so' "a file that is not there is not run" upgrade 1 none.so
run_fail_with 'no service none.so' "nor without a trial" upgrade 1 none.so untried
run_ok "one that answers otherwise is made" version talks.so 's/%lld %zu/%lld, %zu/'
once 1 counter add 1 >"$d/out"
run_fail_with 'reply to request [0-9]* differs' "it is not run either" upgrade 1 talks.so
run_fail_with 'reply to request [0-9]* differs' "nor when the command is repeated" upgrade 1 talks.so
run_ok "one whose state differs is made" version forgets.so 's/^\tcounter.sum += number;/&\n\tif (number == 7)\n\t\tcounter.number[0] = 2;/'
once 1 counter add 7 >"$d/out"
run_fail_with 'state differs' "nor is that one" upgrade 1 forgets.so
run_ok "one that crashes is made" version breaks.so 's/^\tcounter.sum += number;/\tabort();/'
once 1 counter add 1 >"$d/out"
run_fail_with 'trial of .* failed: ' "nor is that one" upgrade 1 breaks.so
is "$(service)" "one.so " "all replicas run what they ran"
run_ok "the log says what was tried" grep -q 'counter: not upgrading, because the trial of breaks.so failed: ' "$d/1/log"
run_fail "and not that the service fails" grep -hE 'service (does not run|died)|differs (between|from the log)' "$d"/?/log

# A trial that only loads the state must not compare it with a later snapshot.
while [ ! -e "$d/enough" ] && ((n++ < 2000)); do
	once 2 counter add 1 && ctl 2 vnode snapshot counter
done >"$d/snapshots" &
writer=$!
cp "$XOS_VNODE_SERVICES/one.so" "$XOS_VNODE_SERVICES/same.so"
cp "$XOS_VNODE_SERVICES/one.so" "$d/3/services/same.so"
there_and_back() { for file in same one same one; do upgrade 1 $file.so untried || return; done; }
holds "snapshots do not disturb an upgrade" there_and_back
touch "$d/enough"
wait $writer
wait_until 30 ctl 1 vnode snapshot counter

# What is good is run from one moment on, at all of them.
run_ok "one with another operation is made" version two.so 's/"get"/"total"/g'
run_fail_with 'cannot run the new file: there is no service' "each replica must have it" upgrade 1 two.so
run_fail_with 'accept-code' "a machine can refuse a copy" upgrade 1 "$XOS_VNODE_SERVICES/two.so"
cp "$XOS_VNODE_SERVICES/talks.so" "$d/3/services/two.so"
run_fail_with 'other contents' "the files must be equal" upgrade 1 two.so untried
is "$(service)" "one.so " "nothing has changed"
cp --remove-destination "$XOS_VNODE_SERVICES/two.so" "$d/3/services"
before=$(ctl 1 vnode call counter get | cut -d' ' -f2)
client 1 &
first=$!
client 2 &
second=$!
wait_until 30 grep -q '^10020' "$d/history.1"
follower=$(($(await_leader counter) % 3 + 1))
matches "$(upgrade $follower two.so)" 'tried: [0-9]* requests done again' "it is tried and run, while clients write"
leader=$(await_leader counter)
kill -KILL "${pids[$leader]}"
wait "${pids[$leader]}" 2>"$d/out"
start "$leader"
wait $first $second
same() { [ "$(for i in 1 2 3; do field $i counter applied; done | sort -u | wc -l) $(service)" = "1 two.so " ]; }
run_ok "also by the replica that was killed" wait_until 30 same
all() { ctl 1 vnode call counter log >"$d/all"; }
wait_until 30 all
tail -n "+$((before + 1))" "$d/all" >"$d/final"
is "$(wc -l <"$d/final") $(misplaced "$before")" "$((2 * adds)) 0" "nothing is lost or doubled"
matches "$(ctl 1 vnode call counter total)" ' [0-9]*$' "the new operation is there"
past() { [ "$(for i in 1 2 3; do field $i counter snapshot; done | sort -n | head -1)" -gt "$before" ]; }
wait_until 30 past
for i in 1 2 3; do
	kill -TERM "${pids[$i]}"
	wait "${pids[$i]}" || not_ok "node $i ended with an error"
done
