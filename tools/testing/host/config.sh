#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Configurations on a real machine: --check-config, host names, net.ipv6.bindv6only, and nodes
# that last ran with the first version of the syntax.

if [ -z "${XOS_OWN_HOSTS:-}" ] && unshare --mount --net true 2>/dev/null; then
	XOS_OWN_HOSTS=1 exec unshare --mount --net "$0"
fi
. "$(dirname "$0")/../selftests/xos/lib.sh"
[ -n "${XOS_OWN_HOSTS:-}" ] || skip_all "no mount and network namespaces"

plan 55

bin=$XOS_BIN
d=$XOS_TMP
chmod 755 "$d"
ip link set lo up
ip addr add 192.0.2.1/32 dev lo
ip addr add 192.0.2.2/32 dev lo
echo 1 >/proc/sys/net/ipv6/bindv6only
printf '%s\n' '127.0.0.1 localhost' '127.0.1.1 one self' '192.0.2.1 one' '192.0.2.2 two' \
	'192.0.2.9 far' '2001:db8::1 service' '::1 six' >"$d/hosts"
echo 'multi on' >"$d/host.conf"
for f in hosts host.conf; do mount --bind "$d/$f" "/etc/$f"; done
(umask 077 && printf '%064d\n' 7 >"$d/key" && echo secret >"$d/password" && : >"$d/empty")

# conf NAME LINE...: the lines follow a minimal [node] section
conf() {
	printf '%s\n' '[grid]' 'insecure = yes' "group-key = ${key:-$d/key}" '[node]' "user = ${user:-}" \
		"data-dir = ${data:-$d/$1}" "run-dir = ${run:-$d/$1-run}" "${@:2}" >"$d/$1.conf"
}
check() { "$bin/${agent:-xosd}" --config "$d/$1.conf" --check-config; }
refused() { # description, pattern, line...
	conf c "${@:3}"
	matches "$(may_exit check c 2>&1; echo "exit $?")" "$2.*exit 2" "$1"
}
ctl() { "$bin/xosctl" -r "$d/$1-run" "${@:2}"; }
start() {
	spawn "$bin/xosd" --config "$d/$1.conf" 2>"$d/$1.log"
	pid=$!
	wait_until 60 ctl "$1" status >/dev/null 2>&1
}

conf c
is "$(check c)" "$d/c.conf: good" "a configuration that can start is good"
run_fail "the check creates nothing" test -e "$d/c" -o -e "$d/c-run"
key=$d/none refused "a missing key" 'c.conf:3: \[grid\] group-key: .*No such file'
key=$d/password refused "a malformed key" 'group-key: .*hexadecimal'
user=no-such-user refused "an unknown user" ':5: \[node\] user: '
data=$d/key/x refused "a data directory below a file" 'data-dir: .*Not a directory'
install -d -o 12345 -m 700 "$d/foreign"
data=$d/foreign user=nobody refused "another user's data directory" 'data-dir: .*Permission denied'
run=$d/$(printf '%0100d' 0) refused "a socket path that is too long" 'run-dir: .*too long'
refused "a wildcard as the node's address" 'listen: .*wildcard' 'listen = 0.0.0.0'
refused "another machine's address" ':8: \[node\] listen: cannot listen' 'listen = 192.0.2.9'
refused "another machine's name" "'far' resolves to 192.0.2.9" 'listen = far'
refused "an unknown name" ":9: \[grid\] join: cannot resolve 'gone'" '[grid]' 'join = gone'
refused "a seed without a route" 'join: no local address has a route' '[grid]' 'join = far'
agent=vnoded user=nobody refused "a privileged port" 'port: .*Permission denied' 'port = 80'
refused "one port for two listeners" 'another listener' '[http]' 'port = 7400'
refused "public HTTP without TLS" 'not a loopback' '[http]' 'listen = one' 'port = 9400'
refused "TLS without certificates" 'TLS needs certificates' '[http]' 'tls-port = 9443'
refused "public Redis without a password" 'need a password' '[redis]' 'listen = 0.0.0.0'
redis=('[redis]' 'listen = localhost')
refused "an empty password" 'password-file: ' "${redis[@]}" "password-file = $d/empty"
user=nobody refused "a password that the user cannot read" 'chown' "${redis[@]}" "password-file = $d/password"
printf '[node]\nuser =\ndata-dir = %s\nrun-dir = %s\n' "$d/c" "$d/c-run" >"$d/c.conf"
run_fail_with 'credentials: .*No such file' "missing credentials" check c
agent=vnoded refused "vnoded: a missing host program" 'host: cannot execute' '[vnode]' "host = $d/none"
conf c '[vnode]' "host = $bin/xos-vnhost" 'neighbour = one' '    two' 'spares = cores > 1'
matches "$(agent=vnoded check c 2>&1)" 'neighbour was removed.*spares was removed.*vnode place.*: good$' \
	"vnoded: removed options are warnings"
