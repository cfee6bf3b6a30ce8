#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0+
# quick: 0.2.0
#
# A service that was compiled for ABI 4 and uses its HTTP interface runs unchanged. New agents
# replay the HTTP requests that the release logged, long bodies and cached responses included.

. "$(dirname "$0")/lib/release.sh"

XOS_VNODE_SERVICES=$XOS_TMP/services
NET=77
. "$compat/lib/vnode.sh"
top=$release build_service vn-web

request() { # node, path, options of curl
	eventually curl -sf -m 60 -D headers -o body "http://$(address "$1"):7480/web/$2" "${@:3}" && cat body
}
keyed() { request "$1" 'head/a?b' -X PATCH -H 'Idempotency-Key: k' -H "X-Token: $2"; }

for i in 1 2 3; do printf '%s\n' '[http]' "listen = $(address $i)" 'port = 7480' >>"$d/$i/conf"; done
seq 50000 >document
boot old 1 2 3
create_ready web vn-web.so time-max 60000
is "$(keyed 1 first)" "PATCH /head/a b first" "the release shows the service a request"
is "$(request 2 doc -T document | cksum)" "$(cksum <document)" "and stores a long body"

crash_nodes 1 2
if release_is_last; then
	boot new 1
	is "$(request 1 head/c -X PUT -H 'X-Token: mixed')" "PUT /head/c - mixed" "an old and a new replica serve"
	crash_nodes 1
fi
crash_nodes 3
boot new 1 2 3
is "$(request 2 doc | cksum)" "$(cksum <document)" "new agents replay the long body"
is "$(keyed 3 second)" "PATCH /head/a b first" "a retry gets the response of the release"
matches "$(cat headers)" '^HTTP/1.1 201.*Location: /there' "with its status and headers"
lacks "no replica diverged" 'service (does not run|died)|differs between' "$d"/?/log
done_testing
