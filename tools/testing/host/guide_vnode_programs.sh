#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: soak
# time-limit: 900

. "$(dirname "$0")/lib/guide.sh"

needs psql gunicorn
with_vips
with_registry
grid_of m1 m2 m3

everywhere 'systemd-tmpfiles --create postgresql-common.conf'
given PGPASSWORD=typed
postgres=(/usr/lib/postgresql/*)
typed=$'typed\ntyped' block_run 'initdb' "/usr/lib/postgresql/15=${postgres[-1]}"
given "psql -h m2 -p 15432 -U postgres -c 'CREATE DATABASE shop'"
block_run 'vnode exec'
run_ok "the dump is complete" grep 'dump complete' shop.sql
block_run 'vnode status' FILE=db.backup ' follow='
shows shop 'psql -h m2 -p 15433 -U postgres -l'
given 'xosctl vnode delete db && xosctl vnode delete db2'

install -D "$lib/program_notes.py" app/app.py
block_run 'gunicorn'
shows first 'curl -fsS http://192.0.2.80/ --json first && curl -sS http://192.0.2.80/'
given 'xosctl vnode delete notes'

web_image postgres:17 5432 "db \$POSTGRES_PASSWORD"
web_image shop:1.4 8000 "web \$DB_PASSWORD"
everywhere "printf '#!/bin/sh\\nexec sleep infinity\\n' | install -D /dev/stdin /opt/shop/worker"
block_text 'programs:' >grid.yaml
given 'echo hidden | xosctl secret set db && xosctl apply grid.yaml'
shows 'web hidden' 'curl -sS http://m2/'
shows 'db hidden' 'xosctl vnode exec worker -- curl -sS http://db:5432/'
done_testing
