#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
#
# The server of a vip's port fails over, and a drain waits for the requests that other members relay.
# Without the kernel module the contact node serves all clients.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/vip_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
[ -x "$nginx" ] || skip_all "no nginx"

cd "$XOS_TMP" || exit
handoffd=$XOS_HELPERS/handoffd_nft
lan_make m1 m2
for m in m1 m2; do ns $m ip addr add "2001:db8::1${m#m}/64" dev eth0 nodad; done
ns rt ip addr add 2001:db8::1/64 dev br0 nodad
{ lan_grid replicas 1 && lan_vnodes; } || bail "the grid does not start"
# The server gives its machine's name. It ends the response to /NAME when the file NAME exists.
cat >server.py <<'END'
import http.server, os, socket, sys, time
class Server(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(500 if self.path == "/health" and os.path.exists(sys.argv[1] + ".ill") else 200)
        self.end_headers()
        self.wfile.write(sys.argv[1].encode())
        while self.path.startswith("/slow") and not os.path.exists(self.path[1:]):
            time.sleep(0.1)
class Listener(http.server.socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    address_family = socket.AF_INET6 if ":" in sys.argv[2] else socket.AF_INET
Listener((sys.argv[2], 8081), Server).serve_forever()
END
for m in m1 m2; do
	launch $m app python3 -IS server.py $m 127.0.0.1 2>/dev/null
	launch $m app6 python3 -IS server.py $m ::1 2>/dev/null
done
other=192.0.2.99
on m1 vip add $vip port 80 server 127.0.0.1:8081 check http://127.0.0.1:8081/health >/dev/null
wait_until 60 fetch http://$vip/ || bail "the vip does not serve"
near=$(holders)
far=m$((3 - ${near#m}))
gives() { [ "$(fetch -m 10 "${@:2}" "http://$vip/")" = "$1" ]; }
state() { placement m1 ".[] | select(.name == \"${2:-$far}\").state == \"$1\""; }
says() { on "$near" status | grep -q "$1"; }

touch "$near.ill"
holds "a server that fails the vip's check is replaced by another member's" wait_until 60 gives "$far"
rm "$near.ill"
holds "until it passes" wait_until 60 gives "$near"
unit_stop "$near" app KILL
holds "no request is lost when a server dies" gives "$far" -d x -X GET
holds "status names the port" wait_until 60 says 'server of port 80 fails its check on this member'

slow() { # name, address
	spawn fetch -N -o "$1.out" "http://$2/$1" 2>/dev/null
	client=$!
	wait_until 60 test -s "$1.out"
}
waits_for() { on "$far" -j vip show | jq_true ".[] | select(.vip == \"$vip\").left == $1"; }
slow slow1 $vip
slow slow2 $vip
on m1 member drain "$far" vip $vip >/dev/null
holds "a drain counts the relayed requests" wait_until 60 waits_for 2
holds "and is not complete" state draining
touch slow1 slow2
holds "they end normally" wait $client
holds "and so does the drain" wait_until 60 state drained

on m1 member undrain "$far" vip $vip >/dev/null
holds "an undrained member gets requests again" wait_until 60 gives "$far"
on m1 vip add $other port 80 server 127.0.0.1:8081 nowait >/dev/null
wait_until 60 fetch -m 10 http://$other/
slow slow3 $other
unrelated=$client
slow slow4 $vip
run_ok "a drain with a deadline ends" on m1 member drain "$far" vip $vip deadline 2 wait
run_fail "it has reset the relayed request" wait $client
touch slow3
holds "but not that of another vip" wait $unrelated

vip=2001:db8::100
fetch() { ns rt curl -sSf -g --noproxy '*' -m 300 "$@"; }
on m1 vip add $vip port 80 server '[::1]:8081' >/dev/null
on m1 site add old.example.org vip $vip redirect www.example.org >/dev/null
holds "an IPv6 vip serves" wait_until 60 fetch -m 10 "http://[$vip]/"
near=$(holders)
far=m$((3 - ${near#m}))
holds "on both members" wait_until 60 placement m1 'all(.state == "serving")'
unit_stop "$near" app6 KILL
holds "new connections avoid the member, although it can still redirect" wait_until 30 state unhealthy "$near"
slow slow5 "[$vip]"
is "$(<slow5.out)" "$far" "its requests are relayed too"
on m1 member drain "$far" vip $vip >/dev/null
holds "and its drain counts them" wait_until 60 waits_for 1
touch slow5
holds "until they end" wait $client
holds "which completes it" wait_until 60 state drained
for m in m1 m2; do holds "vnoded of $m stops cleanly" unit_stop $m vnoded; done
# shellcheck disable=SC2154
[ "$_failed" -eq 0 ] || lan_logs
done_testing
