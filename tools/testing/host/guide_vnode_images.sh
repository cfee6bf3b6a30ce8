#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

with_registry
for version in 1.4 1.5; do web_image team/web:$version 8000 "version $version"; done
grid_of m1 m2 m3
block_run 'vnode run'
shows 'version 1.4' 'curl -sS http://m2/'
block_run 'vnode pull'
shows 'version 1.5' 'curl -sS http://m2/'
done_testing
