#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The installation in the README, on three machines that have the Debian packages and no source
# tree: install, init, join, upgrade, purge and install again. A machine is a set of namespaces
# with its own root file system. It has no systemd: a stand-in for systemctl starts xosd.

. "$(dirname "$0")/../selftests/xos/lib.sh"

debs=$XOS_TOP/build/deb-test
[ -f "$debs/upgrade.deb" ] || bail "no packages; run make deb-prebuilt"
# shellcheck disable=SC2016 # expanded by the inner shell
unshare --mount --net --pid --uts --fork sh -ec 'mount -t tmpfs tmpfs "$0"; cd "$0"; mkdir u w r
	mount -t overlay overlay -o lowerdir=/,upperdir=u,workdir=w r' "$XOS_TMP" 2>/dev/null ||
	skip_all "needs the privilege to make namespaces and mount an overlay"

machines=(alpha beta gamma)
declare -A holder

# The first process of a machine. All that the machine writes stays in memory.
boot() { # name, empty directory, packages, source tree
	set -e
	local root=$2/root dir

	hostname "$1"
	mount -t tmpfs tmpfs "$2"
	mkdir "$2"/{root,upper,work}
	mount -t overlay overlay -o "lowerdir=/,upperdir=$2/upper,workdir=$2/work" "$root"
	mount -t proc proc "$root/proc"
	for dir in /dev /run /tmp /root /mnt /var/lib/dpkg /etc/systemd "$4"; do
		mkdir -p "$root$dir"
		mount -t tmpfs -o mode=755 tmpfs "$root$dir"
	done
	for dir in /dev/null /dev/urandom; do
		touch "$root$dir"
		mount --bind "$dir" "$root$dir"
	done
	cp "$3"/*.deb "$root/mnt"
	cp -r "$3"/dpkg/. "$root/var/lib/dpkg"
	mkdir "$root/mnt/bin"
	cat >"$root/mnt/bin/systemctl" <<-'END'
		#!/bin/bash
		echo "$*" >>/run/systemctl.log
		[ "$*" = "restart xosd" ] || exit 0
		xosd </dev/null >>/run/xosd.log 2>&1 &
		echo $! >/run/xosd.pid
		for _ in {1..300}; do
			[ -S /run/xos/xosd.sock ] && exit 0
			sleep 0.2
		done
		exit 1
	END
	chmod +x "$root/mnt/bin/systemctl"
	exec chroot "$root" bash -c 'touch /run/booted; sleep 900 & wait'
}
export -f boot

on() { # name, command line for a root shell
	nsenter -t "${holder[$1]}" --mount --pid --net --uts --root --wd -- \
		env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin bash -c "${*:2}"
}
booted() { holder[$1]=$(pgrep -P "$2") && [ -e "/proc/${holder[$1]}/root/run/booted" ]; }
# dpkg and its scripts must not take the stand-in for systemd.
administer() {
	on "$1" "mkdir -p /run/systemd/system; trap 'rmdir /run/systemd/system' EXIT; PATH=/mnt/bin:\$PATH; ${*:2}"
}
has_key() { [ "$(on "$1" xosctl key get greeting)" = hello ]; }
stop_agent() { on "$1" "xargs kill </run/xosd.pid" && wait_until 60 on "$1" test ! -S /run/xos/xosd.sock; }

plan 16
ns_add switch "${machines[@]}"
ns switch ip link add name lan up type bridge || bail "no bridge"
for i in 0 1 2; do
	m=${machines[i]}
	veth "$m" eth0 switch "$m"
	ns switch ip link set dev "$m" master lan
	ns "$m" ip addr add "192.0.2.$((i + 1))/24" dev eth0
	mkdir "$XOS_TMP/$m"
	spawn nsenter --net="/run/netns/$(ns_name "$m")" unshare --pid --fork --mount --uts --kill-child \
		bash -c 'boot "$@"' boot "$m" "$XOS_TMP/$m" "$debs" "$XOS_TOP" >&2
	wait_until 120 booted "$m" $! || bail "$m does not boot"
	run_ok "$m: the package installs" on "$m" dpkg -i '/mnt/xos_*.deb'
done
is "$(on alpha find /etc/systemd -type l)" "" "and enables no unit"

administer alpha xosctl -w 60000 init >"$XOS_TMP/init" 2>&1
matches "$(cat "$XOS_TMP/init")" 'xosctl join 192.0.2.1 <<< xos1' "init prints a join line"
line=$(grep '^xosctl join ' "$XOS_TMP/init") || bail "init failed"
# On a busy host, join may report a first failed attempt; xosd keeps trying.
for m in beta gamma; do
	matches "$(administer $m "$line -w 60000" 2>&1)" "Machine $m runs xosd at 192.0.2|keeps trying" "$m joins with it"
done
run_ok "the grid stores a key" wait_until 180 on gamma xosctl key put greeting hello
is "$(on beta 'cat /run/systemctl.log; ps -o user= -C xosd' | xargs)" "enable xosd restart xosd xos" \
	"xosd is enabled, started, and runs as xos"
run_ok "doctor finds no failure" wait_until 120 on alpha xosctl doctor
run_fail "the token is in no log and no configuration" \
	on beta grep -rqF -e "${line:40:60}" /run/xosd.log /etc/xos /var/lib/xos

run_ok "an upgrade keeps the configuration" on beta \
	'dpkg -i /mnt/upgrade.deb && grep -qx "join = 192.0.2.1" /etc/xos/xosd.conf'
for m in "${machines[@]}"; do stop_agent "$m"; done
run_ok "purging removes the configuration and keeps the data" \
	on beta 'dpkg -P xos && test ! -e /etc/xos/xosd.conf -a -e /var/lib/xos/store.db'
run_ok "the package is removed and installed again" on gamma 'dpkg -r xos && dpkg -i /mnt/upgrade.deb'
for m in alpha gamma; do administer $m systemctl restart xosd; done
run_ok "and the grid has its data" wait_until 180 has_key gamma
run_ok "the library and its headers install" on beta dpkg -i '/mnt/libxos*.deb'
