#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The grid file on one machine: settings, users, vips, the backup schedule, secrets and the history.

. "$(dirname "$0")/lib/machines.sh"

grid_built
machine_init 1 replicas 1
wait_until 120 on 1 key put probe 1 || bail "the grid does not serve"
cd "$XOS_TMP" || exit

x() { on 1 "$@"; }
# No handoffd runs, so no vip serves.
apply() { x apply "$@" nowait; }
latest() { x -j history last 1 | jq -r ".[0] | $1"; }
differs() { x diff "$@"; echo "status $?"; }
refused() { # pattern, file
	printf '%b\n' "$2" >bad.yaml
	run_fail_with "$1" "refused: $1" apply bad.yaml
}

mkdir site
x user add old read old: out site/old >/dev/null
cat >site/grid.yaml <<EOF
x-reader: &reader {read: [no, 1.10, 022, "80:80"], call: db}
settings:
  grid: {rebuild-seconds: 600}
  tls.name: [a.example, b.example]
users:
  shop: {write: ["shop:", "a b", café, 'star\x2a'], items: {"shop:": 1000}, account: 4321}
  report:
    <<: *reader
    call: [all]
acl:
  "@client": {none: yes}
vips:
  192.0.2.80:
    force: yes
    machines: [m1, m2]
    port:
      443: {server: "127.0.0.1:8080", certificate: old/certificate.pem, key: old/key.pem, option: {timeout: 80}}
      25:
backup: {where: cores > 0, every: 1d, keep: 14, dir: $XOS_TMP/backups}
EOF
x acl add early read e:
is "$(differs <(x export | sed '/^acl:/,/^[a-z]/{/^acl:/d;/^ /d}') prune)" "status 0" \
	"a file without the section acl leaves the grants of commands"
x acl del early 2>/dev/null && x acl del early none 2>/dev/null
x export >empty.yaml
before=$(latest .version)
matches "$(differs site/grid.yaml)" '\+ setting grid.rebuild-seconds.*\+ vip 192.0.2.80.*status 5$' "diff lists the changes"
matches "$(differs site/grid.yaml)" ' a\\x20b .*café.*star\\x2a' "with prefixes as they are typed"

good='settings: {grid.rebuild-seconds: 5}\nusers:\n  good: {all: yes}\n'
refused "yaml:4: .*'wirte'.*'write'" "$good  b: {wirte: x}"
refused "yaml:4: 'good' is given twice" "$good  good: {}"
refused "yaml:4: .*'vip'.*'vips'" "${good}vip: {}"
refused 'yaml:5: write: the value is missing' "$good  b:\n    write:"
refused 'yaml:4: .*value is missing' "$good  b: {write: [~, null]}"
refused 'yaml:4: .*tab' "$good\tb: {}"
refused 'yaml:4: .*typographic' "$good  b: {read: \xe2\x80\x9cx\xe2\x80\x9d}"
refused "yaml:4: b: 'none' contradicts" "$good  b: {<<: {all: yes}, none: yes}"
refused "yaml:4: c: 'none' contradicts" "$good  c: {inherit: yes, none: yes}"
refused 'yaml:4: tags' "$good  b: {read: !secret x}"
refused 'yaml:5: a second document' "$good---\nusers: {}"
refused 'yaml:4: .*cannot be a vip' "${good}vips: {127.0.0.9: {port: 80}}"
refused 'yaml:4: .*has none for port' "${good}vips: {192.0.2.9: {port: 443, certificate: stored}}"
refused 'yaml:4: .*keep' "${good}backup: {keep: 0}"
refused 'yaml:3: redis.port' 'settings:\n  tls.name: a\n  redis.port: many'
refused 'redis.tls-port is given twice' 'settings: {redis.tls-port: 1, redis: {tls_port: 2}}'
refused 'is empty' '# nothing'
refused 'too deeply' "$(printf '[%.0s' {1..99})"
refused 'no anchor' 'users: &a {b: *a}'
refused 'too large' "x-0: &a x\n$(printf 'x-%d: &a [*a, *a, *a, *a]\\n' {1..30})"
is "$(x export)" "$(cat empty.yaml)" "neither diff nor a refused file changes anything"

