# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2034 # the variables are for the caller
#
# Which kernel a VM boots. Sourced by the other scripts here.
#
# vm_kernel NAME sets, for NAME stock, 6.12, debian13, backports, debug or builtin:
#   vm_image    the kernel image
#   vm_release  its release (uname -r)
#   vm_kdir     where modules for it are built against
#   vm_modules  its /lib/modules/RELEASE directory on this host
#   vm_root     the Debian 13 system that holds these files, if they are not the host's own

vm_here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
vm_top=$(readlink -f "$vm_here/../../..")

vm_die() {
	echo "${0##*/}: $*" >&2
	exit 125
}

# Debian's default kernel, or its kernel of the given series.
vm_kernel_debian() { # [series]
	vm_release=$("$vm_top/scripts/debian-kernel" image "$@" 2>/dev/null ||
		"$vm_top/scripts/debian-kernel" headers "$@") ||
		vm_die "the VM needs a kernel package of Debian or Ubuntu (scripts/setup check; for 6.12: ci)"
	vm_image=/boot/vmlinuz-$vm_release
	vm_modules=/lib/modules/$vm_release
	vm_kdir=/usr/src/linux-headers-$vm_release
}

vm_kernel_debian13() { # name
	vm_root=$("$vm_here/../debian13" --dir)
	vm_release=$(cat "$vm_root/boot/xos-$1" 2>/dev/null) ||
		vm_die "the $1 kernel is not installed (make vm-build KERNEL=$1)"
	vm_image=$vm_root/boot/vmlinuz-$vm_release
	vm_modules=$vm_root/lib/modules/$vm_release
	vm_kdir=$vm_root/usr/src/linux-headers-$vm_release
}

# Print the name of the distribution's kernel source package, such as linux-source-6.1.
vm_source_package() {
	# shellcheck disable=SC2016 # expanded by dpkg-query
	dpkg-query -W -f '${Depends}' linux-source 2>/dev/null | grep -o 'linux-source-[0-9.]*' ||
		vm_die "linux-source is not installed (scripts/setup debug)"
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
	vm_root=
	case $1 in
	stock) vm_kernel_debian ;;
	[0-9]*.[0-9]*) vm_kernel_debian "$1" ;;
	debian13 | backports) vm_kernel_debian13 "$1" ;;
	debug | builtin) vm_kernel_built "$1" ;;
	*) vm_die "unknown kernel '$1': stock, 6.12, debian13, backports, debug or builtin" ;;
	esac
}
