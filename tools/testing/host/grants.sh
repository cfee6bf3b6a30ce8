#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A client has only the permissions that were granted to it, on every port.

. "$(dirname "$0")/lib/grid.sh"

grid_built
grid up 1 --replicas 1 --secure --vnodes >/dev/null || bail "no grid"
grid vnode sum vn-counter.so >/dev/null || bail "no service"
host=$(<"$g/address")
cd "$XOS_TMP" || bail "no directory"
vo() { "$XOS_BIN/xosctl" vo "$@" dir "$g/vo" passphrase-fd 3 3<"$g/vo.passphrase"; }
vo issue client dashboard out dashboard
vo issue admin root out root

# The name "default" stands for the ports without TLS.
redis() { # name, command
	local port=(-p 8400)
	[ "$1" = default ] ||
		port=(-p 8500 --tls --cacert "$1/authorities.pem" --cert "$1/certificate.pem" --key "$1/key.pem")
	timeout 60 redis-cli --no-auth-warning -h "$host" "${port[@]}" "${@:2}" 2>&1 | head -n 1 | cut -d' ' -f1
}
http() { # name, port without TLS, port with TLS, path, options of curl
	local url=("http://$host:$2/$4")
	[ "$1" = default ] ||
		url=("https://$host:$3/$4" --cacert "$1/authorities.pem" --cert "$1/certificate.pem" --key "$1/key.pem")
	curl -s -m 60 --noproxy '*' -o /dev/null -w '%{http_code}' "${url[@]}" "${@:5}"
}
api() { http "$1" 9400 9500 "v1/$2" --json "$3"; }
# A key through Redis and HTTP, a channel, a service, and reading and writing a namespace.
access() { # name
	echo "$(redis "$1" get card) $(api "$1" keys/get '{"key": "card"}') $(redis "$1" publish news x)" \
		"$(http "$1" 11400 12400 sum/get) $(api "$1" directory/query '{"space": "jobs"}')" \
		"$(api "$1" directory/provide "{\"space\": \"jobs\", \"key\": \"$1\"}")"
}
has() { got=$(access "$1") && [ "$got" = "$2" ]; }
gets() { wait_until 60 has "$1" "$2"; is "$got" "$2" "$3"; }
nothing='NOPERM 403 NOPERM 403 403 403'

wait_until 60 ctl 0 key put card 4111
ctl 0 dir namespace add jobs
gets root '4111 200 0 200 200 200' "an administrator needs no rule"
gets dashboard "$nothing" "a certificate without rules has no permission"
redis dashboard flushall >/dev/null
is "$(ctl 0 key get card)" 4111 "and flushes nothing"
gets default '4111 200 0 200 403 403' "scripts/grid grants the local ports keys, topics and services"
ctl 0 acl del default 2>/dev/null && ctl 0 acl del default none
gets default "$nothing" "without that they have no permission"

ctl 0 acl add dashboard call other && ctl 0 acl add dashboard call other-
ctl 0 acl add @client call sum
ctl 0 dir namespace set jobs readers dashboard
gets dashboard 'NOPERM 403 NOPERM 403 200 403' "a name has exactly what is granted to it"
gets default 'NOPERM 403 NOPERM 200 403 403' "a grant to @client makes a service public"
is "$(ctl 0 acl show | xargs)" '@client call sum$ dashboard call other$ dashboard call other-' "acl show lists both"
is "$(http default 11400 12400 sum-payroll/get) $(http dashboard 11400 12400 other-1/get) $(http dashboard 11400 12400 other1/get)" \
	'403 404 403' "a name grants only that service, whether or not it exists; a final '-' makes a prefix"
ctl 0 export >grid.yaml
ctl 0 acl add @client none
gets default "$nothing" "the rule none withdraws it"
ctl 0 -y apply grid.yaml >/dev/null
is "$(ctl 0 acl show | xargs)" '@client call sum$ dashboard call other$ dashboard call other-' "an exported file brings it back"
ctl 0 dir namespace set jobs readers none
gets dashboard "$nothing" "'readers none' admits no user"

public='NOPERM 403 NOPERM 200 403 403'
calls() { is "$(http dashboard 11400 12400 sum/get)" "$1" "$2"; }
ctl 0 acl del dashboard call other && ctl 0 acl del dashboard call other-
calls 403 "deleting its last 'call' does not give a name what @client may call"
ctl 0 acl add dashboard call other && ctl 0 acl del dashboard
calls 403 "nor does deleting all its rules"
ctl 0 acl add dashboard call other && ctl 0 -y apply <(echo 'acl: {dashboard: {read: [x]}}') >/dev/null
calls 403 "or a grid file that drops it"
ctl 0 export >grid.yaml
run_ok "the export has that state" ctl 0 diff grid.yaml
ctl 0 acl del dashboard call none
calls 200 "removing 'call none' does"
ctl 0 acl add dashboard none
calls 403 "the rule none does not give a name what @client may call"
ctl 0 export >grid.yaml
run_ok "its export is up to date" ctl 0 diff grid.yaml
ctl 0 acl del dashboard none
gets dashboard "$public" "removing that rule does"
ctl 0 -y apply grid.yaml >/dev/null
calls 403 "a grid file has the same rule"
ctl 0 acl add dashboard call other && ctl 0 acl del dashboard call other
calls 403 "which outlasts a name's last 'call'"
ctl 0 backup saved no-vnodes >/dev/null 2>&1
ctl 0 acl add newcomer call sum
ctl 0 restore saved replace >/dev/null 2>&1
prints_nothing "a restore withdraws a later grant" ctl 0 acl show newcomer

