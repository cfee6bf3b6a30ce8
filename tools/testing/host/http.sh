#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# Status pages and metrics of xosd, with curl: what they say is what xosctl says, who may read
# them, and that nobody can keep the agent busy with them.

. "$(dirname "$0")/lib/grid.sh"

plan 58

grid_built
web() { # node, path, curl's arguments...
	timeout 30 curl -s "http://$host:$((9400 + $1))$2" "${@:3}"
}
status() { web "$@" -o "$XOS_TMP/body" -w '%{http_code}'; }
tls() { timeout 30 curl -s -k "https://$host:$((9500 + $1))$2" "${@:3}"; }
open='Accept: application/openmetrics-text'
metric() { web "$1" /metrics -H "$open" | "$top/tools/testing/openmetrics" "$2"; }

run_ok "a secure grid of four comes up" grid up 4 --secure
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
is "$(grid status | jq -c '.nodes[2] | [.http_port, .http_tls_port]')" "[9402,9502]" "and says where its pages are"

# --- metrics ------------------------------------------------------------------------------
prints_nothing "metrics are OpenMetrics" metric 0 ''
families=$(web 0 /metrics -H "$open" | "$top/tools/testing/openmetrics")
counters=$(ctl 0 -j -s status | jq '.counters | length')
diag "$families families"
run_ok "all counters are there, and more" test "$families" -gt "$counters"
matches "$(web 0 /metrics -H "$open" -D - -o "$XOS_TMP/body")" 'application/openmetrics-text; version=1.0.0' "of the right type"
is "$(web 0 /metrics | promtool check metrics 2>&1; echo $?)" 0 "other clients get a format that promtool accepts"
samples() { web 0 /metrics "$@" | sed -n 's/^\([a-z_0-9]*\)[ {].*/\1/p'; }
# Some samples exist only while the grid starts, and may vanish between two requests.
same_samples() { samples >"$XOS_TMP/samples" && [ -s "$XOS_TMP/samples" ] && samples -H "$open" | diff "$XOS_TMP/samples" -; }
run_ok "with the same samples" wait_until 60 same_samples
while read -r type accept; do
	matches "$(web 0 /metrics -H "Accept: $accept" -o /dev/null -w '%{content_type}')" "^$type" "$type for $accept"
done <<'EOF'
text */*
text text/plain;version=0.0.4
text application/openmetrics-text;q=0, */*
text application/openmetrics-text;q=0.25,text/plain;q=0.3
application text/plain; q=0.9, Application/OpenMetrics-Text
application application/openmetrics-text;version=1.0.0;q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1
EOF
# The agent's own updates of the desired state are counted too.
counts_three() {
	begun=$(metric 0 xos_txn_committed_total)
	for i in 1 2 3; do ctl 0 key put "k$i" v; done
	counted=$(metric 0 xos_txn_committed_total)
	[ "$counted" -le $((begun + 3)) ]
}
wait_until 60 counts_three
is "$counted" $((begun + 3)) "they count"
run_ok "and are timed" test "$(metric 0 xos_transaction_duration_seconds_count)" -ge 3
run_ok "the alert rules pass their tests" promtool test rules "$top/tools/monitoring/alerts_test.yml"
ctl 0 backup schedule every 1d >/dev/null 2>&1
# These exist only during a failure, with sites, or in vnoded; see members.sh, acme.sh and health.sh.
is "$(grep -oE 'xos_[a-z_]*[a-z]\b' "$top/tools/monitoring/alerts.yml" | sort -u | grep -vxFf <(samples))" \
	$'xos_failure\nxos_peer_down\nxos_site_certificate_expiry_seconds\nxos_site_certificate_overdue_seconds\nxos_vnode_up' "and name metrics that exist"
rated() { ctl 0 -j top count 1 | jq_true '[.nodes[].commits."per-second" | numbers] | length == 4'; }
run_ok "top has the rates of all nodes" wait_until 60 rated
is "$(metric 0 xos_ring_serving)" 1 "a gauge says that the node serves"
run_ok "a certificate's end is told" test "$(metric 0 xos_credentials_expiry_seconds | cut -d. -f1)" -gt "$(date +%s)"
matches "$(web 1 /metrics -H "$open" | grep '^# HELP xos_ring_lease_room ')" ' not recorded because .* full\.$' \
	"HELP is the written text, not the comment in the source"
is "$(web 1 /metrics -H "$open" | grep -c '^# UNIT xos_net_in_bytes bytes$')" 1 "units are told"

# --- pages ----------------------------------------------------------------------------------
is "$(status 0 /healthz) $(cat "$XOS_TMP/body")" "200 serving" "a node that serves is healthy"
run_ok "status.json is JSON" jq_true . <<<"$(web 0 /status.json)"
# Item counts and problems can change between the two requests.
agree() { # filter for the page, filter for xosctl, its arguments
	page=$(web 0 /status.json | jq -S "$1")
	shown=$(ctl 0 -j "${@:3}" | jq -S "$2")
	[ "$page" = "$shown" ]
}
wait_until 30 agree 'del(.ring, ."uptime-ms")' 'del(."uptime-ms")' status
is "$page" "$shown" "and says what xosctl status says"
# Both at one moment, after the first comparison of replicas has ended.
repaired() { ctl 0 -j ring show | jq_true 'all(.nodes[]; .repairing | not)' >/dev/null; }
wait_until 60 repaired
# Rates and disk space change from one request to the next. Only administrators get key names.
steady='.nodes[] |= (del(.start, .end) | (.requests, ."space-used", ."space-usable") |= type)'
wait_until 30 agree ".ring | $steady" "$steady" ring show
is "$page" "$shown" "and ring show"
matches "$(web 0 /nothing -H 'Accept: text/html' -w '%{http_code}')" '<h1[^>]*>Not Found.*no such page.*404' \
	"a browser gets a refusal as a page"
