# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# For tests against a release. The test runs once for each released commit, or
# for $XOS_RELEASE alone. A VERSION argument is "old" (the release) or "new"
# (build/release of this tree).

compat=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

if [ -z "${XOS_RELEASE:-}" ]; then
	commits=$("$compat/build-release" --list) || exit 1
	for commit in $commits; do
		XOS_RELEASE=$commit "$0" "$@" || exit
	done
	exit 0
fi

# shellcheck source-path=SCRIPTDIR/../../selftests/xos
# shellcheck source=tools/testing/selftests/xos/lib.sh
. "$compat/../selftests/xos/lib.sh"

release=$("$compat/build-release") || bail "release $XOS_RELEASE is not available"
declare -A build=([old]=$release/build/release [new]=$XOS_TOP/build/release)
[ -x "${build[new]}/bin/xosd" ] || bail "build/release/bin/xosd is not built (make agents)"
diag "release ${XOS_RELEASE:0:7}"
cd "$XOS_TMP" || bail "no scratch directory"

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

ended() { # pid
	! readlink "/proc/$1/exe" >/dev/null 2>&1
}
