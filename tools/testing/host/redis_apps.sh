#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# Debian's redis-py, Django cache, RQ and Celery run unchanged against a grid, also while a node dies.

. "$(dirname "$0")/lib/grid.sh"

plan 6

grid_built
run_ok "a grid of five comes up" grid up 5
REDIS_HOST=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
export REDIS_HOST PYTHONPATH=$top/tools/testing/host/lib PYTHONDONTWRITEBYTECODE=1 C_FORCE_ROOT=1
kill_node=("$top/scripts/grid" kill 0 --dir "$g")

# On a busy machine a command may return TIMEOUT, which these applications do not retry.
# A scenario is repeated only after such an error. Status 3 is a violation, and is final.
scenario() { # name, arguments
	local status
	for _ in 1 2 3; do
		ctl 0 status >/dev/null 2>&1 || grid start 0
		wait_until 120 complete 1 5
		status=0
		/usr/bin/python3 "$PYTHONPATH/redis_apps.py" "$@" >"$XOS_TMP/out" 2>&1 || status=$?
		[ $status != 0 ] || return 0
		tail -n 30 "$XOS_TMP/out"
		[ $status != 3 ] && grep -q 'TIMEOUT\|TRYAGAIN\|CLUSTERDOWN\|ClusterDown\|TryAgain' "$XOS_TMP/out" || return 1
	done
	return 1
}

run_ok "redis-py sends large pipelines" scenario pipelines
run_ok "Django caches large pages" scenario django_cache
run_ok "RQ and Celery finish every job while a node dies" scenario queues "${kill_node[@]}"
run_ok "Sentinel clients move to a live node, and a lock never has two holders" scenario locks "${kill_node[@]}"

run_ok "the grid goes down" grid down
