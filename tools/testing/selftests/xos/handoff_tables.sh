#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# families: 66 44
#
# xos_handoff: who may write, what is refused and why, steering by weights, drain,
# gates, tunnels from strangers, isolation, and removal under traffic.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"
plan 56

tool=$XOS_HELPERS/handoff_tool

# A writer in a namespace; its words and answers go through two pipes.
writer_start() { # namespace
	rm -f "$XOS_TMP/in" "$XOS_TMP/out"
	mkfifo "$XOS_TMP/in" "$XOS_TMP/out"
	exec 7<>"$XOS_TMP/in" 8<>"$XOS_TMP/out"
	# shellcheck disable=SC2016
	spawn ip netns exec "$(ns_name "$1")" bash -c 'exec "$0" <"$1/in" >"$1/out"' "$tool" "$XOS_TMP"
	writer=$!
}

writer_stop() {
	exec 7>&- 8>&-
	stop "$writer" KILL
}

tell() { # words
	local answer
	echo "$*" >&7
	read -r -t 60 answer <&8
	echo "$answer"
}

# One line from a client address to the vip and the name of the server that answers.
ask() { # client address...
	ns cl python3 -c '
import socket, sys
for source in sys.argv[3:]:
    try:
        with socket.create_connection((sys.argv[1], int(sys.argv[2])), 5, (source, 0)) as s:
            print(s.recv(16).decode().strip())
    except OSError as e:
        print("failed", e)' "$vip" $port "$@"
}

serve() { # namespace: a server that says its name to whoever connects, and echoes
	spawn ip netns exec "$(ns_name "$1")" python3 -c '
import socket, sys, threading
l = socket.create_server((sys.argv[1], int(sys.argv[2])), family=socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET, backlog=256)
def one(c):
    c.sendall(sys.argv[3].encode() + b"\n")
    while True:
        d = c.recv(65536)
        if not d:
            return
        c.sendall(d)
while True:
    threading.Thread(target=one, args=(l.accept()[0],), daemon=True).start()' "$vip" $port "$1"
}

grid_make s1 s2
grid_client_addresses 24
at_n=$(grid_addr n) at_s1=$(grid_addr s1) at_s2=$(grid_addr s2)
multicast=ff02::1
[ "$vip_family" = 6 ] || multicast=224.0.0.1

run_ok "xos_handoff loads" mod_load xos_handoff

# Who may write.
writer_start n
matches "$(tell vip $vip 0 contact)" 'generation' "a change needs a claim"
is "$(tell claim)" ok "a writer claims the namespace"
matches "$(ns n "$tool" <<<'claim')" 'writer' "a second one is refused while the first lives"
matches "$(ns n "$tool" <<<'vip 2001:db8::9 0 contact')" 'generation' "and cannot change anything"
is "$(ns s1 "$tool" <<<'claim')" ok "another namespace has a writer of its own"

# What is refused.
is "$(tell vip $vip 0 contact)" ok "a vip is made"
matches "$(tell vip $vip 0 contact)" 'exist' "not twice"
matches "$(tell vip $multicast 0 contact)" 'attribute addr' "a multicast address is no vip"
in_vrf() {
	modprobe -q vrf
	ns n ip link add vrf0 type vrf table 100 2>/dev/null && ns n ip link set vrf0 up &&
		ns n ip -batch - <<<"$(addr_add ${client_net}3 vrf0)"
}
if in_vrf; then
	ok "an address in a VRF"
	matches "$(tell vip ${client_net}3 0 member)" 'VRF' "is no vip"
else
	skip "an address in a VRF" "this kernel has none"
	skip "is no vip" "this kernel has no VRF"
fi
matches "$(tell member $vip 1 "$at_s1" 2000 active)" 'attribute weight' "a weight has a limit"
matches "$(tell member 2001:db8::77 1 "$at_s1" 1 active)" 'vip' "a member needs its vip"
matches "$(tell gate $vip $port $client 5 divert drop 9)" 'member' "a gate leads to a member that there is"

