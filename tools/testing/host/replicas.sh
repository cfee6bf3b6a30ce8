#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 600
#
# "config set replicas" on five machines, while a client writes.

. "$(dirname "$0")/lib/machines.sh"

count_is() { [ "$(on "$1" config get replicas)" = "$2" ]; }
target_is() { [ "$(on "$1" -j status | jq '."replicas-target"')" = "$2" ]; }
last_key() { on "$1" key get "load/$(<"$XOS_TMP/written")"; }
# A change that waits for a dead machine is pending for a few seconds.
pending_shown() {
	local shown
	on 2 config set replicas 1 &
	wait_until 3 target_is 3 1
	shown=$?
	wait $!
	return $shown
}
recorded() { on 3 history last 1 | xargs | grep -E "$1"; }
kill_pending() {
	on 2 config set replicas 1 &
	wait_until 3 recorded '3 -> 1'
	kill -KILL "$(pgrep -P $!)"
	wait $!
	recorded '3 -> 1'
}
write_keys() {
	local i
	for ((i = 1; i <= 5000; i++)); do
		[ ! -e "$XOS_TMP/stop" ] || return 0
		on $((i % 5 + 1)) -w 120000 key put "load/$i" "$i" >/dev/null || return
		echo "$i" >"$XOS_TMP/written"
		sleep 0.1
	done
}

grid_built
machine_init 1 replicas 1
for i in 2 3 4 5; do machine_join $i; done
wait_until 180 machines_serve 5 5 || bail "the grid does not serve"

run_fail_with 'replicas' "a count above 7 is refused" on 1 config set replicas 8
run_fail_with 'of its own' "and so is one among other settings" on 1 config set replicas 3 grid.move-kib 1
run_fail_with 'need 6 machines.*has 5' "too few machines are an error" on 1 config set replicas 6

write_keys &
writer=$!
# On a loaded machine the pause can take too long, which cancels a change.
for count in 3 5 3 1; do
	run_ok "the count changes to $count" wait_until 120 on "$count" config set replicas "$count"
	run_ok "another machine has it" wait_until 60 count_is 2 "$count"
	is "$(on 2 -j status | jq '.. | .replicas? // empty')" "$count" "status shows it"
done
touch "$XOS_TMP/stop"
wait "$writer"
is $? 0 "the client got no error"
is "$(on 4 key range from load/ to load0 | grep -c '^load/')" "$(<"$XOS_TMP/written")" "no key is lost"

run_ok "the count changes to 3" wait_until 120 on 1 config set grid.replicas 3
wait_until 180 machines_serve 5 5
agent_stop 1 xosd KILL
run_fail_with 'm1 at .* is down' "a machine that is down is named" on 2 config set replicas 1
run_ok "another machine's status shows a pending change" wait_until 60 pending_shown
run_ok "and none after its refusal" wait_until 60 target_is 3 null
holds "a command is killed during a change that will be refused" wait_until 60 kill_pending
holds "xosd puts the entry back" wait_until 60 recorded 'an agent.*grid.replicas.*1 -> 3'
run_ok "the grid serves without its founder" wait_until 60 last_key 2
agent_start 1
run_ok "the founder's file does not bring the old count back" wait_until 60 count_is 1 3
matches "$(on 1 config show)" 'grid.replicas = 3' "config show has the count"

run_ok "the count changes to 5" wait_until 120 on 2 config set replicas 5
wait_until 180 machines_serve 5 5
for lost in 1 2 3 4 5; do [ "$(on $lost -j status | jq .class)" != 0 ] || break; done
first=$((lost % 5 + 1)) second=$((first % 5 + 1))
agent_stop "$lost" xosd KILL
run_ok "the machine of class 0 is removed" wait_until 60 on $first node remove "m$lost"
run_ok "the count falls without it" wait_until 120 on $first config set replicas 3
is "$(on $second key range from load/ to load0 | grep -c '^load/')" "$(<"$XOS_TMP/written")" "with all keys"

done_testing
