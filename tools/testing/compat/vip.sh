#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0+
#
# A vip that the release stored keeps its ports, options and TLS key through an upgrade of xosd,
# handoffd and frontd: after a full stop, and one machine at a time. nft stands in for the kernel
# module; the selftest handoff_upgrade.sh moves connections between the versions.

. "$(dirname "$0")/lib/release.sh"
. "$compat/../selftests/xos/vip_lib.sh"

[ "$(id -u)" = 0 ] || skip_all "needs root"
unshare -n nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables, or no network namespaces"
[ -x "$nginx" ] || skip_all "no nginx"
[ -x "${build[new]}/selftests/handoffd_nft" ] || bail "handoffd_nft is not built (make helpers)"

use() { # version
	PATH=${build[$1]}/bin:$PATH
	handoffd=${build[$1]}/selftests/handoffd_nft
}
machine_stop() { # machine
	for unit in handoffd sites xosd; do unit_stop "$1" $unit; done
	rm -r "$1/run"
}
machine_start() { # version, machine
	use "$1"
	unit_start "$2" xosd handoffd sites
	eventually runs "$1" "${pid[$2.xosd]}" && eventually runs "$1" "${pid[$2.sites]}"
}
vnodes_on() { # machines
	local machines=("$@")
	lan_vnodes
}
# The client trusts only the certificate that the release stored.
answers() {
	ns rt ip neigh flush dev br0
	fetch "https://$vip/who" | grep -x 'm[123]' && fetch "http://$vip:8080/who" | grep -x 'm[123]'
}
# A member that has just restarted can be listed as serving before it has configured its proxy.
serves() { # machine
	ls m{1,2,3}/run/sites/*/frontd.conf || return
	on "$1" key get ready && placement "$1" 'length == 3 and all(.state == "serving")' && answers
}
definition() {
	"${build[old]}/bin/xosctl" -r m1/run -j vip show | jq -cen 'input[] | {vip, where, ports, "drain-deadline"}' &&
		grep -h '^timeout' m[123]/run/sites/*/frontd.conf
}

use old
lan_make m1 m2 m3
certificate_make site IP:$vip
must "a grid of the release starts" lan_grid replicas 3
for m in m1 m2 m3; do must "$m has the release's level" eventually has_own_level on $m; done
must "it stores a vip" on m1 vip add $vip port 8080 where 'cores >= 1' drain-deadline 2 nowait
must "with a port for HTTPS" on m1 vip add $vip port 443 server localhost:8080 \
	certificate site.pem key site.key option timeout=80 nowait
rm site.key
must "which serves" eventually serves m1
reply definition >expected
matches "$(<expected)" 'cores >= 1.*443.*(.timeout=80){3}$' "with these settings"

for m in m1 m2 m3; do machine_stop $m; done
mkdir released
cp -a m1 m2 m3 released
for m in m1 m2 m3; do must "$m starts as the new version" machine_start new $m; done
must "the vip serves after a full stop" eventually serves m1
reply definition >actual
same_file expected actual "with the same settings"

if release_is_last; then
	for m in m1 m2 m3; do machine_stop $m; done
	scan_logs .
	rm -r m1 m2 m3 && mv released/* .
	for m in m1 m2 m3; do must "$m starts as the release again" machine_start old $m; done
	must "the vip serves" eventually serves m1
	for m in m1 m2 m3; do
		if [ $m = m3 ]; then
			for options in 'a.test/api server localhost:8080' 'a.test server localhost:8080 allow ::1'; do
				read -ra words <<<"$options"
				run_fail_with 'need feature level 4' "site $options waits for m3" on m1 site add "${words[@]}" vip $vip
			done
			run_fail_with 'need feature level 4' "so does a grid file" \
				on m1 apply - <<<"sites: {a.test: {vip: $vip, redirect: b.test}}"
			run_fail_with 'needs feature level 4; upgrade m3 ' "and any other change by a file" \
				on m1 apply - <<<'settings: {grid.rebuild-seconds: 77}'
			run_fail_with 'need feature level 4' "and an option that its frontd lacks" \
				on m1 vip change $vip port 443 option access-log-keep=2
			must "m1 runs vnoded" vnodes_on m1
			launch m2 app python3 -ISm http.server 8089
			must "a site has another port" on m1 site add b.test vip $vip:81 server localhost:8080
			must "on all members" eventually serves m1
			must "that gets a server which m1 lacks" on m1 vip add $vip port 81 server localhost:8089 nowait
			must "m1 notices" eventually grep -q '8089 fails' m1/handoffd.log
			must "it cannot relay yet, so it gets no clients there" eventually \
				placement m1 'map(select(.name < "m3").state) | sort == ["serving", "unhealthy"]'
			on m1 site del b.test && on m1 vip del $vip port 81
			unit_stop m2 app KILL
			for unit in vnoded runner; do unit_stop m1 $unit; done
		fi
		machine_stop $m
		must "it serves without $m" eventually answers
		must "$m is upgraded" machine_start new $m
		must "and serves with the others" eventually serves $m
	done
	reply definition >actual
	same_file expected actual "the settings are the same after the rolling upgrade"
	must "sites then have all options" eventually on m1 site add a.test/api vip $vip server localhost:8080 allow ::1 nowait
	must "beside a plain host name" on m1 site change a.test server localhost:8080 nowait
	statuses() { [ "$(fetch --no-fail -H 'Host: a.test' -o /dev/null -o /dev/null -w '%{http_code} ' "http://$vip/"{who,api})" = "$1 " ]; }
	must "and they apply" eventually statuses '200 403'
	use old
	for m in m1 m2 m3; do
		unit_stop $m sites
		unit_start $m sites
	done
	must "a frontd of the release does not ignore them" eventually statuses '503 503'
fi
done_testing
