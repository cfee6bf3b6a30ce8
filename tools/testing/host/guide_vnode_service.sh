#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1 m2 m3 m4 m5
everywhere 'xosctl attr set memory 8GiB && xosctl attr set rack r2'
# The part of a source tree that scripts/grid needs.
install -Dt scripts "$top/scripts/grid"
install -Dt build/release/bin "$XOS_BIN"/{xosd,xos-worker,xosctl,vnoded,xos-vnhost}

block_text 'static long sum' >sum.c
block_run 'cc -shared'
block_run 'scripts/grid up'
shows '5 found' "xosctl select 'memory >= 8GiB and rack == r2'"
block_run 'replicas 3'
block_run 'idempotency-key'
block_run 'vnode session'
given 'xosctl config set vnoded.http.port 7480 && xosctl acl add default call'
block_run 'Idempotency-Key'

{
	printf '#include <%s>\n' stdio.h xos.h
	echo "int main(void) { $(block_text 'xos_vnode_open') }"
} >client.c
page_step 'cc -Wall -Werror -o client client.c -lxos && ./client' 4
{
	cat sum.c
	block_text 'XOS_VNODE_PARALLEL'
	echo "int nested(void) { $(block_text 'xos_vnode_call') return err; }"
} >parts.c
given 'cc -Werror -fsyntax-only parts.c'

block_run 'vnode place'
given 'cc -O1 -shared -fPIC -o sum.so sum.c && cp sum.so keys.so'
numbers=any block_run 'vnode upgrade'
block_run 'vnode backup'
block_run 'entropy fresh'
done_testing
