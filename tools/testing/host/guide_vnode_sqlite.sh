#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
block_run 'vnode deploy'
done_testing
