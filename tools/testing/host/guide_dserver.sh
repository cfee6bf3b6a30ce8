#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs bird
with_vips
grid_of web1 web2 web3
web_servers 80
certificate site www.example.org
block_run 'port 443'
shows 'server 80' 'curl -sS --cacert site.pem --connect-to ::192.0.2.100 https://www.example.org/'
block_text 'protocol bgp' >bird.conf
given 'bird -p -c bird.conf'
retry=^curl block_run 'vnode create'
block_run 'member set' ADDRESS=192.0.2.100
done_testing
