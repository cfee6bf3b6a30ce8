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

block_run 'site show'
shows 'server 8081' 'curl -sS --cacert ecdsa.pem --connect-to ::192.0.2.80 https://shop.example.org/'
block_run 'example.org/api'
shows '/admin...allow 192.0.2.0/24' 'xosctl site show shop.example.org'
given 'xosctl site del shop.example.org/api && xosctl site del shop.example.org/admin'
given 'xosctl site del shop.example.org'
block_run 'vip add'
block_text 'programs:' >grid.yaml
given 'xosctl apply grid.yaml'
shows 'blog.example.org...docs.example.org...wiki.example.org' 'xosctl site show | sort'
block_text 'redirect:' >options.yaml
given 'xosctl apply options.yaml'
shows 'https://shop.example.org/a' 'curl -sS --connect-to ::192.0.2.80 -w %{redirect_url} http://example.org/a'
done_testing
