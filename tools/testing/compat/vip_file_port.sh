#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0+
# quick: last
#
# Two vips of one port each, at one address and without contact-address, are imported from the
# release's handoffd.conf. They stay the same groups, and none for all ports appears. nft stands in for
# the kernel module; the selftest handoff_upgrade_port.sh sees that another port stays closed.

. "$(dirname "$0")/lib/release.sh"
. "$compat/../selftests/xos/vip_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
[ -x "$nginx" ] || skip_all "no nginx"
[ -x "${build[new]}/selftests/handoffd_nft" ] || bail "handoffd_nft is not built (make helpers)"

ip=203.0.113.100
vip=$ip:8080

use() { # version
	PATH=${build[$1]}/bin:$PATH
	handoffd=${build[$1]}/selftests/handoffd_nft
}
groups() { on "$1" -j member show | jq -nr 'input | map(.vip) | unique | join(" ")' || echo unknown; } # machine
has_groups() { [ "$(groups "$1")" = "$2" ]; } # machine, vips
shown() { on m1 -j vip show | jq_true -r ".[] | select(.vip == \"$vip\") | $1"; } # filter
all_imported() { on m1 -j vip show | jq_true 'length > 0 and all(.machines and .announced)'; }
answers() { ns cl curl -sSf --noproxy '*' -m "$(slowed 20)" "http://$vip/who"; }

use old
lan_make m1 m2
ns rt ip route add $ip via 192.0.2.11
for m in m1 m2; do
	printf '%s\n' '[node]' "name = $m" "vip = "$ip:{25,8080}" contact 192.0.2.11" >>$m/handoffd.conf
done
must "a grid of the release starts" lan_grid replicas 1
must "one of the vips gets a member" eventually on m1 member add m2 vip $vip addr 192.0.2.12
must "and serves" eventually answers

for m in m1 m2; do for unit in handoffd sites xosd; do unit_stop $m $unit; done; done
use new
for m in m1 m2; do unit_start $m xosd handoffd sites; done
must "the grid imports the vips" eventually all_imported
is "$(on m1 -j vip show | jq -r 'map(.vip) | sort | join(" ")')" "$ip:25 $vip" "each with its port"
is "$(groups m1)" "$ip:25 $vip" "the contact node steers no other port"
run_ok "the member has only its own" eventually has_groups m2 $vip
is "$(shown '"\(.machines) \(.dev) \(.via)"')" "192.0.2.11,192.0.2.12 eth0 null" "the uplink replaces the next hop"
run_ok "the vip serves" answers

run_ok "a setting is changed" on m2 vip change $vip drain-deadline 30 nowait
is "$(reply shown '.["drain-deadline"]')" 30 "and shown"
run_fail_with 'only port 8080' "a proxy is refused" on m1 vip change $vip server 127.0.0.1:81
run_fail_with 'uses that address' "so is a vip for the whole address" on m1 vip add $ip port 443 force
run_fail_with 'uses that address' "and a site" on m1 site add a.example.org vip $ip server 127.0.0.1:8080 force

run_ok "the contact node starts to serve" on m1 member set m1 vip $vip weight 1
run_ok "the member is deleted" on m1 member del m2 vip $vip
must "and leaves" eventually has_groups m2 ''
run_ok "it is added again" on m1 member add m2 vip $vip
must "and joins" eventually has_groups m2 $vip
run_ok "one vip is deleted" on m1 vip del $ip:25
run_ok "the other stays" eventually has_groups m1 $vip
run_ok "and serves" answers
on m1 export | sed 's/drain-deadline: 30/drain-deadline: 40/' >grid.yaml
run_ok "the exported grid file is changed and applied" on m1 apply grid.yaml
is "$(shown '.["drain-deadline"]') $(groups m1)" "40 $vip" "which changes the vip and opens nothing"
run_ok "it is deleted too" on m1 vip del $vip
run_ok "and its group ends" eventually has_groups m1 ''
run_ok "the grid file brings it back" on m1 apply grid.yaml
is "$(vip=$ip shown '[.ports[].port, .["all-ports"]] | tojson')" "[8080,false]" "as an ordinary vip with that port"
[ "$_failed" -eq 0 ] || lan_logs
done_testing
