#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
# time-limit: 300
#
# frontd before nginx, with curl as the client: the proxy itself, then one connection that moves
# during a download and between requests. nft and a route stand in for the kernel module.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/handoff_lib.sh"
. "$(dirname "$0")/../selftests/xos/front_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
[ -x "$nginx" ] || skip_all "no nginx"
plan 32

handoffd=$XOS_HELPERS/handoffd_nft
grid_make s1 s2
ns n ip -6 route del local $vip dev lo
ns n sysctl -qw net.ipv6.conf.all.forwarding=1
holds "the agents form a group" grid_start
holds "with frontd and nginx on each member" front_start 3000000

url=https://[$vip]
raw() { ns cl python3 -c '
import re, socket, sys
s = socket.create_connection((sys.argv[1], 80), 60)
s.sendall(sys.argv[2].encode().decode("unicode_escape").encode("latin-1"))
s.shutdown(socket.SHUT_WR)
print(*re.findall(r"HTTP/1.1 (\d+)", s.makefile().read()))' $vip "$1"; }

is "$(fetch "http://[$vip]/from" -H 'X-Forwarded-For: forged')" "2001:db8:c::2 http" "the server learns the client's address"
for cipher in AES_128_GCM_SHA256 AES_256_GCM_SHA384 CHACHA20_POLY1305_SHA256; do
	is "$(fetch --http1.1 --tls13-ciphers TLS_$cipher "$url/from")" "2001:db8:c::2 https" "HTTPS with $cipher"
done
is "$(fetch --tls-max 1.2 "$url/from")" "2001:db8:c::2 https" "TLS 1.2"
is "$(fetch --http1.1 -w '%{num_connects}' -o /dev/null -o /dev/null -I "$url/file" "$url/file")" 10 "HEAD keeps the connection"
is "$(fetch --http1.1 --compressed "$url/text" | cksum)" "$(cksum <"$www/text")" "a chunked response"
is "$(fetch -0 --compressed "$url/text" | cksum)" "$(cksum <"$www/text")" "the same for HTTP/1.0"
fetch -T "$www/file" "$url/up/sized"
run_ok "an upload" cmp "$www/file" "$www/up/sized"
fetch -T - "$url/up/chunked" <"$www/file"
run_ok "a chunked upload" cmp "$www/file" "$www/up/chunked"
is "$(fetch --http2 -T "$www/file" -o /dev/null -w '%{http_code}' "$url/who")" 200 "a response that overtakes an HTTP/2 upload"
get='GET /who HTTP/1.1\r\nHost: a\r\n'
is "$(raw "$get\r\nGET /none HTTP/1.1\r\nHost: a\r\n\r\n$get\r\n")" "200 404 200" "pipelined requests"
is "$(raw "${get}Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n")" 400 "two framings are refused"
is "$(raw "${get}A: b\nC: d\r\n\r\n") $(raw "${get}A : b\r\n\r\n") $(raw "${get}A: b\r\n c\r\n\r\n")" "400 400 400" "so are ambiguous lines"
is "$(raw "${get}A: $(printf %070000d 0)\r\n\r\n")" 431 "and a long head"
is "$(raw "$get$(printf 'A%d: b\\r\\n' {1..256})\r\n")" 431 "and too many fields"
is "$(raw "\r\n${get}Empty:\r\nA: b \r\n\r\n")" 200 "a leading empty line and an empty value are accepted"
# The line "K" makes s_client update its keys and request the same of the server.
key_update() {
	# shellcheck disable=SC2094 # The input waits for the client's output.
	{
		echo K
		wait_until 60 grep -q KEYUPDATE "$XOS_TMP/update"
		printf 'GET /who HTTP/1.0\r\n\r\n'
		wait_until 60 grep -q '^closed' "$XOS_TMP/update"
	} | ns cl openssl s_client -msg -connect "[$vip]:443" >"$XOS_TMP/update" 2>&1
	grep -q '^<<<.*KeyUpdate' "$XOS_TMP/update" && grep -q '^HTTP/1.1 200' "$XOS_TMP/update"
}
run_ok "a KeyUpdate is answered" key_update

# The stand-in steers all connections together, so there is one at a time.
for scheme in http https; do
	session_begin $scheme 2001:db8:c::2 "$scheme"
	holds "$scheme: a download has begun" wait_until 60 downloading "$scheme"
	from=$(holders)
	holds "$scheme: its member drains" drain "$from"
	is "$(session_end "$scheme")" "$from whole $(other "$from") 1" "$scheme: the download and the next request use the one connection"
	undrain "$from"
done

session_begin https 2001:db8:c::2 stopped
wait_until 60 downloading stopped
from=$(holders)
holds "frontd restarts during a download" front_restart "$from"
is "$(session_end stopped)" "$from whole $(other "$from") 1" "which has moved"

session_begin https 2001:db8:c::2 changed
wait_until 60 downloading changed
from=$(holders)
# Now only the response that is already open has the old version.
cp "$www/file" "$www/new" && touch -d yesterday "$www/new" && mv "$www/new" "$www/file"
member_set "$from" state draining
holds "a member with another ETag refuses a download" wait_until 60 grep -q 'ETag for it differs' "$XOS_TMP/$(other "$from").service.log"
matches "$(session_end changed)" "^$from whole s. 1" "which ends on its old member"
undrain "$from"

for s in s1 s2; do v=nginx_$s && stop "${!v}"; done
is "$(fetch -o /dev/null -w '%{http_code}' "$url/who")" 502 "without a server the status is 502"
# shellcheck disable=SC2154 # set by front_start
ends_well() { kill "$service_s1" && wait "$service_s1"; }
holds "frontd ends with status 0" ends_well
[ "$_failed" -eq 0 ] || tail -n 20 "$XOS_TMP"/*.log | diag
grid_stop
