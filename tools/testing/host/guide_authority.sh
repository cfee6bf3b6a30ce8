#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

for name in outside n1 n2 n3; do machine_add $name; done
typed='a long passphrase'
block_run 'vo init' 'NAME=example passphrase-fd 0' ' out = passphrase-fd 0 out '
given 'xosctl vo token node name n3 passphrase-fd 0 out n3.token'
given 'tar -c n1.credentials | ssh n1 tar -x && tar -c n2.token | ssh n2 tar -x && tar -c n3.token | ssh n3 tar -x'
at=n1
given "sed -i '0,/^# listen = .*/s//listen = 192.0.2.2/' /etc/xos/{xosd,vnoded,handoffd}.conf"
block_run 'xosd --init'
for name in n2 n3; do at=$name block_run 'xosctl join' n2=$name; done
grid_serves 3
done_testing
