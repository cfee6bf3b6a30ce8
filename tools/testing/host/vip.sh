#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
# time-limit: 600
#
# Vips of the desired state: commands, addresses, frontd, health, drains and the replacement of
# machines. Without the kernel module nothing is steered, so the contact node serves all clients.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/vip_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
[ -x "$nginx" ] || skip_all "no nginx"

handoffd=$XOS_HELPERS/handoffd_nft
lan_make m1 m2 m3
for m in m1 m2 m3; do printf '[http]\nlisten = ::1\nport = 9400\n' >>"$XOS_TMP/$m/xosd.conf"; done
certificate_make site IP:$vip
certificate_make other DNS:other.example
lan_grid replicas 3 || bail "the grid does not start"
site=(certificate "$XOS_TMP/site.pem" key "$XOS_TMP/site.key")

refused() { run_fail_with "$1" "refused: $1" on m1 vip "${@:2}"; }
refused 'is missing' add $vip
refused 'cannot be a vip' add 127.0.0.9 port 80
refused 'grid has that address' add 192.0.2.12 port 80 force
refused 'uses 192.0.2.1 already' add 192.0.2.1 port 80
refused 'in no subnet' add 203.0.113.5 port 80
refused 'where: ' add $vip port 80 where 'cores >'
refused 'no machine matches' add $vip port 80 where cores '>' 99999
refused 'check the names' add $vip port 80 machines m1,m9
refused 'needs "server' add $vip port 443 "${site[@]}"
refused 'cannot use the certificate' add $vip port 443 server localhost:8080 "${site[@]:0:3}" "$XOS_TMP/other.key"
refused 'would serve plain HTTP' add $vip port 443 server localhost:8080
refused 'plain-http needs' add $vip port 443 server localhost:8080 "${site[@]}" plain-http
refused 'timeuot' add $vip port 80 server localhost:8080 option timeuot=5
refused 'port 8080 of all addresses' add $vip port 8080 server localhost:81
refused 'has no vip' del $vip

