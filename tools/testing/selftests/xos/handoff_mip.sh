#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 600
#
# Route optimisation with clients that are correspondent nodes of Mobile IPv6: a small
# peer (mip_peer.c) answers the tests and binding updates, the kernel's own code handles
# their data. Connections take the direct path in both directions, go on when they are
# handed to another member, when the client forgets everything and when the path
# gets narrow; a client that knows nothing of all this is served as before.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"
path_ms=0
. "$(dirname "$0")/handoff_mip_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
modprobe xfrm_user 2>/dev/null || skip_all "this kernel has no xfrm_user"

plain=2001:db8:d::2

grid_dev=eth0
grid_make s1 s2
# A client of another kind, on a link of its own.
ns_add old
veth old eth0 rt vold
ns old ip -6 addr add $plain/64 dev eth0 nodad
ns rt ip -6 addr add 2001:db8:d::1/64 dev vold nodad
ns old ip -6 route add default via 2001:db8:d::1

mip_grid

# Mobility headers that pass the router go into a file, for tshark.
spawn ip netns exec "$(ns_name rt)" dumpcap -q -i vcl -w "$XOS_TMP/packets" \
	-f 'ip6[6] = 135 or ((ip6[6] = 60 or ip6[6] = 43) and ip6[40] = 135)' 2>/dev/null
capture=$!
# The head of the file is there when packets are looked at.
wait_until 30 test -s "$XOS_TMP/packets"
# shellcheck disable=SC2016
spawn ip netns exec "$(ns_name cl)" bash -c 'exec "$0" "$1" >"$XOS_TMP/peer"' "$XOS_HELPERS/mip_peer" $client
peer=$!
holds "the client answers mobility headers" wait_until 60 grep -q ready "$XOS_TMP/peer"

bound_to() { # member: the last thing that the client accepted leads there
	grep -E '^(un)?bind' "$XOS_TMP/peer" | tail -n 1 | grep -q "^bind $vip $(grid_addr "$1") "
}

unbound() { # or was its removal
	grep -E '^(un)?bind' "$XOS_TMP/peer" | tail -n 1 | grep -q "^unbind $vip"
}

