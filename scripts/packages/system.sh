# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2034 # the variables are for the caller
#
# Identify the distribution and the architecture. Tests set XOS_SYSTEM_ROOT to a directory that
# takes the place of /.

system_root=${XOS_SYSTEM_ROOT:-}

# The family (debian, ubuntu or other), and the code name of the release that the system is based on.
distribution() (
	unset ID ID_LIKE VERSION_CODENAME UBUNTU_CODENAME
	for file in "$system_root"/{etc,usr/lib}/os-release; do
		# shellcheck source=/dev/null
		[ -r "$file" ] && . "$file" && break
	done
	case " ${ID:-} ${ID_LIKE:-} " in
	*" ubuntu "*) echo "ubuntu ${UBUNTU_CODENAME:-${VERSION_CODENAME:-}}" ;;
	*" debian "*)
		# A derivative has code names of its own, but keeps Debian's version file.
		if [ "${ID:-}" != debian ] && grep -qs '^12\b' "$system_root/etc/debian_version"; then
			VERSION_CODENAME=bookworm
		fi
		echo "debian ${VERSION_CODENAME:-}"
		;;
	*) echo other ;;
	esac
)

system_is() { # families, code names or architectures, separated by commas
	[[ ,$1, == *,"$family",* || ,$1, == *,"$codename",* || ,$1, == *,"$architecture",* ]]
}

installed_packages() {
	# shellcheck disable=SC2016 # expanded by dpkg-query
	dpkg-query -W -f '${db:Status-Status} ${Architecture} ${Package}\n' |
		sed -nE "s/^installed (all|$architecture) //p" | sort -u
}

read -r family codename <<<"$(distribution)"
architecture=$(dpkg --print-architecture 2>/dev/null || uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
case $family-$architecture in
ubuntu-*) kernel_flavour=generic ;;
*-ppc64el) kernel_flavour=powerpc64le ;;
*-mips64el) kernel_flavour=mips64r2el ;;
*) kernel_flavour=$architecture ;;
esac
