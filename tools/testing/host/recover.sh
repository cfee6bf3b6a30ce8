#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
# runs-in: soak
#
# A grid with a service and a program starts on one machine, grows to three, loses two, is recovered
# with interruptions, and grows again. The old machines return in between.

. "$(dirname "$0")/lib/machines.sh"
. "$(dirname "$0")/lib/image.sh" || exit
. "$(dirname "$0")/lib/program.sh"

vnoded_start() { # machine
	if ! grep -q runner "$g/$1/vnoded.conf"; then
		printf '%s\n' '[programs]' "runner = $g/$1/runner.sock" "listen = $(address "$1")" >>"$g/$1/vnoded.conf"
		spawn xos-runner "$g/$1/runner.sock" root >>"$g/$1/runner.log" 2>&1
	fi
	agent_start "$1" vnoded
}
boot() { agent_start "$1" && vnoded_start "$1"; }
power_off() { for agent in vnoded xosd; do agent_stop "$1" $agent KILL; done; }
recover() { on 2 -w 60000 "$@" recover config "$g/2/xosd.conf" </dev/null; }
cache() { timeout 20 redis-cli -h "$(address "$1")" -p 6390 "${@:2}"; }
put() { # machine, value
	on "$1" key put k "$2" && [ "$(cache "$1" set k "$2")" = OK ] &&
		on "$1" vnode call db sql "CREATE TABLE IF NOT EXISTS t(v); DELETE FROM t; INSERT INTO t VALUES('$2')"
}
has() { [ "$(on "$1" key get k) $(on "$1" vnode call db query 'SELECT v FROM t') $(cache "$1" get k)" = "$2 $2 $2" ]; }
advises() { [[ $(on "$1" status 2>&1) == *"xosctl $2"* ]]; }
voters() { on "$1" -j vnode show | jq_true "map(select(.voters == $2)) | length == 2"; }
# A new replica shows the voters of the past while it replays the log, so query the old one first.
grow() { # a member, two new machines
	join_line=$(on "$1" -j invite config "$g/$1/xosd.conf" | jq -r .join)
	for m in "$2" "$3"; do machine_join "$m" && vnoded_start "$m"; done
	wait_until 180 machines_serve "$1" 3 && wait_until 120 on "$1" config set replicas 3 >/dev/null &&
		wait_until 180 voters "$1" 3 && wait_until 60 voters "$3" 3 && wait_until 120 program_whole "$1" cache
}
# Kills the command when it runs a program whose arguments match.
interrupt() { # program, pattern
	rm -rf "$XOS_TMP/trap" && mkdir "$XOS_TMP/trap"
	cat >"$XOS_TMP/trap/$1" <<-END
		#!/bin/sh
		$(command -v "$1") "\$@" || exit
		case "\$*" in $2) kill -KILL \$PPID ;; esac
	END
	chmod +x "$XOS_TMP/trap/$1"
	PATH=$XOS_TMP/trap:$PATH recover -y
	[ $? = 137 ]
}

machine_files 1
advice=$(on 1 init machine m1 listen "$(address 1)" config "$g/1/xosd.conf" | sed -n 's/.*run: xosctl //p')
boot 1
run_ok "status repeats the advice" wait_until 90 advises 1 "$advice"
# shellcheck disable=SC2086
run_ok "the advice of a plain init works" wait_until 60 on 1 $advice
wait_until 60 vnodeds_found 1 1
run_ok "one machine runs a service" wait_until 60 on 1 vnode deploy db vn-sqlite.so
image_tree tree "$(command -v redis-server)"
image_make redis tree --config.workingdir /data
run_ok "and a program from an image" on 1 -w 120000 vnode run cache image ./images:redis data /data size 32M port 6390 listen 6390 -- \
	"$(command -v redis-server)" --port 6390 --protected-mode no --appendonly yes --appendfsync always
