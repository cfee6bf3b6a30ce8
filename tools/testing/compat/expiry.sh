#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# A grid that the oldest release installed, whose issuer and joined nodes expire on day 30.

. "$(dirname "$0")/../host/lib/grid.sh"
[ -n "${FULL:-}" ] || skip_all "only with FULL=1"
. "$(dirname "$0")/../host/lib/clock.sh"

release=$("$top/tools/testing/compat/build-release" 0.1.0) || bail "the release does not build"
old=$(wrap old "$release/build/release/bin")
expires_after() { # node, day
	openssl x509 -in "$(credentials "$1")/certificate.pem" -noout -checkend $(($2 * 86400))
}
restore() {
	local i
	each kill 0 1 2
	for i in 0 1 2 vo; do
		rm -r "${g:?}/$i"
		cp -a "$XOS_TMP/saved/$i" "$g/$i"
	done
}

XOS_BIN=$old "$release/scripts/grid" up 3 --secure --dir "$g" >/dev/null || bail "no grid"
XOS_BIN=$old await "the release stores a key" ctl 0 key put fruit apple
ids=$(XOS_BIN=$old identities) || bail "no identities"
each kill 0 1 2
cp -a "$g" "$XOS_TMP/saved"

day 25
each start 0 1 2
await "an upgraded issuer warns at once" reports 0 'issuer i0 expires in [45] days'
vo renew credentials "$(credentials 0)" >/dev/null
await "its renewal ends the warning" quiet 0
grid kill 1
grid start 1
await "a node that the release admitted renews with it" expires_after 1 300
await "and the grid serves" all_read fruit apple

restore
day 31
vo issue issuer i0 out "$(credentials 0)"
vo issue node n2 out "$(credentials 2)"
each start 0 1 2
await "day 31: the grid serves with a new issuer" all_read fruit apple
is "$(identities)" "$ids" "and its identities"

restore
day 4000
for i in 0 1 2; do vo renew credentials "$(credentials $i)" >/dev/null; done
each start 0 1 2
await "day 4000: one command per machine revives the grid" all_read fruit apple
is "$(identities)" "$ids" "with its identities"
done_testing
