# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2034 # the variables are for the caller
#
# Which kernel a VM boots. Sourced by the other scripts here.
#
# vm_kernel NAME sets, for NAME stock, 6.12, debug or builtin:
#   vm_image    the kernel image
#   vm_release  its release (uname -r)
#   vm_kdir     where modules for it are built against
#   vm_modules  its /lib/modules/RELEASE directory on this host

vm_here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
vm_top=$(readlink -f "$vm_here/../../..")

vm_die() {
	echo "${0##*/}: $*" >&2
	exit 125
}

# Debian's default kernel, or its kernel of the given series.
vm_kernel_debian() { # [series]
	vm_release=$("$vm_top/scripts/debian-kernel" image "$@") ||
		vm_die "the kernel is missing (scripts/setup check)"
	vm_image=/boot/vmlinuz-$vm_release
	vm_modules=/lib/modules/$vm_release
	vm_kdir=/usr/src/linux-headers-$vm_release
}

vm_kernel_built() { # name
	local dir

	dir=$("$vm_here/build-kernel" "$1" --dir) || exit 125
	[ -e "$dir/complete" ] ||
		vm_die "the $1 kernel is not built (tools/testing/vm/build-kernel $1)"
	vm_image=$dir/bzImage
	vm_release=$(cat "$dir/release")
	vm_modules=$dir/root/lib/modules/$vm_release
	vm_kdir=$dir/linux
}

vm_kernel() {
	case $1 in
	stock) vm_kernel_debian ;;
	[0-9]*.[0-9]*) vm_kernel_debian "$1" ;;
	debug | builtin) vm_kernel_built "$1" ;;
	*) vm_die "unknown kernel '$1': stock, 6.12, debug or builtin" ;;
	esac
}
