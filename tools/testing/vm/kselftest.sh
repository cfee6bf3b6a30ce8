#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The selftests in a patched Linux tree (make vm-kselftest). No kernel is built: they run on
# Debian's kernel with the modules of build-modules.
#
#   kselftest.sh install    patch a part of linux-source, and install with its own makefiles
#   kselftest.sh            in the VM: run installed tests with run_kselftest.sh

# shellcheck source=tools/testing/vm/kernel.sh
. "$(dirname "$(readlink -f "$0")")/kernel.sh"

work=$vm_top/build/kselftest
selftests=tools/testing/selftests

unpack() {
	local package tarball
	local parts=(MAINTAINERS Makefile net/{Kconfig,Makefile} scripts/subarch.include
		"$selftests"/{Makefile,lib.mk,run_kselftest.sh,kselftest})

	package=$(vm_source_package) || exit
	tarball=/usr/src/$package.tar.xz
	[ "$tarball" -nt "$work/unpacked" ] || [ "$0" -nt "$work/unpacked" ] || return 0
	mkdir -p "$work/pristine"
	tar -C "$work/pristine" --strip-components=1 -xJf "$tarball" "${parts[@]/#/$package/}"
	touch "$work/unpacked"
}

install_tests() { # directory, [make argument...]
	make -s -C "$work/linux/$selftests" TARGETS=xos INSTALL_PATH="$work/$1" "${@:2}" install
}

# depmod would take minutes in the VM.
index_modules() {
	local dir=$work/root/lib/modules/$vm_release

	install -D -t "$dir/updates" "$vm_top"/build/modules-stock/kernel/*/*.ko
	cp "$vm_modules"/modules.{order,builtin,builtin.modinfo} "$dir"
	ln -s "$vm_modules/kernel" "$dir/kernel"
	depmod -b "$work/root" "$vm_release"
	rm "$dir/kernel"
}

if [ "${1:-}" = install ]; then
	set -euo pipefail
	vm_kernel stock
	unpack
	rm -rf "${work:?}"/{linux,objects,bare,full,root}
	cp -a "$work/pristine" "$work/linux"
	"$vm_top/scripts/kernel-patch" "$work/linux" | patch -s -p1 -d "$work/linux"
	install_tests bare
	install_tests full O="$work/objects" XOS_SRC="$vm_top"
	index_modules
	exit
fi

. "$vm_top/$selftests/xos/lib.sh"
[ -n "${XOS_VM:-}" ] || bail "not in the VM (make vm-kselftest)"

run_installed() { # directory, test
	env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin XOS_SCALE="$XOS_SCALE" \
		"$work/$1/run_kselftest.sh" -t "xos:$2.sh" 2>&1
}
passed=$'\n''ok 1 selftests: xos: [a-z_]+\.sh$'
skipped='.*\.sh # SKIP$'

run_ok "xos is a default target" grep -qx 'TARGETS += xos' "$work/linux/$selftests/Makefile"
is "$(cd "$work/full" && ./run_kselftest.sh -l | tr : / | sort)" \
	"$(cd "$work/full" && find xos -maxdepth 1 -name '*.sh' -perm -100 | sort)" \
	"the list has the executable scripts"
is "$(cd "$work/bare" && ./run_kselftest.sh -l)" xos:netlink_policy.sh "without XOS_SRC, one test is installed"
matches "$(run_installed full lookup_items)" "has no xos_$skipped" "a test is skipped without the modules"

cp -r "$work/root/lib/modules/$(uname -r)" /lib/modules
for dir in scripts Documentation build/release build/modules-stock $selftests; do
	mount -t tmpfs tmpfs "$vm_top/$dir" || bail "cannot hide $dir from the installed tests"
done
matches "$(run_installed bare netlink_policy)" "$passed" "netlink_policy needs only the kernel tree"
for name in ${TESTS:-lookup_items}; do
	matches "$(run_installed full "$name")" "$passed" "$name passes"
done
prints_nothing "the tests leave nothing behind" eval 'sed -n /^xos_/p /proc/modules && find /run/modprobe.d -type f'
modprobe xos_lookup
matches "$(run_installed full lookup_items)" "in use$skipped" "a test is skipped if a module is loaded"
run_ok "and leaves it loaded" mod_loaded xos_lookup
done_testing
