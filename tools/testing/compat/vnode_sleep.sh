#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0
#
# Under revision 3, nanosleep(&t, &t) returns at once. Such requests replay as they ran, and only
# those of revision 4 sleep.

. "$(dirname "$0")/lib/release.sh"

NET=181 XOS_VNODE_SERVICES=$XOS_TMP/services
. "$compat/lib/vnode.sh"
build_service vn-native -D_GNU_SOURCE -lcrypto

# The state is a hash of all results, and the last result.
state() { read_all n get; }
slept() { state | cut -d' ' -f2; }

boot old 1 2 3
create_ready n vn-native.so
must "the release executes the request" once 1 n nap
is "$(slept)" 0 "without sleeping"
before=$(state)

crash_nodes 1 2 3
boot new 1 2 3
is "$(state)" "$before" "new agents replay the log of the release"
must "the group moves to revision 5" eventually at_revision 1 5
must "it executes the request" once 1 n nap
is "$(slept)" 1 "and sleeps"
before=$(state)
crash_nodes 1 2 3
boot new 1 2 3
is "$(state)" "$before" "the log replays across the change"
lacks "no replica diverged" 'service(: | does not run| died)|differs (between|from the log)' "$d"/?/log
done_testing
