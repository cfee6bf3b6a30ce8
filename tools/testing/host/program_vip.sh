#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# The vip of a program is created with it, follows its replicas and options, and is removed with it.
# Nothing is steered without the kernel module; the demo covers connections that survive a machine.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"
. "$top/tools/testing/selftests/xos/vip_lib.sh"

unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
PATH=$XOS_BIN:$PATH
handoffd=$XOS_HELPERS/handoffd_nft
lan_make m1 m2
lan_grid replicas 1 || bail "the grid does not start"
for m in m1 m2; do
	d=$XOS_TMP/$m
	printf '%s\n' '[grid]' "credentials = $d/data/credentials" '[node]' "listen = 192.0.2.1${m#m}" \
		"data-dir = $d/vnoded" "run-dir = $d/run" 'user =' '[vnode]' "host = $XOS_BIN/xos-vnhost" \
		'[programs]' "runner = $d/runner.sock" >"$d/vnoded.conf"
	launch $m runner xos-runner "$d/runner.sock" root
	launch $m vnoded vnoded --config "$d/vnoded.conf"
done
started() { [ "$(on m1 select 'has agent.vnoded' | grep -cw 'm[12]')" = 2 ]; }
wait_until 120 started || bail "vnoded does not start: $(tail m?/vnoded.log)"

run() { # name, vip
	on m1 vnode run "$1" data "$XOS_TMP/site" from "$www" size 32M port 8000 http vip "$2" \
		replicas 1 where 'machine == m1' -- /usr/bin/python3 -ISm http.server -b 127.0.0.1
}
serves() { ns cl curl -sf --noproxy '*' -m 60 "http://$1/file" | cmp -s - "$www/file"; }
only_on() { [ "$(holders)" = "$1" ] && placement m1 "map(.name) == [\"$1\"]"; }
vips() { [ "$(on m1 -j vip show | jq -r '.[].vip')" = "$1" ]; }

run_fail_with 'grid has that address' "a machine's address is refused" run site 192.0.2.11
run_ok "one command starts a program and its vip" run site $vip
holds "which serves" serves $vip:8000
run_fail_with 'has another server' "a second program cannot take it" run other $vip

on m1 vnode place site where 'machine == m2' >/dev/null
holds "the vip follows the replica" wait_until 120 only_on m2
holds "and serves there" wait_until 60 serves $vip:8000

run_ok "its address and port change" on m2 vnode restart site vip 192.0.2.101:80
holds "the new ones serve" wait_until 60 serves 192.0.2.101
holds "and the old vip is removed" wait_until 60 vips 192.0.2.101
on m2 vnode delete site
holds "deleting the program removes its vip" wait_until 60 vips ""
for m in m1 m2; do holds "vnoded of $m stops cleanly" unit_stop $m vnoded; done
holds "no mount or loop device is left" wait_until 60 volumes_released
[ "$_failed" -eq 0 ] || tail m?/{vnoded,handoffd}.log | diag
done_testing