SUDO_USER=operator holds "the file is applied" apply site/grid.yaml
first=$(latest .version)
is "$(x -j history | jq -r ".[] | select(.version > $before) | [.person, .machine, .command] | join(\" \")")" \
	"operator m1 apply" "as one version, with the person behind sudo"
is "$(x -j acl show report | jq -r '[.[] | select(.right != "call").prefix] | sort | join(" ")')" "022 1.10 80:80 no" "values mean what was typed"
is "$(x config get tls.name)" a.example,b.example "the commands see its settings"
matches "$(x user renew shop out shop)" password "a new user gets its credentials from renew"

matches "$(x diff - <<<'users: {shop: {inherit: yes}}')" 'permissions shop .WIDENS' "diff warns of the loss of the last rule"
is "$(x diff - <<<'users: {wide: {inherit: yes}, narrow: {inherit: yes, read: a}, bare: {}}' | grep WIDENS | cut -d'(' -f1)" \
	'+ user wide ' "and of a new user with the default permissions"
unchanged=$(latest .version)
is "$(apply site/grid.yaml)" "No changes." "the second time nothing changes"
x config set grid.rebuild-seconds 600 >/dev/null
x user set report read 80:80 read no read 1.10 read 022 call '\x61ll'
x vip change 192.0.2.80 machines m1,m2 force nowait
matches "$(x backup schedule every 24h 2>&1)" 'every 24h ' "the result line has the unit of release 0.3.0"
is "$(latest .version)" "$unchanged" "nor do commands that repeat it"
x export >first.yaml
is "$(differs first.yaml prune)" "status 0" "an export equals the grid"
is "$(x -j export | differs - prune)" "status 0" "also as JSON"
is "$(sed '1s/^/\xef\xbb\xbf/; s/$/\r/' first.yaml | differs - prune)" "status 0" "with CRLF and a byte order mark"
is "$(iconv -t UTF-16 first.yaml | differs - prune)" "status 0" "and as UTF-16"

x config set grid.rebuild-seconds 900 redis.maxmemory 10M >/dev/null
matches "$(x history last 1)" 'on m1: config set.*600 -> 900' "the history has the previous value"
x acl add report write extra
x user map report 4322
x user add later none out later >/dev/null
x vip add 192.0.2.81 port 80 force nowait
x backup schedule off >/dev/null
x export version "$first" >earlier.yaml
is "$(grep -v '^#' earlier.yaml)" "$(cat first.yaml)" "an earlier version is exported as it was"
holds "it is applied" apply earlier.yaml
matches "$(x export)" 'maxmemory.*later.*192.0.2.81' "what it lacks is left alone"
holds "until it is pruned" apply earlier.yaml prune
is "$(x export)" "$(cat first.yaml)" "which completes the rollback"
run_fail_with 'has the versions' "an unknown version is refused" x export version 999999
run_fail_with "did you mean 'history'" "an abbreviation gets the full word" x hist

x acl add dash read payroll: && x acl add viewer call orders
grants() { x acl show | grep -cE '^ *(dash|viewer) .*(payroll|orders)'; }
sed '/^acl:/,/^[a-z]/{/^acl:/d;/^ /d}' first.yaml >no-acl.yaml
apply no-acl.yaml prune >/dev/null
is "$(grants)" 0 "once a file has had the section acl, removing that withdraws the grants"
apply first.yaml prune >/dev/null
is "$(differs first.yaml prune)" "status 0" "and the earlier file agrees with the grid again"
x acl add report2 read r: && x export >granted.yaml && apply first.yaml prune >/dev/null && apply granted.yaml prune >/dev/null
is "$(x export)" "$(cat granted.yaml)" "an earlier export gives them back as they were"
x acl del report2 2>/dev/null && x acl del report2 none 2>/dev/null
x acl del dash none 2>/dev/null && x acl del viewer none 2>/dev/null

