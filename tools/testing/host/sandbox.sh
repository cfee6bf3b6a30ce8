#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A library that probes for a system call while an agent starts must find it absent if the agent's
# filter denies it later.

. "$(dirname "$0")/lib/grid.sh"

plan 11

cc -D_GNU_SOURCE -shared -fPIC -o "$XOS_TMP/probe.so" "$top/tools/testing/host/lib/probing-library.c" ||
	bail "probing-library.c does not compile"
probing() { ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0 LD_PRELOAD=$XOS_TMP/probe.so "$@"; }
absent() { is "$(sed -n 's/^io_uring probe: //p' "$2")" ENOSYS "$1 has no io_uring when it creates its loop"; }
filters() { awk '/^Seccomp_filters:/ { print $2 }' "/proc/$1"/task/*/status | sort -u; }
filtered() { is "$(filters "$2")" $(($(filters $$) + 2)) "all threads of $1 have both filters"; }

probing grid up 1 --replicas 1 --vnodes >/dev/null || bail "the grid does not start"
absent xosd "$g/0/log"
filtered xosd "$(<"$g/0/pid")"
run_ok "it stores a key" wait_until 60 ctl 0 key put greeting hello
absent vnoded "$g/0/vnoded.log"
filtered vnoded "$(<"$g/0/vnoded.pid")"
filtered "its spawner" "$(pgrep -P "$(<"$g/0/vnoded.pid")")"
run_ok "it runs a service" grid vnode counter vn-counter.so

printf '%s\n' '[front]' 'vip = 127.0.0.1' 'port = 18480' 'server = 127.0.0.1:18481' '[node]' 'user =' \
	"run-dir = $g/0/run" >"$XOS_TMP/frontd.conf"
probing spawn "$XOS_BIN/frontd" --config "$XOS_TMP/frontd.conf" 2>"$XOS_TMP/frontd.log"
frontd=$!
run_ok "frontd starts" wait_until 60 grep -q forwarding "$XOS_TMP/frontd.log"
absent frontd "$XOS_TMP/frontd.log"
filtered frontd $frontd

# It creates its loop, and then stops because xosd has this port.
printf '%s\n' '[grid]' 'name = local' 'insecure = yes' "group-key = $g/group.key" '[node]' 'name = m0' 'user =' \
	"$(grep -m1 ^listen "$g/0/xosd.conf")" 'port = 7400' "data-dir = $XOS_TMP/handoffd" \
	"run-dir = $g/0/run" >"$XOS_TMP/handoffd.conf"
absent handoffd <(may_exit probing "$XOS_BIN/handoffd" --config "$XOS_TMP/handoffd.conf" 2>&1)
