#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Clients cannot take the store's file descriptors, and a node that has none at all waits for them.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/rocksdb.sh"

# Only this build has the system call filter, and the sanitizers need descriptors of their own.
XOS_BIN=$top/build/release/bin
keys=12000
value=$(printf %030000d 1)

limit() { prlimit --pid "$pid" --nofile="$1:"; }
# Through a connection that is open already. It stops at a write that is refused or has to wait.
write_mib() {
	local i reply
	for i in $(seq $(($1 * 35))); do
		# shellcheck disable=SC2016
		printf '*3\r\n$3\r\nSET\r\n$8\r\nbig%05d\r\n$%d\r\n%s\r\n' "$i" ${#value} "$value" >&"$client"
		until read -rt 1 -u "$client" reply; do
			[ $? -gt 128 ] && ! waits && [ $SECONDS -lt 1200 ] || return 1
		done
		[[ $reply = +OK* ]] || return 1
	done
}
waits() { tail -n "+$from" "$g/0/log" | grep -q 'too many open files: nothing is written'; }
connect() {
	from=$(($(wc -l <"$g/0/log") + 1))
	exec {client}<>"/dev/tcp/$host/8400" && echo PING >&"$client" && read -rt 60 -u "$client"
}
starve() { # engine
	connect
	limit 3
	write_mib 40
	run_ok "$1: a node without descriptors reports that" wait_until 60 waits
	limit 256
	run_ok "$1: it accepts writes when it has some again" wait_until 60 ctl 0 key put after "$1"
	redis 0 --scan --pattern 'big*' | xargs -n 10 echo DEL | redis 0 >/dev/null
}
refuses_clients() { [ "$(counter 0 redis_accept_failed)" -gt 0 ]; }
traced() { ! grep -q '^TracerPid:.0$' /proc/"$pid"/task/*/status; }

grid up 1 --replicas 1 >/dev/null || bail "no grid"
pid=$(cat "$g/0/pid")
host=$(redis_host)
starve SQLite
keys_set 0 key $keys
run_ok "the database is converted" wait_until 240 converted 0
starve RocksDB

connect
idle=()
for _ in $(seq 256); do
	exec {fd}<>"/dev/tcp/$host/8400"
	idle+=("$fd")
done
run_ok "xosctl works while too many clients connect" wait_until 60 refuses_clients
run_ok "and so do writes" write_mib 20
for fd in "${idle[@]}"; do exec {fd}>&-; done
is "$(keys_wrong 0 key $keys)" 0 "all values are right"

strace -qfZ -o "$XOS_TMP/failed" -p "$pid" &
tracer=$!
if wait_until 20 traced; then
	write_mib 10
	redis 0 keys '*none' >/dev/null
	kill $tracer
	wait $tracer
	run_fail "the sandbox denies no call of a flush or a scan" grep -P '^(?!.*clone3).*(EPERM|ENOSYS)' "$XOS_TMP/failed"
else
	skip "the sandbox denies no call of a flush or a scan" "strace cannot attach"
fi
done_testing
