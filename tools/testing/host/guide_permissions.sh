#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
given 'xosctl config set redis.listen 127.0.0.1'
block_run 'acl add dashboard'
shows OK 'redis-cli set cache:a 1'
given 'xosctl acl add alice none && xosctl acl add alice call none && xosctl acl add alice items=1000 fruit/'
block_run 'acl del alice'
block_run '@operator'
done_testing
