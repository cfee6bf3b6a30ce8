#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# The web console in Chromium, over TLS with verification on, set up as the manual says.
# XOS_SCREENSHOT=FILE saves the picture for the README.

. "$(dirname "$0")/lib/grid.sh"

grid_built
export HOME=$XOS_TMP
start_vnoded() { # node
	cat >"$g/$1/vnoded.conf" <<-END
		[grid]
		credentials = $g/$1/data/credentials
		[node]
		listen = $host
		port = 743$1
		data-dir = $g/$1/vnode
		run-dir = $g/$1/run
		user =
		[vnode]
		services = $XOS_BIN/../lib
		host = $XOS_BIN/xos-vnhost
		[http]
		listen = $host
		port = 808$1
	END
	spawn "$XOS_BIN/vnoded" --config "$g/$1/vnoded.conf" >"$g/$1/vnoded.log" 2>&1
	wait_until 60 ctl "$1" vnode show
}

# The browser knows only the root of the grid's issuer, and a client certificate.
import_certificates() {
	local db=sql:$HOME/.pki/nssdb bob=$XOS_TMP/bob

	mkdir -p "${db#sql:}" && certutil -d "$db" -N --empty-password &&
		wait_until 60 ctl 1 user add bob all out "$bob" &&
		pk12util -d "$db" -w "$bob/password" -i "$bob/browser.p12" &&
		certutil -d "$db" -A -t C,, -n xos -i "$bob/browser-authority.pem"
}

run_ok "a secure grid comes up" grid up 3 --secure
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
run_ok "a joined node has a certificate for browsers" wait_until 120 \
	cmp "$g"/{0,1}/data/credentials/browser-authority.pem
run_ok "the browser imports the root and a client certificate" import_certificates
holds "vnoded starts" start_vnoded 0
run_ok "with a virtual node" wait_until 60 ctl 0 vnode create counter service vn-counter.so members "$host:7430"
wait_until 60 ctl 0 vnode call counter add 1
# A machine names only 16 of its virtual nodes in its report.
for i in {10..26}; do
	ctl 0 vnode create "$(printf 'long%.0s' {1..14})$i" service vn-counter.so members "$host:7430" >/dev/null
done
run_ok "whose calls are in its metrics" test "$(curl -s -H 'Accept: application/openmetrics-text' \
	"http://$host:8080/metrics" | "$top/tools/testing/openmetrics" xos_vnode_call_duration_seconds_count)" -ge 1
relay /usr/bin/python3 "$top/tools/testing/host/lib/console.py" "$host" "$g" "$top/scripts/grid"
done_testing
