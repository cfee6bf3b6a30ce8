#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0+
# quick: last
#
# A vip of the release's handoffd.conf is imported into the grid with its members, roles and next hop.
# With the last release it serves throughout an upgrade of one machine at a time. Once it is deleted,
# the file does not bring it back. nft stands in for the kernel module; the selftest handoff_upgrade.sh
# keeps connections open through the import.

. "$(dirname "$0")/lib/release.sh"
. "$compat/../selftests/xos/vip_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
[ -x "$nginx" ] || skip_all "no nginx"
[ -x "${build[new]}/selftests/handoffd_nft" ] || bail "handoffd_nft is not built (make helpers)"

vip=203.0.113.100
via=192.0.2.99

use() { # version
	PATH=${build[$1]}/bin:$PATH
	handoffd=${build[$1]}/selftests/handoffd_nft
}
machine_stop() { for unit in handoffd sites xosd; do unit_stop "$1" $unit; done; }
machine_start() { # version, machine
	use "$1"
	unit_start "$2" xosd handoffd sites
	eventually on "$2" key get ready
}
all_alive() { on "$1" -j member show | jq_true 'length == 3 and all(.life == "alive")'; } # machine
members() { on "$1" -j member show | jq -r 'map("\(.name) \(.weight) \(.state)") | sort | join(", ")'; }
shown() { on m1 -j vip show | jq_true -r ".[] | select(.vip == \"$vip\") | $1"; } # filter
imported() { shown .machines; }
unknown() { on "$1" -j vip agent | jq_true '.vips == 0'; } # machine
unheld() { [ -z "$(vip=$via holders)" ]; }
answers() { ns cl curl -sSf --noproxy '*' -m "$(slowed 20)" --retry 1 --retry-all-errors "http://$vip:8080/who"; }
load() {
	for ((i = 0; i < 10000; i++)); do
		[ ! -e load.stop ] || return 0
		answers || echo failed
		sleep 0.2
	done
}

use old
lan_make m1 m2 m3
ns rt ip route add $vip via $via
for m in m1 m2 m3; do
	printf '%s\n' '[node]' "name = web-$m" "vip = $vip contact 192.0.2.11 standby 192.0.2.12" >>$m/handoffd.conf
	[ $m = m3 ] || echo "contact-address = $via/24 dev eth0" >>$m/handoffd.conf
done
must "a grid of the release starts" lan_grid replicas 3
for m in m1 m2 m3; do must "$m has the release's level" eventually has_own_level on $m; done
must "the standby becomes a member" eventually on m1 member add web-m2 vip $vip addr 192.0.2.12 weight 3
must "and so does a third machine" on m1 member add web-m3 vip $vip addr 192.0.2.13
must "which is drained" on m1 member drain web-m3 vip $vip
must "the vip serves" eventually answers
must "all members know the group" eventually all_alive m3
expected='web-m1 0 active, web-m2 3 active, web-m3 1 draining'
is "$(members m1)" "$expected" "with these weights and states"

if release_is_last; then
	load >load.out 2>load.err &
	load=$!
	for m in m3 m2 m1; do
		run_fail "the grid has not imported the vip before $m is upgraded" imported
		machine_stop $m
		must "$m is upgraded" machine_start new $m
		must "and is a member" eventually all_alive $m
		[ $m = m2 ] || continue
		machine_stop $m
		must "it can go back" machine_start old $m
		must "and is a member again" eventually all_alive $m
		machine_stop $m
		must "and forward" machine_start new $m
	done
else
	for m in m1 m2 m3; do machine_stop $m; done
	use new
	for m in m1 m2 m3; do unit_start $m xosd handoffd sites; done
fi
is "$(reply imported)" 192.0.2.11,192.0.2.12,192.0.2.13 "the grid imports the vip with its machines"
is "$(shown .via)" $via "and its next hop"
must "which is announced" eventually shown .announced
is "$(placement m1 'map(select(.role).name) | sort | join(" ")')" "web-m1 web-m2" "the pair is the same"
is "$(members m1)" "$expected" "and so are the weights and states"
if release_is_last; then
	touch load.stop
	wait "$load"
	is "$(grep -c failed load.out) $(grep -cm 10 '^m' load.out)" "0 10" "every request was answered"
fi
run_ok "it serves" answers

run_ok "a member is undrained under its name" on m2 member undrain web-m3 vip $vip
run_ok "and deleted" on m2 member del web-m3 vip $vip
must "it leaves, although its file names the vip" eventually unknown m3
is "$(imported)" 192.0.2.11,192.0.2.12 "and is no longer listed"
run_fail_with 'no member' "it cannot be deleted twice" on m2 member del web-m3 vip $vip
run_fail_with IPv4 "an IPv6 member is refused" on m2 member add web-m3 vip $vip addr 2001:db8::3
run_fail_with 'web-m2 has that address' "so is a second name" on m2 member add other vip $vip addr 192.0.2.12
run_ok "it is added again" on m2 member add web-m3 vip $vip addr 192.0.2.13 weight 2
must "and joins" eventually all_alive m3
is "$(members m3)" "${expected/1 draining/2 active}" "with its new weight"
must "it is deleted with that weight" on m2 member del web-m3 vip $vip
must "and leaves" eventually unknown m3
run_ok "its machine is added" on m2 member add m3 vip $vip weight 5
must "and joins" eventually all_alive m3
matches "$(members m3)" '(^|, )m3 5 active' "without the name and the weight of the deleted member"

must "the vip is deleted" on m1 vip del $vip
must "the next hop is given up" eventually unheld
for m in m1 m2 m3; do unit_stop $m handoffd; done
rm -r m1/handoff
for m in m1 m2 m3; do unit_start $m handoffd; done
must "the agents restart with the same files, one with an empty disk" eventually on m1 vip agent
must "and follow the grid" on m1 vip add 192.0.2.100 port 8080 machines m1
is "$(on m1 -j vip show | jq -r 'map(.vip) | join(" ")')" 192.0.2.100 "the deleted vip does not return"
run_ok "nor does its next hop" unheld
run_ok "a machine is added by its name" on m1 member add m2 vip 192.0.2.100
vip=192.0.2.100 must "and the grid finds it" eventually placement m1 'any(.name == "m2")'
[ "$_failed" -eq 0 ] || lan_logs
done_testing
