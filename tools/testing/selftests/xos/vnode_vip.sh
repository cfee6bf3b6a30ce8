#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
# families: 44 66
#
# A client's connection to a virtual node outlives its machine (vnode_vip_lib.sh), with the kernel module.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"
path_ms=0
. "$(dirname "$0")/vnode_vip_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"

grid_make s1 s2 s3
run_ok "xos_handoff loads" mod_load xos_handoff
holds "the agents form a group" grid_start
vnode_vip
grid_stop
run_unload "the module can be removed" xos_handoff
done_testing
