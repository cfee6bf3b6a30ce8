#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
#
# A plain backup has the virtual nodes, shows no secret, and its status says whether it is whole.
# shellcheck disable=SC2016 # the upload command expands $1

. "$(dirname "$0")/lib/machines.sh"
. "$(dirname "$0")/lib/program.sh"

x() { on "$m" "$@"; }
sql() { x vnode call "$1" sql "$2"; }
state() { x -j vnode status "$1" | jq -r .state; }
shows_secret() { grep -rlaE "marmalade|upload-token|AGE-SECRET-KEY|PRIVATE KEY" "$@"; }
advises() { { x doctor || true; } | grep 'warning.*backup key export'; }
start_vnoded() {
	printf '%s\n' '[programs]' "runner = $g/runner.sock" "listen = $(address "$m")" >>"$g/$m/vnoded.conf"
	agent_start "$m" vnoded
	wait_until 90 vnodeds_found "$m" 1 >out
}
new_grid() { # machine, options of init
	agent_stop "$m" vnoded
	agent_stop "$m"
	m=$1
	machine_files "$m"
	x init machine "m$m" listen "$(address "$m")" config "$g/$m/xosd.conf" replicas 1 "${@:2}" >init.out 2>&1
	init_status=$?
	agent_start "$m"
	start_vnoded
}
# Print what xosctl and its children write to files in $TMPDIR.
temporary_writes() {
	ASAN_OPTIONS=detect_leaks=0 HOME=$g/$m strace -fyo trace -s 1000000 -e trace=write,pwrite64 \
		xosctl -r "$g/$m/run" "$@" >out 2>&1 || return
	grep -aF "<$TMPDIR/" trace || true
}

mkdir tmp vault
export TMPDIR=$PWD/tmp
age-keygen -o own.key 2>out || bail "age is not installed"
m=1
machine_init 1 replicas 1
spawn xos-runner "$g/runner.sock" root
start_vnoded
fill() {
	wait_until 90 x key put k apricot && x secret set pass <<<marmalade &&
		openssl req -x509 -newkey ed25519 -nodes -subj /CN=a.test -addext subjectAltName=DNS:a.test -keyout tls.key -out tls.pem &&
		x vip add 192.0.2.80 port 443 server 127.0.0.1:8000 certificate tls.pem key tls.key force nowait &&
		x backup schedule dir "$PWD/sets" upload ": upload-token; cp -r \"\$1\" $PWD/vault" &&
		x vnode deploy db vn-sqlite.so && sql db "CREATE TABLE t AS SELECT 'quince'" &&
		x vnode run app secret PASS=pass -- sh -c '[ "${#PASS}" = 9 ] && exec sleep 900'
}
fill >out 2>&1 || bail "cannot fill the grid: $(tail -n 3 out)"

# --- secrets ----------------------------------------------------------------------------------
run_ok "doctor asks for an export of the backup key" advises
matches "$(x backup plain 2>&1)" '2 virtual nodes.*backup key export' "a plain backup has the virtual nodes, and asks too"
x backup run now >out 2>&1
run_ok "a scheduled backup is uploaded" test -s vault/2*/vnode-app
prints_nothing "neither shows a secret, a private key or the upload command" eval 'shows_secret plain vault; true'
matches "$(x backup verify plain)" 'backup key: .*secret pass.*program app.*virtual node db' "verify names what is encrypted"
run_fail_with 'does not decrypt the secrets' "and checks an identity" x backup verify plain identity own.key
run_fail_with 'other contents' "an export overwrites no other key" x backup key export own.key
run_ok "the key is exported" x backup key export first.key
run_fail "which satisfies doctor" advises
x backup key export grid.key renew >out
x backup renewed no-vnodes >out 2>&1
run_fail "a renewed key replaces the first one" x backup verify renewed identity first.key
run_ok "and its file also opens earlier backups" x backup verify plain identity grid.key

writes=$(temporary_writes backup sealed encrypt "$(age-keygen -y own.key)")
is "$? $(grep -cE 'apricot|marmalade|quince' <<<"$writes")" "0 0" "an encrypted backup writes no clear temporary file"
writes=$(temporary_writes restore sealed replace vnode db identity own.key)
is "$? $(grep -cE 'apricot|marmalade|quince' <<<"$writes")" "0 0" "nor does its restore"