run_ok "and stores data in all of them" wait_until 90 put 1 one
first_table=$(echo "$g"/1/vnoded/volumes/*.table)
on 1 acl add alice read app/
on 1 backup schedule dir "$XOS_TMP/sets" >/dev/null 2>&1
on 1 config set grid.fence-seconds 86400 >/dev/null
holds "all of it grows to three machines" grow 1 2 3
run_ok "with its data" wait_until 60 has 3 one
wait_until 60 on 1 vnode deploy elsewhere vn-counter.so replicas 1 where 'machine == m3' >/dev/null
on 1 -w 120000 vnode run torn data "$XOS_TMP/torn" size 32M port 6391 -- "$(command -v redis-server)" --port 6391 >/dev/null
wait_until 120 program_whole 2 torn
torn=$(find "$g/2/vnoded/volumes" -name '*.table' ! -name "$(basename "$first_table")")

version=$(on 2 -j history last 1 | jq '.[0].version')
power_off 3
run_fail_with 'majority responds' "recover refuses while a majority responds" recover -y
wait_until 60 on 2 node remove m3 >/dev/null
wait_until 120 put 2 two >/dev/null
wait_until 60 has 2 two
agent_stop 1 xosd KILL
run_fail_with 'majority of virtual node' "also that of a virtual node" recover -y
agent_stop 1 vnoded KILL
run_ok "status names the command" wait_until 90 advises 2 recover
unconfirmed() { ! recover >"$XOS_TMP/plan" 2>&1 && grep 'must be off' "$XOS_TMP/plan"; }
run_ok "it needs a confirmation" wait_until 60 unconfirmed
matches "$(<"$XOS_TMP/plan")" 'db: acknowledged.*elsewhere: EVERYTHING' "and says what may be lost"
run_ok "a survivor can save a service" on 2 vnode backup db "$XOS_TMP/db" partial
run_ok "and a program" on 2 vnode backup cache "$XOS_TMP/cache.backup" partial

run_ok "it is killed while it copies" interrupt cp '*vnoded'
# The first extent gets a log index from the future, as in a replica that is catching up.
printf '\1' | dd of="$torn" bs=1 seek=4097 conv=notrunc status=none
run_ok "and while it removes the old store" interrupt rm '*store.db'
run_fail_with 'run it again' "xosd does not serve a part of the keys" timeout 60 xosd --config "$g/2/xosd.conf"
run_ok "and before its last step" interrupt sync '*vnoded'
matches "$(recover -y 2>&1)" 'torn is not recovered.*The grid is recovered' \
	"the same command completes it, without a half-copied volume"
run_fail_with 'nothing to recover' "and then changes nothing" recover -y
run_ok "the originals are kept" on 2 salvage "$XOS_TMP/keys" "$g/2/data.before-recovery.1/xosd" partial
is "$(cd "$g/2" && echo data.*/vnoded/log)" data.before-recovery.1/vnoded/log "once"
boot 2
run_ok "the survivor has the keys, the service and the program" wait_until 120 has 2 two
is "$(on 2 history | grep -A2 ': recover$' | grep -c '3 -> 1')" 1 "the history has the lower replica count once"
matches "$(on 2 acl show) $(on 2 config get grid.fence-seconds)" 'alice.*86400' "and the permissions and settings"
matches "$(on 2 -w 2000 export version "$version")" 'grid.replicas: 3.*alice' "an earlier version is exported as it was"
run_ok "the name of a lost virtual node can be freed" on 2 -w 60000 vnode delete elsewhere force
run_ok "and so can that of the volume" on 2 -w 20000 vnode delete torn force
wait_until 60 put 2 three >/dev/null

boot 1
boot 3
run_ok "the old machines, one of them removed, form a majority again" wait_until 180 put 1 stale
run_ok "which does not reach the survivor" wait_until 60 has 2 three
run_ok "nor join it" machines_serve 2 1
run_fail "nor raise an alarm there" grep 'second grid' "$g/2/xosd.log"
power_off 3
revoked() { on 1 -j status | jq_true 'any(.problems[]; .critical and (.text | test("revoked, as m2 reports")))'; }
run_ok "an old machine reports that it is revoked" wait_until 60 revoked
run_fail_with 'is revoked' "it makes no scheduled backup" on 1 backup run now
cut_off() { on 1 status | grep 'requests for keys'; }
wait_until 90 cut_off
run_fail "and without a majority advises no recovery" advises 1 recover
run_fail_with 'is revoked' "which it refuses" on 1 -y recover config "$g/1/xosd.conf"
power_off 1

rm -rf "${g:?}/1"
holds "an erased machine and a new one join" grow 2 1 4
power_off 2
run_ok "and the grid survives the survivor" wait_until 180 has 4 three
done_testing
