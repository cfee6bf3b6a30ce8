#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 400
#
# Five nodes lose the range with the permissions. Users keep their keys and their limits, also on a
# client agent that was down during the last change and starts during the outage.

. "$(dirname "$0")/lib/grid.sh"

plan 9

grid_built
grid up 3 --secure >/dev/null || bail "no grid"
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
read -ra pairs < <(seq -f 'k%03g 1' -s ' ' 0 199)
wait_until 60 redis-cli -e -h "$host" -p 8400 mset "${pairs[@]}"
{ grid add && grid add && grid add --client; } >/dev/null || bail "the grid does not grow"

declare -A password
for user in alice bob; do
	password[$user]=$(ctl 0 user add $user all out "$XOS_TMP/$user" | sed -n 's/^password  *//p')
done
as() { # user, node, command
	REDISCLI_AUTH=${password[$1]} redis-cli -e -h "$host" -p $((8400 + $2)) --user "$1" "${@:3}" 2>&1
}
wait_until 60 as bob 5 set z/bob 1
# Its seed node will be down, so it must have stored the other members.
for i in 2 3 4; do
	wait_until 60 env LC_ALL=C grep -raqP "\\x00\\x02m$i" "$g/5/data/store.log" || bail "m$i is not stored"
done
grid kill 5
ctl 0 dir namespace add jobs backend ring
ctl 0 user set alice write z/ items=2 z/few/ >/dev/null
ctl 0 user del bob &>/dev/null

nodes() { ctl 0 -j ring show | jq -r ".nodes[] | select($1) | .machine[1:]"; }
other=$(nodes 'has("start")' | head -n 1)
# The later change shows that the node has the earlier ones.
ctl 0 acl add carol read
wait_until 60 grep -aq carol "$g/$other/data/system-keys"
for i in $(nodes 'has("end") and (has("start") | not)'); do grid kill "$i"; done
grid start 5

run_ok "a user writes through the client agent" wait_until 120 as alice 5 hset z/hash field 1
run_ok "which uses its copy" test "$(counter 5 dht_fallback_reads)" -gt 0
matches "$(as alice 5 get k199)" NOPERM "a permission that was withdrawn meanwhile is gone"
matches "$(as bob 5 get z/bob)" WRONGPASS "and so is a user"
matches "$(as alice 5 mset z/few/a 1 z/few/b 1 z/few/c 1)" QUOTA "quotas apply"
run_ok "the directory knows its namespaces" wait_until 60 ctl 5 dir provide jobs one state=1
run_ok "a node serves the user too" wait_until 60 as alice "$other" set z/key 1 ex 600
run_ok "also over HTTP" wait_until 60 curl -sf --cacert "$XOS_TMP/alice/authorities.pem" \
	--cert "$XOS_TMP/alice/certificate.pem" --key "$XOS_TMP/alice/key.pem" \
	-H 'Content-Type: application/json' -d '{"key": "z/key"}' "https://$host:$((9500 + other))/v1/keys/get"
run_ok "the grid stops" grid down
