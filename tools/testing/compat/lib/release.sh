# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# For tests against a release. The test runs once for each version in ../releases, with
# $XOS_RELEASE set to it; that variable in the environment selects one. Two lines in the head of a
# test restrict the versions. Each lists versions, "last", or "0.3.0+" for that one and later ones:
#
#   # releases: 0.1.0 last     the releases to which the test applies
#   # quick: last              those that run without FULL=1, or "none"
#
# A VERSION argument is "old" (the release) or "new" (this tree).

compat=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

last_release=$(awk 'END { print $2 }' "$compat/releases")

# Is the release under test that version or a later one?
release_since() { printf '%s\n' "$1" "$XOS_RELEASE" | sort -CV; }
# Only agents of the last release may be peers of new ones.
release_is_last() { [ "$XOS_RELEASE" = "$last_release" ]; }
full() { [ -n "${FULL:-}" ]; }

# Does a line in the head of the test include the release? A missing line includes all.
_listed() { # name of the line
	local words word found=1

	words=$(sed -n "s/^# $1: //p" "$0")
	for word in ${words:-$XOS_RELEASE}; do
		word=${word/last/$last_release}
		if [ "$word" != none ] && ! grep -q " ${word%+}\$" "$compat/releases"; then
			echo "Bail out! $word is not in $compat/releases"
			exit 1
		fi
		case $word in
		*+) release_since "${word%+}" && found=0 ;;
		"$XOS_RELEASE") found=0 ;;
		esac
	done
	return $found
}

if [ -z "${XOS_RELEASE:-}" ]; then
	_status=
	while read -r -u 3 _ XOS_RELEASE; do
		if _listed releases && { full || _listed quick; }; then
			XOS_RELEASE=$XOS_RELEASE "$0" "$@" 3<&-
			_status=$(($? || _status))
		fi
	done 3< <(grep '^[0-9a-f]' "$compat/releases")
	[ -z "$_status" ] || exit "$_status"
	if full || ! grep -qx '# quick: none' "$0"; then
		echo "Bail out! the test selects no release"
		exit 1
	fi
	printf '%s\n' 'TAP version 13' '1..0 # SKIP only with FULL=1'
	exit 0
fi

# shellcheck source-path=SCRIPTDIR/../../selftests/xos
# shellcheck source=tools/testing/selftests/xos/lib.sh
. "$compat/../selftests/xos/lib.sh"

_listed releases || skip_all "does not apply to release $XOS_RELEASE"
release=$("$compat/build-release" "$XOS_RELEASE") || bail "release $XOS_RELEASE is not available"
declare -A build=([old]=$release/build/release [new]=${XOS_BIN%/bin})
[ -x "${build[new]}/bin/xosd" ] || bail "$XOS_BIN/xosd is not built (make agents)"
diag "release $XOS_RELEASE"
cd "$XOS_TMP" || bail "no scratch directory"

# Wait until a command succeeds. If it never does, show the output of its last attempt.
eventually() {
	local _file=$XOS_TMP/attempt.$BASHPID.${#FUNCNAME[@]}

	_attempts "$_file" "$@" || { cat "$_file" >&2 && return 1; }
}

# Has the grid the highest level that a node supports? Releases before 0.4.0 report neither.
has_own_level() { # xosctl for that node
	"$@" -j status | jq -en 'input | ."feature-level" == ."feature-level-supported"'
}

# The bounds only end a broken test; they measure nothing.
bounded() { timeout $((5 * ${XOS_COMPAT_WAIT:-120})) "$@"; }

# Repeat a command until it succeeds, and print what the last attempt printed. Unlike waiting for
# the expected output, this accepts no wrong result on the way.
reply() {
	local _file=$XOS_TMP/attempt.$BASHPID.${#FUNCNAME[@]} _status=0

	_attempts "$_file" "$@" || _status=1
	cat "$_file"
	return $_status
}

_attempts() { # file for the output, command
	wait_until "${XOS_COMPAT_WAIT:-120}" _capture "$@" || { cat "$1.err" >&2 && return 1; }
}
_capture() { "${@:2}" >"$1" 2>"$1.err"; }

# lacks DESCRIPTION EXTENDED-REGEX FILE...: all files have content, and no line matches.
lacks() {
	local file

	for file in "${3:-}" "${@:4}"; do
		[ -s "$file" ] || { not_ok "$1" "$file is missing or empty" && return; }
	done
	run_fail "$1" grep -ahE -- "$2" "${@:3}"
}

# same_file EXPECTED ACTUAL DESCRIPTION
same_file() {
	if [ -s "$1" ] && cmp -s "$1" "$2"; then
		ok "$3"
	else
		not_ok "$3" "$(diff -a "$1" "$2" 2>&1 | cut -c1-200 | head -n 20)"
	fi
}

# none_missing EXPECTED ACTUAL DESCRIPTION: each line of the first file is in the second,
# unless ../removed lists it.
none_missing() {
	grep -q . "$1" || { not_ok "$3" "the release gave nothing to compare with" && return; }
	prints_nothing "$3" comm -23 \
		<(grep -vEf <(grep '^[^#]' "$compat/removed") "$1" | sort -u) <(sort -u "$2")
}

# must DESCRIPTION COMMAND...: one result; the test cannot go on when it fails.
must() {
	"${@:2}" >"$XOS_TMP/must.out" 2>&1 && ok "$1" && return
	not_ok "$1" "command: ${*:2}" "$(tail -n 20 "$XOS_TMP/must.out")"
	find "$XOS_TMP" -maxdepth 3 -name '*log' -type f -exec tail -v -n 5 {} + | diag
	bail "$1"
}

# runs VERSION PID: is the process a program of that version?
runs() {
	[ "$(dirname "$(readlink "/proc/$2/exe")")" = "$(readlink -f "${build[$1]}/bin")" ]
}

# A killed process holds its locks and ports until its last thread has exited.
ended() { # pid
	local status

	status=$(cat "/proc/$1/status" 2>/dev/null) || return 0
	[[ $status = *$'State:\tZ'*$'Threads:\t1\n'* ]]
}
