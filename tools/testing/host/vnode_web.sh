#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# HTTP as a service sees it (lib/vn-web.c), also through a vnoded without a replica and with long
# bodies. A replica changes its address.

. "$(dirname "$0")/../selftests/xos/lib.sh"

NODES=4 NET=92 adds=0
XOS_VNODE_SERVICES=$XOS_TMP/services
. "$(dirname "$0")/lib/vnode.sh"
build_service vn-web -DFLAGS=0 && mv "$d/services/vn-web.so" "$d/services/plain.so"
build_service vn-web -DABI=3 && mv "$d/services/vn-web.so" "$d/services/old.so"
build_service vn-web
for i in 1 2 3 4; do
	printf '%s\n' "heartbeat-ms = 500" '[http]' "listen = $(address $i)" 'port = 7480' >>"$d/$i/conf"
	start $i
done
create_ready web vn-web.so time-max 60000
create_ready plain plain.so
create_ready old old.so
# Without xosd, node 4 queries only the machines with which it shares a virtual node.
members="$(address 1) $(address 4)" create_ready link plain.so

# All requests here may be repeated. Prints the status; the response is in $d/head and $d/body.
try() {
	curl -s -m 120 -D "$d/head" -o "$d/body" -w '%{http_code}' "http://$(address "$1"):7480$2" "${@:3}" >"$d/status" &&
		[[ $(cat "$d/status") != 50[34] ]]
}
status() { : >"$d/body" && wait_until 240 try "$@" >"$d/out" && cat "$d/status"; }
web() { echo "$(status "$@") $(cat "$d/body")"; }
said() { tr -d '\r' <"$d/head" | sed -n "s/^$1: //Ip"; }
found() { [ "$(status 4 /web/args)" = 200 ]; }

run_ok "a vnoded without a replica finds the virtual node" wait_until 60 found
for node in 2 4; do
	is "$(web $node '/web/head/a%2Fb?x=1%262&y' -X PATCH -H 'X-Token:  t 1 ')" "201 PATCH /head/a%2Fb x=1%262&y t 1" \
		"at node $node the service sees method, path, query and headers, and sets the status"
done
is "$(said Content-Type) $(said Location) $(said Xos-Executed)" "text/plain /there yes" "and headers"
long=$(printf %0200d 1)
is "$(web 1 "/web/head/$long" -d '' -H 'X-Token: t' -H 'Idempotency-Key: k')" "201 POST /head/$long - t" \
	"a path may be long"
is "$(status 4 "/web/head/$long" -d '' -H 'Idempotency-Key: k') $(said Location)" "201 /there" \
	"a retry gets the cached head"
is "$(status 1 "/web/head/$long" -X PUT -H 'Idempotency-Key: k')" 422 "another method is another request"
is "$(web 1 /web/doc -X PUT -d one), $(web 3 /web/doc), $(web 4 /web/doc -X DELETE), $(web 2 /web/doc)" \
	"200 one, 200 one, 204 , 200 " "PUT, GET and DELETE share an operation"
is "$(status 1 /web/head)" 405 "GET reaches only read-only operations"
is "$(web 4 '/web?WSDL') $(said Content-Type)" "200 <definitions/> text/xml; charset=utf-8" "a service publishes its WSDL"
is "$(status 4 /none/doc) $(status 4 /%ff/doc)" "404 404" "an unknown name is not found"
is "$(once 4 web args relayed)" relayed "the control socket relays too"

is "$(web 1 '/plain/args?a=1%26b%3D%202&c=%2B'), $(web 1 '/plain/args?a%20%26%20b=1')" \
	"200 a=1%26b%3D 2&c=%2B, 200 a & b=1" "a list of parameters stays unambiguous; other queries are decoded"
is "$(status 1 '/plain/doc?dry-run=1' -d x) $(said Xos-Executed), $(status 1 /plain/doc -X DELETE) $(said Allow)" \
	"400 no, 405 GET, HEAD, POST" "a service that ignores HTTP gets no request that it would misunderstand"
is "$(web 1 '/old/args?a=1%26b'), $(web 1 '/old/doc?x' -d y)" "200 a=1&b, 200 y" "one of version 3 gets what it always got"
head -c 70000 /dev/zero >"$d/more"
is "$(status 1 /old/doc --data-binary "@$d/more")" 413 "and no long body"

# Long enough for a snapshot during the upload.
head -c $((${XOS_VNODE_BODY_MIB:-8} << 20)) /dev/urandom >"$d/large"
is "$(status 4 /web/doc -T "$d/large")" 200 "a long body goes through a relay to the log"
holds "and comes back" cmp "$d/large" "$d/body"
restart() { crash_nodes "$1" && start "$1"; }
follower=$(($(await_leader web) % 3 + 1))
restart $follower
has_it() { [ "$(status $follower /web/doc)" = 200 ] && [ "$(field $follower web reads)" -gt 0 ]; }
run_ok "a replica restarts from a snapshot that was taken during the upload" wait_until 120 has_it
holds "and has the body" cmp "$d/large" "$d/body"
run_fail_with 'too long' "the control socket still has its limit" once 1 plain args "$(printf %062000d 1)"
head -c 300000 "$d/large" >"$d/medium"
keyed() { [ "$(status $follower /web/doc -T "$d/medium" -H "Idempotency-Key: $RANDOM")" = 200 ]; }
run_ok "a long reply to a request with a key is delivered" wait_until 120 keyed
holds "whole" cmp "$d/medium" "$d/body"
wait_until 60 ctl 1 vnode policy web hot >"$d/out"
is "$(status 2 /web/doc -T "$d/more")" 500 "under hot a reply is limited"
status 3 /web/doc >"$d/out"
holds "but a request is not" cmp "$d/more" "$d/body"

move() { # node, new last byte
	crash_nodes "$1"
	sed -i "0,/^listen = .*/s//listen = $(address "$2")/" "$d/$1/conf"
	start "$1"
}
replaced() { ctl 1 -w 60000 vnode replica replace "$1" "$(address "$2")" "$(address "$3")"; }
caught_up() { once 1 "$1" args x && sleep 0.5 && [ "$(field 3 "$1" voters) $(field 3 "$1" applied)" = "3 $(field 1 "$1" applied)" ]; }
run_ok "a replica is deleted" ctl 3 vnode delete old here
move 3 13
for name in plain old; do
	run_ok "$name: the machine's new address replaces its old one" wait_until 120 replaced $name 3 13
	run_ok "and it follows the log" wait_until 120 caught_up $name
done

# Node 2 is down and node 1 asks the old address for a vote, so only the moved replica can win.
crash_nodes 1 2
move 3 23
start 1
run_ok "a replica is elected at an address that the members do not list" wait_until 120 ready_at 3 plain
is "$(once 1 plain args moved)" moved "calls reach it there"
run_ok "and so does the change of its address" wait_until 120 replaced plain 13 23
start 2
is "$(sum_of web diverged)" 0 "no replica diverged"
done_testing
