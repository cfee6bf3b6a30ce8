#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# xos_lookup without agents: the memory that it accepts as an item table, the reads that it answers
# or drops, the agent's clock, allocation failures, and removal under load.

. "$(dirname "$0")/lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
debugfs=/sys/kernel/debug

ns_add a
run_ok "xos_lookup loads" mod_load xos_lookup
# CAP_IPC_LOCK overrides the limit.
relay ns a prlimit --memlock=0 lookup_items_tool memory
relay ns a lookup_items_tool memlock
relay ns a lookup_items_tool reads ::1
relay ns a lookup_items_tool reads ::ffff:127.0.0.1
relay ns a lookup_items_tool lease
if [ -e /proc/self/ns/time ]; then
	relay ns a unshare --time --boottime 100000 lookup_items_tool lease
	relay ns a unshare --time --boottime -2 lookup_items_tool lease
else
	skip "the lease follows the agent's clock" "no time namespaces"
fi

if [ -d $debugfs/failslab ]; then
	for kind in failslab fail_page_alloc; do
		echo N >$debugfs/$kind/ignore-gfp-wait
		echo 0 >$debugfs/$kind/verbose
	done
	echo 0 >$debugfs/fail_page_alloc/min-order
	relay ns a lookup_items_tool faults
else
	skip "allocations fail" "this kernel does not inject faults"
fi

answering() { ns a xosctl -j lookup show | jq_true 'map(select(.stats["read-hits"] > 100)) | length == 2'; }
spawn ip netns exec "$(ns_name a)" lookup_items_tool flood 10000000
spawn ip netns exec "$(ns_name a)" lookup_items_tool flood 10000000
run_ok "two responders answer a flood" wait_until 60 answering
run_unload "the module can be removed under it" xos_lookup
done_testing
