#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# On five freshly installed IPv4-only machines under systemd, one command puts Debian's nginx, as its
# package configures it, behind an address. Downloads survive a drain and a package upgrade, and the
# address survives the loss of its contact node's link. The containers share the VM's module.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/vip_lib.sh"
. "$(dirname "$0")/containers.sh"

machines=(m1 m2 m3 m4 m5)
mod_load xos_handoff || bail "xos_handoff does not load"
make_machines "${machines[@]}" cl
ns cl sysctl -qw net.ipv4.tcp_rmem='4096 16384 32768'
mkdir "$www"
head -c 1500000 /dev/urandom >"$www/file"
certificate_make site IP:$vip

start_nginx() { # machine
	local root=$XOS_TMP/$1/root

	# The image lacks what the package's postinst does.
	ln -s ../sites-available/default "$root/etc/nginx/sites-enabled/"
	mkdir -p "$root"/var/{www/html,log/nginx,lib/nginx}
	# nginx derives the ETag from the modification time.
	cp -p "$www/file" "$root/var/www/html"
	echo "$1" >"$root/var/www/html/who"
	echo "add_header Machine $1;" >"$root/etc/nginx/conf.d/machine.conf"
	on "$1" systemctl start nginx
}
answers() { fetch --http1.1 -H 'Connection: close' --no-globoff "$1://$vip/who?[1-30]" 2>&1 | sort -u | xargs; }
served_by() { [ "$(answers "$1")" = "${*:2}" ]; } # scheme, machines
all_run() { [ "$(ctl m1 select has agent.handoffd | grep -cw 'm[0-9]')" = 5 ]; }

for m in "${machines[@]}"; do
	ns "$m" sysctl -qw net.ipv6.conf.eth0.disable_ipv6=1
	boot "$m"
	run_ok "$m: apt installs the package" apt_on "$m" install './xos_*.deb'
	slow_down "$m"
	run_ok "$m: nginx starts" start_nginx "$m"
done
line=$(ctl m1 init 2>&1 | grep '^xosctl join ') || bail "init failed"
for m in "${machines[@]:1}"; do
	matches "$(on "$m" "$line -w 300000" 2>&1)" "runs xosd at|keeps trying" "$m joins"
done
run_ok "init and join have started handoffd" wait_until 200 all_run

cp "$XOS_TMP"/site.{pem,key} "$XOS_TMP/m5/root/root"
run_ok "one command creates the vip" \
	ctl m5 vip add $vip port 80 port 443 server 127.0.0.1:80 certificate /root/site.pem key /root/site.key
run_ok "all machines serve HTTP" wait_until 200 served_by http "${machines[@]}"
run_ok "and HTTPS" wait_until 100 served_by https "${machines[@]}"
[ "$_failed" -eq 0 ] || bail "the vip does not serve"

download_begin https://$vip/file
run_ok "the machine of a download drains" ctl m4 node drain "$serving" wait 300
run_ok "and stops its servers" on "$serving" systemctl stop nginx frontd-sites
holds "the download completes" download_end
on "$serving" systemctl start nginx frontd-sites
run_ok "the machine is undrained" ctl m4 node undrain "$serving"
run_ok "and serves again" wait_until 200 served_by https "${machines[@]}"

for m in "${machines[@]}"; do
	cp "$www/file" "$XOS_TMP/$m/root/var/www/html/copy"
	touch -d "@100${m#m}" "$XOS_TMP/$m/root/var/www/html/copy"
done
download_begin https://$vip/copy
matches "$(ctl m4 node drain "$serving" wait 70 2>&1)" "not safe to stop: handoffd" \
	"a drain waits for a download whose ETag differs between the machines"
holds "that download completes" download_end
run_ok "and so does the drain" ctl m4 node drain "$serving" wait 300
run_ok "the machine is undrained" ctl m4 node undrain "$serving"

download_begin https://$vip/file
before=$(unit "$serving" frontd-sites InvocationID)
run_ok "apt upgrades the machine of a download" apt_on "$serving" install ./upgrade.deb
run_fail "which restarts its proxies" test "$(unit "$serving" frontd-sites InvocationID)" = "$before"
holds "the download completes" download_end

contact=$(holders)
mapfile -t others < <(printf '%s\n' "${machines[@]}" | grep -vx "$contact")
ns switch ip link set dev "$contact" nomaster
run_ok "the others serve while the contact node is cut off" wait_until 200 served_by https "${others[@]}"
ns switch ip link set dev "$contact" master lan
run_ok "it serves again when it is back" wait_until 200 served_by https "${machines[@]}"
is "$(holders | wc -l)" 1 "and one machine has the address"

done_testing
