#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0+
# quick: last
#
# The desired state, the trust records and a changed replica count of a release stay in force: from
# a node's own files, from the store, and from a scheduled backup. So does the list of overdrawn users.
# vip.sh has the vips.

. "$(dirname "$0")/lib/machines.sh"

serves() { # version, nodes, replicas
	on "$1" 1 -j ring show |
		jq -en "input | .complete and .count == $2 and .replicas == $3 and all(.nodes[]; .leased)"
}
as_user() { # machine, credentials, command
	bounded redis-cli --no-auth-warning --tls --cacert app/authorities.pem -h "127.0.81.$1" -p 6380 \
		-a "$(cat "$2/password")" "${@:3}" 2>&1
}
answers() { [[ $(as_user "${@:2}") =~ $1 ]]; } # pattern, machine, credentials, command
# The status is 000 if the server ends the TLS session.
https_status() { # pattern, machine, credentials
	[ -s "$3/key.pem" ] && curl -sS -m 120 --noproxy '*' -o /dev/null -w '%{http_code}' \
		--cacert app/authorities.pem --cert "$3/certificate.pem" --key "$3/key.pem" \
		--json '{"query": "count"}' "https://127.0.81.$2:9443/v1/select" | grep -xE "$1"
}
same_copies() { for i in 2 3; do cmp -i 64 {1,$i}/data/desired-state || return 1; done; }
three_issuers() { on old 1 -j issuer show | jq -en 'input | [.holders[] | select(.state == "up")] | length == 3'; }

# What a backup has too.
report_portable() { # version, machine
	reply on "$@" config get topics.messages
	reply on "$@" config get redis.sentinel-name
	reply on "$@" -j backup schedule show | jq -c 'del(.machines, .results)'
	reply on "$@" -j acl show | jq -c '.[] | select(.user != "@client" and .right != "call") | [.user, .right, .prefix]'
	reply on "$@" key range prefix app/ | cksum
}
report() { # version, machine
	report_portable "$@"
	reply on "$@" config get replicas
	reply on "$@" -j user show | jq -c '.[] | [.user, .permissions, (.credentials[] | [.id, .type, .uid, .expires])]'
	reply on "$@" -j backup schedule show | jq -c '.results[] | [.machine, .time, .path]'
	reply on "$@" -j issuer show | jq -c '{holders: .holders | map([.machine, .id, .state == "revoked"]) | sort, count}'
}

# A user is overdrawn if its backlogs besides the largest exceed twice topics.user-mib.
backlogs=(jobs/{1..3})
overdraw() {
	local topic

	on old 2 user add producer publish jobs/ && eventually answers '^PONG$' 2 producer ping || return 1
	for topic in "${backlogs[@]}"; do
		eventually on old 2 topic fetch "$topic" workers &&
			seq -f "PUBLISH $topic %060000g" 20 | as_user 2 producer | uniq -c | grep -x ' *20 0' || return 1
	done
	eventually on old 2 config set topics.user-mib 1
}
has_overdrawn_list() { LC_ALL=C grep -raqP '\x00xos\x00topic/o' 3/data; }

check_trust() { # machine, description, HTTP status for a valid user
	run_ok "$2: a user's password is accepted" eventually answers '^PONG$' "$1" app ping
	run_ok "$2: and its certificate" eventually https_status "$3" "$1" app
	for user in deleted replaced; do
		matches "$(as_user "$1" $user ping)" WRONGPASS "$2: a $user password is refused"
		run_ok "$2: and a $user certificate" https_status '000|401|403' "$1" $user
	done
}

machine_files 1 2 3 4 5 6
must "the release founds a grid with one replica" on old 1 init config 1/conf replicas 1
start old 1
line=$(reply invite old 1)
for i in 2 3 4; do must "it admits machine $i" eventually join old $i "$line"; done
for i in 2 3; do start old $i; done
must "three machines serve" eventually serves old 3 1
seq -f 'write app/%03g value' 100 >keys
must "they store keys" eventually on old 1 txn run keys
must "the replica count changes" eventually on old 1 config set replicas 3
must "to three" eventually serves old 3 3
must "each machine gets the issuer key" eventually three_issuers

must "the release stores settings" eventually on old 2 config set redis.tls-port 6380 http.tls-port 9443 \
	topics.messages 4321 redis.sentinel-name kept-name
