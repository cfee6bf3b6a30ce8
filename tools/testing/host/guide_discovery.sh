#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs dig
grid_of m1 m2
at=m2 given 'xosctl attr set gpus 1 && xosctl config set redis.tls-port 6380'
retry=^dig block_run 'dns.port'
done_testing
