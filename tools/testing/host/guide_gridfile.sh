#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

with_programs
with_vips
grid_of m1 m2 m3
web_servers 8080
certificate site www.example.org
mkdir app
echo 'import http.server as s; s.test(s.SimpleHTTPRequestHandler, port=8000)' >app/app.py
echo token >token.txt
block_text 'settings:' >grid.yaml
block_run 'secret set'
shows app.py 'curl -sS http://m2:8000/'
shows 'No changes.' 'xosctl apply grid.yaml'

given 'xosctl vnode restart notes env MODE=test'
block_shows '(restarts)' 'xosctl diff grid.yaml'
at=m2 given 'SUDO_USER=admin xosctl config set redis.tls-port 6390'
numbers=any block_shows 'version 41' 'xosctl history last 1'
read -r _ version _ <<<"$got"
block_run 'export version' "40=$((version - 1))"
shows 6380 'xosctl config get redis.tls-port'
done_testing
