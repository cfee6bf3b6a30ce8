#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# xosctl config: validation, listeners that follow the settings, local overrides, and retention on
# machines that do not know the grid's value yet.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib/machines.sh"

plan 51

config() { on "$1" config "${@:2}" 2>&1; }
refused() { run_fail_with "$2" "refused: $1" on 2 config set "${@:3}"; }
is_open() { (exec 3<>"/dev/tcp/$(address "$1")/$2") 2>/dev/null; }
open_on() { for i in 1 2 3; do ! is_open $i "$1" || printf %s $i; done; }
# shellcheck disable=SC2016 # jq's variable
problem() { on "$1" -j status | jq_true --arg n "$2" '[.problems[]?.name] | index($n)' >/dev/null; }
solved() { on "$1" status >/dev/null && ! problem "$@"; }
override() { # machine, lines in place of the previous ones
	sed -i '/^# test$/,$d' "$g/$1/xosd.conf"
	printf '%s\n' '# test' "${@:2}" >>"$g/$1/xosd.conf"
	kill -HUP "${pid[$1.xosd]}"
}
redis() { redis-cli -h 127.0.0.1 -p 6390 "$@"; }
oldest_is() { [ "$(on 1 topic subscribe "$1" oldest count 1)" = "$2" ]; }
trimmed() { on "$1" topic publish "$2" more >/dev/null && ! oldest_is "$2" 1; }
fill() { seq "$2" | sed "s/.*/PUBLISH $1 &\r/" | redis --pipe >/dev/null; }

machines_up 3
agent_start 2 vnoded
wait_until 60 on 2 vnode show >/dev/null 2>&1

refused "a typing error" "did you mean 'topics.messages'" topics.mesages 5
refused "a value out of range" 'topics.mib: a number from 1' topics.messages 5 topics.mib 0
is "$(config 3 get topics.messages)" 10000 "and the valid half of that command is not stored"
refused "a missing value" 'value is missing' topics.mib
refused "one machine's option" 'belongs to one machine' node.data-dir /srv
refused "an option that must never differ" 'unsafe' grid.lease-ms 5s
refused "one machine's address" "'self'" redis.tls-listen 192.0.2.1
refused "another agent's port" 'both use port 7430' redis.tls-port 7430
refused "public HTTP without TLS" 'loopback' http.listen ::
refused "an unknown subsystem" "no subsystem 'nets'" log.nets debug
refused "a line break" 'control character' redis.sentinel-name $'a\nb'
refused "a limit that could prevent a start" 'would not start' vnode.groups-max 2
refused "a removed setting" 'was removed: .*vnode place' vnode.spares 'cores > 1'

is "$(config 2 set redis.tls-port 6380 http.tls-port=9443)" $'redis.tls-port = 6380\nhttp.tls-port = 9443' "two settings in one command"
is "$(open_on 6380) $(open_on 9443)" "123 123" "each machine listens on its own address when it returns"
config 3 set redis.tls-port 9443 http.tls-port 6380 >/dev/null
is "$(curl -sk "https://$(address 1):6380/healthz")" serving "two listeners exchange their ports"
config 1 unset redis.tls-port http.tls-port >/dev/null
prints_nothing "unset closes them" eval 'open_on 6380 && open_on 9443'
config 1 set vnoded.http.tls-port 7481 log.net warn >/dev/null
run_ok "vnoded follows too" wait_until 30 is_open 2 7481
listener_shown() { config 3 show vnoded | grep -E "m2: vnoded.http.tls-port +listens on $(address 2):7481"; }
run_ok "and another machine shows it" wait_until 60 listener_shown
matches "$(on 3 log show)" 'net +warn' "log levels are settings"

spawn python3 -m http.server --bind "$(address 3)" --directory "$g/3/run" 6381 >/dev/null 2>&1
squatter=$!
wait_until 60 is_open 3 6381
# The command omits a machine that does not report within 3 s.
set_warns() { [[ $(config 1 set "$1" "$2") =~ $3 ]]; }
run_ok "the command names a machine that cannot bind" \
	wait_until 60 set_warns redis.tls-port 6381 'on m3, redis.tls-port has no effect: .*in use'