finish() {
	[ "$_failed" -eq 0 ] || cat "$XOS_TMP"/*.log "$XOS_TMP/peer" | tail -n 60 | diag
	grid_stop
	run_unload "the module can be removed" xos_handoff
	done_testing
}

# The direct path.
holds "$conns connections of the client" load cl $client
at=$(where)
to=$([ "$at" = s1 ] && echo s2 || echo s1)
holds "the client accepts a binding to $at" wait_until 30 bound_to "$at"
holds "segments leave with a home address option" grows "$at" sent
holds "and come with a type 2 routing header" grows "$at" received
ns rt timeout "$(slowed 120)" dumpcap -q -i vcl -c 200 -w "$XOS_TMP/data" -f 'ip6[6] = 60' 2>/dev/null
ns rt timeout "$(slowed 120)" dumpcap -q -i vcl -c 200 -w "$XOS_TMP/data2" -f 'ip6[6] = 43' 2>/dev/null

# Without being asked it would be refreshed after 315 s.
bound_more() { # than
	test "$(grep -c "^bind $vip $(grid_addr "$at") " "$XOS_TMP/peer")" -gt "$1"
}
binds=$(grep -c '^bind' "$XOS_TMP/peer")
# It asks only while it has a binding, which a stall removes for some seconds.
asked() { grep -q "^refresh $vip" "$XOS_TMP/peer" || { kill -USR2 $peer && false; }; }
holds "the client asks for a refresh" wait_until 60 asked
holds "and gets it" wait_until 60 bound_more "$binds"

# Another member.
holds "$at drains" drain "$at"
holds "the connections are at $to" test "$(where)" = "$to"
holds "the client accepts a binding to $to" wait_until 60 bound_to "$to"
holds "segments leave from there" grows "$to" sent
holds "and come there" grows "$to" received
is "$(binding "$at" sent)" 0 "$at has no binding any more"
is "$(resets)" 0 "no member sent a reset"

# The hash would choose the other member for these, so they depend on the contact node's entries.
undrain "$at"
member_set "$at" weight 1000
spawn ip netns exec "$(ns_name cl)" "$XOS_HELPERS/handoff_load" client $vip $port 2 5000 1000 $client >"$XOS_TMP/bound" 2>&1
bound=$!
wait_until 60 grep -q connected "$XOS_TMP/bound"
is "$(where)" "$to" "new connections stay with the member that has the binding"
member_set "$at" weight 1

# The client loses its memory: it sends to the vip, and so is it answered until it has a binding again.
before=$(binding "$to" plain)
sent=$(binding "$to" sent)
kill -USR1 $peer
holds "a client forgets everything" wait_until 60 grep -q "^forgot" "$XOS_TMP/peer"
# Its segments tell the kernel, or its errors the agent, which removes the binding.
# A slow guest may see only the next binding, which counts from 0.
lost() { more "$to" plain "$before" || test "$(binding "$to" sent)" -lt $((sent > 0 ? sent : 1)); }
holds "and is sent to from the vip" wait_until 30 lost
kill -USR1 $bound
wait $bound
is $? 0 "connections that began on the direct path continue"
holds "$to drains" drain "$to"
holds "the client accepts a binding to $at" wait_until 60 bound_to "$at"
holds "segments leave from there" grows "$at" sent

holds "all are whole" load_end cl $client
is "$(resets)" 0 "no member sent a reset"
if quick; then
	finish
	exit
fi
holds "the client is told when nobody needs the binding" wait_until 60 unbound

# A member that dies takes no client along that still sends to it.
undrain s1
undrain s2
holds "$conns connections again" load cl $client
at=$(where)
holds "the client accepts a binding to $at" wait_until 60 bound_to "$at"
told() { test "$(grep -c 'Connection reset by peer' "$XOS_TMP/lost.$client")" -eq $conns; }
ns rt ip link set "v$at" down
holds "$at dies: the client is told to send to the vip" wait_until 60 unbound
holds "where each connection gets its reset" wait_until 60 told
# A host that died comes back without its sockets.
killed() { test -z "$(ns "$at" ss -HKtn6 dst "[$client]")"; }
wait_until 10 killed || diag "$at still has sockets"
ns rt ip link set "v$at" up
holds "$at is back" wait_until 60 all_alive
rsts=$(resets)

# Errors about optioned segments reach the vip's TCP. Where that takes long the direct path may be given up for
# a while, so nothing below needs it.
holds "$conns connections again" load cl $client
at=$(where)
holds "the client accepts a binding to $at" wait_until 60 bound_to "$at"
acked() { ns "$at" ss -Htin6 state established "( sport = :$port )" | grep -o 'bytes_acked:[0-9]*' | awk -F: '{ n += $2 } END { print n + 0 }'; }
goes_on() {
	test "$(acked)" -gt $((before + 100000)) && { [ "$XOS_KERNEL" = debug ] || more "$at" sent $((direct + 20)); }
}
ns rt ip link set vcl mtu 1300
ns cl ip link set eth0 mtu 1300
before=$(acked)
direct=$(binding "$at" sent)
holds "the path gets narrow, and the load goes on" wait_until 60 goes_on
run_ok "errors about it reached the vip" test "$(paths "$at" 4)" -gt 0
ns rt ip link set vcl mtu 1500
ns cl ip link set eth0 mtu 1500
holds "all are whole" load_end cl $client
holds "and the client has no binding any more" wait_until 60 unbound

# A client whose packets come to a member that does not have its connection.
stop $peer
holds "$conns connections again" load cl $client
at=$(where)
to=$([ "$at" = s1 ] && echo s2 || echo s1)
ns cl ip xfrm state add src $client dst $vip proto route2 mode ro coa "$(grid_addr "$to")"
ns cl ip xfrm policy add dir out src $client/128 dst $vip/128 proto tcp \
	tmpl src $client dst $vip proto route2 mode ro level use
before=$(paths "$to" 3)
relays() {
	test "$(paths "$to" 3)" -ge $((before + 20))
}
holds "$to sends what is for $at to the contact node" wait_until 60 relays
holds "all are whole" load_end cl $client
is "$(resets)" "$rsts" "no member sent a reset"

# A client that has never heard of it.
undrain "$to"
holds "$conns connections of another client" load old $plain
unable() {
	test "$(ctl "$(where)" -j vip agent | jq .unable)" -ge 1
}
holds "says that it knows no mobility headers" wait_until 30 unable
is "$(ns "$(where)" "$XOS_BIN/xosctl" -j conn show | jq '.bindings | length')" 0 "and is not sent to directly"
holds "all are whole" load_end old $plain

# What was on the wire, judged by tshark.
stop $capture INT
# One run for all files, because tshark starts slowly. A line for each packet, with these columns:
# mobility header type, home address option, type 2 routing header, malformed.
dissect() {
	cat "$XOS_TMP"/{packets,data,data2} >"$XOS_TMP/all.pcapng"
	tshark -r "$XOS_TMP/all.pcapng" -T fields -E occurrence=f -e mip6.mhtype -e ipv6.opt.mipv6.home_address \
		-e ipv6.routing.mipv6.home_address -e _ws.malformed >"$XOS_TMP/fields" 2>/dev/null
}
packets() { awk -F '\t' "$1 { n++ } END { print n + 0 }" "$XOS_TMP/fields"; } # condition
types() { cut -f 1 "$XOS_TMP/fields" | grep . | sort -nu | tr '\n' ' '; }
# shellcheck disable=SC2016 # fields of awk
if command -v tshark >/dev/null && [ -s "$XOS_TMP/packets" ]; then
	dissect
	matches "$(types)" '^0 1 2 3 4 5 6 (7 )?$' "tests, updates, acknowledgements and a refresh request were seen"
	run_ok "home address options" test "$(packets '$1 == "" && $2 != ""')" -gt 100
	run_ok "and type 2 routing headers" test "$(packets '$1 == "" && $3 != ""')" -gt 100
	is "$(packets '$4 != ""')" 0 "none is malformed"
else
	skip "tests, updates, acknowledgements and a refresh request were seen" "no tshark"
	skip "home address options" "no tshark"
	skip "and type 2 routing headers" "no tshark"
	skip "none is malformed" "no tshark"
fi

finish
