#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
block_run 'topic subscribe'
block_run 'topic ack'
block_run 'submit-17'
shows 'done' 'xosctl key get job/17'
done_testing
