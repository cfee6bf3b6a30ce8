#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# "xosctl user" with stock clients: passwords, certificates, Unix accounts, and their revocation.

. "$(dirname "$0")/lib/machines.sh"

redis() { redis-cli --no-auth-warning --tls --cacert app/authorities.pem -h "$(address "$1")" -p 6380 "${@:2}" 2>&1; }
by_password() { redis "$1" -a "$(cat "$2/password")" "${@:3}"; } # machine, directory, command
https() { # machine:port/path, directory, options
	curl -sSN --fail-with-body --noproxy '*' --cacert "$2/authorities.pem" --cert "$2/certificate.pem" \
		--key "$2/key.pem" "${@:3}" "https://$(address "$1")"
}
put() { https "$1:9443/v1/keys/put" "$2" --json "{\"key\": \"$3\", \"value\": \"v\"}"; }
locked_out() { [[ $(by_password "$1" "$2" ping) == *WRONGPASS* ]] && ! https "$1:9443/metrics" "$2"; }
shut_out='Permission denied|Broken pipe|Connection reset|closed the connection|permission'
account() { setpriv --reuid "$1" --regid "$1" --clear-groups xosctl -r "$g/2/run" "${@:2}"; }
running() { # how many of the waiting clients
	local p n=0
	for p in "${clients[@]}"; do kill -0 "$p" 2>/dev/null && n=$((n + 1)); done
	[ $n = "$1" ]
}
all_receive() {
	local file
	on 1 topic publish news/x hello
	for file in ./*.out; do grep -q hello "$file" || return; done
}

machines_up 3
cd "$XOS_TMP" || bail "no directory"
chmod 755 "$XOS_TMP" "$g" "$g/2"
agent_start 2 vnoded
wait_until 90 on 2 key put secret 1
run_ok "one command opens the ports" on 3 config set redis.tls-port 6380 http.tls-port 9443 vnoded.http.tls-port 8443
wait_until 30 on 2 vnode show || bail "vnoded does not start: $(cat "$g/2/vnoded.log")"
for name in mine other; do
	run_ok "virtual node $name exists" on 2 vnode create $name service vn-counter.so members "$(address 2):7430"
done

run_fail_with 'prefix is missing' "a forgotten prefix grants nothing" on 2 user add app read write x
run_fail_with 'pattern' "a pattern is no prefix" on 2 user add app write 'app:*'
run_fail_with 'other credentials' "a node's key is not overwritten" on 2 user add app all out "$g/2/data/credentials"
url=$(on 2 -j user add app write app/ subscribe news/ call mine | jq -r .redis)
is "$(redis-cli --no-auth-warning --cacert app/authorities.pem -u "$url" set app/k 1)" OK "the printed URL works"
run_fail_with 'exists' "a name is unique" on 3 user add app all
# Prints the prefix of the command that created the user, and the prefixes that the user has.
race() { # user
	local m racers=()
	for m in 2 3; do
		on $m user add "$1" read "from$m" out "$1.$m" >/dev/null 2>&1 && echo "from$m" &
		racers+=($!)
	done
	wait "${racers[@]}"
	on 2 acl show "$1" | grep -o 'from[0-9]'
	on 2 user del "$1" >/dev/null 2>&1
}
for i in 1 2 3 4; do
	matches "$(race "racer$i" | xargs)" '^(from2 from2|from3 from3)$' "a concurrent 'user add' that fails changes no rules"
done
on 2 acl add leftover write ''
on 2 user add leftover read own >/dev/null
is "$(on 2 -j acl show leftover | jq length)$(on 2 acl show leftover | grep -c own)" 11 "a new user does not get the name's earlier rules"
on 2 user del leftover >/dev/null 2>&1
is "$(by_password 3 app acl whoami)" app "the password alone names its user, on any machine"
matches "$(redis 1 hello 3 auth app "$(cat app/password)")" 'proto.3' "HELLO accepts it"
matches "$(redis 1 auth other "$(cat app/password)")" WRONGPASS "but not for another name"
matches "$(printf '%s\n' reset 'auth default x' 'get app/k' | by_password 1 app)" NOAUTH "RESET logs out"
matches "$(by_password 1 app get secret)" NOPERM "other keys are out of reach"
matches "$(by_password 1 app publish news/x 1)" NOPERM "and so are other permissions"
is "$(redis 1 --cert app/certificate.pem --key app/key.pem get app/k)" 1 "the certificate works for Redis"
run_ok "and HTTP" wait_until 60 put 3 app app/h
run_fail_with 'lacks the permission' "within its permissions" put 3 app secret
run_ok "and for its virtual node" wait_until 60 https 2:8443/mine/add app -d 1
run_fail_with "permission 'call'" "but no other" https 2:8443/other/add app -d 1
on 3 user add idle >/dev/null 2>&1
matches "$(by_password 1 idle get secret)" NOPERM "a user starts without permissions"
on 1 user set idle read ''
is "$(by_password 1 idle get secret)" 1 "a change applies when the command returns"
is "$(printf '%s\n' "auth app $(cat app/password)" 'acl whoami' reset 'acl whoami' |
	redis 1 --cert idle/certificate.pem --key idle/key.pem | xargs)" 'OK app RESET idle' "AUTH changes the user"
openssl x509 -in app/certificate.pem -out leaf.pem
is "$(redis 3 --cert leaf.pem --key app/key.pem acl whoami)" app "a client need not send its issuer"
matches "$(on 1 user show app)" 'app  write app/  subscribe news/  call mine' "show lists them"

clients=()
if [ "$(id -u)" = 0 ]; then
	on 1 user map app 40001
	run_ok "a mapped account writes its keys" account 40001 key put app/u 1
	matches "$(account 40001 key range prefix app/)" app/u "lists them"
	run_ok "uses them in a transaction" account 40001 txn run id once <<<$'read app/u\nwrite app/t 2'
	run_ok "sees the status" account 40001 status
	on 1 config set topics.abandon-seconds 1 >/dev/null
	on 1 topic create payroll group clerks && on 1 topic publish payroll x >/dev/null
	views() { "$@" -j doctor; "$@" -j status; "$@" -j node list; } 2>&1
	abandoned() { [[ $(views on 2) == *'ungroup payroll clerks'* ]]; }
	run_ok "a problem names a topic and its group" wait_until 90 abandoned
	views account 40001 >seen
	is "$(grep -c 'payroll\|clerks' seen) $(grep -qw group_abandoned seen && echo reported)" '0 reported' \
		"but not to the account"
	on 1 topic ungroup payroll clerks
	run_ok "queries the directory" account 40001 dir query nodes
	run_ok "and calls its virtual node" account 40001 vnode call mine add 1
	once=$(https 2:8443/mine/add app -d 1 -H 'Idempotency-Key: order-1')
	is "$(account 40001 vnode call mine idempotency-key order-1 add 1)" "$once" \
		"a user has the same idempotency keys on every route"
	first=$(account 40001 vnode call mine idempotency-key order-2 add 1)
	holds "and does not share them" test "$(on 2 vnode call mine idempotency-key order-2 add 1)" != "$first"
	for words in 'key get secret' 'key range' 'key trace secret' 'txn run' \
		'topic publish news/x 1' 'acl show' 'user add x all' 'vnode call other add 1' 'vnode del mine'; do
		# shellcheck disable=SC2086
		run_fail_with 'permission|may' "it is refused: $words" account 40001 $words <<<$'write app/t 1\nwrite secret 2'
	done
	run_fail_with 'mapped to user app' "an account has one user" on 1 user map idle 40001
	run_fail_with "$shut_out" "another account is refused altogether" account 40002 status
	on 3 user map idle 40002
	run_ok "until it is mapped" account 40002 key get secret
	on 3 user unmap idle 40002
	run_fail_with "$shut_out" "and after that has ended" account 40002 key get secret
	# On machine 1, the UID of "daemon" belongs to another account.
	echo "shopapp:x:$(id -u daemon):1::/:/bin/false" >passwd
	HOME=$g/1 XOS_RUN_DIR=$g/1/run unshare --mount sh -c 'mount --bind passwd /etc/passwd && xosctl user map idle shopapp'
	run_fail_with "$shut_out" "a mapping by name admits no other account with that UID" account "$(id -u daemon)" key get secret
	on 1 user unmap idle daemon && on 1 user map idle daemon
	run_ok "but the account of that name" account "$(id -u daemon)" key get secret
	on 1 user unmap idle daemon
	spawn account 40001 topic subscribe news/x >account.out 2>&1
	clients+=($!)
fi

run_ok "a backup has the users" wait_until 60 on 1 backup old.backup no-vnodes
run_ok "renew makes new credentials" on 3 user renew idle out idle2
run_ok "and ends the old ones" wait_until 30 locked_out 1 idle
spawn by_password 2 app blpop app/empty 0 >/dev/null
clients+=($!)
spawn by_password 1 app subscribe news/x >password.out
clients+=($!)
spawn redis 2 --cert app/certificate.pem --key app/key.pem subscribe news/x >certificate.out
clients+=($!)
spawn https 1:9443/v1/topics/subscribe app --json '{"topic": "news/x"}' >http.out 2>&1
clients+=($!)
run_ok "clients subscribe" wait_until 60 all_receive
run_ok "and wait" running ${#clients[@]}
agent_stop 3
matches "$(on 2 user del app 2>&1)" 'm3 is unreachable' "del names the machine that it missed"
run_ok "every waiting client is disconnected" wait_until 30 running 0
run_fail "vnoded refuses the user too" https 2:8443/mine/add app -d 1
agent_start 3
run_ok "and so does the machine that returns" wait_until 90 locked_out 3 app
run_ok "the old backup is restored" wait_until 90 on 1 restore old.backup replace
run_ok "the user stays deleted" locked_out 1 app
[ $EUID != 0 ] || run_fail_with "$shut_out" "with its account" account 40001 status
run_ok "replaced credentials stay revoked" locked_out 1 idle
is "$(by_password 1 idle2 get secret)" 1 "and their successors work"

on 1 user add alice read wiki: out alice >/dev/null && on 1 vo issue client alice out laptop >/dev/null
by_laptop() { redis 2 --cert laptop/certificate.pem --key laptop/key.pem get "$1"; }
on 1 key put wiki:home text
reads_wiki() { [ "$(by_laptop wiki:home)" = text ]; }
run_ok "a certificate from the authority has its user's permissions" wait_until 30 reads_wiki
on 2 user del alice >/dev/null && on 1 vo issue client alice out desktop >/dev/null && on 1 user add alice read wiki: out alice2 >/dev/null
reads_anew() { [ "$(by_password 2 alice2 get wiki:home)" = text ]; }
wait_until 30 reads_anew
run_fail "but not those of the name's next user, wherever it was deleted" reads_wiki
is "$(redis 2 --cert desktop/certificate.pem --key desktop/key.pem get wiki:home)" text "one that was issued since has them"
on 1 vo issue client bob out bob >/dev/null && on 1 user add bob read wiki: out bob2 >/dev/null && on 2 user del bob >/dev/null
matches "$(on 1 vo show | grep -wE 'alice|bob' | xargs)" 'alice.* good .*bob.* revoked$' "the authority shows which are revoked"

agent_stop 3
agent_stop 1
matches "$(on 2 user del idle 2>&1)" 'revocation is in force' "a revocation needs no quorum"
run_ok "to take effect" locked_out 2 idle2
has_rule() { on 2 acl show | grep -E '\bidle +read'; }
rule_removed() {
	on 2 user del idle
	on 2 acl show >rules && ! grep -E '\bidle +read' rules
}
agent_start 1
agent_start 3
exported() { on 2 export >grid.yaml; }
wait_until 90 exported
is "$(awk '/^[a-z]/ { section = $1 } $1 == "idle:" { print section }' grid.yaml)" acl: \
	"the first export after the outage does not have the user"
run_ok "that deletion has left the user's rule" wait_until 90 has_rule
prune_plan() { on 2 diff - prune <<<"$1" 2>&1; }
pruned() { [[ $(prune_plan 'users: {}') = *'- user idle'* ]]; }
run_ok "a prune would finish it" wait_until 90 pruned
is "$(prune_plan "$(cat grid.yaml)" | grep -c 'user idle')" 0 "unless the file has the rule"
run_ok "repeating it removes the rule" wait_until 90 rule_removed

if [ $EUID = 0 ]; then
	on 2 user add viewer >/dev/null 2>&1 && on 2 user map viewer 40003
	seq -f 'key put payroll/%g x' 200 | on 2 -b -
	machine_join 4
	wait_until 180 machines_serve 2 4
	boundaries() { "$@" -j ring show | jq -r '.nodes[] | .start // .start_base64, .end // .end_base64 | values'; }
	matches "$(boundaries account 40003 | xargs)" '^(hidden-[0-9]+ ?){2}$' "an account does not see the keys at which ranges begin"
	is "$(boundaries on 2 | grep -cv hidden)" 2 "an administrator does"
fi

done_testing
