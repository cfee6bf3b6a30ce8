#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0
#
# Sizes that the release does not have are refused, with the reason, until its last node is upgraded.

. "$(dirname "$0")/lib/grid.sh"

head -c 100000 /dev/urandom >value
seq -f 'write few/%.0f v' 128 >few
seq -f 'write many/%.0f v' 200 >many
put() { ctl new 1 key put page - <value; }
refused() { "$@" 2>&1 | grep -q 'need all nodes upgraded'; }

must "a grid of the release starts" grid_up old group-key
must "node 1 stops" grid_stop TERM 1
must "and starts as the new version" grid_start new 1
must "it commits 128 keys" eventually ctl new 1 txn run few
must "it refuses 200" eventually refused ctl new 1 txn run many
must "and a large value" eventually refused put
is "$(ctl old 0 key range | wc -l)" 128 "which have left nothing behind"
for first in $(seq 0 100 2900); do
	seq "$first" $((first + 99)) | xargs echo RPUSH list
done | redis 0 >/dev/null
holds "it refuses to make a gap in a long list" refused redis 1 LREM list 1 1500
is "$(redis 0 LRANGE list 1499 1501 | xargs)" "1499 1500 1501" "which the release still reads"
must "the other nodes stop" grid_stop TERM 0 2
must "and start as the new version" grid_start new 0 2
must "now 200 keys are committed" eventually ctl new 1 txn run many
must "and the large value is written" eventually put
is "$(ctl new 2 key get page raw | cksum)" "$(cksum <value)" "and read"
is "$(redis 1 LREM list 1 1500)" 1 "and the element is removed"
is "$(redis 2 LRANGE list 1499 1500 | xargs)" "1499 1501" "from the middle of the list"
done_testing
