#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
#
# shellcheck disable=SC2016 # expanded by the program
# The network of programs: the addresses of clients, ports, names, DNS and outgoing calls.
# "db" runs on nodes 0 to 2, and "app", which executes shell commands, on node 3.

if [ "${1:-}" != private ] && unshare --mount --net true 2>/dev/null; then
	exec unshare --mount --net "$0" private
fi
. "$(dirname "$0")/lib/grid.sh"
install -m 644 "$top"/tools/testing/host/lib/program_{shell,network}.py "$XOS_TMP"
. "$(dirname "$0")/lib/program.sh"

[ "${1:-}" = private ] || skip_all "needs network namespaces"
v4=203.0.113.9 v6=fd00::9
ip link set lo up
ip address add $v4 dev lo
ip address add $v6 dev lo || skip_all "needs IPv6"
printf 'nameserver %s\n' 127.0.0.51 127.0.0.52 127.0.0.53 >resolv.conf
mount --bind resolv.conf /etc/resolv.conf || skip_all "needs /etc/resolv.conf"
printf '%s\n' '127.0.0.1 localhost' '127.0.1.1 db # the machine' $'192.0.2.9\tnas.site.test NAS\r' >hosts
mount --bind hosts /etc/hosts
nft "table inet t { chain f { type filter hook forward priority 0; policy drop; }
	chain o { type filter hook output priority 0; tcp dport 7002 meta skuid nobody reject with tcp reset; }
	chain i { type filter hook input priority 0; ip daddr 127.0.0.52 drop; }; }" || skip_all "needs nf_tables"

net=(/usr/bin/python3 -IS "$XOS_TMP/program_network.py")
shell=(/usr/bin/python3 -IS "$XOS_TMP/program_shell.py")
spawn "${net[@]}" outside
spawn "${net[@]}" name_server 127.0.0.53 192.0.2.7
spawn "${net[@]}" name_server ::1 192.0.2.8
addr=$(grid up 4 --vnodes | jq -r '.nodes[0].vnode | split(":")[0]')
for i in 0 1; do
	grid kill $i
	sed -i '/^\[programs\]/,/^listen/s/^listen = .*/listen = ::/' "$g/$i/vnoded.conf"
	[ $i != 0 ] || printf '%s\n' '[dns]' "listen = $addr" 'port = 5300' >>"$g/0/xosd.conf"
	grid start $i || bail "node $i does not start"
done
for i in 0 1 2 3; do wait_until 60 ctl $i attr set side $((i / 3)); done
wait_until 120 ctl 3 key put probe 1
wait_until 60 vnodeds_found 3 4

inside() { "${shell[@]}" "$addr" 903 "$*" </dev/null; }
calls() { inside "${net[@]}" call "$@"; }
seen() { "${net[@]}" call "$@"; }
get() { curl -s --noproxy '*' -m 90 "http://$1/"; }
prints() { [[ $("${@:2}") =~ $1 ]]; } # pattern, command
hold() { calls "$2" "$3" "${4:-wait} >$1 2>&1 &" && wait_until 60 prints "^[0-9]" inside cat "$1"; } # file, host, port, [send]
run() { ctl 3 vnode run "$1" data "$XOS_TMP/$1" size 32M "${@:2}"; }

holds "the caller starts" run app port 80 listen 900 replicas 1 where 'side == 1' -- "${shell[@]}" serve 80
is "$(calls $v4 7001) $(calls $v6 7001)" "$v4 $v6" "it connects out in both families, without forwarding"
is "$(seen $v4 7002) $(calls $v4 7002)" "$v4 ConnectionRefusedError" "the firewall sees its user"
is "$(inside "head -c 4M /dev/zero | ${shell[*]} $v4 7003 '' | { sleep 1; wc -c; }")" 4194305 \
	"a half-closed connection gets its whole response"
hold dead $v4 7001
hold sending $v4 7001 send
nft add rule inet t i ip daddr $v4 tcp dport 7001 drop

is "$(inside 'dig +short a.test; dig +short +tcp a.test' | xargs)" "192.0.2.7 192.0.2.7" \
	"DNS passes a name server that refuses and one that is silent"
printf 'nameserver ::1\nsearch site.test\n' >resolv.conf
holds "and follows resolv.conf" wait_until 60 prints '192.0.2.8 +b.site.test' inside getent hosts b
matches "$(inside dig db.program.xos.internal)" NXDOMAIN "an absent program has no name"

holds "a program with four ports starts" run db port 80,4000,6000,4600 listen 800,400,6000,off http source client \
	replicas 3 where 'side == 0' -- "${net[@]}" program
wait_until 60 program_whole 0 db
ctl 0 vnode move db to "$addr:10400" >/dev/null
for i in 0 1; do
	is "$(seen $v4 40$i) $(seen $v6 600$i) $(get $v4:80$i)" "$v4 $v6 $v4 $v4" "gateway $i: it sees its clients"
	matches "$(seen $v6 40$i) $(seen $v4 600$i)" '^24[0-7][0-9.]+ 64:ff9b::cb00:7109$' "a stand-in for the other family"
	is "$(seen 127.0.0.1 40$i) $(seen ::1 600$i) $(get 127.0.0.1:80$i)" \
		"198.19.255.2 fd9c:41e7:b25a::2 198.19.255.2 198.19.255.2" "and the machine for its loopback"
