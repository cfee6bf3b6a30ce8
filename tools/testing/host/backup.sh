#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
# time-limit: 600
#
# Backups of the keys of a real grid, made while clients write, and what comes back of them.

. "$(dirname "$0")/lib/remote.sh"

plan 36

grid_built
d=$XOS_TMP
run_ok "a grid of five comes up" grid_up_remote
for b in 0 1 2 3; do
	for i in $(seq 100); do echo "write user/$b/$i 'value $i'"; done >"$d/script"
	ctl $((b % 3)) txn run "$d/script" >"$d/out"
done
head -c 65536 /dev/urandom | base64 -w 0 | head -c 65536 >"$d/large"
ctl 0 key put large - <"$d/large"
ctl 0 key put '\x01\xff' '\x00'
ctl 0 key put "$(printf 'k%.0s' $(seq 1024))" longest
all() { ctl "$1" key range "${@:2}"; }
count() { all 0 "$@" | wc -l; }
is "$(count from user/3 prefix user/2/) $(count to user/2 prefix user/2/) $(count prefix user/2/ from a to z)" "0 0 100" \
	"a range has the keys within all its bounds"

# --- backup ---------------------------------------------------------------------------------
is "$(ctl 1 backup "$d/all")" "403 items, all as they were at one moment" "everything is in a backup"
is "$(ctl 1 -j backup "$d/some" prefix user/2/)" '{"items":100,"moment":true}' "or what begins with a prefix"
all 0 >"$d/before"

# Pairs are written together, one before all others and one behind them.
pairs() {
	local n=0
	while [ ! -e "$d/stop" ] && [ $((++n)) -lt 1000000 ]; do
		printf 'write a/pair %s\nwrite z/pair %s\n' "$1.$n" "$1.$n" | ctl "$1" txn run - >/dev/null
	done
}
writers=()
for i in 0 1 2; do
	pairs $i &
	writers+=($!)
done
# And there is no time to read all keys between two writes.
redis-benchmark -h "$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf")" -p 8400 -c 2 -n 10000000 incr busy >/dev/null 2>&1 &
busy=$!
written() { ctl 0 key get a/pair && ctl 0 key get busy; }
run_ok "while somebody writes" wait_until 30 written
for i in 1 2 3 4 5; do ctl 0 backup "$d/pair.$i" strict; done >"$d/said"
touch "$d/stop"
kill $busy
wait $busy "${writers[@]}"
is "$(grep -c 'one moment' "$d/said")" 5 "each backup is of one moment"
matches "$(ctl 1 -s status)" 'dht_pins_kept +[1-9]' "for replicas have kept what was replaced"
torn=0
for i in 1 2 3 4 5; do
	ctl 0 restore "$d/pair.$i" replace >"$d/out"
	[ "$(ctl 0 key get a/pair)" = "$(ctl 1 key get z/pair)" ] || torn=$((torn + 1))
done
is "$torn" 0 "and none has half of a transaction"

# --- restore --------------------------------------------------------------------------------
run_fail_with "there are keys already" "a restore does not touch a grid in use" ctl 0 restore "$d/all"
ctl 0 key del user/1/7
ctl 1 key put user/1/8 changed
ctl 2 key put user/1/x new
matches "$(ctl 0 restore "$d/all" replace)" '^403 keys written, [0-9]+ removed$' "unless it is told to"
is "$(all 2 | cmp - "$d/before" && echo same)" same "then all is as it was"
for k in user/2/5 user/3/5; do ctl 0 key put $k changed; done
run_ok "a part of a backup" ctl 0 restore "$d/all" prefix user/2/ replace
is "$(ctl 1 key get user/2/5), $(ctl 1 key get user/3/5)" "value 5, changed" "changes that part only"
run_ok "a backup of a part" ctl 0 restore "$d/some" replace
is "$(ctl 1 key get user/3/5)" changed "too"

# --- damage -----------------------------------------------------------------------------------
size=$(stat -c %s "$d/all")
for at in 20 $((size / 2)) $((size - 2)); do
	cp "$d/all" "$d/bad"
	printf '\x55\xaa' | dd of="$d/bad" bs=1 seek="$at" conv=notrunc 2>/dev/null
	run_fail_with "not a whole backup" "a file that is damaged at byte $at is refused" ctl 0 restore "$d/bad" replace
done
head -c $((size / 2)) "$d/all" >"$d/bad"
run_fail_with "not a whole backup" "so is a half one" ctl 0 restore "$d/bad" replace
run_fail_with "No such file" "and none" ctl 0 restore "$d/none"
run_fail_with "No such file" "a backup needs a place" ctl 0 backup "$d/none/x"
run_fail_with "Is a directory" "which is no folder" ctl 0 backup "$d"
run_fail "and then nothing is left of it" test -e "$d.part"
is "$(all 0 prefix user/1/ | wc -l)" 100 "nothing was changed by any of them"

# --- another grid -----------------------------------------------------------------------------
grid down
run_ok "into a new grid" grid up 3
is "$(ctl 2 restore "$d/all")" "403 keys written, 0 removed" "all comes back"
is "$(all 1 | cmp - "$d/before" && echo same)" same "as it was"

# --- a majority is lost -------------------------------------------------------------------------
# Each of three nodes has all keys; one of them is not the last to know.
ctl 0 key del user/1/9
run_fail_with "an agent uses it" "what an agent uses is not touched" ctl 0 salvage "$d/rest" "$g/1/data"
# The last write is likely to be only in votes.
pids=$(cat "$g"/?/pid)
echo 'write user/1/7 newer' >"$d/last"
# shellcheck disable=SC2086
ctl 0 txn run id last "$d/last" >/dev/null && kill -STOP $pids
for i in 0 1 2; do grid kill $i; done
cp -r "$g/1/data" "$d/left1"
cp -r "$g/2/data" "$d/left2"
grid down
run_fail_with 'no majority' "one disk of three is not whole" ctl 0 salvage "$d/one" "$d/left1"
run_fail_with 'not consistent' "nor is its file" ctl 0 backup verify "$d/one"
matches "$(ctl 0 salvage "$d/rest" "$d/left1" "$d/left2")" '^402 items' "what is left goes into a backup"
ASAN_OPTIONS=detect_leaks=0 strace -fyo "$d/trace" -s 1000000 -e trace=write,pwrite64 "$XOS_BIN/xosctl" salvage "$d/again" "$d"/left[12] &>"$d/out"
is "$(grep -aF user/1/7 "$d/trace" | grep -aoP "<\K$d/(?!left)[^>]*" | sort -u)" "$d/again.part" "the keys are in no temporary file"
run_ok "a new grid comes up" grid up 3
run_ok "and takes it" ctl 0 restore "$d/rest"
is "$(ctl 1 txn run id last "$d/last")" "committed before" "with the outcomes of transactions"
is "$(all 1 | diff "$d/before" - | grep '^[<>]')" "< user/1/7	value 7
> user/1/7	newer
< user/1/9	value 9" "with the last changes"