run_ok "and those that need a restart" wait_until 60 set_warns limits.members 300 'on m3, limits.members needs a restart'
run_ok "which is a problem" problem 3 setting_restart
agent_stop 3
agent_start 3
run_ok "the machine starts despite the port, and reports it" wait_until 60 problem 3 setting_failed
run_ok "the restart has applied the other setting" solved 3 setting_restart
stop "$squatter"
run_ok "the problem ends when the port is free" wait_until 60 solved 3 setting_failed
run_ok "and the listener is open" is_open 3 6381
wait_until 120 machines_serve 3 3

# The machines share one network stack, so one of them gets the wildcard.
config 1 set redis.listen 0.0.0.0 redis.port 6390 >/dev/null
matches "$(redis get k)" NOAUTH "without TLS, a port that other machines reach needs a login"
matches "$(printf '%s\n' 'auth ""' 'auth default x' 'hello 2 auth default ""' reset 'get k' | redis | grep . | tail -n 1)" NOAUTH \
	"which the user default does not have"
password=$(on 2 -j user add app all out "$g/app" | jq -r .password)
is "$(REDISCLI_AUTH=$password redis set k v)" OK "a user's password works there"
config 1 unset redis.listen redis.port >/dev/null
for right in write publish; do on 1 acl add default $right; done

override 1 '[redis]' 'listen = 127.0.0.1' 'port = 6390' '[topics]' 'messages = 50000'
run_ok "a reload applies the file" wait_until 30 redis ping
config 2 set redis.clients 77 redis.sentinel-name grid >/dev/null
is "$(redis config get maxclients | xargs)" "maxclients 77" "limits change in a running server"
matches "$(redis sentinel masters | xargs)" '^name grid' "and so does the Sentinel name"
is "$(on 3 -j config show | jq -r '.machines[] | select(.machine == "m1").overrides["topics.messages"]')" 50000 \
	"another machine shows the override"
is "$(config 3 show | grep -c 'm[23]: .*override')" 0 "join has written none"
run_ok "a shared setting that differs is a problem" wait_until 60 problem 2 setting_differs
fill jobs 12000
on 2 topic publish jobs more >/dev/null
run_ok "a default does not delete what another machine's file retains" oldest_is jobs 1
matches "$(config 2 set topics.messages 60000)" 'on m1, topics.messages is overridden' "set names the override"
mv "$g/1/xosd.conf" "$g/1/away"
kill -HUP "${pid[1.xosd]}"
run_ok "a missing file that the command line names is a problem" wait_until 30 problem 1 setting_failed
mv "$g/1/away" "$g/1/xosd.conf"
override 1 ''
wait_until 30 solved 1 setting_failed || bail "the problem stays"
override 1 '[topics]' 'messages = banana'
run_ok "a reload that fails is a problem" wait_until 30 problem 1 setting_failed
override 1 '[redis]' 'listen = 127.0.0.1' 'port = 6390'
run_ok "until the file is correct" wait_until 30 solved 1 setting_failed
run_ok "without the override the machines agree" wait_until 60 solved 2 setting_differs

machine_join 4
run_ok "a new machine publishes" wait_until 120 on 4 topic publish jobs more
run_ok "opens the grid's listeners" wait_until 60 is_open 4 6381
run_ok "and deletes nothing" oldest_is jobs 1
wait_until 120 machines_serve 4 4
config 1 set topics.messages 100 >/dev/null
run_ok "a lower retention applies at once" wait_until 60 trimmed 4 jobs

agent_stop 4
wait_until 60 problem 1 node_down
wait_until 60 config 1 set topics.messages 5000
matches "$(config 1 set topics.mib 32)" 'm4 is unreachable' "set names a machine that is down"
fill late 1000
agent_start 4
run_ok "it returns with its old copy, and publishes" wait_until 120 on 4 topic publish late more
wait_until 120 machines_serve 4 4
run_ok "but does not act on that copy" oldest_is late 1

for i in 1 2 3 4; do agent_stop $i; done
agent_start 2
run_ok "without the store, a machine opens its listeners" wait_until 60 is_open 2 6381
matches "$(config 2 get topics.messages)" 'unavailable.*5000' "and shows its copy"
