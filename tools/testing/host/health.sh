#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 1800
#
# Breaks the services of a grid. Status, doctor, /healthz, the console and an alert must name each
# failure, and a node that cannot serve must send its clients away.
#
# XOS_BREAK is a regular expression that selects scenarios of lib/health.py. With XOS_PROMPT=1 they
# must also meet the documented times, which needs an idle machine.

. "$(dirname "$0")/lib/grid.sh"

grid_built
if [ "$(ip -o link show up | wc -l)" != 1 ] || ! nft add table inet health 2>/dev/null; then
	skip_all "needs nftables and a network namespace (tools/testing/isolated, as root)"
fi

# Each machine runs in a group of its own, by which the firewall recognises its packets.
bin=$XOS_BIN
export XOS_BIN=$XOS_TMP/bin
mkdir "$XOS_BIN"
ln -s "$bin/../lib" "$XOS_TMP/lib"
ln -s "$bin/xosctl" "$bin/xos-vnhost" "$XOS_BIN"
for agent in xosd vnoded; do
	cat >"$XOS_BIN/$agent" <<-END
		#!/bin/bash
		machine=\${2%/*}
		exec setpriv --keep-groups --regid \$((61000 + \${machine##*/})) "$bin/$agent" "\$@"
	END
	chmod +x "$XOS_BIN/$agent"
done

run_ok "a grid comes up" grid up 3 --vnodes
run_ok "with a virtual node" grid vnode orders vn-counter.so
relay /usr/bin/python3 -B "$top/tools/testing/host/lib/health.py" "$top" "$g" \
	"${XOS_BREAK:-^(drain|large_packets_dropped|vnoded_killed)\$}"
done_testing
