#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900
#
# The console's pages and who may read them, machine names in commands, and a dead machine as one
# cause. The pages come from m3, which has no replica.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
grid up 4 --secure --vnodes >/dev/null || bail "no grid"
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
wait_until 120 vnodeds_found 3 4
ctl 0 vo issue admin carol ecdsa dir "$g/vo" passphrase-fd 3 3<"$g/vo.passphrase"
wait_until 60 ctl 0 user add bob all out bob

markup() { # user, path
	curl -s -m 60 -w ' status %{http_code}' --cacert bob/authorities.pem --cert "$1/certificate.pem" \
		--key "$1/key.pem" "https://$host:9503$2"
}
page() { markup "$@" | sed 's/<[^>]*>/ /g' | tr -s ' \n' ' '; }
shows() { page "$1" "$2" | grep -E "$3"; }
says() { [[ $(ctl "${@:2}" | tr '\n' '|') =~ $1 ]]; } # pattern, node, command
soon() { run_ok "$1" wait_until 90 "${@:2}"; }

holds "a program starts" ctl 3 vnode run app data "$XOS_TMP/srv" size 32M port 80 listen 900 env KEY=hidden \
	where 'machine != m3' -- sh -c 'seq 40000; printf "\033[1;31m<b>\033]0;title\007bold\033(B\033[m.\n"; exec /usr/bin/python3 -IS -m http.server 80'
wait_until 90 program_whole 0 app
soon "it moves to a machine given by name" ctl 3 vnode move app to m1
soon "and its status names that" says 'machines.* m1 \(leader\)' 3 vnode status app
matches "$(ctl 3 vnode restart app)" '^app is running at [^ ]*$' "a script gets one result line"
soon "its page has restarts, ports and volume" shows bob /vnode/app \
	'Leader m1 .*Restarts on the leader [1-9].*Port for clients 900.*Volume 32.0 MiB'
run_fail "a user does not see the command" shows bob /vnode/app http.server
soon "an administrator does" shows carol /vnode/app http.server
run_fail "but not the environment" shows carol /vnode/app hidden
soon "an administrator reads the end of the logs, as text without colour codes" shows carol /logs/app '40000 &#60;b&#62;bold\.'
matches "$(page bob /logs/app)" 'status 403$' "a user does not"
matches "$(curl -s "http://$host:9403/logs/app")" "logs need an admin" "nor does the unencrypted port"
matches "$(page bob /vnode/%3Ci%3E)" '&#60;i&#62; The grid has none.*status 404' "an unknown name stays text"
matches "$(page bob /machine/m1%00)" 'status 404' "a malformed one is refused"

openssl req -x509 -newkey ed25519 -nodes -days 10 -subj '/CN=shop' -addext subjectAltName=DNS:shop.example \
	-keyout site.key -out site.pem 2>/dev/null
ctl 0 vip add 192.0.2.80 port 443 server 127.0.0.1:8080 certificate site.pem key site.key force nowait
soon "a vip has its ports and certificates" shows bob /vip/192.0.2.80 '443 HTTPS.*shop.example.*days left'
soon "without any handoffd, it is a problem" shows bob / ' 1 problem .*no machine serves vip 192.0.2.80'
ctl 0 vip del 192.0.2.80 >/dev/null
soon "until it is deleted" shows bob / ' healthy '
ctl 0 backup schedule every 1d copies 4 dir "$XOS_TMP/backups" >/dev/null
ctl 0 backup run now >/dev/null
soon "backups are listed" shows bob /backups 'Every 1d.* m0 .*succeeded'
soon "an administrator sees the history" shows carol /events 'Changes.*added backup'
ctl 0 config set topics.messages 701 topics.abandon-seconds 70200 grid.rebuild-seconds 703 \
	grid.idempotency-minutes 7040 >/dev/null
soon "with all changes of a command" shows carol /events 'Changes.*(added setting [^ ]*, ){3}added setting'
run_fail "a user does not" shows bob /events 'added backup'
ctl 0 backup schedule upload "echo \$1 token=hidden | cut -d' ' -f2 >&2; false" >/dev/null
wait_until 60 says token=hidden 0 backup schedule show
ctl 0 backup run now >/dev/null 2>&1
soon "an administrator sees why an upload failed" shows carol /backups 'Problems.*upload.*token=hidden'
run_fail "a user does not" shows bob /backups hidden
soon "the backups do not count as copied" shows bob /backups 'Copied off the grid no'
ctl 0 backup schedule off >/dev/null

kill -STOP "$(cat "$g/2/pid")"
wait_until 60 ctl 0 config set topics.messages 777
soon "a machine that hangs is down" says 'm2 [^|]* is down' 0 status
run_fail "and its old settings are no problem" grep -h 'topics.messages differs' "$g"/[013]/log
grid kill 2
soon "status has one cause, with the name in its advice" says \
	'^WARNING xosd: machine m2 [^|]*node remove m2[^|]*\|  as a result:\|(    [^|]*\|){2,}xosd ' 0 status
soon "doctor merges equal consequences" says 'as a result:.*problems {9}vnoded on m., m.: virtual node app' 3 doctor
is "$(ctl 3 -j doctor | jq -r '.[] | select(.name == "vnode_degraded" or .check == "ports").cause' | xargs)" \
	"node_down node_down node_down" "but not in JSON"
soon "the placement is not blamed" says 'with all machines up could' 3 doctor
soon "where local problems are those of this machine" says 'xosd on this machine: machine m2' 3 -j doctor
soon "the console counts one problem" shows bob / ' 1 problem .*app lacks a replica'
matches "$(markup carol /events | grep 'lacks a replica.*</li>')" 'href="/vnode/app".*href="/logs/app"' \
	"which links to the program and its log"
soon "the dead machine's page has what ran there" shows bob /machine/m2 'app its machine does not respond'
soon "and the events have its failure" shows bob /events 'Recent events.*machine m2 is down'
holds "its replica is replaced by name" ctl 0 -w 120000 vnode replica replace app m2 m3

kill -STOP "$(cat "$g/0/vnoded.pid")" "$(cat "$g/1/vnoded.pid")"
soon "status names a machine that has the same failure" says 'reported by xosd on m0, m1' 0 status
run_fail "a client gives up on a page that waits for vnoded" curl -s -m 1 "http://$host:9400/vnode/app"
matches "$(curl -s -m 60 "http://$host:9400/vnode/app")" 'Details are missing' "the next one gets it"

grid kill 1
grid kill 0
soon "without a majority, the console still has one cause" shows bob /vnode/app \
	' 1 problem .*xosctl recover.*requests for keys and topics fail.*calls of virtual node app fail'
soon "its advice works on machines without a replica" says 'vnode show all' 3 -j status
done_testing
