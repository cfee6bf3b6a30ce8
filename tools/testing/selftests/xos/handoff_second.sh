#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 240
# families: 44 66
#
# xos_handoff: a contact node that has forgotten its clients steers some of them to a
# member that does not have their connections. That member gives each segment to
# the one that had the client before; what nobody has is reset after one such step. A
# handshake by SYN cookies, which has no socket before its last segment, is not given away.

. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/handoff_lib.sh"

[ -n "${XOS_VM:-}" ] || skip_all "not in the VM"

tool=$XOS_HELPERS/handoff_tool
count=8

cat >"$XOS_TMP/server.py" <<'PY'
import socket, sys, threading
l = socket.create_server((sys.argv[1], int(sys.argv[2])), family=socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET, backlog=256)
def one(c):
    c.sendall(sys.argv[3].encode())
    while d := c.recv(4096):
        c.sendall(d)
while True:
    threading.Thread(target=one, args=(l.accept()[0],), daemon=True).start()
PY

# For each line that comes, how many connections answer to a word, by server.
cat >"$XOS_TMP/client.py" <<'PY'
import socket, sys
conns = []
for source in sys.argv[3:]:
    s = socket.create_connection((sys.argv[1], int(sys.argv[2])), 30, (source, 0))
    conns.append((s, s.recv(2).decode()))
def alive(s):
    try:
        s.sendall(b"word")
        return s.recv(4) == b"word"
    except OSError:
        return False
for line in sys.stdin:
    good = [name for s, name in conns if alive(s)]
    print(good.count("s1"), good.count("s2"), flush=True)
PY

knows() { # namespace, role, weights of s1 and s2
	local s
	{
		printf 'claim\nvip %s 0 %s\n' $vip "$2"
		printf 'member %s 9 %s 0 active%s\n' $vip "$(grid_addr n)" "$([ "$1" = n ] && echo " local")"
		for s in s1 s2; do
			echo "member $vip ${s#s} $(grid_addr $s) $([ $s = s1 ] && echo "$3" || echo "$4") active$([ "$1" = $s ] && echo " local")"
		done
	} | ns "$1" "$tool" | sort | uniq -c | tr -s ' '
}

weights() { # namespace, of s1 and s2
	printf 'claim\nmember-set %s 1 %s active\nmember-set %s 2 %s active\n' $vip "$2" $vip "$3" |
		ns "$1" "$tool" | sort | uniq -c | tr -s ' '
}

# The contact node begins anew, and steers everybody to s2.
forget() {
	printf 'claim\nvip-del %s 0\n' $vip | ns n "$tool" >/dev/null
	is "$(knows n contact 0 1)" " 5 ok" "the contact node knows nothing of its clients"
}

passed() { # namespace
	ns "$1" "$tool" <<<paths | cut -d' ' -f5
}

grid_make s1 s2
grid_client_addresses $count
run_ok "xos_handoff loads" mod_load xos_handoff
is "$(knows n contact 1 0)" " 5 ok" "the contact node gives new clients to s1"
for s in s1 s2; do
	is "$(knows $s member 1 0)" " 5 ok" "$s knows that"
	spawn ip netns exec "$(ns_name $s)" python3 "$XOS_TMP/server.py" $vip $port $s
	wait_until 30 ns $s bash -c "ss -Hltn | grep -q :$port"
done
mkfifo "$XOS_TMP/in" "$XOS_TMP/out"
exec 7<>"$XOS_TMP/in" 8<>"$XOS_TMP/out"
# shellcheck disable=SC2046,SC2016
spawn ip netns exec "$(ns_name cl)" bash -c 'exec python3 "$0/client.py" "$@" <"$0/in" >"$0/out"' \
	"$XOS_TMP" $vip $port $(grid_clients $count)
alive() { # how many connections are, by server
	local answer
	echo >&7
	read -r -t 60 answer <&8
	echo "$answer"
}
is "$(alive)" "$count 0" "$count clients have connections to s1"