# --- restore in place -------------------------------------------------------------------------
sql db "UPDATE t SET \"'quince'\" = 'newer'" >out
x secret set other <<<one >out
x backup both >out 2>&1
x secret set other <<<two >out
matches "$(x restore both replace 2>&1; echo "status $?")" 'change secret-value other.*db exists and stays.*status 0' \
	"the grid decrypts its own secrets"
x restore plain replace >out 2>&1
is "$(sql db 'SELECT * FROM t')" newer "'replace' leaves a running virtual node"
run_fail_with 'no data of the virtual node absent' "a wrong name changes nothing" x restore plain replace vnode absent
x restore plain replace vnode db >out 2>&1
is "$? $(sql db 'SELECT * FROM t')" "0 quince" "it replaces one that is named"
run_ok "so does 'vnode restore', from the same file" x vnode restore db plain replace
x vnode delete db >out 2>&1
x restore plain replace >out 2>&1
is "$? $(sql db 'SELECT * FROM t')" "0 quince" "a deleted one returns without being named"
# The command is killed ever later, until it has created the program but not defined it.
leave_empty_program() {
	for n in {1..40}; do
		ASAN_OPTIONS=detect_leaks=0 strace -o trace -e inject=sendto:signal=KILL:when="$n" \
			xosctl -r "$g/1/run" vnode restore app plain
		x vnode status app && break
	done
	[ "$(state app)" = empty ]
}
x vnode delete app purge >out 2>&1
leave_empty_program >out 2>&1 || bail "no restore was interrupted: $(tail -n 3 out)"
x restore plain replace >out 2>&1
is "$? $(state app)" "0 running" "so does a program whose restore was interrupted"

# --- incomplete backups -----------------------------------------------------------------------
agent_stop 1 vnoded
cp both before
run_fail_with 'both.incomplete was written.*virtual node db: its data is missing' "without vnoded, a backup fails" x backup both
run_ok "and replaces no earlier one" cmp both before
run_fail_with 'no data of the virtual node db' "verify finds the gap" x backup verify both.incomplete
run_fail_with 'was not written' "'strict' keeps nothing" x backup none strict
run_ok "'partial' accepts it" x backup some partial
run_ok "and 'no-vnodes' is whole" x backup some no-vnodes
agent_start 1 vnoded

# --- other grids ------------------------------------------------------------------------------
new_grid 2
wait_until 90 x key range >out
run_fail_with 'cannot decrypt the secrets; nothing was restored' "a wrong key is refused" x restore plain identity own.key
run_fail_with 'need the backup key.*secret pass.*program app is stopped' "without a key, a restore names what it lacks" \
	x restore plain
is "$(x key get k) $(sql db 'SELECT * FROM t') $(state app)" "apricot quince stopped" "and restores the rest"
run_ok "the secrets can follow" x restore plain secrets-only identity grid.key
holds "and the program then starts" x vnode start app

new_grid 3 from plain
matches "$init_status $(<init.out)" '^2 .*xosctl join.*program app is restored stopped' "'init from' names that program too"
timeout 300 xosctl init resume config "$g/3/xosd.conf" >out 2>&1
is "$(sql db 'SELECT * FROM t') $(state app)" "quince stopped" "and restores it stopped"

new_grid 4 from vault/2* identity grid.key
timeout 300 xosctl init resume config "$g/4/xosd.conf" >out 2>&1
is "$init_status $(state app) $(x backup schedule show | grep -c upload-token)" "0 running 1" "with the key, everything returns"

new_grid 5 from sealed identity own.key
timeout 300 xosctl init resume config "$g/5/xosd.conf" >out 2>&1
is "$init_status $(sql db 'SELECT * FROM t') $(state app)" "0 quince running" "an encrypted backup needs only its own identity"
x backup later >out 2>&1
run_ok "the rebuilt grid keeps its backup key" x backup verify later identity grid.key

done_testing
