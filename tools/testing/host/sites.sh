#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900
#
# Many sites at one vip: routing, certificates, changes, failing servers, programs and the grid file.
# Without the kernel module the contact node serves all clients. At first m3 is no member.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"
. "$top/tools/testing/selftests/xos/vip_lib.sh"

unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
PATH=$XOS_BIN:$PATH
handoffd=$XOS_HELPERS/handoffd_nft
lan_make m1 m2 m3
lan_grid replicas 3 || bail "the grid does not start"
unit_stop m3 handoffd
lan_vnodes || bail "vnoded does not start: $(tail m?/vnoded.log)"
certificate_make site 'DNS:*.example.org'
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=rsa -addext 'subjectAltName=DNS:*.example.org' \
	-keyout rsa.key -out rsa.pem 2>/dev/null
install -m 644 "$top/tools/testing/host/lib/front_grpc.py" .
for m in m1 m2; do
	install -d $m/own
	echo own $m | tee $m/own/health >$m/own/who
	launch $m own python3 -ISm http.server -d $m/own -b 127.0.0.1 8081
done

get() { fetch --connect-to ::$vip: "$@"; }
gives() { [ "$(get "$1")" = "$2" ]; }
code() { get -o /dev/null -w '%{http_code} %{redirect_url}' "$@" 2>/dev/null; }
refused() { run_fail_with "$1" "refused: $1" on m1 "${@:2}"; }
refused 'not a host name' site add a..b vip $vip server localhost:8080
refused 'either "server" or' site add a.example.org vip $vip
refused 'without a wildcard' site add '*.example.org' vip $vip server localhost:8080 https yes
refused 'has no program' site add a.example.org vip $vip program absent

