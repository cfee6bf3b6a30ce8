#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900
#
# A renewal follows the authority's window, and an order that outlasts a lease completes.

. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/../selftests/xos/vip_lib.sh"
. "$(dirname "$0")/lib/acme.sh"

cd "$XOS_TMP" || exit
# Pebble 2.4 has no renewal windows. This reports the one in the file "window" as uacme 1.7.6 does,
# and delays orders while the file "slow" exists.
install /dev/stdin bin/uacme <<-SH
	#!/bin/sh
	case "\$*" in
	*--help) echo '[-i|--no-ari]' && exit ;;
	*--verbose*) openssl x509 -in shop.test/cert.pem -noout && cat "$XOS_TMP/window"; exit 1 ;;
	*issue*) while [ -e "$XOS_TMP/slow" ]; do sleep 1; done ;;
	esac
	exec $(PATH=${PATH#*:} command -v uacme) "\$@"
SH
suggest() { echo "uacme: certificate renewal window: start=$(date -ud "@$1" +%FT%T.5Z) end=$(TZ=UTC-2 date -d "@$2" -Iseconds)" >window; }
later=$(($(date +%s) + 10 * 86400))
suggest $later $((later + 60))
lan_make m1 m2
lan_grid replicas 1 || bail "the grid does not start"
pebble_start "certificateValidityPeriod: $((90 * 86400))"
certificate() { on m1 -j vip show | jq_true -c ".[].sites[].certificate | $1"; }

on m1 config set acme.directory $directory >/dev/null
on m1 site add shop.test vip $vip server 127.0.0.1:8080 https yes >/dev/null
wait_until 120 trusted shop.test who || bail "no certificate"
holds "the renewal moves into the authority's window" \
	wait_until 60 certificate ".[\"next-order\"] - $later | 0 <= . and . < 60"
is "$(orders)" 1 "the query has ordered nothing"

old=$(serial shop.test)
touch slow
suggest $((later - 20 * 86400)) $((later - 19 * 86400))
for m in m1 m2; do
	unit_stop $m xosd
	unit_start $m xosd
done
holds "a window in the past starts an order" wait_until 120 certificate .ordering
begun=$SECONDS machine=$(certificate .ordering)
outlasted() { ! certificate ".ordering == $machine and .attempts == 1" || ((SECONDS - begun > 320)) || ! sleep 5; }
wait_until 400 outlasted
holds "it keeps its lease for more than five minutes" certificate ".ordering == $machine and .attempts == 1"
rm slow window
holds "and completes" wait_until 120 renewed shop.test "$old"
holds "no temporary file is left" wait_until 60 rmdir orders
# shellcheck disable=SC2154
[ "$_failed" -eq 0 ] || tail m?/{xosd,sites}.log cl/pebble.log | diag
done_testing
