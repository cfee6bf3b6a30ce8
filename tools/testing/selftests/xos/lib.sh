# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# For tests written in bash: TAP, namespaces, processes, modules, cleanup.
#
#   . "$(dirname "$0")/lib.sh"
#   plan 2
#   run_ok "the tool answers" xosctl --version
#   is "$(cat state)" ready "the state is ready"
#
# A test ends by itself with status 1 when a result was "not ok" or the plan
# was not kept, and after a failure that failures_lib.sh describes.
# Whatever it made through this file is removed at its end, also
# after a failure or a signal. `# time-limit: SECONDS` in the head of a test
# changes how long its runner waits (120, times XOS_SLOWDOWN).
#
# Environment (set by the runners, with defaults for a run by hand):
#   XOS_TOP      top of the tree            XOS_BIN      programs
#   XOS_HELPERS  programs of the selftests  XOS_MODULES  build tree of the modules
#   XOS_KERNEL   the VM's kernel, or host   XOS_DATA     directory on a real disk
#   XOS_SCALE    load in percent: 100 on the stock kernel, 10 on the debug one
#   XOS_SLOWDOWN  factor for timeouts and intervals: 1, on the debug kernel 5
#   XOS_VARIANT  the build that XOS_BIN defaults to: release, asan or tsan
#   XOS_QUICK    set by make check: leave out the slowest steps
# XOS_TMP is a scratch directory of this test alone.

