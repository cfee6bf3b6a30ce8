#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The installation in the README, under systemd: apt install, init, join, reboot, upgrade, remove
# and purge. Runs in the VM (make vm-packages). Each of the three machines is a container with its
# own systemd, journal and minimal Debian system, which has no source tree and no compiler.

. "$(dirname "$0")/../selftests/xos/lib.sh"

[ -n "${XOS_VM:-}" ] || bail "run make vm-packages"

machines=(alpha beta gamma)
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
		--network-namespace-path="/run/netns/$(ns_name "$1")" systemd.unit=multi-user.target
}
boot() {
	spawn nspawn "$1" >>"$XOS_TMP/$1/console" 2>&1
	container[$1]=$!
	wait_until 300 booted "$1" || bail "$1 does not boot"
}
unit() { on "$1" systemctl show -P "$3" "$2"; } # machine, unit, property
has_key() { [ "$(on "$1" xosctl key get greeting)" = hello ]; }
serves() { on "$1" xosctl -j ring show | jq -e '.complete and (.nodes | length == 3 and all(.leased))'; }
has_sum() { [ "$(on beta xosctl vnode call c get)" = "5 1" ]; }
show_journals() {
	[ "$_failed" -eq 0 ] && return
	for m in "${!container[@]}"; do
		tail -n 10 "$XOS_TMP/$m/console"
		on "$m" journalctl -n 40 --no-pager
	done 2>&1 | diag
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

plan 34
mkdir "$XOS_TMP/image"
modprobe -a loop bridge veth
mount -o loop,ro "$XOS_TOP/build/deb-test/root.img" "$XOS_TMP/image" || bail "no image; run make deb-prebuilt"
at_exit "umount -l $XOS_TMP/image"
ns_add switch "${machines[@]}"
ns switch ip link add name lan up type bridge
for i in 0 1 2; do
	make_machine "${machines[i]}" $((i + 1))
done
at_exit show_journals

# --- install, init and join ------------------------------------------------------------------
for m in "${machines[@]}"; do
	boot "$m"
	run_ok "$m: apt installs the package" apt_on "$m" install './xos_*.deb'
done
is "$(on alpha systemctl is-active xosd vnoded handoffd | xargs)" "inactive inactive inactive" "which starts no agent"

on alpha xosctl -w 300000 init >"$XOS_TMP/init" 2>&1
matches "$(cat "$XOS_TMP/init")" 'xosctl join 192.0.2.1 <<< xos1' "init prints a join line"
line=$(grep '^xosctl join ' "$XOS_TMP/init") || bail "init failed"
# On a busy host, join may report that its first attempt has failed.
matches "$(on gamma "$line -w 300000" 2>&1)" "runs xosd at 192.0.2.3|keeps trying" "gamma joins with it"
matches "$(on beta "$line -w 300000 listen beta.example" 2>&1)" "runs xosd at beta.example|keeps trying" \
	"and beta, with a host name"
run_ok "all three serve" wait_until 300 serves alpha
run_ok "the grid stores a key" wait_until 300 on gamma xosctl key put greeting hello
is "$(ps -o uid= -C xosd | sort -u | xargs)" "$(on beta id -u xos)" "xosd runs as xos"
run_ok "doctor finds no failure" wait_until 300 on alpha xosctl doctor
run_ok "a user gets a certificate" on alpha xosctl vo issue client alice out /root/alice
alice=$XOS_TMP/alpha/root/root/alice
https() { ns alpha curl -fsS --cacert "$alice/authorities.pem" "$@" https://192.0.2.2:9443/metrics; }
run_ok "and reads another machine's metrics, verifying its certificate" \
	wait_until 300 https --cert "$alice/certificate.pem" --key "$alice/key.pem"
run_fail_with 403 "which are refused without one" https
passphrase=$(on alpha cat /root/.xos/vo/passphrase)
for m in alpha beta; do
	on $m 'journalctl -o export; cat /var/log/*.log /etc/xos/*.conf /proc/[0-9]*/cmdline'
done >"$XOS_TMP/traces" 2>&1
run_ok "the journal records the join" grep -aq 'audit: .*beta' "$XOS_TMP/traces"
run_fail "and no error of the unit" grep -aE 'xos_lookup/parameters|Unknown (key|section)' "$XOS_TMP/traces"
run_fail "no secret is in a log, a configuration file or an argument list" \
	grep -aqF -e "${line:40:60}" -e "$passphrase" "$XOS_TMP/traces"

# --- a second agent, which join has configured -----------------------------------------------
cp "$XOS_BIN/../lib/vn-counter.so" "$XOS_TMP/beta/root/usr/lib/xos/services/"
run_ok "vnoded starts" on beta systemctl enable --now vnoded
wait_until 300 on beta xosctl vnode create c service vn-counter.so members 192.0.2.2
wait_until 300 on beta xosctl vnode call c get
on beta xosctl -w 300000 vnode call c add 5 >/dev/null
run_ok "and runs a service" wait_until 300 has_sum

# --- reboot ----------------------------------------------------------------------------------
# systemd-nspawn turns SIGTERM into an orderly shutdown.
stop "${container[gamma]}"
boot gamma
run_ok "a machine rejoins after a reboot" wait_until 300 serves gamma

# --- upgrade ---------------------------------------------------------------------------------
before=$(unit beta xosd InvocationID)/$(unit beta vnoded InvocationID)
config=$(on beta cat /etc/xos/xosd.conf)
run_ok "apt upgrades the package" apt_on beta install ./upgrade.deb
run_fail "which restarts xosd" test "$(unit beta xosd InvocationID)" = "${before%/*}"
run_fail "and vnoded" test "$(unit beta vnoded InvocationID)" = "${before#*/}"
is "$(unit beta handoffd ActiveState)" inactive "but starts no agent that was off"
is "$(on beta cat /etc/xos/xosd.conf)" "$config" "and keeps the configuration"
run_ok "the node serves again" wait_until 300 serves beta
run_ok "and so does the service, with its state" wait_until 300 has_sum

# --- remove and purge ------------------------------------------------------------------------
for m in alpha gamma; do apt_on $m remove xos >/dev/null 2>&1; done
run_ok "apt purges the package" apt_on beta purge xos
is "$(pgrep -c -x 'xosd|vnoded')" 0 "removing and purging stop the agents"
run_ok "purging deletes the configuration and keeps the data" \
	on beta 'test ! -e /etc/xos/xosd.conf -a -e /var/lib/xos/store.db'
for m in alpha gamma; do apt_on $m install ./upgrade.deb >/dev/null 2>&1; done
run_ok "installed again, a majority starts by itself and has the data" wait_until 300 has_key gamma
run_ok "the purged machine is removed by its host name" wait_until 300 on gamma xosctl node remove beta.example
is "$(on beta 'find /etc/systemd /etc/xos -name "*xos*" -o -name "vnoded*"' 2>/dev/null)" "" "purging left no unit enabled"
run_ok "the library and its headers install" on beta dpkg -i '/mnt/libxos*.deb'
