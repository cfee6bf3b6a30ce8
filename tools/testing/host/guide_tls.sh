#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs certutil pk12util
grid_of m1 m2
retry=^curl block_run 'user add'
matches "$got" xos_ring_serving "the response has the metrics"
block_run 'tls.name'
shows serving 'curl -fsS --cacert alice/authorities.pem --connect-to ::m2 https://db.example.org:9443/healthz'
block_run 'certutil'
block_run 'carol' '-export=-export -passout pass:typed'

certificate own m1
given 'install -D own.pem /etc/xos/tls/fullchain.pem && install -g xos -m 640 own.key /etc/xos/tls/privkey.pem'
block_text '[tls]' >tls.conf
given 'tee -a /etc/xos/{xosd,vnoded}.conf <tls.conf && systemctl restart xosd vnoded'
shows serving 'curl -fsS --cacert own.pem https://m1:9443/healthz'
done_testing
