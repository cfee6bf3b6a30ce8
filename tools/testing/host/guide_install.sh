#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

stand_in apt :
for name in m1 m2 m3 node1; do machine_add $name; done
block_run 'apt install ./xos_*.deb
xosctl init'
token=$(grep -o 'xos1\.[^ ]*' <<<"$got")
block_run 'replicas 1'
eventually 'xosctl key put early yes'
for name in m2 m3; do at=$name block_run 'xosctl join' "xos1.tWE9T...=$token"; done
given 'xosctl config set replicas 3'
grid_serves 3
at=m2 block_run 'invite revoke'
retry=. block_run 'xosctl doctor'
at=m3 shows yes 'xosctl key get early'

echo '192.0.2.4 node1.example.org' >>/run/guide/hosts
at=node1 block_run 'advertise'
done_testing