quotas() { x acl show q1 | grep -o 'items=.*' | sort | xargs; }
x acl add q1 items=2 q:
x user add q1 write q: items=9 r: out q1 >/dev/null
is "$(quotas)" "items=2 q: items=9 r:" "a new user keeps the quota of its name"
x user set q1 write q: read pub:
is "$(quotas)" "items=2 q: items=9 r:" "new permissions lift no quota"
x user set q1 write q: items=3 q:
is "$(quotas)" "items=3 q: items=9 r:" "a new quota replaces that of its prefix"
x acl del q1 2>/dev/null
is "$(quotas)" "items=3 q: items=9 r:" "the removal of all permissions lifts none"
echo 'users: {q1: {write: "q:", items: {"r:": 8}}}' >quota.yaml
apply quota.yaml >/dev/null
is "$(quotas)" "items=3 q: items=8 r:" "nor does a file that lacks one"
is "$(differs quota.yaml)" "status 0" "which then equals the grid"
matches "$(x diff quota.yaml prune)" 'q:=3' "unless it is pruned"
x user del q1 >/dev/null
prints_nothing "the quotas end with the user" x acl show q1

at_once() { # commands
	local command racers=() failed=0
	for command; do
		eval "x $command" >/dev/null 2>>racers.err &
		racers+=($!)
	done
	for command in "${racers[@]}"; do wait "$command" || failed=1; done
	[ $failed = 0 ] || cat racers.err
	return $failed
}
x site add race.example vip 192.0.2.83 server 127.0.0.1:8080 force nowait
x user add racer read a out racer >/dev/null
x backup schedule dir "$XOS_TMP/backups" >/dev/null 2>&1
holds "concurrent commands all succeed" at_once 'vip add 192.0.2.82 port '{81..86}' force nowait' \
	'backup schedule '{'keep 11','copies 1','every 5h'} 'user map racer '{4331..4333} \
	'site change race.example '{'timeout 77','connect-timeout 7','allow 192.0.2.9'}' force nowait'
is "$(x export | grep -cE '^ +(8[1-6]:|keep: 11|copies: 1|every: 5h|timeout: 77|connect-timeout: 7)')" 11 "and lose no change"
matches "$(x export)" '4331.*4332.*4333.*192.0.2.9' "of a list either"
apply earlier.yaml prune >/dev/null

is "$(x secret set db <<<first-value)" "secret db added" "a secret is set"
is "$(printf 'first-value\r\n' | x secret set db)" "secret db unchanged" "without its line end"
run_fail_with 'base64' "binary data is refused" x secret set db < <(printf '\1\2\r\n\3\n')
run_fail_with 'is empty' "an empty one is refused" x secret set db </dev/null
is "$({
	x secret set db <<<second-value
	x secret set db third-value
	x secret list && x history && x export && cat "$g/1/xosd.log"
} 2>&1 | grep -cE '(first|second|third)-value|PRIVATE KEY')" 0 "no secret or key is printed"
x backup secrets.backup >/dev/null
x secret set db <<<fourth-value >/dev/null
matches "$(x restore secrets.backup replace dry-run 2>&1)" 'use the secret db restart' "a restore announces restarts"
is "$(x secret delete db)$(x secret list)" "secret db removed" "a secret is deleted"

spawn python3 -m http.server -b 127.0.0.1 7399 >/dev/null 2>&1
wait_until 60 curl -so /dev/null 127.0.0.1:7399
refused 'KEY: VALUE' 'users: "null"'
refused 'is stored, but on m1, dns.port' 'settings: {dns.listen: 127.0.0.1, dns.port: 7399}'
run_fail_with 'has no effect' "also when repeated" apply bad.yaml

