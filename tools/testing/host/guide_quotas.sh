#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
block_run 'acl add alice'
shows 'alice items=1000 fruit/' 'xosctl acl show'
done_testing
