#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

with_vips
with_registry
web_image wiki:2 8000 'the wiki'
grid_of m1 m2 m3
for port in 8080 8081 8082; do web_servers $port; done
certificate ecdsa shop.example.org
certificate rsa shop.example.org rsa:2048

block_run 'site add'
shows 'server 8081' 'curl -sS --cacert ecdsa.pem --connect-to ::192.0.2.80 https://shop.example.org/'
given 'xosctl site del shop.example.org'
block_run 'vip add'
block_text 'sites:' >grid.yaml
given 'xosctl apply grid.yaml'
shows 'blog.example.org...docs.example.org...wiki.example.org' 'xosctl site show | sort'
done_testing