# The router asks again each time, so that any wrong reply shows.
only() { # machine, [address, [host in the URL]]
	ns rt ip neigh flush dev br0
	[ "$(vip=${2:-$vip} holders)" = "$1" ] && [ "$(fetch "http://${3:-$vip}:8080/who")" = "$1" ]
}
role() { placement "$1" ".[] | select(.role == \"$2\").name"; }
settled() { placement "$1" "length == $2 and all(.state == \"serving\")" && only "$(role "$1" contact)"; }
says() { on "$1" "$2" | grep -E "$3"; }
quiet() { ! says "$1" status "vip $vip"; }

matches "$(on m2 vip add $vip port 8080 server localhost:8080 drain-deadline 2 2>&1 && echo added)" \
	"without frontd.*added" "a vip is added, without a proxy on its server's own port"
run_ok "all machines are members, and only the contact node has the address" wait_until 60 settled m3 3
run_ok "a second port gets a proxy" on m3 vip add $vip port 443 server localhost:8080 "${site[@]}" \
	option timeout=80 option access-log=/absent/log
run_ok "which serves HTTPS, although it cannot open its log" wait_until 60 fetch https://$vip/who
run_ok "none removes settings" on m3 vip change $vip where none members none port 443 option timeout=90
options_are() { [ "$(grep -hE '^(timeout|access-log)' "$XOS_TMP"/m?/run/sites/*/frontd.conf | sort -u | xargs)" = "$1" ]; }
run_ok "a changed option leaves the others" wait_until 60 options_are "access-log=/absent/log timeout=90"
refused 'would serve plain HTTP' change $vip port 443 certificate none
refused 'same members' add $vip port 81 machines m1
on m1 vip change $vip port 443 "${site[@]}" certificate "$XOS_TMP/other.pem" key "$XOS_TMP/other.key" nowait
run_ok "a further certificate is selected by name" wait_until 60 \
	fetch --cacert "$XOS_TMP/other.pem" --resolve other.example:443:$vip https://other.example/who
download_begin https://$vip/file
on m1 site add other.example vip $vip:443 server localhost:1 nowait
rerouted() { fetch -H 'Host: other.example' https://$vip/who 2>&1 | grep 502; }
run_ok "a site gets its requests during a download" wait_until 60 rerouted
holds "which goes on" download_end
on m1 site del other.example

proxy_of() { ns "$1" ss -Htlnp sport = :443 | grep -oP 'pid=\K\d+' | sort -u | grep .; }
no_proxy() { ! proxy_of "$1"; }
wait_until 60 proxy_of m2
kill -KILL "${pid[m2.sites]}"
run_ok "a proxy ends with its supervisor" wait_until 60 no_proxy m2
unit_stop m2 sites KILL
unit_start m2 sites
wait_until 60 proxy_of m2
wait_until 60 settled m1 3
proxy=$(proxy_of m2)
kill -STOP "$proxy"
avoided() { on m1 member show | grep ' m2 .*unhealthy'; }
run_ok "a member whose proxy hangs gets no clients" wait_until 60 avoided
run_ok "status on another machine names the cause" wait_until 60 says m3 status 'm2.*frontd at port 443 does not respond'
kill -CONT "$proxy"
run_ok "it serves again when the proxy continues" wait_until 60 settled m1 3

ns m2 ip addr del $vip/32 dev lo
has_vip() { ns "$1" ip addr | grep -F $vip; }
on_lo() { has_vip "$1" | grep -w lo; }
run_ok "a missing address is added again" wait_until 30 on_lo m2

contact=$(holders)
for m in m1 m2 m3; do unit_stop $m nginx; done
run_ok "status names a vip without servers" wait_until 60 says "$contact" status "CRITICAL.*vip $vip: 0 of 3"
run_ok "so does doctor on another machine" wait_until 60 says "$(role m1 standby)" doctor "vip $vip: 0 of 3"
page() { ns "$contact" curl -s --noproxy '*' "http://[::1]:9400/$1" | grep -E "$2"; }
run_ok "and the console" wait_until 60 page '' "vip <a [^>]*>$vip</a>: 0 of 3"
run_ok "the vip's page has its members" wait_until 60 page vip/$vip ">$contact</a>.*contact node, unhealthy"
run_ok "and the metric of the alert rule" wait_until 60 page metrics '^xos_failure.*vip_down.* 1$'
for m in m1 m2 m3; do unit_start $m nginx; done
run_ok "until they are back" wait_until 60 quiet "$contact"

download_begin http://$vip:8080/file
run_ok "a drain with a deadline ends despite a stalled download" on m1 member drain "$serving" vip $vip wait
is "$(on "$serving" -j vip show | jq '.[0].closed')" 1 "which is counted"
download_end 2>/dev/null
on m1 member undrain "$serving" vip $vip
run_ok "the contact node's machine is drained" on m1 node drain "$contact"
matches "$(holders)" "^m[^${contact#m}]$" "then another one has the address"
on m1 node undrain "$contact" >/dev/null
run_ok "and undrained" wait_until 60 settled m1 3

lost=$(holders) heir=$(role m1 standby)
ns rt ip link set "v$lost" nomaster
replaced() { placement "$heir" "map(select(.role and .state == \"serving\" and .name != \"$lost\")) | length == 2"; }
run_ok "a contact node that is cut off is replaced, and so is the standby" wait_until 90 replaced
is "$(fetch http://$vip:8080/who)" "$heir" "the router has followed"
unit_stop "$lost" handoffd KILL
unit_stop "$lost" xosd
run_ok "the address of a dead agent expires" wait_until 60 only "$heir"
ns rt ip link set "v$lost" master br0
unit_start "$lost" handoffd
run_ok "with an outdated desired state it returns as a plain member" wait_until 90 settled "$heir" 3
is "$(holders)" "$heir" "and takes nothing over"
unit_start "$lost" xosd

pair=("$heir" "$(role "$heir" standby)")
for m in "${pair[@]}"; do unit_stop "$m" handoffd KILL; done
run_ok "the last member replaces both of the pair" wait_until 120 only "$lost"
for m in "${pair[@]}"; do unit_start "$m" handoffd; done
on "$heir" vip change $vip where "machine != $lost" force nowait
run_ok "a contact node that no longer matches hands over and leaves" wait_until 90 settled "$heir" 2
gone() { ! has_vip "$1" && [ -z "$(ls "$XOS_TMP/$1/run/sites")$(ns "$1" ss -Htln sport = :443)" ]; }
run_ok "without address, key or proxy" wait_until 60 gone "$lost"

ns rt ip route add 203.0.113.5 via 192.0.2.99
on m1 vip add 203.0.113.5 port 8080 via 192.0.2.99 machines m2 >/dev/null
run_ok "a routed vip is served through its next hop" wait_until 60 only m2 192.0.2.99 203.0.113.5
ns rt ip addr add 2001:db8::1/64 dev br0 nodad
ns m3 ip addr add 2001:db8::13/64 dev eth0 nodad
on m3 vip add 192.0.2.101,2001:db8::101 port 8080 machines m3 >/dev/null
is "$(ns rt curl -sg --noproxy '*' -m 30 http://{192.0.2.101,'[2001:db8::101]'}:8080/who | xargs)" "m3 m3" \
	"a vip can have both families"

is "$(on m1 export | on m2 apply - prune nowait)" "No changes." "an export describes these vips"
holds "a file adds a vip" on m1 apply - <<<'vips: {192.0.2.102: {port: 8080, machines: [m3]}}'
run_ok "which serves when the command returns" only m3 192.0.2.102 192.0.2.102

closed() { ! fetch http://192.0.2.102:8080/who; }
on m1 apply - nowait <<<'vips: {192.0.2.102: {port: 443, server: "127.0.0.1:8080", plain-http: yes, machines: [m3]}}' >/dev/null
run_ok "port 443 serves plain HTTP on request" wait_until 60 fetch http://192.0.2.102:443/who
holds "a port that is no longer listed is closed" closed
on m1 vip change 192.0.2.102 all-ports nowait
run_ok "until an option opens all ports" wait_until 60 fetch http://192.0.2.102:8080/who
matches "$(on m1 export)" 'plain-http: .*all-ports: ' "an export has both options"
is "$(on m1 export | on m2 apply - prune nowait)" "No changes." "in a form that can be applied"
on m1 apply - nowait <<<'vips: {192.0.2.102: {machines: [m3]}}' >/dev/null
run_ok "a vip that loses its last port is closed" wait_until 60 closed
on m1 vip add 192.0.2.102 port 443 server sites nowait
listens() { ns m3 ss -Htln src 192.0.2.102:443 | grep . && grep -x 'tls-port = 443' "$XOS_TMP/m3/run/sites/192.0.2.102:443/frontd.conf"; }
run_ok "port 443 of sites has HTTPS before the first site" wait_until 60 listens

holds "handoffd exits with status 0" unit_stop "$heir" handoffd
on m1 vip del $vip nowait
unit_start "$heir" handoffd
run_ok "it removes a vip that was deleted while it was stopped" wait_until 60 gone "$heir"
[ "$_failed" -eq 0 ] || lan_logs
done_testing