# Only kselftest builds this directory (see Makefile).
_userspace=${BASH_SOURCE[0]%lib.sh}userspace
[ ! -d "$_userspace" ] || XOS_TOP=$(readlink -f "$_userspace")
XOS_TOP=${XOS_TOP:-$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../../..")}
XOS_KERNEL=${XOS_KERNEL:-host}
XOS_BIN=${XOS_BIN:-$XOS_TOP/build/${XOS_VARIANT:-release}/bin}
XOS_HELPERS=${XOS_HELPERS:-$XOS_TOP/build/release/selftests}
XOS_MODULES=${XOS_MODULES:-$XOS_TOP/build/modules-$XOS_KERNEL}
if [ -z "${XOS_SCALE:-}" ]; then
	XOS_SCALE=100
	[ "$XOS_KERNEL" != debug ] || XOS_SCALE=10
fi
XOS_SLOWDOWN=${XOS_SLOWDOWN:-1}
XOS_TMP=$(mktemp -d /tmp/xos-test.XXXXXX)
XOS_DATA=${XOS_DATA:-$XOS_TMP}
export XOS_TOP XOS_BIN XOS_HELPERS XOS_MODULES XOS_KERNEL XOS_SCALE XOS_DATA XOS_TMP
export XOS_NO_QUESTIONS=1
# A test decides itself when a scheduled backup runs.
export XOS_BACKUP_CHECK_SECONDS=0
export XOS_ACCOUNT_KEY=$XOS_TMP/account.key
PATH=$XOS_BIN:$XOS_HELPERS:$PATH:/usr/sbin:/sbin

_planned=
_count=0
_failed=0
_skip_status=0
_namespaces=()
_pids=()
_modules=()
_hooks=()
_shell=$BASHPID

# shellcheck source=tools/testing/selftests/xos/failures_lib.sh
. "${BASH_SOURCE[0]%lib.sh}failures_lib.sh"

# --- results -----------------------------------------------------------------

# plan COUNT: how many results follow. Without a count: the test calls
# done_testing as its last act instead.
plan() {
	_planned=$1
	echo "1..$1"
}

done_testing() {
	[ "$_count" -gt 0 ] || [ -n "${_benchmark:-}" ] || bail "the test has checked nothing"
	plan "$_count"
}

# diag TEXT...: a comment; standard input when there is no text.
diag() {
	if [ $# -gt 0 ]; then
		printf '%s\n' "$*"
	else
		cat
	fi | sed 's/^/# /'
}

# ok DESCRIPTION
ok() {
	_count=$((_count + 1))
	echo "ok $_count - $1"
}

# not_ok DESCRIPTION [DIAGNOSTIC...]
not_ok() {
	_count=$((_count + 1))
	_failed=$((_failed + 1))
	echo "not ok $_count - $1"
	[ $BASHPID = $_shell ] || _record_failure "failed in a subshell: $1"
	shift
	[ $# -eq 0 ] || printf '%s\n' "$@" | diag
}

# skip DESCRIPTION REASON: one result that could not be had here.
skip() {
	_count=$((_count + 1))
	echo "ok $_count - $1 # SKIP $2"
}

# skip_all REASON: end the test, nothing of it can run here.
skip_all() {
	_planned=0
	_count=0
	echo "1..0 # SKIP $*"
	exit $_skip_status
}

# bail REASON: the rest of the test makes no sense.
bail() {
	_failed=$((_failed + 1))
	echo "Bail out! $*"
	[ $BASHPID = $_shell ] || _record_failure "bailed out in a subshell: $*"
	exit 1
}

# is GOT WANTED DESCRIPTION: WANTED must not be empty or jq's null, which is also what two
# failed commands have in common. See prints_nothing.
is() {
	if [ $# -ne 3 ] || [[ $2 =~ ^([[:space:]]|null)*$ ]]; then
		not_ok "${3:-is}" "got:    $1" \
			"'is' needs three arguments, and a wanted value other than '${2:-}'"
	elif [ "$1" = "$2" ]; then
		ok "$3"
	else
		not_ok "$3" "got:    $1" "wanted: $2"
	fi
}

# matches TEXT EXTENDED-REGEX DESCRIPTION
matches() {
	if [ $# -eq 3 ] && [ -n "$2" ] && [[ $1 =~ $2 ]]; then
		ok "$3"
	else
		not_ok "${3:-matches}" "got:          $1" "wanted match: ${2:-}"
	fi
}

# run_ok DESCRIPTION COMMAND...: the command succeeds.
run_ok() {
	local desc=$1 output status=0

	shift
	output=$("$@" 2>&1) || status=$?
	if [ $# -gt 0 ] && [ $status -eq 0 ]; then
		ok "$desc"
	else
		not_ok "$desc" "command: $*" "status:  $status" "$output"
	fi
}

# holds DESCRIPTION COMMAND...: the same for one that changes variables or leaves a process.
holds() {
	local desc=$1
	shift
	if [ $# -gt 0 ] && "$@" >/dev/null; then
		ok "$desc"
	else
		not_ok "$desc" "command: $*"
	fi
}

# prints_nothing DESCRIPTION COMMAND...: the command succeeds without output or error messages.
prints_nothing() {
	local desc=$1 output status=0

	shift
	output=$("$@" 2>&1) || status=$?
	if [ $# -gt 0 ] && [ $status -eq 0 ] && [ -z "$output" ]; then
		ok "$desc"
	else
		not_ok "$desc" "command: $*" "status:  $status" "$output"
	fi
}

# run_fail DESCRIPTION COMMAND...: the command runs and fails. A signal, a time limit, a missing
# program or file, and an uncaught exception are faults of the test.
run_fail() {
	run_fail_with "" "$@"
}

# Is this the failure that a test can have meant? Statuses from 124 on come from timeout(1), the
# shell or a signal. A test that expects a missing file or agent gives the message as its pattern.
_failed_properly() { # program, status, output, pattern
	[ "$2" -gt 0 ] && [ "$2" -lt 124 ] || return 1
	[[ $3 != *'Traceback (most recent call last)'* ]] || return 1
	case ${1##*/} in
	grep | cmp | diff | test | '[') [ "$2" -eq 1 ] || return 1 ;;
	esac
	if [ -n "$4" ]; then
		[[ $3 =~ $4 ]]
	else
		! [[ $3 =~ 'No such file or directory'|'is not reachable at' ||
			$3 =~ 'jq: error'|'Usage: ' ]]
	fi
}

# run_fail_with EXTENDED-REGEX DESCRIPTION COMMAND...: it fails and says so.
run_fail_with() {
	local pattern=$1 desc=$2 output status=0

	shift 2
	output=$(may_exit "$@" 2>&1) || status=$?
	if _failed_properly "${1:-}" $status "$output" "$pattern"; then
		ok "$desc"
	else
		not_ok "$desc" "command: $*" "status:  $status" \
			"wanted a failure${pattern:+ that matches: $pattern}" "$output"
	fi
}

# COMMAND | jq_true ARGUMENT...: "jq -e", but false for what a command that failed has printed.
# jq 1.6 accepts empty input, and all() is true for the empty lists of a failed "xosctl -j".
jq_true() {
	local input

	input=$(cat)
	case $input in
	'' | '[]' | '{}' | '{"nodes":[]}') return 1 ;;
	esac
	jq -e "$@" <<<"$input"
}

# relay COMMAND...: results of a program that prints "ok WHAT" and "not ok WHAT"
# lines. It must print at least one, and end with status 0 and no uncaught exception.
relay() {
	local line status=unknown first=$_count raised=

	while IFS= read -r line; do
		case $line in
		"ok "*) ok "${line#ok }" ;;
		"not ok "* | "not ok") not_ok "${line#not ok }" ;;
		"relay status "*) status=${line##* } ;;
		?*) diag "${line#\# }" ;;
		esac
		[[ $line != 'Traceback (most recent call last)'* ]] || raised=yes
	done < <( ("$@") 2>&1; printf '\nrelay status %d\n' $?)
	if [ "$status" = 0 ] && [ $_count -gt "$first" ] && [ -z "$raised" ]; then
		ok "$* ends"
	else
		not_ok "$* ends" "status $status after $((_count - first)) results"
	fi
}

# --- waiting and load --------------------------------------------------------

# Is a bound over? On a busy machine it is multiplied by the runnable processes per CPU, up to 10.
_overdue() { # start, seconds
	local load

	[ $((SECONDS - $1)) -ge "$2" ] || return 1
	IFS=. read -r load _ </proc/loadavg
	load=$((load / ${_cpus:=$(nproc)}))
	# A virtual machine cannot see the load of its host.
	[ "$XOS_KERNEL" = host ] || load=$((load + 3))
	[ $((SECONDS - $1)) -ge $(($2 * (load < 10 ? load : 10))) ]
}

# wait_until SECONDS COMMAND...: until the command succeeds; else status 1.
# The bound is there to end a broken test, not to measure: make it generous.
# XOS_SLOWDOWN and the machine's load multiply it.
# The pause grows from 50 to 500 ms, because a poll that starts programs takes
# CPU time from what it is waiting for.
wait_until() {
	local _start=$SECONDS _bound=$(($1 * XOS_SLOWDOWN)) _pause_ms=50 _pause

	shift
	[ $# -gt 0 ] || bail "wait_until needs a bound and a command"
	until "$@" >/dev/null 2>&1; do
		! _overdue $_start $_bound || return 1
		printf -v _pause 0.%03d $_pause_ms
		sleep "$_pause"
		_pause_ms=$((_pause_ms < 400 ? _pause_ms * 5 / 4 : 500))
	done
}

# scaled COUNT: that much load under XOS_SCALE, at least 1.
scaled() {
	local count=$(($1 * XOS_SCALE / 100))

	echo $((count > 0 ? count : 1))
}

# quick: should the slowest steps be left out?
quick() {
	[ -n "${XOS_QUICK:-}" ]
}

# slowed TIME: a timeout or an interval under XOS_SLOWDOWN.
slowed() {
	echo $(($1 * XOS_SLOWDOWN))
}

# time_shifted OFFSET PROGRAM...: run it with the wall clock moved, for example by -2m or +5d.
# faketime(1) fails if a killed process with the same pid has left its semaphore in /dev/shm.
time_shifted() {
	ASAN_OPTIONS=verify_asan_link_order=0 FAKETIME=$1 FAKETIME_DONT_FAKE_MONOTONIC=1 \
		LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketimeMT.so.1) "${@:2}"
}

# --- namespaces --------------------------------------------------------------

# ns_add NAME...: network namespaces of this test alone, loopback up.
ns_add() {
	local name

	for name in "$@"; do
		ip netns add "$(ns_name "$name")" || bail "cannot make a network namespace"
		_namespaces+=("$(ns_name "$name")")
		ip -n "$(ns_name "$name")" link set lo up
	done
}

# ns_name NAME: what ip(8) calls the namespace that this test calls NAME.
ns_name() {
	echo "xos$$-$1"
}

# ns NAME COMMAND...: run in it.
ns() {
	case $2 in
	# These need no sysfs of their own, and mounting one is slow under emulation.
	ip | nft | nstat | ss | sysctl | tc) nsenter --net="/run/netns/xos$$-$1" "${@:2}" ;;
	*) ip netns exec "xos$$-$1" "${@:2}" ;;
	esac
}

# ns_del NAME
ns_del() {
	local name i

	name=$(ns_name "$1")
	ns_flush "$name"
	ip netns del "$name"
	for i in "${!_namespaces[@]}"; do
		[ "${_namespaces[$i]}" != "$name" ] || unset "_namespaces[$i]"
	done
}

# veth NS-A IF-A NS-B IF-B: a link between two namespaces, both ends up.
# Addresses are usable at once: no duplicate address detection.
veth() {
	local a b

	a=$(ns_name "$1")
	b=$(ns_name "$3")
	ip link add "$2" netns "$a" type veth peer name "$4" netns "$b" ||
		bail "cannot link $1 and $3"
	ns "$1" sysctl -qw "net.ipv6.conf.$2.accept_dad=0"
	ns "$3" sysctl -qw "net.ipv6.conf.$4.accept_dad=0"
	ip -n "$a" link set "$2" up
	ip -n "$b" link set "$4" up
}

# --- processes ---------------------------------------------------------------

# spawn COMMAND...: in the background, killed at the end; $! is its pid.
# In a namespace: spawn ip netns exec "$(ns_name NAME)" COMMAND...
spawn() {
	"$@" &
	_pids+=($!)
}

# The PID of a process that has ended may belong to another test by now.
_is_child() { # pid
	local stat parent

	{ read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
	read -r _ parent _ <<<"${stat##*) }"
	[ "$parent" = "$BASHPID" ]
}

# stop PID [SIGNAL]: end what spawn started and wait for it.
stop() {
	# Only the shell that spawned a process is its parent.
	if [[ $BASHPID != "$_shell" || " ${_pids[*]} " != *" $1 "* ]] || _is_child "$1"; then
		kill "-${2:-TERM}" "$1" 2>/dev/null
	fi
	wait "$1" 2>/dev/null
}

# at_exit COMMAND: run at the end, last one first, before all other cleaning.
at_exit() {
	_hooks=("$1" "${_hooks[@]}")
}

# --- modules -----------------------------------------------------------------

# mod_path NAME: the built module, or status 1.
mod_path() {
	local path

	for path in "$XOS_MODULES"/kernel/*/"$1.ko"; do
		[ -e "$path" ] || return 1
		echo "$path"
		return 0
	done
}

mod_loaded() {
	[ -d "/sys/module/$1" ]
}

# mod_builtin NAME: it is part of the kernel image.
mod_builtin() {
	mod_loaded "$1" && [ ! -e "/sys/module/$1/initstate" ]
}

# mod_load NAME [PARAMETER...]: insmod, with what it depends on.
mod_load() {
	local name=$1 path depends

	shift
	! mod_builtin "$name" || return 0
	path=$(mod_path "$name") || {
		echo "no $name.ko below $XOS_MODULES"
		return 1
	}
	depends=$(modinfo -F depends "$path")
	if [ -n "$depends" ]; then
		# shellcheck disable=SC2086 # a list
		modprobe -a ${depends//,/ } || return 1
	fi
	insmod "$path" "$@" || return 1
	_modules=("$name" "${_modules[@]}")
}

# ns_flush FULL-NAME...: remove the vips of these namespaces, which keep xos_handoff loaded.
# Deleting a namespace is not enough, because its closed sockets may keep it for minutes.
ns_flush() {
	local name

	[ -e /sys/module/xos_handoff/initstate ] || return 0
	for name in "$@"; do
		nsenter --net="/run/netns/$name" "$XOS_HELPERS/handoff_tool" \
			<<<$'claim force\nflush' >/dev/null 2>&1
	done
	return 0
}

# mod_unload NAME: rmmod, also while there are vips; the test is over.
mod_unload() {
	local i

	[ "$1" != xos_handoff ] || ns_flush "${_namespaces[@]}"
	rmmod "$1" || return 1
	for i in "${!_modules[@]}"; do
		[ "${_modules[$i]}" != "$1" ] || unset "_modules[$i]"
	done
}

# run_unload DESCRIPTION NAME: mod_unload as a result, skipped for a built-in driver.
run_unload() {
	if mod_builtin "$2"; then
		skip "$1" "$2 is built in"
	else
		run_ok "$1" mod_unload "$2"
	fi
}

# kmsg_mark; kmsg_since: what the kernel logged after the mark.
kmsg_mark() {
	_mark="test mark $BASHPID $RANDOM"
	echo "<7>$_mark" >/dev/kmsg
}

kmsg_since() {
	dmesg | awk -v mark="$_mark" 'found; index($0, mark) { found = 1 } END { exit !found }' ||
		_record_failure "the kernel's log no longer has the test's mark"
}

# --- the end -----------------------------------------------------------------

_clean() {
	local item

	for item in "${_hooks[@]}"; do
		eval "$item"
	done
	for item in "${_pids[@]}"; do
		_is_child "$item" || continue
		kill -KILL "$item" 2>/dev/null
		wait "$item" 2>/dev/null
	done
	for item in "${_namespaces[@]}"; do
		ip netns pids "$item" 2>/dev/null | xargs -r kill -KILL 2>/dev/null
		ns_flush "$item"
		ip netns del "$item" 2>/dev/null
	done
	for item in "${_modules[@]}"; do
		[ -e "/sys/module/$item/initstate" ] || continue
		[ "$item" != xos_handoff ] ||
			"$XOS_HELPERS/handoff_tool" <<<$'claim force\nflush' >/dev/null 2>&1
		wait_until 10 rmmod "$item" || diag "cannot unload $item"
	done
}

_end() {
	local status=$? failures

	trap - EXIT INT TERM HUP
	# A child that is stopped right after spawn may still have the traps.
	[ "$BASHPID" = "$_shell" ] || exit $status
	_clean
	scan_logs "$XOS_TMP"
	failures=$(_list_failures)
	if [ -n "$failures" ]; then
		echo "Bail out! unexpected failure: ${failures%%$'\n'*}"
		diag "$failures"
		_logs -E -m 8 '^<[0-3]>' "$XOS_TMP" | diag
		status=1
	fi
	rm -rf "$XOS_TMP" "$_failures"
	if [ "$status" -eq 0 ] && [ "$_count" -ne "${_planned:--1}" ]; then
		diag "planned ${_planned:-nothing}, had $_count results"
		status=1
	fi
	[ "$_failed" -eq 0 ] || status=1
	exit $status
}

trap _end EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

echo "TAP version 13"
# shellcheck source=/dev/null
[ ! -d "$_userspace" ] || . "$_userspace/../kselftest_lib.sh"
