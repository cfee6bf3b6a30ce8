#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs uacme pebble
with_vips
grid_of m1
web_servers 8080
certificate ca ca.test
echo '192.0.2.254 ca.test' >>/run/guide/hosts
given 'cp ca.pem /etc/ssl/certs/ca-certificates.crt'
jq -n '{pebble: {listenAddress: ":14000", managementListenAddress: ":15000", httpPort: 80,
	certificate: "ca.pem", privateKey: "ca.key"}}' >pebble.json
spawn pebble-challtestsrv -defaultIPv4 192.0.2.80 -defaultIPv6 '' -http01 '' -https01 '' -tlsalpn01 '' &>/dev/null
spawn env -i PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 pebble -config pebble.json -dnsserver 127.0.0.1:8053 \
	&>/run/guide/pebble.log
eventually 'curl -fsS -o root.pem https://ca.test:15000/roots/0'

block_run 'acme.directory' https://acme-v02.api.letsencrypt.org/directory=https://ca.test:14000/dir
shows 'server 8080' 'curl -sS --cacert root.pem --connect-to ::192.0.2.80 https://shop.example.org/'
done_testing
