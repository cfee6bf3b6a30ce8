#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

stand_in reboot 'systemctl stop && systemctl start xosd vnoded'
grid_of m1 m2 m3 m4
given 'xosctl key put fruit apple'
block_run 'node drain'
grid_serves 4
block_run 'node retire'
grid_serves 3

at=m3 given 'systemctl kill'
shows failed 'xosctl node show'
block_run 'node remove'
given 'xosctl config set replicas 2'
machine_join m5
grid_serves 3
block_run 'replicas 3'
at=m5 shows apple 'xosctl key get fruit'
done_testing
