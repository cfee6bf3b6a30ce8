#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The installation in the README, under systemd: apt install, init, join, services, the loss of the
# first machine, reboot, upgrade, remove and purge. Runs in the VM (make vm-packages).

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/containers.sh"

has_key() { [ "$(on "$1" xosctl key get greeting)" = hello ]; }
serves() { on "$1" xosctl -j ring show | jq_true '.complete and (.nodes | length == 3 and all(.leased))'; }
has_sum() { [ "$(on "$1" xosctl vnode call db query "'SELECT sum(n) FROM t'")" = 5 ]; }
has_replica() { on "$1" xosctl -j vnode show | jq_true '.[0] | .voters == 3 and .replicas == 3'; }

make_machines alpha beta gamma delta

# --- install, init and join ------------------------------------------------------------------
for m in alpha beta gamma; do
	boot "$m"
	run_ok "$m: apt installs the package" apt_on "$m" install './xos_*.deb'
	slow_down "$m"
done
is "$(on alpha systemctl is-active xosd vnoded handoffd | xargs)" "inactive inactive inactive" "which starts no agent"

on alpha xosctl -w 300000 init >"$XOS_TMP/init" 2>&1
matches "$(cat "$XOS_TMP/init")" 'xosctl join 192.0.2.1 <<< xos1' "init prints a join line"
line=$(grep '^xosctl join ' "$XOS_TMP/init") || bail "init failed"
# On a busy host, join may report that its first attempt has failed.
matches "$(on gamma "$line -w 300000" 2>&1)" "runs xosd at 192.0.2.3|keeps trying" "gamma joins with it"
matches "$(on beta "$line -w 300000 listen beta.example" 2>&1)" "runs xosd at beta.example|keeps trying" \
	"and beta, with a host name"
on beta 'cd /etc/xos/probes.d && { echo "#!/bin/sh"; echo "echo licences = 4"; } >site && chmod 755 site'
run_ok "all three serve" wait_until 300 serves alpha
run_ok "the grid stores a key" wait_until 300 on gamma xosctl key put greeting hello
is "$(ps -o uid= -C xosd | sort -u | xargs)" "$(on beta id -u xos)" "xosd runs as xos"
run_ok "doctor finds no failure" wait_until 300 on alpha xosctl doctor
passphrase=$(on alpha cat /root/.xos/vo/passphrase)
for m in alpha beta; do
	on $m 'journalctl -o export; cat /var/log/*.log /etc/xos/*.conf /proc/[0-9]*/cmdline'
done >"$XOS_TMP/traces" 2>&1
run_ok "the journal records the join" grep -aq 'audit: .*beta' "$XOS_TMP/traces"
run_fail "and no error of the unit" grep -aE 'xosctl: .*(xos_lookup|unknown group)|Unknown (key|section)' "$XOS_TMP/traces"
run_fail "no secret is in a log, a configuration file or an argument list" \
	grep -aqF -e "${line:40:60}" -e "$passphrase" "$XOS_TMP/traces"

probed() { on beta xosctl attr show | grep -q '^licences  *4$'; }
run_ok "a probe adds an attribute" wait_until 300 probed
on beta rm /etc/xos/probes.d/site

