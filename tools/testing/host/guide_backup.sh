#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs age
# shellcheck disable=SC2016 # expanded by the stand-in
stand_in rsync 'echo "$@" >/var/lib/xos/uploaded'
grid_of m1 m2 m3
given 'xosctl key put fruit apple && xosctl vnode deploy db vn-sqlite.so'
given "xosctl vnode call db sql 'CREATE TABLE t AS SELECT 4711'"

block_run 'age-keygen'
block_run 'every 6h' "age1...=${got##* }"
block_run 'schedule upload'
block_run 'backup verify' "/var/backups/xos/m1/20260105T060004Z=/var/backups/xos/m1/2*Z"
stamp=$(on m1 ls /var/backups/xos/m1 | grep 'Z$')
shows "/m1/$stamp vault.example.org:xos/m1/" 'cat /var/lib/xos/uploaded'

given "xosctl key put fruit pear && xosctl vnode call db sql 'DELETE FROM t'"
block_run 'dry-run' "20260105T060004Z=$stamp"
shows apple 'xosctl key get fruit'
block_run 'vnode restore' "20260105T060004Z=$stamp"
shows 4711 "xosctl vnode call db sql 'SELECT * FROM t'"

block_run '/var/backups/all'
block_run 'key export'
done_testing
