#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

grid_of m1
{
	printf '#include <%s>\n' errno.h string.h xos_vnode.h
	echo 'static void store(const char *path, const char *type, const void *data, size_t len) {}'
	echo 'static int start(void **state, const char *config) { return 0; }'
	block_text 'XOS_VNODE_HTTP' |
		sed 's/\.\.\.$/return 0;/; s/\.\.\.,/.abi = XOS_VNODE_ABI, .name = "shop", .start = start, .invoke = invoke,/'
} >shop.c
given 'cc -Wall -Werror -shared -fPIC -o shop.so shop.c && xosctl vnode deploy shop shop.so'
given 'xosctl config set vnoded.http.port 7480 && xosctl acl add default call'
shows 'HTTP/1.1 201...ETag: "1"' 'curl -sSi -X PUT -d apple http://localhost:7480/shop/item/7'
done_testing