# --- services, without editing or copying a file ---------------------------------------------
run_ok "one command opens the Redis and DNS ports" ctl gamma config set redis.tls-port 6380 dns.port 53
run_ok "and one adds a user" ctl beta user add shop write shop: out /root/shop
shop=$XOS_TMP/beta/root/root/shop
redis() { # last byte of the address, command
	ns gamma redis-cli -e --no-auth-warning --cacert "$shop/authorities.pem" \
		-u "rediss://shop:$(cat "$shop/password")@192.0.2.$1:6380" "${@:2}"
}
https() { ns gamma curl -fsS --cacert "$shop/authorities.pem" "$@" https://192.0.2.2:9443/metrics; }
run_ok "whose application connects" wait_until 120 redis 1 set shop:cart full
run_ok "the user reads a machine's metrics, verifying its certificate" \
	wait_until 120 https --cert "$shop/certificate.pem" --key "$shop/key.pem"
run_fail_with 403 "which are refused without one" https
run_ok "xosd answers on the privileged DNS port" wait_until 120 ns gamma dig @192.0.2.2 example.org
run_ok "one command deploys replicated SQLite" ctl gamma vnode deploy db vn-sqlite.so
ctl alpha vnode call db sql "'CREATE TABLE t(n); INSERT INTO t VALUES (2), (3)'" >/dev/null
run_ok "which serves on every machine" wait_until 300 has_sum beta
run_ok "one command schedules backups" ctl alpha backup schedule copies 1 where machine == gamma

# --- the first machine is destroyed and replaced ---------------------------------------------
save_journals alpha
kill -KILL "${first[alpha]}"
wait "${container[alpha]}"
unset 'container[alpha]'
ns switch ip link del dev alpha
boot delta
apt_on delta install './xos_*.deb' >/dev/null 2>&1
slow_down delta
run_ok "the first machine is removed" wait_until 300 ctl gamma node remove alpha
line=$(ctl gamma invite | grep '^xosctl join ')
matches "$(on delta "$line -w 300000" 2>&1)" "runs xosd at 192.0.2.4|keeps trying" "a survivor admits a new one"
run_ok "the keys have three replicas again" wait_until 300 serves delta
run_ok "so has the database" wait_until 300 has_replica delta
run_ok "and the issuer key" wait_until 300 on delta test -s /var/lib/xos/credentials/issuer.key
wait_until 120 redis 4 get shop:cart
is "$(redis 4 get shop:cart)" full "the application connects to the new machine"
run_ok "the worker has made a backup" wait_until 300 on gamma 'journalctl -u xosd | grep -E "written and verified|backup is incomplete"'
run_ok "and root makes one" wait_until 120 ctl gamma backup run now
run_ok "with the database" on gamma 'ls /var/backups/xos/gamma/2*/vnode-db'
holds "no problem remains" wait_until 300 no_problem delta

# --- reboot ----------------------------------------------------------------------------------
run_ok "a machine is drained" ctl beta node drain gamma wait 300
save_journals gamma
# systemd-nspawn turns SIGTERM into an orderly shutdown.
stop "${container[gamma]}"
boot gamma
run_ok "it rejoins after a reboot" wait_until 300 serves gamma
run_ok "and is undrained" wait_until 120 ctl beta node undrain gamma

# --- upgrade ---------------------------------------------------------------------------------
before=$(unit beta xosd InvocationID)/$(unit beta vnoded InvocationID)
config=$(on beta cat /etc/xos/xosd.conf)
run_ok "apt upgrades the package" apt_on beta install ./upgrade.deb
run_fail "which restarts xosd" test "$(unit beta xosd InvocationID)" = "${before%/*}"
run_fail "and vnoded" test "$(unit beta vnoded InvocationID)" = "${before#*/}"
is "$(unit beta frontd ActiveState)" inactive "but starts no agent that was off"
is "$(on beta cat /etc/xos/xosd.conf)" "$config" "and keeps the configuration"
run_ok "the node serves again" wait_until 300 serves beta
run_ok "and so does the service, with its state" wait_until 300 has_sum beta
ctl beta vnode delete db >/dev/null 2>&1

# --- an unmodified program -------------------------------------------------------------------
# shellcheck disable=SC2016 # Perl counts connections in a file
server='$s = IO::Socket::INET->new(LocalPort => 7000, Listen => 5, ReuseAddr => 1);
	while ($c = $s->accept) { print $c `echo >>visits; wc -l <visits` if <$c>; close $c }'
visit() { on gamma 'exec 3<>/dev/tcp/192.0.2.2/17000 && echo >&3 && timeout 120 cat <&3'; }
run_ok "one command runs a program" ctl gamma vnode run visits data /srv/visits size 64M port 7000 \
	listen 17000 replicas 1 where "'machine == beta'" -- perl -MIO::Socket::INET -e "'$server'"
is "$(visit)" 1 "which serves"
ctl gamma vnode restart visits >/dev/null 2>&1
is "$(visit)" 2 "and keeps its files across a restart"

# --- remove and purge ------------------------------------------------------------------------
for m in delta gamma; do apt_on $m remove xos >/dev/null 2>&1; done
run_ok "apt purges the package" apt_on beta purge xos
run_fail "removing and purging stop the agents" ps -o comm= -C xosd,vnoded,xos-runner,perl
run_ok "purging deletes the configuration and keeps the data" \
	on beta 'test ! -e /etc/xos/xosd.conf -a -e /var/lib/xos/store.db'
for m in delta gamma; do apt_on $m install ./upgrade.deb >/dev/null 2>&1; done
run_ok "installed again, a majority starts by itself and has the data" wait_until 120 has_key gamma
run_ok "the purged machine is removed by its host name" wait_until 120 on gamma xosctl node remove beta.example
prints_nothing "purging left no unit enabled" on beta 'find /etc -path /etc/xos -o -path "/etc/systemd/*xos*" -o -path "/etc/systemd/*vnoded*"'
run_ok "the library and its headers install" on beta dpkg -i '/mnt/libxos*.deb'

done_testing