# Bindings.
home=2001:db8::99
tell vip $home 0 contact >/dev/null
tell vip 203.0.113.99 0 contact >/dev/null
matches "$(tell binding 203.0.113.99 2001:db8:c::9 60000)" 'IPv6' "an IPv4 vip has no bindings"
is "$(tell binding $home 2001:db8:c::9 60000)" ok "a binding is made"
is "$(tell binding $home 2001:db8:c::9 60000)" ok "and may live longer"
matches "$(tell binding $home 2001:db8:c::9 262140001)" 'attribute lifetime-ms' "but not for ever"
matches "$(tell binding $home ff02::1 60000)" 'attribute addr' "a multicast address is no client"
matches "$(tell vip-del $home 0)" 'bindings' "a vip with bindings stays"
is "$(tell binding-del $home 2001:db8:c::9)" ok "a binding is removed"
tell vip 2001:db8::88 0 contact >/dev/null
is "$(tell binding 2001:db8::88 2001:db8:c::9 1)" ok "one may live for a millisecond"
sleep 0.1
is "$(tell vip-del 2001:db8::88 0)" ok "and is in nobody's way after that"
matches "$(tell binding-del $home 2001:db8:c::9)" 'no binding' "not twice"

# Steering.
is "$(tell member $vip 1 "$at_s1" 1 active)" ok "member s1"
is "$(tell member $vip 2 "$at_s2" 1 active)" ok "member s2"
is "$(tell member $vip 3 "$at_n" 0 active local)" ok "the contact node itself, for tunnels"
matches "$(tell member $vip 4 "$(lan_addr $((10 - grid_family)) 13)" 1 active)" 'family' "members share one address family"
for s in s1 s2; do
	printf '%s\n' claim "vip $vip 0 member" "member $vip 3 $at_n 0 active" \
		"member $vip ${s#s} $(grid_addr $s) 1 active local" \
		"member $vip $((3 - ${s#s})) $(grid_addr s$((3 - ${s#s}))) 1 active" >"$XOS_TMP/$s.words"
	is "$(ns $s "$tool" <"$XOS_TMP/$s.words" | sort | uniq -c | tr -s ' ')" " 5 ok" "$s knows its group"
	serve $s
	wait_until 30 ns $s bash -c "ss -Hltn | grep -q :$port"
done
wait_until 20 ask $client >/dev/null
# shellcheck disable=SC2046
got=$(ask $(grid_clients 24) | sort | uniq -c | tr -s ' \n' ' ')
matches "$got" '^ [0-9]+ s1 [0-9]+ s2 $' "24 clients are spread over both members ($got)"
# shellcheck disable=SC2046
before=$(ask $(grid_clients 24) | tr '\n' ' ')
is "$(tell member-set $vip 1 100 active)" ok "the weights change"
# shellcheck disable=SC2046
is "$(ask $(grid_clients 24) | tr '\n' ' ')" "$before" "and no living client is given to another member"

# Drain.
is "$(tell member-set $vip 1 100 draining)" ok "s1 drains"
# shellcheck disable=SC2046
is "$(ask $(grid_clients 24) | sort -u | tr '\n' ' ')" "s2 " "new connections go to s2, also of clients of s1"
is "$(tell member-set $vip 1 100 active)" ok "s1 takes new connections again"

