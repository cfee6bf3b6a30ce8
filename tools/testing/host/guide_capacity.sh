#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
given 'head -c 1M /dev/urandom | xosctl key put large -'
numbers=any block_shows 'usable space' 'xosctl status'
done_testing
