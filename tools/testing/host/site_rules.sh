#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900
#
# The options of sites: paths, several servers, timeouts, headers, redirects and allow lists, by
# command, grid file and backup. Without the kernel module the contact node serves all clients.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"
. "$top/tools/testing/selftests/xos/vip_lib.sh"

unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
PATH=$XOS_BIN:$PATH
handoffd=$XOS_HELPERS/handoffd_nft
lan_make m1 m2
for m in m1 m2; do
	ns $m ip addr add "2001:db8::1${m#m}/64" dev eth0 nodad
	printf '[http]\nlisten = ::1\nport = 9400\n' >>$m/xosd.conf
	ns $m nft 'table ip silent { chain input { type filter hook input priority 0; tcp dport 8089 drop; }; }'
done
for n in 1 2; do ns rt ip addr add 2001:db8::$n/64 dev br0 nodad; done
lan_grid replicas 1 || bail "the grid does not start"
lan_vnodes || bail "vnoded does not start: $(tail m?/vnoded.log)"
certificate_make site 'DNS:*.example.org'
vip6=2001:db8::100

cat >server.py <<'END'
import http.server, os, sys, time
name, port = sys.argv[1], int(sys.argv[2])
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        time.sleep(4 * self.path.endswith("/slow"))
        sick = os.path.exists(f"{os.path.dirname(sys.argv[0])}/{name}.{port}.sick")
        self.wfile.write(b"HTTP/1.0 %d X\r\nX-Frame-Options: own\r\nSet-Cookie: own=1\r\n\r\n%s:%d %s\n"
                         % (500 if sick else 200, name.encode(), port, self.path.encode()))
    do_POST = do_GET
http.server.ThreadingHTTPServer(("127.0.0.1", port), Page).serve_forever()
END
chmod a+r server.py
for m in m1 m2; do
	for port in 8081 8082 8083; do launch $m $port python3 -IS "$XOS_TMP/server.py" $m $port; done
done

get() { fetch --no-fail --path-as-is --connect-to ::$vip: "$@"; }
code() { get -o /dev/null -w '%{http_code} %{redirect_url}' "$@" 2>/dev/null | xargs; }
gives() { [ "$(get "${@:2}" | sort -u | xargs)" = "$1" ]; }
has_code() { [ "$(code "${@:2}")" = "$1" ]; }
fields() { get -o /dev/null -D - "$@" | tr -d '\r' | tr '[:upper:]' '[:lower:]' | grep -E '^(x-|strict|set-)' | sort | xargs; }
has_fields() { [ "$(fields "${@:2}")" = "$1" ]; }
site() { on m1 site "$@" nowait; }
refused() { run_fail_with "$1" "refused: $1" on m1 "${@:2}"; }
says() { on "$here" "${@:2}" | grep -q "$1"; }

# --- paths

shop=https://shop.example.org
refused 'needs "vip"' site add shop.example.org/api server localhost:8082
run_ok "a path creates the site of its host name" \
	on m1 site add shop.example.org/api/ vip $vip,$vip6 server localhost:8082 certificate site.pem key site.key