done
prints_nothing "a port stays unpublished" ss -Hltn sport 4600
srv() { dig -r +short -p 5300 "@$addr" SRV "$1.vnode.xos.internal" | cut -d' ' -f3 | sort -nu | xargs; }
holds "the grid's DNS has the published ports" wait_until 60 prints '^400 401 402 800 801 802 6000 6001 6002$' srv db
is "$(srv _80._tcp.db)/$(srv _4600._tcp.db)" "800 801 802/" "also one by one"

app=$(inside dig +short app)
is "$(calls db 4600) $(inside curl -s http://DB.program.xos.internal)" "$app $app $app" \
	"a machine without a replica reaches it by name, also on a port that the caller has itself"
is "$(inside 'for n in db nas nas.site.test; do getent ahostsv4 $n | head -1 | cut -d\  -f1; done' | xargs)" \
	"$(inside dig +short db) 192.0.2.9 192.0.2.9" "a program's name goes before those in the machine's /etc/hosts"
is "$(calls db 7000)" ConnectionResetError "but not on an undeclared port"
is "$(inside dig +short SRV _4600._tcp.db.program.xos.internal)" "0 1 4600 db.program.xos.internal." "programs get SRV records"
is "$(inside "${shell[*]} app.program.xos.internal 80 'echo local'")" local "a target on the same machine is reached"
db=$(inside dig +short db)
musl-gcc -static -o musl -include netdb.h -include stdio.h -include arpa/inet.h -xc - <<<'int main(int n, char **v) { struct addrinfo *a;
	return getaddrinfo(v[1], 0, 0, &a) || puts(inet_ntoa(((struct sockaddr_in *)a->ai_addr)->sin_addr)) < 0; }'
is "$(inside "for n in db db.program.xos.internal b; do $XOS_TMP/musl \$n; done" | xargs)" "$db $db 192.0.2.8" "musl resolves names"
matches "$(inside GODEBUG=netdns=go promtool query instant http://db up)" bad_response "so does Go"
matches "$(inside "erl -noshell -eval 'io:write(inet_res:getbyname(\"db\", a)), halt().'")" "${db//./,}" "and Erlang"
hold failover db 4600
spawn ctl 0 vnode exec db -- sh -c "echo kept >unsynced; ${shell[*]} app 80 'touch called'; sleep 600" 2>/dev/null
wait_until 60 prints '^called' inside ls called
grid kill 0
is "$(inside curl -s "http://$db")" "$app $app" "the address outlasts a failover"
holds "which resets open connections" wait_until 60 prints Reset inside cat failover
is "$(ctl 3 vnode exec db -- cat unsynced </dev/null)" kept "what a program wrote before a call is durable"
grid start 0
holds "so does a dead peer outside" wait_until 90 prints Reset inside cat dead
holds "also with data in flight" wait_until 90 prints Reset inside cat sending

namespace=$(inside readlink /proc/self/ns/pid)
for p in $(pgrep -x xos-uplink); do
	[ "$(readlink "/proc/$p/ns/pid")" != "$namespace" ] || kill -KILL "$p"
done
holds "a failed uplink is reported" wait_until 60 grep -q 'outgoing network' "$g/3/vnoded.log"
is "$(vnode_counter 3 program_uplink_failures)" 1 "counted"
holds "and repaired" wait_until 60 prints $v6 calls $v6 7001

wait_until 60 program_whole 3 db
holds "with source local" ctl 3 vnode restart db source local
is "$(seen $v6 400) $(seen $v4 6001) $(calls db 4000)" "127.0.0.1 ::1 127.0.0.1" "all clients come from loopback"

needs() { echo "  $1: {replicas: 1, volatile-files: yes, check: test -e ready, command: [sh, -c, 'dig +short $2 | grep ^198 >ip && mv ip ready && sleep 600']}"; }
{ echo programs: && needs second first && needs third second && needs first db; } >stack.yaml
ASAN_OPTIONS=detect_leaks=0 strace -o trace -e trace=pread64 -e inject=pread64:signal=KILL:when=12 \
	"$XOS_BIN/xosctl" -r "$g/3/run" vnode run second data /d replicas 1 -- true
holds "a creation is interrupted" wait_until 60 prints 'discards the volume' ctl 3 diff stack.yaml
holds "a stack starts in any order" ctl 3 apply stack.yaml
ctl 3 vnode run idle stopped replicas 1 -- true >/dev/null
holds "a program that has never run has its name" wait_until 60 prints ^198 inside dig +short idle.program.xos.internal
kill -STOP "$(<"$g/runner.pid")"
run_fail_with 'xos-runner does not respond' "a hung runner is named" ctl 3 vnode restart first
kill -CONT "$(<"$g/runner.pid")"
done_testing