many() { # value
	printf 'settings: {grid.rebuild-seconds: %d}\nusers:\n' "$1"
	printf "  user%d: {write: $1, call: $(printf '%0120d' "$1")}\n" {1..600}
}

# This command stops between its plan and its operation, because its output is not read.
many 555 >stalled.yaml
mkfifo stalled
XOS_RUN_DIR=$g/1/run spawn sh -c 'exec xosctl apply stalled.yaml >stalled 2>stalled.out'
stalled=$!
exec 6<stalled
read -rt 60 _ <&6
matches "$(apply - <<<'settings: {grid.rebuild-seconds: 666}' 2>&1)" '^~ setting.*Applied' "a suspended command delays no other"
matches "$(cat <&6)" '666 -> 555.*Applied' "it shows its new plan when it continues"
holds "and succeeds" wait $stalled
is "$(x -j operation | jq -r '[.[-3:][].state] | join(" ")')" "done outdated done" "its old plan was not carried out"

many 111 >a.yaml
many 222 >b.yaml
apply a.yaml >a.out 2>&1 &
holds "a file with 1800 entries is applied" apply b.yaml
holds "and another one at the same time" wait $!
is "$({ differs a.yaml; differs b.yaml; } | grep -c 'status 0')" 1 "they do not mix"

operation_is() { x -j operation | jq_true ".[-1] | $1"; }
keeper() { pgrep -P "${pid[1.xosd]}"; }
worker() { pgrep -P "$(keeper)"; }
# The worker takes no job until it continues, so this operation stays running.
submit() { # value
	kill -STOP "$(worker)"
	echo "settings: {grid.rebuild-seconds: $1}" >held.yaml
	XOS_RUN_DIR=$g/1/run spawn xosctl apply held.yaml >held.out 2>&1
	held=$!
	wait_until 60 operation_is '.state == "running"'
}
submit 333
matches "$(x status)" 'operation [0-9]+ .* on m1: apply +running' "status shows an operation"
stop $held KILL
apply - <<<'settings: {grid.rebuild-seconds: 444}' >waiter.out 2>&1 &
waiter=$!
run_ok "a second command waits for it" wait_until 60 grep -q "Waiting.* on m1 .*operation" waiter.out
kill -KILL "$(worker)"
holds "and continues when it has ended" wait $waiter
matches "$(cat waiter.out)" '333 -> 444' "which takes neither its command nor its first worker"
is "$(x -j -s status | jq -c '.counters | [.history_archived > 0, .history_dropped]')" '[true,0]' "large changes move records to archives"
is "$(x export version "$first" | grep -v '^#')" "$(cat first.yaml)" "and an early version is still exported"
is "$(x -j history | jq "[.[].version] | . == unique and any(. == $first)")" true "and listed"

submit 777
id=$(x -j operation | jq '.[-1].id')
matches "$(x operation cancel "$id")" 'running, cancelling' "an operation is cancelled"
kill -CONT "$(worker)"
wait $held
matches "$? $(cat held.out)" "^2 .*operation $id was cancelled" "its command fails"
run_fail_with 'has ended already' "one that has succeeded cannot be cancelled" x operation cancel $((id - 1))
run_fail_with 'no operation 9999' "an unknown one is refused" x operation show 9999

submit 888
stopped=$(worker)
agent_stop 1 xosd KILL
kill -CONT "$stopped"
wait $held
agent_start 1
holds "an operation fails when its xosd restarts" wait_until 120 operation_is '.state == "failed" and (.failure | test("nothing was changed"))'
is "$(x config get grid.rebuild-seconds) $(apply - <<<'{}' 2>&1)" "444 No changes." "neither has changed or locked anything"
holds "the old worker has ended" wait_until 60 test ! -e "/proc/$stopped/exe"
done_testing
