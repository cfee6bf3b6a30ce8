#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs age
grid_of m1 m2 m3
given 'xosctl key put fruit apple && xosctl vnode deploy db vn-sqlite.so'
given "xosctl vnode call db sql 'CREATE TABLE t AS SELECT 4711'"
given 'echo marmalade | xosctl secret set pass'
given 'xosctl backup key export grid.key && xosctl backup /var/backups/all'
given 'age-keygen -o backup.key'
given "xosctl backup schedule encrypt ${got##* } && xosctl backup run now"
stamp=$(on m1 ls /var/backups/xos/m1 | grep 'Z$')

given 'xosctl secret delete pass'
block_run 'secrets-only'
shows pass 'xosctl secret list'

for name in m2 m3; do
	given "ssh $name systemctl kill && mkdir -p /srv/rest/$name &&
		ssh $name tar -cC /var/lib/xos . | tar -xC /srv/rest/$name"
done
block_run 'salvage'
shows sealed 'test -s /var/backups/rest && ! grep -aq marmalade /var/backups/rest && echo sealed'
shows 'failed...failed' 'xosctl node show'
shows 'most replica classes' "! $(block_text 'recover ranges' | sed 's/^# //') 2>&1"
block_run 'node show' 'recover=recover -y'
shows apple 'xosctl key get fruit'

given 'systemctl kill'
machine_add m4
given 'mkdir /mnt/vault && cp -r /var/backups/xos/m1 /mnt/vault && tar -cP backup.key /mnt/vault | ssh m4 tar -xP'
at='m4'
block_run 'init from' "20260105T060004Z=$stamp"
machine_join m5
machine_join m6
given 'xosctl init resume'
shows apple 'xosctl key get fruit'
shows 4711 "xosctl vnode call db sql 'SELECT * FROM t'"
done_testing
