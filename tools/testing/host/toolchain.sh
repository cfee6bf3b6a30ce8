#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The build: which compilers it accepts, when it compiles again, and what the programs link.

. "$(dirname "$0")/../selftests/xos/lib.sh"

real=$(command -v "$("$XOS_TOP/scripts/compiler")")
out=$XOS_TMP/build
object=$out/release/agents/common/base/addr.o
mkdir "$XOS_TMP/bin"

# A compiler that reports another major version.
compiler() { # name, version
	printf '#!/bin/sh\nexec %s -w -U__GNUC__ -D__GNUC__=%s "$@"\n' "$real" "$2" >"$XOS_TMP/bin/$1"
	chmod +x "$XOS_TMP/bin/$1"
}
mocked() { env -u MAKEFLAGS -u CC -u CFLAGS -u WERROR PATH="$XOS_TMP/bin:$PATH" "$@"; }
mk() { mocked make --no-print-directory -C "$XOS_TOP" BUILD="$out" GEN_FLAGS="--out $XOS_TMP/generated" "$@"; }
compiled() { mk "$object" "$@" | grep -c '^  CC'; }

# --- compilers -------------------------------------------------------------------------------
compiler gcc 15
compiler gcc-16 15
advice="needs GCC 16 or Clang 22, but 'gcc' is gcc 15.*scripts/setup gcc"
run_fail_with "$advice" "make refuses GCC 15" mk agents
is "$(mk agents 2>&1 | wc -l)" 1 "with one line"
run_fail_with "$advice" "so does scripts/setup" mocked "$XOS_TOP/scripts/setup" build
is "$(mk demo 2>&1 | grep -c "$advice")" 1 "make demo gives the advice once"
run_fail_with "'nothing' does not run" "a missing compiler is named" mk agents CC=nothing
mkdir "$XOS_TMP/kernel"
# shellcheck disable=SC2016 # text of a makefile
printf 'CC = kernel-cc\nmodules:\n\t@echo $(CC)\n' >"$XOS_TMP/kernel/Makefile"
is "$(mk -s modules KDIR="$XOS_TMP/kernel" CC=gcc)" kernel-cc "the modules keep the compiler of their kernel"
compiler gcc-16 16
matches "$(mk V=1 "$object")" 'gcc-16 -std=gnu23' "gcc-16 is used if gcc is older"

# --- compiling again -------------------------------------------------------------------------
is "$(compiled)" 0 "an object is not compiled twice"
is "$(compiled WERROR=0)$(compiled WERROR=1)" 00 "nor for -Werror"
is "$(compiled CFLAGS="-O1 -DNOTE='a b'")$(compiled CFLAGS="-O1 -DNOTE='a b'")" 10 "but once for other flags"
is "$(compiled)" 1 "and for the default flags again"
is "$(compiled CFLAGS_agents_common_base=-DX)$(compiled)" 11 "for the flags of its directory"
compiler gcc-16 17
is "$(compiled)$(compiled)" 10 "and for a new version of the compiler"

# --- a write beyond a buffer -----------------------------------------------------------------
cat >"$XOS_TMP/overrun.c" <<'END'
#include <stdlib.h>
#include <common/base/buf.h>

[[gnu::noipa]] static void fill(struct buf *b, size_t len)
{
	memset(b->data, 1, len);
}

int main(int argc, char **argv)
{
	fill(&(struct buf){ .cap = 8, .data = malloc(64) }, (size_t)atoi(argv[1]));
}
END
eval "$real $(mk lint-flags) -o $XOS_TMP/overrun $XOS_TMP/overrun.c"
run_ok "a buffer can be filled" "$XOS_TMP/overrun" 8
matches "$("$XOS_TMP/overrun" 9 2>&1)" "buffer overflow detected" "a write beyond its capacity stops the program"

# --- the programs ----------------------------------------------------------------------------
needs() { readelf -d "$XOS_BIN/$1" | sed -n 's/.*NEEDED.*\[\([^.]*\).*/\1/p' | grep -v ^ld- | sort | xargs; }
is "$(needs ../libxos.so.0)" "libc libnettle" "libxos loads only what it uses"
is "$(needs xosctl | grep -c lua)" 0 "xosctl does not load the interpreter of Redis scripts"
is "$(needs frontd | grep -c sqlite)" 0 "nor frontd a storage engine"
is "$(needs xos-runner)" libc "xos-runner loads only libc"
for program in xosd vnoded handoffd frontd xosctl xos-worker xos-runner xos-uplink xos-vnhost; do
	is "$(readelf -dlW "$XOS_BIN/$program" | grep -owE 'GNU_RELRO|BIND_NOW|PIE|RPATH|RUNPATH' | sort -u | xargs)" \
		"BIND_NOW GNU_RELRO PIE" "$program is relocated at its start, and has no library path"
done
done_testing
