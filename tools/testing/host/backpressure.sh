#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Clients of libxos and of the HTTP API that send more than a node runs at once wait, and get no errors.
# tools/testing/overload does the same with larger numbers.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/flood.sh"

export XOS_IO_THREADS=${XOS_IO_THREADS:-2}
plan 42
grid_built
flood_build
run_ok "a grid of three comes up" grid up 3
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
wait_until 60 ctl 0 dir namespace add flood backend ring

run_ok "one connection sends 3,000 writes" flood put 1 3000 1000 20
is "$(ctl 1 key get 20/000007 raw | tr -d '\0')" 2007 "the last write of a key wins"
run_ok "500 connections read" flood get 500 3000 1000 20
run_ok "1,000 ranges" flood range 10 1000 1000 20
run_ok "3,000 transactions" flood add 20 3000 100 1
is "$(ctl 1 key get 1/000007)" 30 "each ran once"
run_ok "1,000 messages" flood publish 5 1000 3 20
run_ok "100 records of the directory" flood provide 2 100 100 20
flood put 1 1 1 60000
run_ok "30 MB of replies to one connection" flood get 1 500 1 60000
flood put 1 1 1 1000000
run_ok "large writes follow large reads whose replies are still unread" flood mixed 1 40 1 1000000

run_ok "500 HTTP connections at once" http_flood put 20 -c 500 -n 1000
run_ok "HTTP/1.0 clients keep their connections" http_flood get 20 -k -c 300 -n 6000
counted() { [ "$(counter 0 "$1")" -gt "$2" ]; }
http_flood put 50000 -n 1 >/dev/null
run_ok "100 HTTP clients read 50 kB" http_flood get 50000 -k -c 100 -n 500
holds "an iteration made only some of their responses" counted api_json_waits 0
waits=$(counter 0 api_json_waits)
run_ok "HTTP writes 2 MB" http_flood put 2000000 -n 1
run_ok "10 HTTP clients read it" http_flood get 2000000 -c 10 -n 20
holds "their responses were made on a thread, in turn" counted api_json_waits "$waits"
jq -nc '{steps: [range(30000) | {kind: "unknown", key: "k"}]}' >"$XOS_TMP/steps"
for _ in 1 2 3; do
	{
		printf 'POST /v1/txn/run HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n'
		printf 'Content-Length: %d\r\n\r\n' "$(wc -c <"$XOS_TMP/steps")"
		cat "$XOS_TMP/steps"
		sleep 0.02
	} >"/dev/tcp/$host/9400"
done
run_ok "clients may disconnect while their requests are parsed" http_flood get 2000000 -n 1

crowd() { timeout 300 python3 "$top/tools/testing/host/lib/crowd.py" "$host" "$@"; }
run_ok "100 named subscribers wait for a message" crowd subscribers 100
run_ok "60 workers at three nodes share a queue" crowd workers 60
run_ok "50 topics are deleted at once" crowd deletes 50
run_ok "100 clients select machines and list claims" crowd queries 100
run_ok "60 clients claim and renew" crowd claims 60
queued=$(counter 0 requests_queued)
run_ok "80 transactions read a large value" crowd transactions 80
holds "they left the 96 slots of short writes" counted requests_queued "$queued"
contended=$(counter 0 requests_contended)
run_ok "60 transactions change one key" crowd hot_key 60
holds "they left those slots too" counted requests_contended "$contended"

run_ok "writes get their turn beside Redis clients" beside "-c 400 -t set" flood put 10 300 300 20
run_ok "and beside their pipelines" beside "-c 300 -P 10 -t set" flood add 10 100 100 1
run_ok "so do messages" beside "-c 400 -t set" flood publish 2 20 2 20
run_ok "and records" beside "-c 400 -t set" flood provide 2 20 20 20
run_ok "ranges get their turn beside scans" beside "-c 100 scan 0" flood range 2 50 50 20

# Four uploads announce all the memory that their user has for bodies, and stall.
for _ in 1 2 3 4; do
	exec {fd}<>"/dev/tcp/$host/9400" && uploads+=("$fd")
	printf 'POST /v1/keys/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%200000s' \
		$((32 << 20)) "" >&"$fd"
done
uploads_close() { for fd in "${uploads[@]}"; do exec {fd}>&-; done; }
run_ok "short requests pass stalled uploads" http_flood get 20 -n 50
{ uploads_close && http_flood put 300000 -n 1 >/dev/null; } &
run_ok "a further large one waits" wait_until 15 counted pages_large_waits 0
uploads_close
wait $!
is $? 0 "and succeeds when they end"

exec {fd}<>"/dev/tcp/$host/8400"
echo "SUBSCRIBE $(seq -s ' ' 1100)" >&"$fd"
matches "$(timeout 200 grep -m 1 -E '^(-|:1100)' <&"$fd")" ^:1100 "one client subscribes to 1,100 channels"

# Without a majority, the admitted writes stay and the others wait.
grid kill 1
grid kill 2
queued=$(counter 0 requests_queued)
"$XOS_TMP/flood" "$g/0/run" put 200 2000 2000 20 2>/dev/null &
run_ok "status requests pass waiting writes" wait_until 30 counted requests_queued $((queued + 100))
kill $!
queued=$(counter 0 requests_queued)
flood put 200 2000 2000 20 2>/dev/null &
run_ok "further clients wait after those have gone" wait_until 30 counted requests_queued $((queued + 100))
is "$(counter 0 requests_refused)" 0 "no request was refused"
is "$(counter 0 control_overflow)" 0 "no connection was closed for its replies"
run_ok "the node stops while requests wait" grid down
wait