conf c 'listen = six' 'vip = 192.0.2.7 contact six'
agent=handoffd run_ok "handoffd: an IPv4 vip on an IPv6 grid" check c
conf c 'listen = two' 'vip = service contact one'
agent=handoffd run_ok "handoffd: an IPv6 vip on an IPv4 grid" check c
conf c 'listen = two' 'vip = far contact one'
agent=handoffd run_ok "handoffd: only IPv4" check c
agent=handoffd refused "handoffd: an IPv4 contact node" 'vip: 192.0.2.2 is IPv4' 'listen = six' 'vip = service contact 192.0.2.2'
agent=handoffd refused "handoffd: an IPv6 contact node" 'vip: ::1 is IPv6' 'listen = two' 'vip = service contact six'
agent=handoffd refused "handoffd: one vip twice" 'given twice' 'vip = service contact six' 'vip = 2001:db8::1 contact ::1'
conf c 'listen = six' 'vip = service:80 contact six'
agent=handoffd run_ok "handoffd takes names" check c
conf c 'listen = self'
matches "$(check c 2>&1)" 'warning: .*loopback address 127.0.1.1.*good' "a name for loopback is pointed out"

# Secrets as Windows saves them
windows() { (umask 077 && { printf '\xef\xbb\xbf' && sed 's/$/\r/'; } | iconv -f UTF-8 -t "$1" >"$d/$2"); }
printf '# made in May\n  %064d \n\n' 7 | windows UTF-16LE key16
printf '# Redis\nsecret\n' | windows UTF-8 commented
echo 'sécret' | windows UTF-16LE password
refused "a comment is not taken for a password" 'commented:1: ' "${redis[@]}" "password-file = $d/commented"
vo() { "$bin/xosctl" vo "${@:2}" dir "$d/$1" passphrase-fd 0; }
echo phrase-one | windows UTF-8 phrase
vo vo init grid <"$d/phrase" >/dev/null
run_ok "a passphrase file gives the passphrase that one would type" vo vo token node out "$d/token8" <<<phrase-one
run_ok "and opens the authority itself" vo vo issue node n out "$d/credentials" <"$d/phrase"
run_fail "another passphrase does not" vo vo issue node m out "$d/m" <<<$'phrase-two\r'
windows UTF-16LE token <"$d/token8"
secure() { printf '%s\n' '[node]' "user = ${user:-}" "data-dir = $d/c" "run-dir = $d/c-run" '[grid]' "$@" >"$d/c.conf"; }
secure 'join = one' "token-file = $d/token"
run_ok "a token in UTF-16 is read" check c
secure 'join = one' "token-file = $d/key"
run_fail_with 'not a token' "a file that is no token is refused" check c
secure "credentials = $d/credentials"
run_ok "credentials are good" check c
user=nobody secure "credentials = $d/credentials"
run_fail_with 'credentials: ' "but not for a user who cannot read them" check c

key=$d/key16 conf a 'listen = one' 'machine = a' "${redis[@]}" "password-file = $d/password" '[grid]' 'create = yes' 'replicas = 1'
conf b 'listen = two' 'machine = b' '[grid]' 'join = gone, one:7400'
start a
matches "$(ctl a status)" '192.0.2.1:7400' "a name stands for its address that is not loopback"
run_ok "the check accepts the running agent's own ports" check a
refused "but not for another agent" 'Address already in use' 'listen = one'
wait_until 60 ctl a key put k v
matches "$(redis-cli -h 127.0.0.1 get k)" NOAUTH "clients connect over IPv4 despite bindv6only"
is "$(REDISCLI_AUTH=sécret redis-cli -h 127.0.0.1 ping)" PONG "with the password from a UTF-16 file"
first=$pid
start b
run_ok "a node joins by name, with the same key in another encoding, despite bindv6only" wait_until 60 ctl b key get k
run_ok "and warns of the seed that is gone" grep -q "warning: .*cannot resolve 'gone'" "$d/b.log"
stop "$pid"
stop "$first"
data=$d/a refused "the data of another grid" 'data-dir: .*another grid' '[grid]' 'name = other'

# Version 1 left no marker, and took the comment for a part of the directory's name.
conf old '[grid]' 'create = yes' 'replicas = 1'
start old
wait_until 60 ctl old key put k old
stop "$pid"
rm "$d/old/config-syntax-2"
mv "$d/old" "$d/old # SSD"
data="$d/old # SSD" conf old
run_fail_with "old.conf:6: .*write \"$d/old # SSD\"" "data in a directory with a comment in its name is not abandoned" \
	timeout 20 "$bin/xosd" --config "$d/old.conf"
run_fail "no empty node has appeared" test -e "$d/old"
data="\"$d/old # SSD\"" conf old 'rack = "r0"'
run_fail_with "old.conf:8: .*write '\"r0\"'" "a rack does not silently lose its quotes" check old
data="\"$d/old # SSD\"" conf old "rack = '\"r0\"'"
start old
is "$(wait_until 60 ctl old key get k >/dev/null 2>&1; ctl old key get k)" old "the suggested lines find the data"
matches "$(ctl old attr)" 'rack[^a-z]+"r0' "and keep the rack"
stop "$pid"
data="\"$d/old # SSD\" # moved" conf old 'rack = "r1" # top' '[attributes]' 'gpus = 4 # A100'
start old
is "$(ctl old attr | grep -c '[#"]')" 0 "after one start, quotes and comments are syntax"
matches "$(ctl old attr)" 'gpus[^a-z]+4' "and the values are clean"
printf '[log]\r\nNet = ERR # quiet\r\n' >>"$d/old.conf"
kill -HUP "$pid"
run_ok "the file is reread inside the sandbox" wait_until 30 grep -q 'log levels reloaded' "$d/old.log"
stop "$pid"