must "a user" on old 2 user add app write app/ subscribe news/ call mine account 40001 out replaced
must "with renewed credentials" on old 2 user renew app out app
! release_since 0.4.0 || must "a user with too large backlogs" overdraw
must "another user" on old 2 user add deleted all
must "who has access" eventually https_status 200 2 deleted
must "until it is deleted" on old 2 user del deleted
printf '%s\n' '[grid]' 'client = yes' >>4/conf
start old 4
must "machine 4 is a client of the grid" eventually on old 4 key get app/100
id=$(reply on old 4 -j status | jq -r .id)
stop "${pid[4]}"
must "until it is revoked" eventually on old 2 vo revoke "$id"
must "the release revokes the join line" eventually on old 2 invite revoke
must "it stores a backup schedule" eventually on old 2 backup schedule every 300d keep 9 dir "$PWD/backups"
backup=$(reply on old 1 -j backup run now | jq -r .path)
drained() { on "$1" 3 attr show | grep '^drained'; }
# The command may also report that the machine is not safe to stop.
drain() { on old 2 node drain m3 wait 0; drained old; }
must "and a drain" eventually drain
must "which reaches the disk" eventually env LC_ALL=C grep -qaP 'drain\x00m3\x00' 3/data/desired-state
must "each machine has a copy" eventually same_copies
run_ok "of format 1" cmp -i 64:0 -n 12 3/data/desired-state <(printf 'XOSGRID\n\0\0\0\1')
if release_since 0.4.0; then
	must "the release stores the list of overdrawn users" eventually has_overdrawn_list
	must "and refuses that user's messages" eventually answers '^OOM' 2 producer publish jobs/new m
fi
report_portable old 2 >portable.expected
report old 2 >expected
matches "$(<expected)" '^4321.kept-name.*"keep":9.*"news/".*40001.*"m1".*"holders"' "the release reports all of it"
for i in 1 2 3; do stop "${pid[$i]}" KILL; done

run_ok "the release has written trust records" test -s 3/data/credentials/trust-records
start new 3
must "a new agent without peers is still drained" eventually drained new
check_trust 3 "without peers" '200|503'

# This machine can get the state only from the store.
rm 2/data/desired-state || bail "machine 2 has no copy of the desired state"
for i in 1 2; do start new $i; done
must "new agents serve with three replicas" eventually serves new 3 3
must "a machine that lost its copy gets the state" eventually same_copies
report new 2 >actual
same_file expected actual "settings, users, the schedule, issuers and keys are whole"
check_trust 2 "in the grid" 200
run_ok "the user has its permissions" eventually answers '^value$' 2 app get app/100
matches "$(as_user 2 app get other)" NOPERM "and no others"
must "the feature level rises" eventually has_own_level on new 2
open='@client write @client publish @client subscribe @client call'
is "$(reply on new 2 acl show @client | xargs)" "$open" "what the release allowed without rules is written down"
constrained() { openssl x509 -in "$1/data/credentials/browser-authority.pem" -noout -text | grep 'Name Constraints'; }
browser() { # root
	openssl s_client -connect 127.0.81.3:9443 -sigalgs ecdsa_secp256r1_sha256 -CAfile "$1" \
		-verify_ip 127.0.81.3 -verify_return_error </dev/null
}
for i in 2 3; do run_ok "the root for browsers gets name constraints on m$i" eventually constrained $i; done
run_ok "it verifies another machine" eventually browser 2/data/credentials/browser-authority.pem
run_ok "and so does the root that the release gave to a user" eventually browser app/browser-authority.pem
if release_since 0.4.0; then
	run_ok "a user stays overdrawn" eventually answers '^OOM' 2 producer publish jobs/new m
	for topic in "${backlogs[@]}"; do
		matches "$(reply on new 2 topic groups "$topic")" '^workers waiting 20 ' "$topic keeps its backlog"
	done
	must "the limit is raised" eventually on new 2 config unset topics.user-mib
	run_ok "which clears the list" eventually answers '^0$' 2 producer publish jobs/new m
fi
run_fail_with 'token is revoked' "the join line stays revoked" join new 5 "$line"
may_exit start new 4
run_ok "so does machine 4" eventually grep 'is revoked (node m4)' {1,2,3}/log
stop "${pid[4]}" KILL
must "the drain ends" eventually on new 2 node undrain m3

stop "${pid[1]}" KILL
is "$(reply on new 3 key range prefix app/ | wc -l)" 100 "the added replicas serve without the founder"
must "their issuer keys admit a machine" eventually join new 5 "$(reply invite new 2)"
for i in 2 3; do stop "${pid[$i]}"; done

must "another grid is founded" on new 6 init config 6/conf replicas 1
start new 6
must "it restores the scheduled backup" eventually on new 6 restore "$backup/keys" replace
report_portable new 6 >actual
same_file portable.expected actual "with settings, the schedule, permissions and keys"
is "$(reply on new 6 acl show @client | xargs)" "$open" "and with what the release allowed without rules"
done_testing
