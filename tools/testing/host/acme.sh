#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900
#
# A site obtains and renews its certificate, failures back off, and every expiry is reported.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/vip_lib.sh"
. "$(dirname "$0")/lib/acme.sh"

cd "$XOS_TMP" || exit
lan_make m1 m2 m3
printf '[http]\nlisten = 127.0.0.1\nport = 9400\n' >>m1/xosd.conf
lan_grid replicas 3 || bail "the grid does not start"
mac=$(openssl rand -hex 32)
pebble_start "certificateValidityPeriod: 120, externalAccountBindingRequired: true, externalAccountMACKeys: {grid: \"$mac\"}"
reports() { on m2 status | grep -E "$1"; }
certificate() { on m1 -j vip show | jq_true -c ".[].sites[] | select(.name == \"$1\").certificate | $2"; }

on m1 site add shop.test vip $vip server 127.0.0.1:8080 https yes >/dev/null
holds "there is no default authority" wait_until 60 reports 'shop.test is missing.*acme.directory'
run_fail_with 'https://' "the directory must be a URL" on m1 config set acme.directory ca.test
run_fail_with 'no site' "only a site with https is renewed" on m1 site renew other.test
on m1 config set acme.directory $directory acme.email admin@shop.test >/dev/null
holds "the authority's refusal is reported" wait_until 120 reports 'order failed on m.: .*external'
on m1 secret set acme-eab <<<"grid:$mac" >/dev/null
run_ok "a requested order skips the backoff" on m3 site renew shop.test
holds "clients trust the site" wait_until 60 trusted shop.test who
is "$(orders)" 1 "three members have placed one order"
holds "it is renewed before it expires" wait_until 300 renewed shop.test "$(serial shop.test)"

kill -STOP "${pid[cl.pebble]}"
spawn on m1 site renew shop.test force >/dev/null
renewal=$!
wait_until 120 certificate shop.test .ordering
first=$(certificate shop.test .ordering | tr -d '"')
job=$(pgrep -P "$(pgrep -P "$(pgrep -P "${pid[$first.xosd]}")")")
kill -TERM -- "-$job"
holds "an order that is stopped is repeated at once" \
	wait_until 60 eval "[ ! -e /proc/$job ] && certificate shop.test '.ordering and .attempts == 1'"
is "$(find orders -mindepth 1 -maxdepth 1 | wc -l)" 1 "only the new one has a directory"
kill -CONT "${pid[cl.pebble]}"
holds "and completes it" wait $renewal

old=$(serial shop.test)
pebble_get -d '{"ip": "198.51.100.2"}' http://127.0.0.1:8055/set-default-ipv4
run_fail_with 'acme-challenge.*refused' "a wrong address in DNS fails the order" on m1 site renew shop.test force
backoff=$(certificate shop.test '.["next-order"]')
for m in m1 m2 m3; do
	unit_stop $m xosd KILL
	unit_start $m xosd
done
wait_until 180 lan_ready
holds "the failure is known after a restart" wait_until 60 reports 'shop.test expire.*refused'
holds "and so is the backoff" certificate shop.test ".attempts == 1 or now >= $backoff"
is "$(serial shop.test)" "$old" "the old certificate stays"

time_shifted -40d openssl req -x509 -key pebble.key -subj /CN=old -days 30 -out expired.pem
time_shifted -80d openssl req -x509 -key pebble.key -subj /CN=own -addext subjectAltName=DNS:own.test -days 90 -out own.pem
on m1 vip add $vip port 8443 server 127.0.0.1:8080 certificate expired.pem key pebble.key nowait >/dev/null
on m1 site add own.test vip $vip server 127.0.0.1:8080 certificate own.pem key pebble.key >/dev/null
holds "status names an expired certificate" wait_until 60 reports "vip $vip:8443 expired"
run_fail_with "failed +certificates +the certificate of vip.*own.test expires" "doctor names all" on m1 doctor
holds "so does vip show" certificate own.test '.state == "expiring"'
exported() { ns m1 curl -s --noproxy '*' 127.0.0.1:9400/metrics | grep -Fx "xos_site_certificate_expiry_seconds{site=\"own.test\"} $1"; }
holds "the metric has the expiry" wait_until 60 exported "$(date +%s -d "$(openssl x509 -in own.pem -noout -enddate | cut -d= -f2)")"

on m1 site add bare.test vip $vip:443 server 127.0.0.1:8080 force nowait
holds "status names a site without a certificate" wait_until 60 reports 'bare.test is missing'
certificate_make spare DNS:shop.test
on m1 site change shop.test certificate spare.pem key spare.key nowait
holds "an uploaded certificate replaces one from ACME at its expiry" \
	wait_until 300 fetch --cacert spare.pem --resolve shop.test:443:$vip https://shop.test/who

for command in export history site vip doctor; do on m1 $command; done >output 2>&1
run_fail "no key is printed or logged" grep -E "PRIVATE KEY|$mac" output m?/*.log
holds "or left in a temporary file" wait_until 60 rmdir orders
# shellcheck disable=SC2154
[ "$_failed" -eq 0 ] || tail m?/{xosd,sites}.log cl/pebble.log | diag
done_testing
