# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154
#
# Machines for the package tests, at 192.0.2.1 and up. Each is a container with its own systemd, journal
# and minimal Debian system, which has no source tree and no compiler. Source lib.sh first.
# XOS_PACKAGES names the directory that prepare-packages has filled.

[ -n "${XOS_VM:-}" ] || bail "this test runs in the VM; see make vm-packages"

declare -A container first

on() { # name, command line for a root shell
	nsenter -t "${first[$1]}" --all -- env -i HOME=/root PATH=/usr/sbin:/usr/bin bash -c "${*:2}"
}
apt_on() { on "$1" "cd /mnt && DEBIAN_FRONTEND=noninteractive apt-get -y -o Dpkg::Use-Pty=0 ${*:2}"; }
booted() { first[$1]=$(pgrep -P "${container[$1]}" -x systemd) && on "$1" systemctl is-active multi-user.target; }
nspawn() {
	# Each systemd needs a control group of its own.
	echo $BASHPID >"$(mktemp -d "/sys/fs/cgroup/$1.XXX")/cgroup.procs"
	exec systemd-nspawn --quiet --boot --register=no --keep-unit --console=read-only --resolv-conf=off \
		--timezone=off --link-journal=no --directory="$XOS_TMP/$1/root" --machine="$1" \
		--capability=CAP_NET_ADMIN --system-call-filter='fanotify_init fanotify_mark' "${devices[@]/#/--bind=}" \
		--network-namespace-path="/run/netns/$(ns_name "$1")" systemd.unit=multi-user.target
}
boot() {
	spawn nspawn "$1" >>"$XOS_TMP/$1/console" 2>&1
	container[$1]=$!
	wait_until 300 booted "$1" || bail "$1 does not boot"
}
unit() { on "$1" systemctl show -P "$3" "$2"; } # machine, unit, property
ctl() { on "$1" xosctl -w 300000 "${@:2}"; }
no_problem() { on "$1" xosctl -j status | jq -en 'input | length > 0 and (.problems // [] | length == 0)'; }
# The test library scans these files for crashes, after which systemd would restart an agent.
save_journals() { # names
	for m in "$@"; do
		[ -z "${container[$m]:-}" ] || on "$m" journalctl --no-pager >>"$XOS_TMP/$m-journal.log"
	done
}
show_journals() {
	save_journals "${!container[@]}"
	[ "$_failed" -eq 0 ] && return
	for m in "${!container[@]}"; do
		tail -n 10 "$XOS_TMP/$m/console"
		on "$m" "xosctl status; journalctl -n 40 --no-pager"
	done 2>&1 | diag
}

# Before init and join. At their default rate, the heartbeats of six agents fill the emulated CPU.
slow_down() {
	sed -i -e 's/^# heartbeat-ms = .*/heartbeat-ms = 750/' -e 's/^# lease-ms = .*/lease-ms = 9000/' \
		"$XOS_TMP/$1/root/etc/xos/"{xosd,vnoded}.conf
}

make_machine() { # name, last byte of its address
	local dir=$XOS_TMP/$1

	mkdir -p "$dir"/{root,upper,work}
	mount -t overlay overlay -o "lowerdir=$XOS_TMP/image,upperdir=$dir/upper,workdir=$dir/work" "$dir/root"
	at_exit "umount -l $dir/root"
	echo "192.0.2.2 beta.example" >"$dir/root/etc/hosts"
	veth "$1" eth0 switch "$1"
	ns switch ip link set dev "$1" master lan
	ns "$1" ip addr add "192.0.2.$2/24" dev eth0
}

make_machines() { # names
	local i

	mkdir "$XOS_TMP/image"
	modprobe -a loop fuse tun nft_chain_nat nft_nat nft_ct bridge veth
	echo +cpu +memory >/sys/fs/cgroup/cgroup.subtree_control
	devices=(/dev/fuse /dev/net/tun /dev/loop*)
	mount -o loop,ro "$XOS_TOP/${XOS_PACKAGES:-build/deb-test}/root.img" "$XOS_TMP/image" ||
		bail "no image; run make deb-prebuilt"
	at_exit "umount -l $XOS_TMP/image"
	ns_add switch "$@"
	ns switch ip link add name lan up type bridge
	for ((i = 1; i <= $#; i++)); do
		make_machine "${!i}" $i
	done
	at_exit show_journals
}

# For machines that are named m1, m2 and so on.
home() { echo "$XOS_TMP/m$1/root/root"; }
step() { # description, command...
	run_ok "$@"
	[ "$_failed" -eq 0 ] || bail "the remaining steps depend on this one"
}

machine_install() {
	boot "m$1"
	apt_on "m$1" install './xos_*.deb' >/dev/null 2>&1 || bail "m$1 cannot install the package"
	slow_down "m$1"
}
# On a busy host, join may report that its first attempt has failed.
machine_join() { # machine, output of init or invite
	machine_install "$1"
	matches "$(on "m$1" "$(grep '^xosctl join ' <<<"$2") -w 300000" 2>&1)" "runs xosd at|keeps trying" "m$1 joins"
}
machine_destroy() {
	local name=m$1
	save_journals "$name"
	kill -KILL "${first[$name]}"
	wait "${container[$name]}"
	unset "container[$name]"
	ns switch ip link del dev "$name"
	rm -rf "$XOS_TMP/$name/upper/"{usr,var}
}
machines_serve() { ctl "m$1" -j ring show | jq_true ".complete and (.nodes | length == $2 and all(.leased))"; }
