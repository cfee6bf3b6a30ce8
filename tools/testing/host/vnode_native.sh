#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Services that behave like real libraries (lib/vn-native.c) stay equal on all replicas, or the
# difference is reported and repaired. Their failures and output are reported usefully.

. "$(dirname "$0")/../selftests/xos/lib.sh"

NODES=3 NET=91 adds=0
XOS_VNODE_SERVICES=$XOS_TMP/services
. "$(dirname "$0")/lib/vnode.sh"
allow_service_crashes
build_service vn-native -D_GNU_SOURCE -lcrypto
for i in 1 2 3; do
	echo "heartbeat-ms = 250" >>"$d/$i/conf"
	start $i
done

check() { printf '%s\n' "$@" | "$bin/xosctl" -w 120000 vnode check "$d/services/vn-native.so" requests - 2>&1; }
matches "$(check machine openssl local static futex get)" '^deterministic +policy active' \
	"check: addresses, raw system calls, OpenSSL and futexes are deterministic"
matches "$(check hidden | tr '\n' ' ')" 'policy hot.*after a restart from a snapshot' \
	"check finds state that the snapshot omits"
matches "$(check pid | tr '\n' ' ')" 'policy hot.*between two hosts' "and a dependence on the machine"

# shellcheck disable=SC2086
make_slowly() { ctl 1 -w 120000 vnode create "$1" service vn-native.so "${@:2}" members $members; }
gone() { [ "$(for i in 1 2 3; do ctl $i -j vnode show; done | jq -s 'add | length')" = 0 ]; }
run_fail_with 'does not start: Required key' "create fails when start() does" make_slowly bad config bad
run_fail_with 'SIGABRT' "and when it crashes" make_slowly worse config abort policy cold
run_ok "no replica stays behind" wait_until 60 gone

create_ready n vn-native.so time-max 60000
logged() { cat "$d"/?/log | grep -c "$1"; }
equal() { [ "$(read_all n get | wc -l)" = 1 ]; }
last() { read_all n get | cut -d' ' -f2; }
follower() { echo $(($(await_leader n) % 3 + 1)); }
has_applied() { [ "$(field "$1" n applied)" -ge "$2" ]; }
restart_follower() {
	local i
	i=$(follower) && wait_until 60 has_applied "$i" "$(field "$(await_leader n)" n applied)" &&
		ctl "$i" -w 60000 vnode snapshot n && crash_nodes "$i" && start "$i"
}
total() { echo $(($(counter 1 "$1") + $(counter 2 "$1") + $(counter 3 "$1"))); }
# Each attempt is a request, so that the leader audits again.
after_requests() { # operation, counter
	once 1 n "$1" && [ "$(total "$2")" -gt 0 ]
}

for op in machine openssl local local static; do once 1 n $op >"$d/out"; done
is "$(last)" 1 "an initialiser that sleeps runs once"
holds "a follower restarts from its snapshot" restart_follower
for op in machine openssl local static futex; do once 1 n $op >"$d/out"; done
is "$(last)" 7 "a futex times out, and is woken"
once 1 n nap >"$d/out"
is "$(last)" 1 "nanosleep() sleeps if one variable is both its arguments"
holds "all replicas have the same state" equal
run_ok "which they compare" wait_until 120 after_requests machine states_compared
is "$(total states_differed) $(sum_of n diverged)" "0 0" "and find equal"

once 1 n hidden >"$d/out"
holds "a follower restarts and loses state that no snapshot has" restart_follower
run_ok "the difference is found although no reply shows it" wait_until 120 after_requests hidden states_differed
# The follower finds it in a new audit, or in one that was ordered while it restarted.
reported() {
	[ "$(logged 'n: \(rebuilding this replica\|diverged: the state\)')" -gt 0 ] && [ "$(sum_of n diverged)" -gt 0 ]
}
run_ok "it is reported" wait_until 120 reported
rebuilt() { [ "$(total order_installed)" -gt 0 ] && equal; }
run_ok "and repaired" wait_until 120 rebuilt
ctl 1 -w 60000 vnode delete n >"$d/out"

create_ready f vn-native.so time-max 60000
said() { [ "$(logged "$1")" -gt 0 ]; }
once 1 f say hello >"$d/out"
run_fail_with 'crashed or hung' "a request crashes" once 1 f crash
run_ok "the log names the signal and the request" \
	wait_until 60 said 'f: .*request [0-9]* (crash) received SIGSEGV at address 0x8'
run_ok "and has a backtrace" wait_until 60 said 'f: .*vn-native.so(native_crash+'
run_fail_with 'crashed or hung' "a request that blocks for ever fails" once 1 f poll
run_ok "with the name of the call" wait_until 60 said 'blocks in poll()'
wait_until 60 ctl 1 vnode scheduler f mat >"$d/out"
run_fail_with 'crashed or hung' "so does a futex where threads run in parallel" once 1 f futex
run_ok "with advice" wait_until 60 said 'blocks in futex().*scheduler sat'
# An election at the wrong moment may lose the lines, but nothing may repeat them.
run_ok "output is not repeated by followers or by the replays" test "$(logged 'printf hello')" -le 1
prints() { once 1 f say again && said ' f: printf again$' && said ' f: written$'; }
run_ok "it is logged with the name of the virtual node" wait_until 60 prints
done_testing