two_handoffds() { [ "$(on m1 select as hosts 'has agent.handoffd' | wc -l)" = 2 ]; }
wait_until 120 two_handoffds || bail "the handoffd of m3 is still listed"
run_ok "a site creates its vip" on m1 site add A.example.org vip $vip server localhost:8080
here=$(holders)
other=m$((3 - ${here#m}))
holds "and is served, however its name is spelt" wait_until 60 gives http://a.EXAMPLE.org./who "$here"
is "$(code http://b.example.org/)" "404 " "other names are not"
for url in http://a.example.org/who http://b.example.org:x@a.example.org/who; do
	is "$(code --request-target $url http://b.example.org/)" "400 " "nor is $url for another Host"
done
refused 'either "server" or' site change a.example.org server localhost:8081 program web
refused 'delete its sites first' vip del $vip
refused 'cannot have port 80.*no proxy;' vip add $vip port 80
refused 'has HTTP, not HTTPS' site add b.example.org vip $vip:80 server localhost:8080 https yes
refused 'give HOST:PORT' site change a.example.org server http://127.0.0.1:8080
refused 'without a prefix length' site change a.example.org vip $vip/24
refused 'vip ADDRESS:PORT' site change a.example.org port 8443
openssl x509 -in site.pem -outform der -out site.der
refused 'convert DER' site change a.example.org certificate site.der
refused 'port 8080 of all addresses' site add taken.example.org vip $vip:8080 server localhost:8081
on m1 site add taken.example.org vip $vip:8080 server localhost:8081 force nowait
says() { on "$here" "${@:2}" | grep -q "$1"; }
holds "a site fails where another program has its port" wait_until 60 says 'fails on m.,m.' site show taken.example.org
holds "and status says why" wait_until 60 says 'another program listens on port 8080' status
on m1 site del taken.example.org

{
	echo "sites:"
	echo "  '*.example.org': {vip: $vip, server: '127.0.0.1:8080', certificate: [site.pem, rsa.pem], key: [site.key, rsa.key]}"
	echo "  own.example.org: {vip: '$vip:443', server: '127.0.0.1:8081', check: /health}"
	printf "  s%d.example.org: {vip: $vip, server: '127.0.0.1:8081', certificate: site.pem, key: site.key}\n" {1..300}
} >grid.yaml
holds "a file adds 300 sites" on m1 apply grid.yaml
holds "which are served" wait_until 60 gives https://s300.example.org/who "own $here"
holds "a wildcard gets the other names" gives https://b.example.org/who "$here"
holds "with RSA too" get --cacert rsa.pem --tls-max 1.2 --ciphers aRSA https://b.example.org/who
is "$(code 'http://s7.example.org/a?b')" "308 https://s7.example.org/a?b" "port 80 redirects"
is "$(on m3 -j vip show | jq '.[0].sites | length')" 303 "vip show lists them"
is "$(on m1 export | on m2 apply - prune)" "No changes." "an export describes them"

is "$(on m1 site change s1.example.org certificate site.pem key site.key certificate rsa.pem key rsa.key nowait 2>&1; echo $?)" 0 \
	"two certificates cause no warning"
repeats() { on m1 vip add $vip "$@" nonsense 2>&1 | grep -c 'given twice'; }
is "$(repeats port 1 server localhost:1 port 2 server localhost:2) $(repeats port 1 server localhost:1 server localhost:2)" "0 1" \
	"nor do two servers, unless they have one port"
openssl genrsa -out weak.key 1024
while read -r age key name why; do
	time_shifted "${age}d" openssl req -x509 -key "$key" -subj /CN=bad -addext "subjectAltName=DNS:$name" -out bad.pem
	refused "2, which.*$why" site change s1.example.org certificate rsa.pem key rsa.key certificate bad.pem key "$key"
done <<END
-1 site.key s2.example.org other host names
-40 site.key s1.example.org expired
+5 site.key s1.example.org not valid yet
-1 weak.key s1.example.org below 2048 bits
END
sed '/ s1\./s/site.pem, key: site/bad.pem, key: weak/' grid.yaml >bad.yaml
refused 'would reject' apply bad.yaml
run_ok "force accepts it" on m1 site change s2.example.org certificate bad.pem key weak.key force nowait
holds "but it is not called valid" wait_until 60 says 'invalid (is for other host names)' site show s2.example.org
holds "and status reports it" wait_until 60 says 'site s2.example.org is for other' status
refused 'no certificate applies' site add bare.test vip $vip:443 server localhost:8080
for n in 0 255; do refused 'broadcast address' site add bare.test vip 192.0.2.$n server localhost:8080; done

truncate -s 30M "$www/file"
download_begin http://a.example.org/file --connect-to ::$vip:
on m2 site change a.example.org server localhost:8081 >/dev/null
holds "a new server gets the new requests" wait_until 60 gives http://a.example.org/who "own $here"
holds "also by HTTPS, beside the wildcard" wait_until 60 gives https://a.example.org/who "own $here"
on m2 site add far.example.org vip $vip:82 server localhost:8081 nowait
misdirected() { [ "$(code https://far.example.org/who)" = "421 " ]; }
holds "which does not get a site of another port" wait_until 60 misdirected
on m2 site add apart.example.org/admin vip 192.0.2.77 allow 10.0.0.0/8 nowait force
guarded() { [ "$(code https://apart.example.org/admin)" = "421 " ]; }
holds "nor one of another address that has an allow list" wait_until 60 guarded
on m2 site del apart.example.org/admin nowait
on m2 vip del 192.0.2.77 >/dev/null 2>&1
run_ok "site del takes nowait" on m2 site del far.example.org nowait
run_ok "a port that sites have created takes options" on m2 vip change $vip port 443 option timeout=600
holds "which reach its proxy" wait_until 60 grep -x timeout=600 "$here/run/sites/$vip:443/frontd.conf"
on m2 vip add $vip port 80 server sites option access-log="$XOS_TMP/access" >/dev/null
logged() { get http://a.example.org/who && test -s access; }
holds "a new option applies" wait_until 60 logged
holds "and neither has ended a download" download_end
on m2 vip add $vip port 81 server localhost:8080 >/dev/null
download_begin http://$vip:81/file
on m2 vip change $vip port 81 certificate site.pem key site.key >/dev/null
holds "a port changes to HTTPS" wait_until 60 gives https://a.example.org:81/who "$here"
holds "while its download goes on" download_end

rm "$here/own/health"
holds "a site that fails its check is served by another member" wait_until 60 gives https://own.example.org/who "own $other"
holds "the others are not" gives https://s1.example.org/who "own $here"
holds "site show names the member" wait_until 60 says "fails on $here" site show own.example.org
holds "status names the site" wait_until 60 says "site own.example.org" status
unit_stop "$here" own KILL
holds "no request is lost when a server dies" gives https://s1.example.org/who "own $other"
launch "$other" grpc /usr/bin/python3 front_grpc.py serve 8082
on m1 site add rpc.example.org vip $vip:443 server localhost:8082 nowait
calls() { ns cl /usr/bin/python3 front_grpc.py call $vip:443 "$1" site.pem; }
holds "gRPC reaches another member" wait_until 120 calls rpc.example.org

cat >programs.yaml <<YAML
programs:
  web: {command: [/usr/bin/python3, -ISm, http.server, -d, /etc, -b, 127.0.0.1], port: 8000, replicas: 1,
        where: machine == m3, vip: $vip, https: [web.example.org, www.example.org]}
  api: {command: [/usr/bin/python3, $XOS_TMP/front_grpc.py, serve, 8000], port: 8000, replicas: 1, shared-tmp: yes,
        where: machine == $here, vip: $vip, https: api.example.org}
YAML
run_ok "two programs share the address" on m1 apply programs.yaml
holds "one that runs on no member is served" wait_until 60 gives https://www.example.org/passwd "$(</etc/passwd)"
holds "the other one gets gRPC" wait_until 120 calls api.example.org
kill -STOP "${pid[$other.vnoded]}"
holds "a hung vnoded is reported" wait_until 60 says 'cannot reach the programs of its sites' status
kill -CONT "${pid[$other.vnoded]}"
holds "until it runs again" wait_until 60 placement m1 'all(.state == "serving")'
refused 'belongs to the program web' site del www.example.org
refused 'has another server' vnode restart web https api.example.org
sed -i 's/www.example/api.example/; t; s/api.example/www.example/' programs.yaml
refused 'has another server' apply <(head -n 3 programs.yaml)
run_ok "two programs of a file exchange names" on m1 apply programs.yaml
holds "which reach their new programs" wait_until 60 gives https://api.example.org/passwd "$(</etc/passwd)"

# Checks that never fail: the members learn of a missing server only from a refused connection.
for m in m1 m2 m3; do
	ns $m ip addr add "2001:db8::1${m#m}/64" dev eth0 nodad
	printf '%s\n' 'interval-ms = 60000' 'fall = 100' >>$m/handoffd.conf
	unit_stop $m handoffd
	unit_start $m handoffd
done
ns rt ip addr add 2001:db8::1/64 dev br0 nodad
wait_until 120 lan_ready
run_ok "a site has an IPv6 address and server" \
	on m1 site add six.example.org vip 2001:db8::100 server '[::1]:8080' certificate site.pem key site.key
post() { ns rt curl -sSL --noproxy '*' -m 300 --cacert site.pem --connect-to '::[2001:db8::100]:' -d x 'http://six.example.org/who?[1-6]'; }
vip=2001:db8::100 wait_until 120 placement m1 'map(select(.state == "serving")) | length == 3'
contact=$(vip=2001:db8::100 holders)
is "$(post | uniq)" "$contact" "it redirects and is served"
last=m$((${contact#m} % 3 + 1))
for m in m1 m2 m3; do [ $m = $last ] || unit_stop $m nginx; done
is "$(post | uniq)" $last "a POST finds the last server before any check has failed"
unit_stop $last nginx
matches "$(post)" "had no effect" "and is refused without one"

holds "the other sites are pruned" on m1 apply programs.yaml prune
is "$(on m1 export | on m2 apply - prune)" "No changes." "an export describes the programs"
spawn on m1 vnode run mute replicas 1 port 8000 start-timeout 900s -- /bin/sleep 900 >mute.log 2>&1
wait_until 60 on m1 site add mute.example.org vip $vip program mute
waits() { get -m 3 http://mute.example.org/; [ $? = 28 ]; }
wait_until 60 waits
get -vo /dev/null -w '%{http_code}' http://mute.example.org/ >waited 2>sent &
waiting=$!
wait_until 60 grep -q '^> Host' sent
holds "requests wait for a program that does not listen" waits
on m1 site del mute.example.org
wait $waiting
is "$(<waited)" 503 "but not after their site is deleted"
holds "a program gets another site" on m1 site add alias.example.org vip $vip program web
for name in web api mute; do on m1 vnode delete $name; done
holds "status names a site whose program is deleted" wait_until 60 says 'program of site alias.example.org' status
unavailable() { get --no-fail -im 5 http://alias.example.org/ | grep -z ' 503 .*does not exist'; }
holds "its requests do not wait" wait_until 60 unavailable
health_entries() { [ "$(grep -ao site-health m1/data/desired-state | wc -l)" = "$1" ]; }
holds "each member records the failure" wait_until 60 health_entries 3
unit_stop m3 handoffd
on m1 site del alias.example.org
holds "also a stopped member's record ends with the site" wait_until 60 health_entries 0
unit_start m3 handoffd
gone() { [ -z "$(on m1 vip show)$(holders)" ]; }
holds "the vip ends with its last site" wait_until 60 gone
for m in m1 m2 m3; do holds "vnoded of $m stops cleanly" unit_stop $m vnoded; done
# shellcheck disable=SC2154
[ "$_failed" -eq 0 ] || lan_logs
done_testing