is "$(web 0 /nothing | jq .status)" 404 "and a program as JSON"
web 3 / -D "$XOS_TMP/head" >"$XOS_TMP/page"
matches "$(cat "$XOS_TMP/head")" "text/html.*default-src 'none'" "the console may load nothing from elsewhere"
is "$(grep -c '<tr><th scope="row">' "$XOS_TMP/page")" 4 "it has a row a node"
is "$(grep -oE '(src|href)="[^"]*"' "$XOS_TMP/page" | grep -cv '="/["a-z]')" 0 "and leads nowhere else"
is "$(grep -o '<script[^>]*>' "$XOS_TMP/page")" '<script src="/console.js">' "nor has it inline scripts"
run_ok "and is well-formed" python3 -c '
import sys
from html.parser import HTMLParser
class Check(HTMLParser):
    open = []
    def handle_starttag(self, tag, attrs):
        if tag not in ("meta", "link", "input"):
            self.open.append(tag)
    def handle_endtag(self, tag):
        assert self.open.pop() == tag
c = Check()
c.feed(open(sys.argv[1]).read())
assert not c.open' "$XOS_TMP/page"
is "$(web 0 /console.js -I | tr -d '\r' | sed -n 's/^Content-Length: //p')" "$(web 0 /console.js | wc -c)" "HEAD tells the length"

# --- who and what is refused ------------------------------------------------------------------
is "$(status 0 /nothing)" 404 "there are no other pages"
is "$(status 0 / -X POST)" 405 "nothing can be changed"
matches "$(web 0 / -X POST -D -)" 'Allow: GET, HEAD' "and the answer says what can be done"
is "$(status 0 / -H 'Host: evil.example')" 403 "a name that was made to lead here does not"
is "$(status 0 /status.json -H 'Origin: http://evil.example')" 403 "nor do pages of other places"
vo() { "$XOS_BIN/xosctl" vo "$@" dir "$g/vo" passphrase-fd 3 3<"$g/vo.passphrase"; }
vo issue client alice out "$XOS_TMP/alice"
vo issue node n7 out "$XOS_TMP/n7"
as() { tls "$2" "$3" --cert "$XOS_TMP/$1/certificate.pem" --key "$XOS_TMP/$1/key.pem" "${@:4}"; }
is "$(as alice 0 /status.json | jq .replicas)" 3 "with TLS, a client with a certificate reads"
is "$(as alice 0 /metrics -H "$open" | "$top/tools/testing/openmetrics" xos_ring_complete)" 1 "metrics, too"
vo issue admin root out "$XOS_TMP/root"
boundary() { as root 0 /status.json | jq -er 'first(.. | .start? // empty)'; }
run_ok "an administrator sees where a node's keys begin" wait_until 60 boundary
is "$(as alice 0 /status.json | jq '[.. | objects | select(has("start") or has("end"))] | length') $(as alice 0 / | grep -c '(hidden)')" \
	"0 1" "other users do not"
is "$(tls 0 /metrics -o "$XOS_TMP/body" -w '%{http_code}')" 403 "without one it does not"
matches "$(tls 0 /events -H 'Accept: text/html' -w '%{http_code}')" 'xosctl user add.*403' "a browser is told how to get one"
is "$(tls 0 /healthz)" serving "but for the health"
run_fail "a node's certificate makes no client" as n7 0 /healthz -f

# --- nobody keeps the agent busy -----------------------------------------------------------------
for _ in $(seq 80); do
	exec {fd}<>"/dev/tcp/$host/9401" && idle+=("$fd")
done
is "$(status 1 /healthz)" 200 "the health check passes 80 clients that send nothing"
is "$(counter 1 pages_full)" 0 "none of them is closed for it"
is "$(ctl 1 key get k1)" v "the agent works on"
again() { test "$(counter 1 pages_late)" -ge 80; }
run_ok "and they are given up after a while" wait_until 40 again
is "$(counter 1 pages_late)" 80 "which is counted"
for fd in "${idle[@]}"; do exec {fd}>&-; done

# --- trouble ---------------------------------------------------------------------------------------
# While a node hangs, each walk of the ring lasts long enough to overlap with the others.
kill -STOP "$(<"$g/3/pid")"
is "$(seq 10 | xargs -P 10 -I{} curl -s -m 100 -o /dev/null -w '%{http_code}\n' "http://$host:9400/status.json" | uniq -c | xargs)" \
	"10 200" "ten concurrent status pages all succeed"
grid kill 3
gone() { web 0 /status.json | jq_true '."nodes-up" == 3' >/dev/null; }
run_ok "a node that is gone is seen" wait_until 30 gone
sed -i 's/^port = 9400$/port = 9401/' "$g/0/xosd.conf"
grid kill 0
may_exit grid start 0
ended_with() { grep -q "$1" "$g/0/log" && ! grep -qs xosd "/proc/$(cat "$g/0/pid")/cmdline"; }
ended() { ended_with "http: cannot listen: Address already in use"; }
run_ok "a port that is taken is said" wait_until 20 ended
sed -i -e '/^\[http\]/,$s/^listen = .*/listen = 192.0.2.1/' -e 's/^port = 9401$/port = 9400/' "$g/0/xosd.conf"
may_exit grid start 0
far() { ended_with "http: clients from other machines need TLS"; }
run_ok "pages without TLS are for this machine only" wait_until 20 far
sed -i '/^\[http\]/,$d' "$g/0/xosd.conf"
grid start 0
run_ok "without configuration the agent serves" wait_until 150 ctl 0 key get k1
run_fail "but no pages" web 0 /healthz
