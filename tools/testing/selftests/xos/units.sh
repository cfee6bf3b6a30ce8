#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
# quick: no
#
# What `make install` installs, started by systemd as the units say: with their sandbox, as their
# user, with the module. systemd is the first process of a PID namespace and knows no other units.

. "$(dirname "$0")/lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"

units=/run/xos-units
passphrase=$XOS_TMP/passphrase
credentials=/var/lib/xos/credentials
log=/run/xos-units.log
# The test library scans the copy for crashes.
at_exit "cp $log $XOS_TMP/units.log"
declare -A http_port=([xosd]=9400 [handoffd]=9410 [vnoded]=9430)

# The root is an overlay in memory: install as an administrator would.
install_agents() {
	make -s -C "$XOS_TOP" -o agents install-agents unitdir=$units sysusersdir=/run/xos-sysusers &&
		systemd-sysusers /run/xos-sysusers/xos.conf &&
		cp "$XOS_BIN"/../lib/vn-counter.so /usr/lib/xos/services/
}

vo() {
	xosctl vo "$@" dir "$XOS_TMP/vo" passphrase-fd 3 3<"$passphrase"
}

found_vo() {
	(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$passphrase")
	mkdir -p /var/lib/xos
	vo init units && vo issue node n1 out $credentials && vo issue issuer i1 out $credentials &&
		chown -R xos:xos /var/lib/xos
}

configure() {
	sed -i -e 's/^# replicas = .*/replicas = 1/' -e 's/^# create = .*/create = yes/' /etc/xos/xosd.conf
	for unit in "${!http_port[@]}"; do
		printf '[http]\nport = %s\n' "${http_port[$unit]}" >>"/etc/xos/$unit.conf"
	done
}

# The targets that every unit depends on, without what a whole machine starts in them.
write_targets() {
	local target

	for target in sysinit basic shutdown network-online multi-user; do
		printf '[Unit]\nDescription=%s\nDefaultDependencies=no\n' $target >"$units/$target.target"
	done
}

start_systemd() {
	mkdir $units/service.d
	printf '[Service]\nStandardOutput=append:%s\n' "$log" >$units/service.d/log.conf
	spawn unshare --pid --fork --mount --mount-proc --kill-child \
		env -i container=xos PATH="$PATH" SYSTEMD_UNIT_PATH=$units \
		/lib/systemd/systemd --system --unit=basic.target --log-target=kmsg >/dev/null 2>&1
	systemd=$!
}

first_process() {
	init=$(pgrep -P "$systemd" -x systemd)
}

in_systemd() {
	nsenter -t "$init" --mount --pid -- "$@"
}

ctl() {
	in_systemd systemctl --no-pager "$@"
}

is_active() {
	[ "$(ctl is-active "$1")" = active ]
}

main_pid() {
	in_systemd systemctl show -P MainPID "$1"
}

# NAME FIELD: of the main process of a unit
status_field() {
	in_systemd sed -n "s/^$2:[[:space:]]*//p" "/proc/$(main_pid "$1")/status"
}

restarted() {
	is_active xosd && [ "$(main_pid xosd)" != "$1" ]
}

# xos_lookup has a socket of xosd.
kernel_answers() {
	[ "$(xosctl -j lookup show | jq length)" -gt 0 ]
}

# UNIT SAMPLE...: promtool has no complaint, and the agent exports these samples.
check_metrics() {
	local file=$XOS_TMP/$1.metrics sample

	wait_until 60 curl -fsS -o "$file" "http://[::1]:${http_port[$1]}/metrics"
	is "$(promtool check metrics <"$file" 2>&1; echo $?)" 0 "promtool accepts the metrics of $1"
	for sample in "${@:2}"; do
		run_ok "they include $sample" grep -q "^${sample}[ {]" "$file"
	done
}

plan 26
run_ok "make install" install_agents
run_ok "a virtual organisation, credentials for its first node" found_vo
configure
write_targets
# The units load the modules. They are not installed, so tell modprobe where they are.
mkdir -p /run/modprobe.d
at_exit "rm -f /run/modprobe.d/xos.conf"
for module in xos_lookup xos_handoff; do
	mod_load $module || bail "no $module"
	mod_builtin $module && continue
	rmmod $module
	echo "install $module insmod $(mod_path $module)" >>/run/modprobe.d/xos.conf
done
start_systemd
wait_until 60 first_process || bail "systemd does not start"
run_ok "systemd answers" wait_until 60 ctl list-units
for unit in xosd handoffd vnoded; do
	run_ok "$unit says that it is ready" ctl start $unit
	[ "$_failed" -eq 0 ] || { tail -n 60 $log | diag; bail "$unit does not start"; }
	is "$(in_systemd ps -o user= -p "$(main_pid $unit)")" xos "$unit runs as xos"
done
is "$(status_field xosd CapEff)" 0000000000000400 "xosd keeps only CAP_NET_BIND_SERVICE"
run_ok "handoffd brings up frontd-sites" wait_until 60 ctl is-active frontd-sites
run_ok "its grid serves" wait_until 60 xosctl key put greeting hello
run_ok "the kernel answers for it" wait_until 60 kernel_answers
run_ok "a virtual node runs a service" wait_until 60 xosctl vnode create c service vn-counter.so members ::1
run_ok "that is called" wait_until 60 xosctl vnode call c add 5
check_metrics xosd xos_transaction_duration_seconds_bucket xos_kernel_lookup_answered_total
check_metrics handoffd xos_handoff_pause_seconds_bucket xos_kernel_handoff_tunnelled_total
check_metrics vnoded xos_vnode_call_duration_seconds_bucket
pid=$(main_pid xosd)
ctl kill -s KILL xosd
run_ok "xosd is started again when it was killed" wait_until 60 restarted "$pid"
is "$(wait_until 60 xosctl key get greeting && xosctl key get greeting)" hello "with its data"
run_ok "all stop" ctl stop xosd handoffd vnoded frontd-sites
