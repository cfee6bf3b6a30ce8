#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

for name in m1 m2 m3; do machine_add $name; done
block_run 'xosctl init'
line=$(grep '^xosctl join' <<<"$got")
at=m2 given "$line site east rack r1"
at=m3 given "$line site west rack r1"
block_shows 'survives' 'xosctl status'
done_testing