# Gates: a connection is held for a while, and nothing of it is lost.
writer_stop
matches "$(ns n "$XOS_BIN/xosctl" -j conn show | jq '.clients | length > 0')" true "the tables survive their writer"
writer_start n
is "$(tell claim)" ok "the next writer takes over"
bulk=$(scaled 400000)
cat >"$XOS_TMP/bulk.py" <<'PY'
import hashlib, socket, sys, threading
total = int(sys.argv[3])
s = socket.create_connection((sys.argv[1], int(sys.argv[2])), 100)
print(s.getsockname()[1], s.recv(3).decode().strip(), flush=True)
data = bytes((i * 7 + i // 251) & 255 for i in range(total))
threading.Thread(target=s.sendall, args=(data,), daemon=True).start()
got = b""
while len(got) < total:
    d = s.recv(65536)
    if not d:
        break
    got += d
print("equal" if hashlib.sha256(got).digest() == hashlib.sha256(data).digest() else "differs", flush=True)
PY
mkfifo "$XOS_TMP/bulk"
exec 9<>"$XOS_TMP/bulk"
# shellcheck disable=SC2016
spawn ip netns exec "$(ns_name cl)" bash -c 'exec python3 "$0/bulk.py" "$1" "$2" "$3" >"$0/bulk"' \
	"$XOS_TMP" $vip $port "$bulk"
read -r -t 60 cport at <&9
ns "$at" "$tool" >"$XOS_TMP/gates" <<-WORDS
	claim
	gate $vip $port $client $cport hold drop
	gates
	gate $vip $port $client $cport local pass
	gate-del $vip $port $client $cport
	gates
WORDS
is "$(tr '\n' ' ' <"$XOS_TMP/gates")" "ok ok 1 ok ok 0 " "a gate holds a connection under load and lets it go on"
read -r -t 100 verdict <&9
is "$verdict" equal "and of $bulk bytes in both directions none was lost, doubled or changed"

# A tunnel from somebody who is no member.
drops() { ns s1 "$tool" <<<drops | cut -d' ' -f1; }
first=$(drops)
printf '%s\n' claim "vip $vip 0 contact" "member $vip 1 $at_s1 1 active" \
	"member $vip 9 $(care_of_addr 1) 0 active local" | ns rt "$tool" >/dev/null
ns cl python3 "$(dirname "$0")/segment.py" $client $vip $port stray
printf '%s\n' claim "vip-del $vip 0" | ns rt "$tool" >/dev/null
run_ok "a tunnel from a stranger is dropped and counted" test "$(drops)" -gt "$first"

# Limits.
gates_max() { ns "$1" "$XOS_BIN/xosctl" -j vip kernel | jq '.settings["gates-max"]'; }
printf '%s\n' claim "gates-max 4" | ns s2 "$tool" >/dev/null
is "$(gates_max s2) $(gates_max s1)" "4 65536" "a setting belongs to its namespace"
matches "$(printf '%s\n' claim "gates-max 2000000000" | ns s2 "$tool" | tail -n 1)" 'attribute gates-max' "and has a range"
for i in 1 2 3 4 5; do
	echo "gate $vip $port $client $i drop drop"
done >"$XOS_TMP/words"
is "$(sed '1i claim' "$XOS_TMP/words" | ns s2 "$tool" | sort | uniq -c | tr -s ' ' | tr '\n' ';')" \
	" 5 ok; 1 xos_handoff: too many gates (attribute addr);" "a fifth gate is too many"
is "$(ns s2 "$tool" <<<drops | cut -d' ' -f4)" 1 "and that is counted"
for i in 1 2 3 4; do
	echo "gate-del $vip $port $client $i"
done | sed '1i claim' | ns s2 "$tool" >/dev/null
is "$(ns s2 "$tool" <<<gates)" 0 "gates are gone when they are removed"

# A bond has LRO, unless its namespace forwards. The client's namespace has had no vip so far.
lro() { ns cl ethtool -k "$1" | sed -n 's/^large-receive-offload: //p'; }
lro_is_off() { [ "$(lro "$1")" = off ]; }
if ns cl ip link add bond1 type bond 2>/dev/null && [ "$(lro bond1)" = on ]; then
	printf '%s\n' claim "vip $home 0 member" | ns cl "$tool" >/dev/null
	is "$(lro bond1)" off "a vip turns LRO off"
	ns cl ip link add bond2 type bond
	run_ok "also on a device that comes later" wait_until 10 lro_is_off bond2
	printf '%s\n' claim "vip-del $home 0" | ns cl "$tool" >/dev/null
else
	for _ in 1 2; do skip "a vip turns LRO off" "this kernel has no device with LRO"; done
fi
is "$(ns cl "$XOS_BIN/xosctl" -j conn show | jq -c .)" '{"clients":[],"gates":[],"bindings":[]}' "another namespace sees nothing of it"

# The end.
run_fail_with "stop it first" "a writer's vips cannot be flushed" ns n "$XOS_BIN/xosctl" vip kernel flush force
writer_stop
run_fail_with "contact node" "nor by mistake those of a contact node" ns n "$XOS_BIN/xosctl" vip kernel flush
printf 'claim\ngate %s %s %s 1 hold drop\n' $vip $port $client | ns s2 "$tool" >/dev/null
run_ok "a member's can, with their gates" ns s2 "$XOS_BIN/xosctl" vip kernel flush
ns s1 "$XOS_BIN/xosctl" vip kernel flush
# shellcheck disable=SC2046,SC2016
spawn ip netns exec "$(ns_name cl)" bash -c 'while :; do (exec 3<>"/dev/tcp/$0/$1") 2>/dev/null; done' $vip $port
if mod_builtin xos_handoff; then
	skip "a vip keeps the module loaded" "xos_handoff is built in"
else
	run_fail_with "in use" "a vip keeps the module loaded" rmmod xos_handoff
fi
run_unload "the module can be removed under traffic" xos_handoff
run_ok "and loaded again" mod_load xos_handoff
run_unload "and removed" xos_handoff
true
