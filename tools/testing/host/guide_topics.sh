#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
block_run 'topic create jobs'
block_run 'topic ack'
block_run 'after 10min'
block_run 'submit-18'
shows 'done' 'xosctl key get job/18'
block_run 'topic subscribe'
block_run 'topic groups'
block_run 'topic ungroup'
done_testing
