#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
given 'xosctl acl add default write && xosctl config set redis.listen 127.0.0.1'
block_run 'eval'
is "$got" 10 "the script returns the new balance"
shows -10 'xosctl key get from'
done_testing
