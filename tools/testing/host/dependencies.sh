#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# scripts/setup on mock systems: the package names, and what happens to services.
# shellcheck disable=SC2016 # the mocks expand their own variables

. "$(dirname "$0")/../selftests/xos/lib.sh"

export XOS_SYSTEM_ROOT=$XOS_TMP/root
root=$XOS_SYSTEM_ROOT
wants=$root/etc/systemd/system/multi-user.target.wants
policy=$root/usr/sbin/policy-rc.d
mkdir -p "$root"/{bin,run,usr/sbin,etc/rc2.d} "$wants"

setup() { PATH=$root/bin:$PATH "$XOS_TOP/scripts/setup" "$@"; }
names() { { setup "$1" --list || echo "linux-setup-failed"; } | grep -E "^linux-|$2" | LC_ALL=C sort | xargs; }
files() { find "$1" -mindepth 1 -printf '%f\n' | LC_ALL=C sort | xargs; }
mock() { # program, script
	printf '#!/bin/bash\ncd "$XOS_SYSTEM_ROOT" || exit\n%s\n' "$2" >"$root/bin/$1"
	chmod +x "$root/bin/$1"
}
system() { # architecture, /etc/debian_version, lines of os-release
	mock dpkg "echo $1"
	echo "$2" >"$root/etc/debian_version"
	printf '%s\n' "${@:3}" >"$root/etc/os-release"
}

mock id 'echo 0'
mock update-rc.d '[ "$2" = disable ] && mv "etc/rc2.d/S01$1" "etc/rc2.d/K01$1"'
mock dpkg-query 'case $* in
-L*) for name in "${@:2}"; do echo "/usr/lib/systemd/system/$name.service"; echo "/etc/init.d/$name"; done ;;
*Architecture*) sed "s/^/installed all /" packages ;;
*) sed "s/^/installed /" packages ;;
esac'
# Installs nginx and a dependency, each with a service, and then does what AFTER says.
mock apt-get '[[ $* == *" install "* ]] || exit 0
for name in nginx dependency; do
	echo $name >>packages
	ln -sf /lib/systemd/system/$name.service etc/systemd/system/multi-user.target.wants/
	touch etc/rc2.d/S01$name
	usr/sbin/policy-rc.d $name start
	[ $? -eq 101 ] || echo $name >>started
done
eval "${AFTER:-}"'

# --- names -----------------------------------------------------------------------------------
system amd64 12.5 ID=debian VERSION_CODENAME=bookworm
for task in build deb demo; do
	is "$(names $task 'qemu|kmod|llhttp')" node-llhttp "Debian 12: $task needs no kernel package"
done
is "$(names modules ^perl)" "linux-headers-amd64 perl" "the modules need headers and perl"
is "$(names check 'ccache|clang|shellcheck|sparse|flake8|mypy')" "ccache linux-headers-amd64 linux-image-amd64" \
	"check needs one kernel and no linter"
matches "$(names ci clang)" 'clang-tidy-22 .*linux-image-6.12-amd64' "ci adds linters and the second kernel"
system amd64 13.1 ID=debian VERSION_CODENAME=trixie
is "$(names ci llhttp)" "libllhttp-dev linux-headers-amd64 linux-image-amd64 linux-source" "Debian 13"
system arm64 12.5 ID=debian VERSION_CODENAME=bookworm
is "$(names debug 'amd64|x86')" "linux-headers-arm64 linux-source" "arm64"
system ppc64el 13.1 ID=debian VERSION_CODENAME=trixie
is "$(names modules llhttp)" "libllhttp-dev linux-headers-powerpc64le" "ppc64el"
system amd64 forky/sid ID=ubuntu ID_LIKE=debian VERSION_CODENAME=resolute
is "$(names check 'llhttp|chromium')" "libllhttp-dev linux-headers-generic linux-image-generic" "Ubuntu"
system amd64 trixie/sid ID=linuxmint 'ID_LIKE="ubuntu debian"' VERSION_CODENAME=wilma UBUNTU_CODENAME=noble
is "$(names modules llhttp)" "linux-headers-generic node-llhttp" "a derivative of Ubuntu 24.04"
system amd64 12.0 ID=devuan ID_LIKE=debian VERSION_CODENAME=daedalus
is "$(names modules llhttp)" "linux-headers-amd64 node-llhttp" "a derivative of Debian 12"
run_fail_with "unknown task 'biuld'" "an unknown task is refused" setup biuld

# --- other distributions ---------------------------------------------------------------------
system amd64 '' ID=fedora
mock python3 true
mock pkg-config '[[ $2 != libuv && $2 != fuse3 ]]'
run_fail_with "package manager" "on another distribution, missing libraries are an error" setup build
is "$(setup build 2>&1 | sed -n 's/^library (pkg-config): //p' | xargs)" "fuse3 libuv" "which has their pkg-config names"
mock pkg-config true
run_ok "with all libraries, setup succeeds there" setup build

# --- services --------------------------------------------------------------------------------
install_nginx() { # what apt does at its end
	setup check --list | grep -vx nginx >"$root/packages"
	: >"$root/started"
	AFTER=$1 setup check
}

system amd64 13.1 ID=debian VERSION_CODENAME=trixie
ln -s /lib/systemd/system/postgresql.service "$wants/"
touch "$root/etc/rc2.d/S01postgresql"
run_ok "setup installs a missing server" install_nginx true
prints_nothing "no service starts" cat "$root/started"
is "$(files "$wants")" postgresql.service "only the user's own unit stays enabled"
is "$(files "$root/etc/rc2.d")" "K01dependency K01nginx S01postgresql" "and the user's own init script"
prints_nothing "no policy remains" files "$root/usr/sbin"
AFTER=false run_ok "a second run does not call apt" setup check
sed -i 's/^busybox-static$/busybox/' "$root/packages"
AFTER=false run_ok "the installed busybox need not be replaced by the static one" setup check

printf '#!/bin/sh\nexit 104\n' >"$policy"
chmod +x "$policy"
run_fail_with "installation failed" "a failure of apt is reported" install_nginx false
is "$(cat "$root/started")$(files "$wants")" postgresql.service "it leaves no service started or enabled either"
is "$(tail -n 1 "$policy")" "exit 104" "and the user's policy is back"
run_fail_with "installation failed" "the installation is killed" install_nginx 'kill -KILL $PPID'
is "$("$policy" ssh start || echo $?)" 104 "the user's policy still decides"
run_ok "the next installation succeeds" install_nginx true
is "$(files "$root/usr/sbin") $(tail -n 1 "$policy")" "policy-rc.d exit 104" "and restores the file"

done_testing
