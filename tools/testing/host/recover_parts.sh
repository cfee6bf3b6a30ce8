#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# "xosctl recover" on a survivor that has only a part of the keys, and whose xosd is stopped.

. "$(dirname "$0")/lib/machines.sh"

recover() { on 2 -y -w 60000 recover config "$g/2/xosd.conf" "$@"; }
keys() { on "$1" key range prefix k limit 1000 | wc -l; }
has_all() { [ "$(keys 2)" = "$before" ]; }
alice_reads() {
	local d=$XOS_TMP/alice
	[ "$(redis-cli -h "$(address 2)" -p 6380 --tls --cacert "$d/authorities.pem" --cert "$d/certificate.pem" \
		--key "$d/key.pem" get k)" = v ]
}

# As in the packages, root runs the command and another user owns the data.
# shellcheck disable=SC2034
[ "$UID" != 0 ] || machine_user=nobody
chmod a+x "$XOS_TMP"
grid_built
machine_init 1 replicas 1
wait_until 90 on 1 key put k v
seq -f 'key put k%03.0f v' 100 | on 1 -b - >/dev/null
on 1 user add alice read k out "$XOS_TMP/alice" >/dev/null
on 1 config set redis.tls-listen self redis.tls-port 6380 >/dev/null
on 1 acl add bob read secret/
revoked=0123456789abcdef0123456789abcdef
on 1 vo revoke $revoked >/dev/null
before=$(keys 1)
version=$(on 1 -j history last 1 | jq '.[0].version')
exported=$(on 1 export version "$version")
machine_join 2
wait_until 120 machines_serve 2 2 || bail "the grid does not serve"
wait_until 60 on 2 user show alice
for m in 1 2; do wait_until 60 grep -q secret/ "$g/$m/data/system-keys"; done

run_fail_with 'majority responds' "a grid that works is not recovered" recover
run_fail_with 'no data directory' "a wrong directory is refused" recover from "$XOS_TMP"
# A machine that has its certificate, but is no member yet.
machine_files 3
HOME=$g/3 XOS_RUN_DIR=$g/3/run bash -c \
	"$(on 1 -j invite config "$g/1/xosd.conf" | jq -r .join) machine m3 listen $(address 3) config $g/3/xosd.conf" >/dev/null
wait_until 60 cmp -s "$g"/[12]/data/credentials/trust-records
kill -STOP "${pid[1.xosd]}"
names_hung() { [[ $(on 2 -w 60000 recover config "$g/2/xosd.conf" 2>&1 </dev/null) == *'m1 is NOT off'* ]]; }
run_ok "the question names a machine that hangs" wait_until 120 names_hung
kill -CONT "${pid[1.xosd]}"
agent_stop 1
run_fail_with 'step of "xosctl recover"' "no step runs by itself" xosd --config "$g/1/xosd.conf" --recover=revoke
run_fail_with 'no data for the keys.*partial.*no data was changed' "missing keys stop it" recover
prints_nothing "and leave nothing behind" find "$g/2" -name '*recover*'
run_fail_with 'another recovery' "two do not run at once" \
	flock "$g/2/data" xosctl -y -w 200 recover config "$g/2/xosd.conf"
for m in 1 2; do
	cp -a "$g/$m/data" "$XOS_TMP/copy$m"
	on $m salvage "$XOS_TMP/part$m" "$XOS_TMP/copy$m" partial >>"$XOS_TMP/salvaged" 2>&1
done
is "$(grep -c "vo revoke $revoked" "$XOS_TMP/salvaged")" 1 "the part without the desired state names the revocation"
mkdir "$XOS_TMP/spare"
is "$(recover -j from "$g/1/data" dir "$XOS_TMP/spare" 2>"$XOS_TMP/plan" | jq -r .originals)" "$XOS_TMP/spare/xos.before-recovery.1" \
	"another machine's directory supplies them"
matches "$(<"$XOS_TMP/plan")" "keys outside this machine's range" "and the plan says that they depend on it"
prints_nothing "all files have one owner" find "$g/2/data" ! -uid "$(stat -c %u "$g/2/data")"
agent_start 2
run_ok "the survivor has all $before keys" wait_until 90 has_all
late=$(grep -oE 'revoked: m1 [0-9a-f]{32}' "$XOS_TMP/plan" | cut -d' ' -f3)
is_revoked() { od -An -v -tx1 "$g/2/data/credentials/trust-records" | tr -d ' \n' | grep "01${late:-none}"; }
run_ok "a machine that had just joined is listed and revoked" is_revoked
run_ok "and a client connects as before" wait_until 60 alice_reads
is "$(on 2 export version "$version")" "$exported" "an earlier version keeps its permissions"
for m in 1 2; do
	on 2 acl del bob read secret/ >/dev/null 2>&1
	on 2 restore "$XOS_TMP/part$m" replace >/dev/null 2>&1
	matches "$(on 2 acl show)" secret/ "the part of m$m alone has the permission rules"
done
done_testing
