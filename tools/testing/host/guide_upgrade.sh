#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1 m2 m3
given 'xosd --check-config && vnoded --check-config'
block_run 'try-restart'
retry=. block_run 'ring show'

given 'xosctl acl add default read'
given "xosctl config set redis.listen 127.0.0.1 && printf '\\xf5xR\\x0fdata' | xosctl key put binary - stored"
shows 'ERR the value has an unknown format' 'redis-cli get binary'
block_run 'key get KEY' KEY=binary
shows '"\xf5xR\x0fdata"' 'redis-cli --no-raw get binary'
done_testing
