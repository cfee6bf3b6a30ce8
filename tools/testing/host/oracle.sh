#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
#
# Random rows and queries against a brute-force oracle, on select and on both backends of the
# directory. There are more records than a query keeps in memory (2048), and so more than fit in a
# page, a reply or a bucket. XOS_ORACLE_RING and XOS_ORACLE_KAD set their numbers.

. "$(dirname "$0")/lib/grid.sh"

plan 8

grid_built

oracle() { python3 "$top/tools/testing/host/lib/oracle.py" "$XOS_BIN/xosctl" "$g" 2 "${XOS_ORACLE_SEED:-27}" "$@"; }
both_machines() { [ "$(ctl 0 select count)" = "complete, 2 found" ]; }

run_ok "a grid comes up" grid up 2 --replicas 1 --secure
wait_until 60 both_machines
wait_until 60 ctl 0 dir namespace add ring backend ring index n ttl 1d
wait_until 60 ctl 0 dir namespace add kad backend kad index n,state replicas 1 ttl 1d
wait_until 60 ctl 0 dir namespace add sealed backend kad signed yes availability 99.9% ttl 1d

run_ok "select agrees with the oracle" oracle select
run_ok "so does backend ring" oracle ring "${XOS_ORACLE_RING:-2100}"
run_ok "and backend kad" oracle kad "${XOS_ORACLE_KAD:-2100}"
run_ok "and kad with signed records" oracle sealed 10
is "$(ctl 1 -j dir query kad 'n in 100..110 explain' | jq -r '.plan[]')" "index n: 100..110" "kad uses its index"
is "$(ctl 1 dir namespace | grep sealed | tr -s ' ')" \
	"sealed backend kad ttl 86400s availability 0.999 parts 4 read quorum signed yes readers @0 writers @0" "options are shown"

run_ok "all go down" grid down
