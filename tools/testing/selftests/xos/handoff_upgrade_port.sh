#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900
#
# handoff_upgrade.sh with a vip of one port. The other ports of its members stay closed.

XOS_ONE_PORT=1 exec "$(dirname "$0")/handoff_upgrade.sh"
