# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# For tests against a release. The test runs once for each version in ../releases, with
# $XOS_RELEASE set to it. A line such as "# releases: 0.1.0" in the test restricts it to the
# versions named, and so does XOS_RELEASE in the environment.
#
# A VERSION argument is "old" (the release) or "new" (build/release of this tree).

compat=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

if [ -z "${XOS_RELEASE:-}" ]; then
	versions=$(sed -n 's/^# releases: //p' "$0")
	for each in ${versions:-$(awk '/^[0-9a-f]/ { print $2 }' "$compat/releases")}; do
		XOS_RELEASE=$each "$0" "$@" || exit
	done
	exit 0
fi

# shellcheck source-path=SCRIPTDIR/../../selftests/xos
# shellcheck source=tools/testing/selftests/xos/lib.sh
. "$compat/../selftests/xos/lib.sh"

release=$("$compat/build-release" "$XOS_RELEASE") || bail "release $XOS_RELEASE is not available"
declare -A build=([old]=$release/build/release [new]=$XOS_TOP/build/release)
[ -x "${build[new]}/bin/xosd" ] || bail "build/release/bin/xosd is not built (make agents)"
diag "release $XOS_RELEASE"
cd "$XOS_TMP" || bail "no scratch directory"

# Is the release under test that version or a later one?
release_since() { printf '%s\n' "$1" "$XOS_RELEASE" | sort -CV; }

# "make check" shares the variants of a test among the releases. "make soak" sets FULL=1, and so
# runs each variant with each release.
variant_for() { # release
	[ -n "${FULL:-}" ] || [ "$XOS_RELEASE" = "$1" ]
}

# The bounds only end a broken test; they measure nothing.
eventually() { wait_until "${XOS_COMPAT_WAIT:-120}" "$@"; }
bounded() { timeout "${XOS_COMPAT_WAIT:-120}" "$@"; }

# same_file EXPECTED ACTUAL DESCRIPTION
same_file() {
	if [ -s "$1" ] && cmp -s "$1" "$2"; then
		ok "$3"
	else
		not_ok "$3" "$(diff -a "$1" "$2" 2>&1 | cut -c1-200 | head -n 20)"
	fi
}

# none_missing EXPECTED ACTUAL DESCRIPTION: each line of the first file is in the second.
none_missing() {
	local missing

	missing=$(comm -23 <(sort -u "$1") <(sort -u "$2"))
	[ -s "$1" ] || missing="(the release gave nothing to compare with)"
	is "$missing" "" "$3"
}

# must DESCRIPTION COMMAND...: one result; the test cannot go on when it fails.
must() {
	"${@:2}" >"$XOS_TMP/must.out" 2>&1 && ok "$1" && return
	not_ok "$1" "command: ${*:2}" "$(tail -n 20 "$XOS_TMP/must.out")"
	find "$XOS_TMP" -maxdepth 3 -name log -type f -exec tail -v -n 5 {} + | diag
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
