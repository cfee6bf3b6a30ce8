#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs prometheus
grid_of m1 m2 m3
block_run 'http.port'
shows serving 'curl -fsS http://localhost:9400/healthz'

block_run 'user add prometheus'
block_text 'scrape_configs' >prometheus.yml
block_text 'rule_files' >>prometheus.yml
given 'cp prometheus.yml /etc/prometheus'
spawn on m1 runuser -u prometheus -- prometheus --config.file /etc/prometheus/prometheus.yml \
	--storage.tsdb.path /tmp/metrics &>/run/guide/prometheus.log
shows '"6"' 'curl -sS http://localhost:9090/api/v1/query -d "query=sum(up)"'

at=m2 given 'systemctl kill'
block_shows 'as a result' 'xosctl status'
shows XosNodeDown 'curl -sS http://localhost:9090/api/v1/alerts | jq ".data.alerts[].labels.alertname"'
done_testing
