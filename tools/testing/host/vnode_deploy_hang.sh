#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
# runs-in: soak
#
# A machine hangs after a deployment has selected it.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib/grid.sh"

grid_built
cd "$XOS_TMP" || exit
grid up 4 --vnodes >grid.json || bail "no grid"
published() { ctl 0 -j select 'has agent.vnoded' | jq_true '.found == 4' >/dev/null; }
wait_until 60 published || bail "xosd does not publish vnoded"
ctl 0 -w 60000 config set vnode.replace-after 3600 >/dev/null || bail "replace-after cannot be set"

signal() { kill "-$1" "$(cat "$g/$2/vnoded.pid")"; } # signal, machine
deploy() { ctl 0 vnode deploy "$@" where 'machine != "m0" order by machine desc' &>"$1.out"; }
has_replica() { ctl "$1" -j vnode show | jq_true "any(.name == \"$2\")" >/dev/null; } # machine, name
lacks_replica() { ctl "$1" -j vnode show | jq_true "all(.name != \"$2\")" >/dev/null; }

# m3 has the file from now on, so its first reply completes a selection.
deploy first vn-counter.so replicas 1 || bail "no deployment: $(<first.out)"

# The claim of the name cannot be stored while m0's xosd is stopped.
deploy_on_hung() { # name
	signal STOP 3
	deploy "$1" vn-counter.so replicas 1 &
	deploying=$!
	wait_until 60 grep -q "deploy virtual node $1" "$g/0/vnoded.log"
	sleep 0.3
	kill -STOP "$(<"$g/0/pid")"
	signal CONT 3
	sleep 0.5
	signal STOP 3
	kill -CONT "$(<"$g/0/pid")"
}

deploy_on_hung second
wait $deploying
is $? 0 "a deployment succeeds although its machine hangs before it has a replica"
run_ok "on another machine" has_replica 2 second
if grep -q 'second: .* selecting again' "$g/0/vnoded.log"; then
	run_ok "which serves" ctl 0 -w 60000 vnode call second add 1
else
	skip "the selection is repeated" "a slow host has rejected m3 earlier"
fi
signal CONT 3
wait_until 60 published

deploy_on_hung deleted
wait_until 60 ctl 0 -y vnode delete deleted || bail "nothing was deleted"
wait $deploying
run_ok "a name that is deleted meanwhile is not deployed again" wait_until 20 lacks_replica 2 deleted
signal CONT 3
wait_until 60 published

# This service takes a while to start.
"${CC:-gcc}" -shared -fPIC -o slow.so -I "$top/agents/libxos" -include unistd.h \
	"$top/tools/samples/vnode/vn-counter.c" -xc - \
	<<<'__attribute__((constructor)) static void pause_start(void) { sleep(10); }' || bail "no service"
deploy third ./slow.so replicas 3 time-max 60000 &
deploying=$!
wait_until 60 has_replica 3 third
signal STOP 3
wait $deploying
is $? 0 "a deployment succeeds with a hung minority"
run_ok "and names it instead of waiting" grep 'exists, but .*m3.* has stopped responding' third.out
signal CONT 3
wait_until 60 published

# This service starts only on m2. m1 responds all the time.
"${CC:-gcc}" -shared -fPIC -o only-m2.so -I "$top/agents/libxos" -D_GNU_SOURCE "-DM2=\"$g/2/\"" \
	"$top/tools/samples/vnode/vn-counter.c" -xc - <<'EOF' || bail "no service"
#include <dlfcn.h>
#include <string.h>
#include <unistd.h>
__attribute__((constructor)) static void hang(void)
{
	Dl_info file;

	while (!dladdr(hang, &file) || !strstr(file.dli_fname, M2))
		sleep(999);
}
EOF
deploy fourth ./only-m2.so replicas 3 time-max 600000 &
deploying=$!
for m in 2 3; do wait_until 60 has_replica $m fourth; done
runs_on_m2() { ctl 2 -j vnode show | jq_true 'any(.name == "fourth" and .host == "ready")' >/dev/null; }
wait_until 60 runs_on_m2 || bail "the service does not start on m2"
sleep 0.5
for m in 2 3; do signal STOP $m; done
wait $deploying
matches "$? $(<fourth.out)" '^4 .*has no majority, because .*m[23].* has stopped responding' "a hung majority is an error, even if part of it has started"
for m in 2 3; do signal CONT $m; done

timeout 150 "$XOS_BIN/xosctl" -r "$g/0/run" vnode deploy fifth ./only-m2.so replicas 1 \
	where 'machine == m1' time-max 600000 &>fifth.out &
deploying=$!
wait_until 60 has_replica 1 fifth
sleep 12
holds "a command waits while the local vnoded responds" kill -0 $deploying
signal STOP 0
wait $deploying
matches "$? $(tr '\n' ' ' <fifth.out)" '^4 .*no response in 30000 ms.*fifth may have been created' \
	"but not when it hangs"
signal CONT 0

done_testing
