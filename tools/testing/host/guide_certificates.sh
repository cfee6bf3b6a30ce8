#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1 n1 n2
block_run 'vo request'
given 'xosctl vo issue client alice'
block_run 'renew credentials' DIRECTORY=alice

at=n2 given 'systemctl stop && rm -r /var/lib/xos/credentials && cat /var/lib/xos/identity'
block_run 'vo issue node' "ID=$(grep -oE '[0-9a-f]{32}' <<<"$got" | head -n 1)"
given 'tar -c n2.credentials | ssh n2 tar -x'
at=n2 given 'chown -R xos: n2.credentials && mv n2.credentials /var/lib/xos/credentials && systemctl start xosd vnoded'
at=n2 grid_serves 3
done_testing
