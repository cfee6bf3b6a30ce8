#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Every service on two machines without IPv6. A system call filter plays a kernel that was booted
# with ipv6.disable=1; with the argument "sysctl", only the addresses are missing.

[ $# = 1 ] || exec python3 "$(dirname "$0")/lib/no_ipv6.py" "$0" kernel

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/vip_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table inet probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"

handoffd=$XOS_HELPERS/handoffd_nft
nginx=true lan_make m1 m2
for m in m1 m2; do
	ns $m sysctl -qew net.ipv6.conf.all.disable_ipv6=1
	printf '%s\n' '[http]' 'port = 9400' '[redis]' 'listen = localhost' '[dns]' 'listen = ::' 'port = 5300' \
		>>"$XOS_TMP/$m/xosd.conf"
done
d=$XOS_TMP/m1
echo hello >"$www/greeting"
chmod 755 "$XOS_TMP"
get() { ns "$1" curl -sSf --noproxy '*' -m 60 "${@:2}"; } # machine, arguments
says() { "${@:2}" 2>&1 | grep -E "$1"; }                  # pattern, command
soon() { run_ok "$1" wait_until 120 says "${@:2}"; }      # description, pattern, command

# --- IPv6 addresses that are given explicitly --------------------------------------------------
refused() { run_fail_with 'IPv6 is disabled on this machine' "$1 refuses an IPv6 address" "${@:2}"; }
(umask 077 && openssl rand -hex 32 >"$d/key")
lone_conf() { # further lines
	printf '%s\n' '[grid]' 'name = lone' 'insecure = yes' "group-key = $d/key" 'create = yes' 'replicas = 1' \
		'[node]' "data-dir = $d/lone" "run-dir = $d/lone-run" 'user =' "$@" >"$d/lone.conf"
}
refused init on m1 init listen ::1 config "$d/xosd.conf"
refused join on m1 join ::1 config "$d/xosd.conf" </dev/null
lone_conf 'listen = ::1'
refused xosd ns m1 xosd --config "$d/lone.conf"
lone_conf '[http]' 'listen = ::1' 'port = 9400'
refused --check-config ns m1 xosd --config "$d/lone.conf" --check-config
refused 'a listener' ns m1 xosd --config "$d/lone.conf"
printf '%s\n' '[front]' 'vip = ::1' '[node]' 'user =' "run-dir = $d/run" >"$d/frontd.conf"
refused frontd ns m1 frontd --config "$d/frontd.conf"

# --- xosd --------------------------------------------------------------------------------------
lone_conf
launch m1 lone xosd --config "$d/lone.conf"
soon "a node without an address uses 127.0.0.1" 'listens on 127.0.0.1:7400' cat "$d/lone.log"
unit_stop m1 lone

# Datagrams from a wildcard socket must come from the second address when that one is in use.
ns m2 ip addr add 192.0.2.22/24 dev eth0
sed -i 's/^user =$/&\nlisten = ::\nadvertise = 192.0.2.22/' "$XOS_TMP/m2/xosd.conf"
ns m1 nft 'add table ip t; add chain ip t c { type filter hook input priority 0; };
	add rule ip t c ip saddr 192.0.2.22 udp sport 7400 counter'
holds "init, join, selection and the store work" lan_grid replicas 1
soon "datagrams come from the advertised address" 'packets [1-9]' ns m1 nft list table ip t
soon "doctor reaches the other node" '^(ok|OK|PASS).*ports' on m1 doctor config "$d/xosd.conf"
for right in write publish subscribe call; do wait_until 60 on m1 acl add default $right; done
soon "Redis serves" '^yes$' ns m2 redis-cli get ready
matches "$(ns m2 redis-cli client info)" ' addr=127.0.0.1:.* laddr=127.0.0.1:6379' "and knows its client's address"
launch m2 topic stdbuf -oL redis-cli subscribe news
delivered() { ns m1 redis-cli publish news flash && cat "$XOS_TMP/m2/topic.log"; }
soon "a topic reaches the other machine" flash delivered
soon "HTTP listens on 127.0.0.1 by default" '^xos_' get m1 http://127.0.0.1:9400/metrics
on m1 config set redis.tls-port 6380 >/dev/null
soon "a port of the grid's settings opens" '192.0.2.11]?:6380' ns m1 ss -ltn
for transport in notcp tcp; do
	soon "DNS responds with +$transport" '^192.0.2.11$' \
		ns cl dig -r +short +$transport -p 5300 @192.0.2.22 m1.machine.xos.internal
done

# --- handoffd, frontd and libxos ---------------------------------------------------------------
for m in m1 m2; do launch $m files xos-file-server 127.0.0.1 8080 "$www" "$XOS_TMP/$m/no-agent"; done
soon "a server of libxos responds" hello get m1 http://127.0.0.1:8080/greeting
run_fail_with "error: 400" "but not without Host" get m1 -HHost: http://127.0.0.1:8080/greeting
run_ok "a vip is added" on m1 vip add $vip port 80 server localhost:8080 check http://127.0.0.1:8080/greeting nowait
run_ok "its members pass their check" wait_until 120 placement m1 'length == 2 and all(.state == "serving")'
soon "frontd serves it" hello get cl http://$vip/greeting

# --- vnoded and xos-runner ---------------------------------------------------------------------
printf '%s\n' '[grid]' "credentials = $d/data/credentials" '[node]' 'listen = 192.0.2.11' "data-dir = $d/vnoded" \
	"run-dir = $d/run" 'user =' '[vnode]' "services = $XOS_BIN/../lib" "host = $XOS_BIN/xos-vnhost" \
	'[http]' 'port = 7480' '[programs]' "runner = $d/runner.sock" >"$d/vnoded.conf"
launch m1 runner xos-runner "$d/runner.sock" root
wait_until 60 test -S "$d/runner.sock"
launch m1 vnoded vnoded --config "$d/vnoded.conf"
soon "vnoded starts" m1 on m1 select 'has agent.vnoded'
run_ok "a virtual node is created" on m1 -w 120000 vnode create sum service vn-counter.so members 192.0.2.11
soon "and responds over HTTP" '^0' get m1 http://127.0.0.1:7480/sum/get
if [ -w /dev/fuse ] && [ -w /dev/loop-control ]; then
	install -m 755 "$XOS_BIN/xos-file-server" "$www/server"
	cd "$XOS_TMP" || exit
	run_ok "a program starts" on m1 vnode run files data "$XOS_TMP/volume" size 32M replicas 1 port 8000 listen 8000 \
		-- "$www/server" 127.0.0.1 8000 "$www" "$XOS_TMP/no-agent"
	soon "and its gateway serves" hello get cl http://192.0.2.11:8000/greeting
else
	skip "a program" "needs FUSE and loop devices"
fi
done_testing
