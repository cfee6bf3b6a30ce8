#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
given 'xosctl config set redis.tls-port 6380'
block_run 'write shop:'
shows OK "redis-cli --cacert shop/authorities.pem -u $(grep -o 'rediss:.*' <<<"$got") set shop:a apple"
block_run 'user map'
shows apple 'runuser -u www-data xosctl key get shop:a'
block_run 'namespace add'
block_run 'namespace set'
eventually 'runuser -u www-data xosctl dir provide orders o1 state=new permanent owned if-absent'
block_run 'namespace delete'
done_testing