here=$(holders)
other=m$((3 - ${here#m}))
holds "the server gets the whole path" wait_until 60 gives "$here:8082 /api/x?y" "$shop/api/x?y"
is "$(code $shop/apix)" 404 "other paths have no server"
run_ok "until the host name gets one" site add shop.example.org server localhost:8081
run_ok "a longer prefix repeats the address" site add shop.example.org/api/v2 vip $vip,$vip6 server localhost:8083
run_ok "a path has only an allow list" site add shop.example.org/admin allow 192.0.2.0/24 allow 2001:db8::2
holds "which refuses other clients" wait_until 60 has_code 403 $shop/admin
holds "the longest prefix counts" gives "$here:8083 /API//v2" $shop/API//v2
holds "and only whole segments" gives "$here:8081 /apix" $shop/apix
for version in --http1.1 --http2; do
	is "$(for path in /Admin //admin /%61dmin/x '/admin;x' /api/../admin /api/%2e%2e/admin //x/admin; do
		code $version "$shop$path"
	done | xargs)" "403 403 403 403 400 400 400" "no spelling avoids the list with $version"
done
is "$(code --http1.1 --request-target $shop/admin $shop/)" 403 "nor does an absolute target"
is "$(code -H 'X-Forwarded-For: 192.0.2.1' $shop/admin)" 403 "nor a forged address"
from() { ns rt curl -s --noproxy '*' --cacert site.pem -o /dev/null -w '%{http_code}' --interface "$1" --connect-to "::$2:" $shop/admin; }
allowed6() { [ "$(from 2001:db8::2 "[$vip6]")" = 200 ]; }
holds "an IPv6 client on the list is served" wait_until 60 allowed6
is "$(from 192.0.2.1 $vip) $(from 2001:db8::1 "[$vip6]")" "200 403" "so is an IPv4 one, but not their neighbour"
on m1 vip change $vip port 443 option trusted-proxy=198.51.100.2 option access-log="$XOS_TMP/access" nowait
holds "a trusted proxy names the client" wait_until 60 has_code 200 -H 'X-Forwarded-For: 192.0.2.1' $shop/admin
holds "the access log names the site" wait_until 60 grep '^192.0.2.1 .* 200 .* shop.example.org/admin$' access

refused 'whole segments' site add 'shop.example.org/a/*' server localhost:8081
refused 'whole segments' site add shop.example.org/a/../b server localhost:8081
refused 'only in case' site add shop.example.org/API server localhost:8081
refused 'needs an option' site add shop.example.org/b
refused 'vip: a path has the value of the site shop' site add shop.example.org/b vip $vip:81 server localhost:8081
refused 'certificate: a path has the value' site change shop.example.org/api certificate none
refused 'https: a path has the value' site change shop.example.org/api https yes
refused 'has paths' site del shop.example.org
for list in 192.0.2.0/33 2001:db8::/129 192.0.2.0/ 192.0.2.1:80 example.org ''; do
	refused 'not an address or a prefix' site change shop.example.org allow "$list"
done
refused 'give addresses' site add shop.example.org/b allow none

# --- headers, timeouts and redirects

refused 'line break' site change shop.example.org header $'X-A=b\r\nX-B: c'
refused 'not the name of a header' site change shop.example.org header 'X A=b'
refused 'cannot be set' site change shop.example.org header content-length=1
refused '1s to 1d' site change shop.example.org timeout 0
site change shop.example.org header 'Strict-Transport-Security: max-age=60' header X-Frame-Options=DENY timeout 1s
site change shop.example.org/api header x-frame-options=api header Set-Cookie=a=b timeout 1min
holds "a path adds to the headers of its host name" wait_until 60 has_fields \
	"set-cookie: a=b set-cookie: own=1 strict-transport-security: max-age=60 x-frame-options: api" $shop/api
holds "errors have them too" has_fields "strict-transport-security: max-age=60 x-frame-options: deny" --http1.1 $shop/admin
is "$(code $shop/slow) $(code $shop/api/v2/slow)" "504 200" "each has its timeout"
site change shop.example.org header X-Frame-Options=
holds "a header is removed" wait_until 60 has_fields \
	"set-cookie: own=1 strict-transport-security: max-age=60 x-frame-options: own" $shop/

site add old.example.org vip $vip redirect https://shop.example.org/
site add shop.example.org/blog redirect blog.example.org:8443
holds "a redirect keeps path and query" wait_until 60 has_code "308 $shop/a?b" 'http://old.example.org/a?b'
holds "and by default the scheme" wait_until 60 has_code "308 https://blog.example.org:8443/blog/1" $shop/blog/1
refused 'in a loop' site change shop.example.org/blog redirect old.example.org
refused 'in a loop' site add '*.example.net' vip $vip redirect www.example.net
refused 'give only a host' site change old.example.org redirect example.org/new
refused 'either "server" or' site change old.example.org redirect example.org server localhost:8081

# --- several servers

many=(http://many.example.org/x{,,,,,})
refused 'given twice' site add many.example.org vip $vip server localhost:8081,localhost:8081
site add many.example.org vip $vip server localhost:8082 server localhost:8083 check /health
holds "servers take turns" wait_until 60 gives "$here:8082 /x $here:8083 /x" "${many[@]}"
touch "$here.8082.sick" "$other.8082.sick"
holds "one that fails its check gets no requests" wait_until 60 gives "$here:8083 /x" "${many[@]}"
holds "site show names it" wait_until 60 says "server 127.0.0.1:8082 fails on $other" site show many.example.org
unit_stop "$here" 8083 KILL
holds "without a healthy one, that of another member serves" gives "$other:8083 /x" -d x "${many[@]}"
site add silent.example.org vip $vip server localhost:8089,localhost:8088,localhost:8081 connect-timeout 1s
for m in m1 m2; do
	printf '%s\n' 'interval-ms = 60000' 'fall = 100' >>$m/handoffd.conf
	unit_stop $m handoffd
	unit_start $m handoffd
done
all_pass() { placement m1 'length == 2 and all(.state == "serving")' && ! says 'fails on' site show silent.example.org; }
wait_until 120 all_pass
wait_until 60 has_code 200 http://silent.example.org/
is "$(get -m "$(slowed 20)" -d x http://silent.example.org/x{,,} | grep -c :8081)" 3 \
	"before any check fails, a POST passes a silent server and a stopped one"

# --- the grid file, the history, the console and backups

cat >grid.yaml <<YAML
sites:
  app.example.org/static: {server: ['127.0.0.1:8081', '[::1]:8080'], timeout: 5s}
  only.example.org/a: {vip: $vip, program: app, header: {X-A: 'b: c'}, allow: [198.51.100.0/24, '::1']}
  '*.example.net': {vip: $vip, redirect: app.example.org}
programs:
  app: {command: [/usr/bin/python3, -IS, $XOS_TMP/server.py, app, 8000], port: 8000, replicas: 1, shared-tmp: yes,
        vip: $vip, https: app.example.org}
YAML
refused 'the list is empty' apply <(sed 's/allow: .*/allow: []}/' grid.yaml)
refused 'line break' apply <(sed "s/'b: c'/\"b\\\\nc\"/" grid.yaml)
refused 'needs "vip"' apply <(head -n 2 grid.yaml)
refused 'in a loop' apply <(sed 's/redirect: app.example.org/redirect: app.example.net/' grid.yaml)
run_ok "a file has paths" on m1 apply grid.yaml
is "$(on m1 apply grid.yaml)" "No changes." "and changes nothing the second time"
holds "a path leads to a program" wait_until 60 gives "app:8000 /a/b" http://only.example.org/a/b
on m1 export >exported
is "$(on m2 apply exported prune)" "No changes." "an export describes everything"
matches "$(on m1 -d history)" 'allow: 192.0.2.0/24 2001:db8::2' "so does the history"
matches "$(ns m1 curl -s --noproxy '*' "http://[::1]:9400/vip/$vip")" 'shop.example.org/blog.*redirect to blog' "and the console"
is "$(on m1 -j site show only.example.org/a | jq -c '.[] | [.allow, .headers]')" \
	'[["198.51.100.0/24","::1"],{"X-A":"b: c"}]' "and JSON"

run_ok "a backup" on m1 backup "$XOS_TMP/saved" no-vnodes
site del only.example.org/a
refused 'has no site' site show only.example.org
run_ok "prune removes the other sites" on m1 apply grid.yaml prune
is "$(on m1 -j site show | jq -r '.[].name' | xargs)" \
	"*.example.net app.example.org app.example.org/static only.example.org only.example.org/a" "but not those that paths need"
run_ok "a restore" on m1 restore "$XOS_TMP/saved" replace
run_ok "brings all options back" on m1 diff exported prune
holds "and they apply" wait_until 60 has_code 403 $shop/admin
on m1 vnode delete app
holds "a path outlives the program of its host name" wait_until 60 says 'not served' site show app.example.org/static
for m in m1 m2; do holds "vnoded of $m stops cleanly" unit_stop $m vnoded; done
# shellcheck disable=SC2154
[ "$_failed" -eq 0 ] || lan_logs
done_testing
