#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# make install into a scratch folder: what is installed runs, links, and goes again.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 30

top=$(cd "$(dirname "$0")/../../.." && pwd)
root=$XOS_TMP/root
compile() { env -u WERROR -u MAKEFLAGS "$@" make -n -B -C "$top" build/release/agents/common/base/addr.o; }
flags=$(compile CC="$("$top/scripts/compiler") -pipe" CPPFLAGS=-D_FORTIFY_SOURCE=2 CFLAGS=-O3)
matches "$flags" ' -pipe .* -D_FORTIFY_SOURCE=2 -O3' "make honours a distribution's compiler and flags"
is "$(grep -c -e -Werror -e _FORTIFY_SOURCE=3 <<<"$flags")" 0 "without -Werror or a second _FORTIFY_SOURCE"
matches "$(compile CFLAGS=-O3 WERROR=1)" ' -Werror ' "WERROR=1 makes warnings errors"
modules() { make -n -C "$top" install-modules INSTALLED_KO=xos.ko KREL=6.1.0 "$@"; }
matches "$(modules)" 'depmod 6.1.0' "installed modules are made known to modprobe"
is "$(modules DESTDIR="$root" | grep -c depmod)" 0 "but not those of a package"
run_ok "make install honours DESTDIR and prefix" \
	make -s -C "$top" install DESTDIR="$root" prefix=/opt/xos libdir=/opt/xos/lib
version=$(cat "$top/VERSION") commit=$("$top/scripts/source-commit")
for p in xosd handoffd vnoded xosctl; do
	option=--version
	[ $p = xosctl ] && option=-V
	is "$("$root/opt/xos/sbin/$p" $option)" "$p $version (commit $commit)" "$p runs"
	matches "$(grep '^\.TH' "$root/opt/xos/share/man/man8/$p.8")" "XOS $version" "its manual names the version"
done
is "$(cd / && bash -c '. "$0" && echo "$PACKAGE_VERSION"' "$top/dkms.conf")" "$version" "so does dkms.conf"
"$top/scripts/make-dist" "$version" "$XOS_TMP/dist"
is "$("$XOS_TMP/dist/scripts/source-commit")" "$commit" "a tarball knows its commit"
is "$(make -n -C "$top" agents COMMIT=another | grep -c -e ' -c -o ')" 1 "a new commit recompiles one file"
run_ok "the version is above that of the last release" dpkg --compare-versions "$version" gt \
	"$(awk 'END { print $2 }' "$top/tools/testing/compat/releases")"
for p in xosd handoffd vnoded; do
	run_fail_with '\[node\] user|\[grid\] credentials' \
		"the configuration of $p lacks only the user or the credentials" \
		"$root/opt/xos/sbin/$p" --config "$root/etc/xos/$p.conf" --check-config
done

cat >"$XOS_TMP/prog.c" <<'C'
#include <stdio.h>
#include <xos.h>
#include <xos_service.h>

int main(void)
{
	struct xos *x;

	printf("%d\n", xos_open("/nonexistent", 100, &x));
	xos_service_close(NULL);
	return 0;
}
C
flags=$(PKG_CONFIG_PATH=$root/opt/xos/lib/pkgconfig PKG_CONFIG_SYSROOT_DIR=$root pkg-config --cflags --libs libxos)
# shellcheck disable=SC2086
run_ok "a program builds with pkg-config" gcc -Wall -Werror -o "$XOS_TMP/prog" "$XOS_TMP/prog.c" $flags
is "$(LD_LIBRARY_PATH=$root/opt/xos/lib "$XOS_TMP/prog")" "-2" "and runs with the library"
is "$(nm -D --defined-only "$root/opt/xos/lib/libxos.so.0" | awk '$2 == "T" { print $3 }' | grep -vc '^xos_')" 0 \
	"the library shows nothing but its interface"
shown() { nm -D --defined-only "$1" | awk '{ sub(/@.*/, "", $3); print $3 }' | sort -u; }
prints_nothing "services see nothing of their host but that and what it replaces" comm -23 \
	<(shown "$root/opt/xos/lib/xos/xos-vnhost" | grep -v -e ^xos_vnode_ -e ^_ZNSt -e ^__cxa_guard_ || echo none) \
	<(shown "$(gcc -print-file-name=libc.so.6)")
run_ok "the units name the programs" grep -q "ExecStart=/opt/xos/sbin/xosd" "$root/lib/systemd/system/xosd.service"
run_ok "xosd starts the timer of the probes" grep -q '^Wants=.*xos-probe.timer' "$root/lib/systemd/system/xosd.service"
run_ok "whose directory exists" test -d "$root/etc/xos/probes.d"
run_ok "make uninstall" make -s -C "$top" uninstall DESTDIR="$root" prefix=/opt/xos libdir=/opt/xos/lib
is "$(find "$root" -type f ! -path '*/etc/xos/*' | wc -l)" 0 "leaves nothing but the configuration"