# Without memory at the contact node.
is "$(weights s2 0 1)" " 3 ok" "s2 learns that new clients are its own now"
forget
is "$(alive)" "$count 0" "all connections live"
run_ok "as s2 passed their segments on" test "$(passed s2)" -ge $count
is "$(passed s1)" 0 "and s1 had no need to"
is "$(resets)" 0 "no member sent a reset"

# What nobody has.
before=$(passed s2)
ns cl python3 "$(dirname "$0")/segment.py" "$(client_addr 1)" $vip $port stray
passed_more() { test "$(passed s2)" -gt "$before"; }
wait_until 30 passed_more
is "$(passed s2) $(passed s1)" "$((before + 1)) 0" "a segment for no connection is passed on once"
was_reset() {
	test "$(resets)" -eq 1
}
run_ok "and reset" wait_until 30 was_reset

# A client repeats its SYN when the answer is slow, after 1, 3, 7 seconds, and its member begins to
# drain meanwhile. That one knows the next repetition; the one behind it goes to another member, which answers
# too. The client takes the first answer.
half_open() { # namespace
	test "$(ns "$1" ss -Htn state syn-recv "( sport = :$port )" | wc -l)" -eq 1
}
# It does not last, and to enter a namespace takes its time.
half_opens() { # namespace
	# shellcheck disable=SC2016
	ns "$1" timeout 30 bash -c 'until [ "$(ss -Htn state syn-recv "( sport = :$0 )" | wc -l)" -eq 1 ]; do :; done' $port
}
# An answer that is so late neighbours take for none: they have to know each other for good.
neighbours_stay() { # namespace, device
	local addr mac
	ns "$1" ip neigh show dev "$2" | awk '$2 == "lladdr" { print $1, $3 }' | while read -r addr mac; do
		ns "$1" ip neigh replace "$addr" lladdr "$mac" dev "$2" nud permanent </dev/null
	done
}
slow_begins() { # delay of the answer
	neighbours_stay rt vcl
	neighbours_stay cl eth0
	ns rt tc qdisc add dev vcl root netem delay "$1"
	# shellcheck disable=SC2016
	spawn ip netns exec "$(ns_name cl)" bash -c 'exec python3 "$0/client.py" "$@" <<<"" >"$0/slow"' \
		"$XOS_TMP" $vip $port "$(client_addr 1)"
	slow=$!
	run_ok "s2 has half a connection" half_opens s2
	is "$(printf 'claim\nmember-set %s 1 1 active\nmember-set %s 2 1 draining\n' $vip $vip |
		ns n "$tool" | sort | uniq -c | tr -s ' ')" " 3 ok" "s2 begins to drain"
}
slow_ends() {
	wait "$slow"
	ns rt tc qdisc del dev vcl root
	is "$(cat "$XOS_TMP/slow")" "0 1" "the connection is with s2, which answered first"
	is "$(weights n 0 1)" " 3 ok" "s2 has new clients again"
}
# The delays below assume exponential backoff; from Linux 6.5 on the first SYNs repeat each second.
ns cl sysctl -qwe net.ipv4.tcp_syn_linear_timeouts=0
slow_begins 2500ms
slow_ends
run_fail "and s1 was not asked" half_open s1
# Two more repetitions (after 7 and 15 seconds) come between the drain and the answer, however slow this machine is.
if ! quick; then
	slow_begins 15500ms
	run_ok "s1 has half of the same" wait_until 30 half_open s1
	slow_ends
fi

# The last segment of a handshake by cookies.
ns s2 sysctl -qw net.ipv4.tcp_syncookies=2
# shellcheck disable=SC2046
is "$(ns cl python3 "$XOS_TMP/client.py" $vip $port $(grid_clients $count) <<<"")" "0 $count" "new connections by SYN cookies stay at s2"
is "$(ns s2 nstat -asz TcpExtSyncookiesRecv | awk '/Syncookies/ { print $2 }')" $count "which needed them"
is "$(alive)" "$count 0" "and those at s1 still live"

# The end.
run_unload "the module can be removed" xos_handoff
done_testing
