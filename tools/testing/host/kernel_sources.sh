#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The series of scripts/kernel-patch, and the probes of kernel/compat.

. "$(dirname "$0")/../selftests/xos/lib.sh"

cd "$XOS_TMP" || exit
export GIT_CONFIG_NOSYSTEM=1 GIT_CONFIG_GLOBAL=$XOS_TMP/gitconfig
patch_tool=$XOS_TOP/scripts/kernel-patch

fake_linux() { # directory, version, patch level
	mkdir -p "$1/net"
	printf 'VERSION = %s\nPATCHLEVEL = %s\n' "$2" "$3" >"$1/Makefile"
	echo 'source "net/sctp/Kconfig"' >"$1/net/Kconfig"
	echo 'obj-y := core/' >"$1/net/Makefile"
}

fake_linux old 6 1
"$patch_tool" old >old.patch 2>warning
matches "$(<warning)" 'no author and no sign-off' "without an identity the series has none"
run_ok "patch applies the whole series" patch -s -p1 -d old -i ../old.patch
run_ok "an older tree gets the compatibility layer" grep -q compat/Makefile old/net/xos/Makefile
run_ok "whose results git ignores" test -s old/net/xos/compat/.gitignore
run_fail "such a series is not addressed to net-next" grep net-next old.patch
run_fail "the sources name no file that only XOS has" \
	grep -rP "(?<!XOS's )(scripts/gen|Documentation/(?!net))" old/net/xos old/include
matches "$("$patch_tool" old 2>&1)" 'already has net/xos' "a patched tree is refused"

git config --global user.name 'A Tester'
git config --global user.email tester@example.org
fake_linux new 99 0
run_ok "the series is written with a cover letter" "$patch_tool" -o series new
is "$(grep -L '^Signed-off-by: A Tester <tester@example.org>$' series/*)" series/0000-cover-letter.patch \
	"the caller signs off each patch"
run_fail "a new tree gets no compatibility code" grep -E 'compat/|HAVE_|XOS_VERSION' series/*

if ! release=$("$XOS_TOP/scripts/debian-kernel" headers 2>/dev/null); then
	skip "the probes" "no kernel headers"
	done_testing
	exit
fi
kbuild() { env -u MAKEFLAGS make -s -C "/usr/src/linux-headers-$release" M="$XOS_TMP/src" "$@" 2>&1; }
mkdir -p src/kernel/compat/probes
cp "$XOS_TOP"/{Kbuild,VERSION} src
cp -r "$XOS_TOP"/kernel/compat/{Makefile,compat.h,include} src/kernel/compat
mkdir -p src/include/uapi
touch src/kernel/Kbuild
probe() { echo "$2" >"src/kernel/compat/probes/$1.c"; }
probe new '_Static_assert(PROBE_NEW, "");'
probe old '_Static_assert(!PROBE_NEW, "");'
kbuild modules >build.log
is "$(<src/kernel/compat/have.inc)" '#define HAVE_NEW 1' "a probe reports the form that compiles"
probe old '#include <linux/no_such_header.h>'
matches "$(kbuild modules || echo stopped)" 'no_such_header.*neither form.*stopped' \
	"a probe that fails for another reason stops the build"
run_ok "make clean needs no probes" kbuild clean
run_fail "and removes their results" test -e src/kernel/compat/have.inc
done_testing
