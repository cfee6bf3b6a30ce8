#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

with_vips
grid_of m1
web_servers 80
for name in old www shop; do certificate $name $name.example.org; done
given 'xosctl vip add 192.0.2.100 port 443 server 127.0.0.1:80 certificate old.pem key old.key'
fetch='curl -sS --cacert shop.pem --connect-to ::192.0.2.100 https://shop.example.org/'
block_run 'shop.pem'
shows 'server 80' "$fetch"
block_run 'access-log'
shows 198.51.100.7 "$fetch -H 'X-Forwarded-For: 198.51.100.7' && cat /var/log/xos/access.log"
done_testing
