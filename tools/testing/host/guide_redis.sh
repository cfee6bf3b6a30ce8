#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs redis-server
grid_of node1 node2 node3
# shellcheck disable=SC2016 # expanded on the machine
typed=ping block_run 'user add' 'PASSWORD=$(cat alice/password)'
matches "$got" PONG "the user is logged in"

cat >client.py <<END
import redis
PASSWORD = "$(<alice/password)"
$(block_text 'Sentinel(')
print(r.set("fruit", "apple"), r.delete("fruit"))
END
shows 'True 1' 'python3 client.py'

(umask 077 && echo old >old.password)
given 'redis-server --bind 127.0.0.1 --port 6390 --requirepass old --daemonize yes'
shows OK 'redis-cli -p 6390 -a old mset {1..36}'
block_run 'xosctl import'
given 'xosctl acl add default write && xosctl config set redis.listen 127.0.0.1'
block_run 'maxmemory'
is "$got" OK "CONFIG SET is accepted"
done_testing
