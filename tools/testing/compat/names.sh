#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0
#
# Nothing that the release cannot read is stored until its last node is upgraded. The longest names
# that it stored keep their meaning.

. "$(dirname "$0")/lib/grid.sh"

key=$(printf %01024d 1)
field=$(printf %01006d 2)
refused() { redis 1 "$@" 2>&1 | grep -q 'need all nodes upgraded'; }

must "a grid of the release starts" grid_up old group-key
must "it stores its longest names" eventually redis 0 -e HSET "$key" "$field" old
seq 6000 | xargs -n 1000 echo RPUSH list | redis 0 >/dev/null
must "node 1 stops" grid_stop TERM 1
must "and starts as the new version" grid_start new 1
holds "it refuses a longer key" eventually refused SET "${key}x" v
holds "the empty key" eventually refused SET '' v
holds "and a longer field" eventually refused HSET "$key" "${field}x" v
must "it trims a long list" eventually redis 1 -e LTRIM list -1800 -1
is "$(redis 0 LINDEX list 0)" 4201 "which the release still reads"
must "the other nodes stop" grid_stop TERM 0 2
must "and start as the new version" grid_start new 0 2
must "now the field is stored" eventually redis 1 -e HSET "$key" "${field}x" new
is "$(redis 2 HMGET "$key" "$field" "${field}x" | xargs)" "old new" "beside the old one"
done_testing
