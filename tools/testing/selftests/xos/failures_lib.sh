# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# A part of lib.sh: failures that no assertion looks for. Each is a line in $XOS_FAILURE_LOG, and
# any line fails the test at its end. The lines come from
#
#   - an agent or xosctl that crashes or has a sanitizer report, and an agent that exits with an
#     error, however it was started (agents/common/daemon/fatal.h);
#   - an agent that syncs a file on its event loop (agents/common/daemon/loop_syncs.c);
#   - reports in the logs, for confined services and the agents of earlier releases;
#   - a command that does not exist, or a failed assertion in a subshell.

# Outside $XOS_TMP, because agents may run under other accounts.
_failures=$(mktemp -d /tmp/xos-failures.XXXXXX)
: >"$_failures/all" 2>"$_failures/may-exit"
chmod 711 "$_failures"
chmod 622 "$_failures"/*
export XOS_FAILURE_LOG=$_failures/all

# A sanitizer's usual exit status, 1, looks like a refusal.
export ASAN_OPTIONS=abort_on_error=1:${ASAN_OPTIONS:-}
export UBSAN_OPTIONS=abort_on_error=1:${UBSAN_OPTIONS:-}
export TSAN_OPTIONS=abort_on_error=1:halt_on_error=1:${TSAN_OPTIONS:-}

_reports='(ERROR|WARNING): [A-Za-z]+Sanitizer|: runtime error: '
_reports+='|: assertion failed: |\]: fatal signal SIG'
_service_crash='| received SIG(SEGV|BUS|FPE|ILL|ABRT|TRAP|SYS)'

_record_failure() {
	printf '%s\n' "$*" >>"$_failures/all"
}

command_not_found_handle() {
	_record_failure "$1: command not found"
	echo "$1: command not found" >&2
	return 127
}

# may_exit COMMAND...: the agents that it starts may exit with an error. They still must not crash.
may_exit() {
	local -x XOS_FAILURE_LOG=$_failures/may-exit

	"$@"
}

# allow_exit PID...: the same for agents that have been started.
allow_exit() {
	printf '[%s]: exit status\n' "$@" >>"$_failures/allowed"
}

# allow_service_crashes: the test's services crash on purpose.
allow_service_crashes() {
	_service_crash=
}

# Search the logs in a directory. Those with numbers as names belong to the store.
_logs() { # arguments of grep
	grep -rsa -D skip --include=log --include='*.log' \
		--exclude='[0-9][0-9][0-9]*.log' "$@" || true
}

# scan_logs DIRECTORY: record the reports in its logs. Call it before deleting logs.
scan_logs() {
	_logs -E -m 3 -A 40 "$_reports$_service_crash" "$1" >>"$_failures/all"
}

# Print the recorded failures.
_list_failures() {
	: >>"$_failures/allowed"
	[ ! -s "$_failures/all" ] || grep -avF -f "$_failures/allowed" "$_failures/all" || true
	[ ! -s "$_failures/may-exit" ] || grep -avF ']: exit status' "$_failures/may-exit" || true
}