echo 'acl: {newcomer: {call: [db]}}' >new.yaml
matches "$(ctl 0 diff new.yaml)" 'db\$' "in a grid file too, a name is no prefix"
ctl 0 acl add newcomer call 'sum*'
ctl 0 user add caller call 'sum*' call 'a\x2a' >/dev/null
prefixes() { ctl 0 acl show newcomer && ctl 0 user show caller | grep -o 'call .*'; }
granted=$(prefixes)
is "$(xargs <<<"$granted")" 'newcomer call sum* call sum* call a*' "a final * makes the name of a service a prefix"
ctl 0 user add withdrawn write z/ call sum call other items=2 z/ >/dev/null
ctl 0 acl add withdrawn items=9 z/ && ctl 0 acl del withdrawn call other
is "$(ctl 0 acl show withdrawn | cut -d' ' -f2- | sort | xargs)" 'call sum$ items=9 z/ write z/' "acl shows and changes the call and the quota of a user"
ctl 0 acl del withdrawn 2>/dev/null
is "$(ctl 0 user show withdrawn | grep -c call)" 0 "acl del withdraws all its permissions"
ctl 0 export >grid.yaml
ctl 0 acl del newcomer 2>/dev/null
ctl 0 user set caller read x >/dev/null
ctl 0 -y apply grid.yaml >/dev/null
is "$(prefixes | xargs -n1 | sort)" "$(xargs -n1 <<<"$granted" | sort)" "which it remains in an exported file"

ctl 0 config set topics.messages 5 >/dev/null
ctl 0 acl add dashboard subscribe ''
for topic in a b c; do
	wait_until 60 eval "[ \$(api dashboard groups/fetch '{\"topic\": \"$topic\", \"group\": \"w\"}') = 200 ]"
	seq -f "topic publish $topic %g" 50 | ctl 0 -b - >/dev/null
done
losing() { [[ $(ctl 0 status 2>&1) == *"xosctl topic create "?" group w"*"this problem: "?", "?* ]]; }
run_ok "status names each topic whose group loses messages for lack of a permission" wait_until 60 losing
page() { # name, path
	curl -s -m 60 --noproxy '*' --cacert "$1/authorities.pem" --cert "$1/certificate.pem" --key "$1/key.pem" "https://$host:9500/$2"
}
event() { [[ $(page dashboard events) == *'lost messages'* ]]; }
run_ok "it is an event of the console" wait_until 60 event
for path in status.json ''; do
	matches "$(page root "$path")" 'consumer group w has lost messages' "an administrator sees the names in /$path"
	matches "$(page dashboard "$path")" 'a consumer group or subscriber has lost messages' "a user sees only the problem"
done
is "$(for path in status.json '' events; do page dashboard "$path"; done | grep -c 'group w')" 0 "and no name on any page"
matches "$(ctl 0 topic fetch a w 2>&1)" "Warning: this reader can lose messages" "and a fetch warns"
ctl 0 acl add dashboard none

grid kill 0
(umask 077 && echo secret >password)
sed -i "/^\[redis\]/a password-file = $PWD/password" "$g/0/xosd.conf"
grid start 0
by_password() { [ "$(redis default -a secret get card) $(redis default -a secret publish news x)" = '4111 0' ]; }
run_ok "password-file grants keys and channels" wait_until 60 by_password
is "$(redis default --user default -a secret get card)" 4111 "also with the name 'default'"
is "$(redis default get card) $(redis dashboard get card) $(api default keys/get '{"key": "card"}')" \
	'NOAUTH NOPERM 403' "only to those who know it"

grid vnode open vn-counter.so >/dev/null && grid vnode internal vn-counter.so >/dev/null
ctl 0 acl add @client none && ctl 0 acl add @client call open
ctl 0 config set vnoded.http.vip "$host" >/dev/null
at_vip() { http default 8080 - "$1/get"; }
published() { [ "$(at_vip open)" = 200 ]; }
run_ok "the vip of vnoded serves a public service" wait_until 60 published
is "$(at_vip sum) $(at_vip internal)" '403 403' "and no other"

ctl 0 acl add dashboard call sum
responds() { [ "$(http dashboard 11400 12400 sum/get)" = "$1" ]; }
wait_until 60 responds 200
kill -STOP "$(<"$g/0/pid")"
run_ok "without xosd, which would bring a withdrawal, a permission to call ends" wait_until 90 responds 503
is "$(http root 11400 12400 sum/get)" 200 "but an administrator still calls"
is "$(http root 11400 12400 'healthz?vnode=sum')" 503 "and a load balancer is told"
is "$(http default 11400 12400 open/get) $(at_vip open) $(http root 11400 12400 'healthz?vnode=open')" '200 200 200' "a public service needs no xosd"
is "$(http root 11400 12400 'healthz?vnode=internal')" 200 "nor does one that only administrators call"
kill -CONT "$(<"$g/0/pid")"
run_ok "it returns with xosd" wait_until 60 responds 200

done_testing
