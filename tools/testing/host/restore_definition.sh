#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# A restore in place brings back the data of a service or a program, and its definition only on request.
# shellcheck disable=SC2016 # expanded by the program's shell

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/image.sh" || exit
. "$(dirname "$0")/lib/program.sh"

vnode() { ctl 0 -w 120000 vnode "$@"; }
definition() { ctl 0 -j vnode show sum | jq -r '.[0] | "\(.service | split("@")[0]) \(.policy)"'; }
inside() { vnode exec shop -- sh -c "$1" </dev/null; }
state() { inside 'echo $(cat /version) $PAYMENTS $(cat /srv/orders)'; }

export TMPDIR=$PWD
grid up 1 --replicas 1 --vnodes >grid.json || bail "no grid"
wait_until 120 ctl 0 key put probe 1
wait_until 60 vnodeds_found 0 1

cp "$XOS_BIN/../lib/vn-counter.so" old.so
{ cat old.so && echo; } >new.so
{ vnode deploy sum ./old.so replicas 1 && vnode call sum add 5 && vnode backup sum sum.backup &&
	vnode upgrade sum ./new.so untried && vnode policy sum warm && vnode call sum add 1; } >out 2>&1 ||
	bail "no service: $(<out)"
rm new.so
matches "$(vnode restore sum sum.backup replace definition dry-run)" \
	'definition changes: service: new.so@.* -> old.so@.*policy: warm -> ' "a dry run names a service's changes"
holds "a service is restored in place" vnode restore sum sum.backup replace
matches "$(vnode call sum get) $(definition)" '^5 .*new.so warm$' "with its old data and its present file and policy"
holds "it is restored with its definition" vnode restore sum sum.backup replace definition
is "$(definition)" "old.so active" "which is that of the backup"

{ ctl 0 backup all && ctl 0 key put probe 2 && vnode delete sum &&
	vnode deploy sum ./old.so replicas 1 time-max 7000; } >out 2>&1 || bail "no other service: $(<out)"
restore_all() { ctl 0 -w 120000 restore all replace vnode sum "$@"; }
run_fail_with "add 'definition'" "a dry run of the grid's restore checks the named service" restore_all dry-run
run_fail_with "add 'definition'" "so does the restore" restore_all
is "$(ctl 0 key get probe)" 2 "before it changes a key"
holds "it accepts that word" restore_all definition
matches "$(ctl 0 key get probe) $(vnode call sum get)" '^1 5 ' "and restores the keys and the service"

image_tree tree
mkdir tree/srv
for version in 1 2; do
	echo v$version >tree/version
	image_make $version tree --config.cmd={sleep,9999} --config.stopsignal SIGKILL --config.volume /srv
done
{ vnode run shop image ./images:1 size 32M replicas 1 env PAYMENTS=sandbox && inside 'echo monday >/srv/orders' &&
	vnode backup shop shop.backup && inside 'echo tuesday >/srv/orders' &&
	vnode restart shop image ./images:2 size 48M env PAYMENTS=live; } >out 2>&1 || bail "no program: $(<out)"
rm -r images
matches "$(vnode restore shop shop.backup replace dry-run memory 1G)" \
	"definition changes: memory: [^,]*only 'definition' would change: image.*size: 48M -> 32M, env PAYMENTS: live -> sandbox" \
	"a dry run names what changes, and what stays"
holds "a program is restored in place" vnode restore shop shop.backup replace
is "$(state)" "v2 live monday" "with its old data and its present image and environment"

inside 'echo wednesday >/srv/orders'
run_fail_with 'returning to the previous state' "a replacement that fits on no machine is refused" \
	vnode restore shop shop.backup replace memory 999G
is "$(state)" "v2 live wednesday" "and the program runs with the data that it had"

holds "the program is restored with its definition" vnode restore shop shop.backup replace definition
is "$(state)" "v1 sandbox monday" "which is that of the backup"

echo v3 >tree/version
image_make 3 tree --config.cmd={sleep,9999} --config.stopsignal SIGKILL --config.volume /srv
holds "a restore from a pipe takes an image of the caller" vnode restore shop - replace image ./images:3 < <(cat shop.backup)
is "$(state)" "v3 sandbox monday" "which the worker installs"

done_testing
