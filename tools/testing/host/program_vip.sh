#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The vip of a program is created with it, follows its replicas and options, and is removed with it.
# Its HTTP connections survive a machine. Without the kernel module the contact node serves all
# clients, so only two machines run handoffd: the standby is then also the backup of each connection.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"
. "$top/tools/testing/selftests/xos/vip_lib.sh"

unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
PATH=$XOS_BIN:$PATH
handoffd=$XOS_HELPERS/handoffd_nft
lan_make m1 m2 m3
lan_grid replicas 3 || bail "the grid does not start"
unit_stop m3 handoffd
lan_vnodes || bail "vnoded does not start: $(tail m?/vnoded.log)"

run() { # name, vip
	on m1 vnode run "$1" data "$XOS_TMP/site" from "$www" size 32M port 8000 listen 8000 http vip "$2" \
		replicas 1 where 'machine == m1' -- /usr/bin/python3 -ISm http.server -b 127.0.0.1
}
serves() { ns cl curl -sf --noproxy '*' -m 60 "http://$1/file" | cmp -s - "$www/file"; }
only_on() { [ "$(holders)" = "$1" ] && placement m1 "map(.name) == [\"$1\"]"; }
vips() { [ "$(on m1 -j vip show | jq -r '.[].vip')" = "$1" ]; }

run_fail_with 'grid has that address' "a machine's address is refused" run site 192.0.2.11
run_fail_with 'plain HTTP' "so is HTTP at port 443" run site $vip:443
run_ok "one command starts a program and its vip" run site $vip
holds "which serves" serves $vip:8000
run_fail_with 'has another server' "a second program cannot take it" run other $vip

on m1 vnode place site where 'machine == m2' >/dev/null
holds "the vip follows the replica" wait_until 120 only_on m2
holds "and serves there" wait_until 60 serves $vip:8000

on m2 vnode backup site site.backup
TMPDIR=$PWD run_ok "it is restored in place" on m2 vnode restore site site.backup replace
holds "with its vip" wait_until 60 serves $vip:8000

run_ok "its address and port change" on m2 vnode restart site vip 192.0.2.101:80
holds "the new ones serve" wait_until 60 serves 192.0.2.101
client=$(ns cl ip -j route get 192.0.2.101 | jq -r '.[0].prefsrc')
logged() { on m2 vnode logs site | grep -F "$1"; }
holds "the program sees the client's address" wait_until 60 logged "$client - - "
holds "and the old vip is removed" wait_until 60 vips 192.0.2.101
on m1 export | sed 's/192.0.2.101:80/192.0.2.102/; s/listen: 8000/listen: off/' >grid.yaml
holds "a file changes the vip, and closes the port on the machines" on m1 apply grid.yaml prune
holds "the vip has the program's port" wait_until 60 serves 192.0.2.102:8000
is "$(on m2 apply grid.yaml prune)" "No changes." "and is not pruned"
on m2 vnode delete site
holds "deleting the program removes its vip" wait_until 60 vips ""

install -m 644 "$top/tools/testing/host/lib/program_http.py" app.py
install -d -m 777 held
run_ok "a program with three replicas starts" on m1 vnode run app data "$XOS_TMP/app" size 32M port 80 http vip $vip \
	-- /usr/bin/python3 "$XOS_TMP/app.py" serve "$XOS_TMP/held"
both_serve() { placement m1 'map(select(.role and .state == "serving")) | length == 2'; }
wait_until 120 both_serve

# A request that the program holds, and then another one; %{num_connects} is 0 on a reused connection.
clients=()
held() { # kind, name, options
	local options=(-sN --noproxy '*' -m 180 -w '%{http_code} %{exitcode} %{num_connects} ')
	spawn ns cl curl "${options[@]}" -o "$2.body" "http://$vip/$1/$2" "${@:3}" \
		--next "${options[@]}" -o /dev/null -d x "http://$vip/digest" >"$2.out"
	clients+=($!)
	wait_until 60 test -s "held/$2"
}
result() { echo "$(<"$1.out")seen $(wc -l <"held/$1")"; }
head -c 100000 "$www/file" >long
held hold long --data-binary @long
held hold safe
held hold unsafe -d x
held stream streamed
wait_until 60 test -s streamed.body
victim=$(holders)
ns rt ip link set "v$victim" down
for unit in handoffd vnoded xosd; do unit_stop "$victim" $unit KILL; done
touch held/{long,safe,unsafe,streamed}.go
wait "${clients[@]}"
is "$(result safe)" "200 0 1 200 0 0 seen 2" "the gateway's machine dies: a GET is repeated, and its connection survives"
is "$(result unsafe)" "502 0 1 200 0 0 seen 1" "a POST gets 502 and is not repeated, and its connection survives"
is "$(result long)" "502 0 1 200 0 1 seen 1" "a request that is too long for a copy gets 502"
is "$(result streamed)" "200 56 1 200 0 1 seen 1" "a client with half a response is reset"

for m in m1 m2 m3; do
	[ $m = "$victim" ] || holds "vnoded of $m stops cleanly" unit_stop $m vnoded
done
holds "no mount or loop device is left" wait_until 60 volumes_released
# shellcheck disable=SC2154
[ "$_failed" -eq 0 ] || tail m?/{vnoded,handoffd}.log | diag
done_testing
