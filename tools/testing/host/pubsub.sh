#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
# time-limit: 300
#
# Topics between real agents: subscribers and publishers at different nodes, one of which
# is killed; what a topic keeps.

. "$(dirname "$0")/lib/grid.sh"

export XOS_IO_THREADS=${XOS_IO_THREADS:-2}
plan 59

grid_built

run_ok "a grid of four comes up" "$top/scripts/grid" up 4 --dir "$g"
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)

cli() { # node, arguments
	timeout 60 redis-cli -h "$host" -p $((8400 + $1)) "${@:2}"
}
listen() { # name, node, arguments
	spawn stdbuf -oL redis-cli -h "$host" -p $((8400 + $2)) "${@:3}" >"$XOS_TMP/$1"
}
has() { grep -qx -- "$2" "$XOS_TMP/$1"; }
# The messages that begin with a word, in the order in which they came.
got() { grep "^$2" "$XOS_TMP/$1"; }

is "$(cli 0 publish news nobody)" 0 "nobody listens"
listen one 1 subscribe news
listen two 2 psubscribe 'n*'
wait_until 30 has one subscribe
run_ok "two subscribe, at other nodes" wait_until 30 has two psubscribe
is "$(cli 0 publish news first)" 2 "who publishes is told of both"
run_ok "one hears of it" wait_until 60 has one first
run_ok "the other one, too" wait_until 60 has two first
is "$(grep -c nobody "$XOS_TMP/one")" 0 "nobody hears of what was before"

in_exec() { printf '%s\n' multi "$@" exec | cli 3 | tail -n +$(($# + 2)) | xargs; }
printf '%s\n' 'watch k' 'set k changed' multi 'publish news aborted' exec | cli 3 >/dev/null
is "$(in_exec 'publish news exec-1' 'set k v' 'publish news exec-2' 'publish fresh x' dbsize)" \
	"2 OK 2 0 1" "EXEC publishes with its writes"
run_ok "to pattern subscribers" wait_until 60 has two exec-2
wait_until 60 has one exec-2
is "$(grep -x 'aborted\|exec-.' "$XOS_TMP/one" | xargs)" "exec-1 exec-2" "in order, unless it aborts"

# Two nodes at once: all come, once, and everybody sees one order, also that of each publisher.
for i in 0 3; do
	seq -f "publish news n$i-%04g" 300 | cli $i >"$XOS_TMP/pub$i" &
	pids[i]=$!
done
wait "${pids[0]}" "${pids[3]}"
all() { test 600 = "$(got "$1" n[03]- | wc -l)"; }
run_ok "600 messages of two publishers come" wait_until 30 all one
run_ok "to both" wait_until 30 all two
is "$(got one n[03]- | cksum)" "$(got two n[03]- | cksum)" "in the same order"
is "$(got one n0- | cksum) $(got one n3- | cksum)" \
	"$(seq -f 'n0-%04g' 300 | cksum) $(seq -f 'n3-%04g' 300 | cksum)" "which keeps that of each"

# CLIENT LIST at one node shows the subscribers of the others.
listed() { [ "$(cli 0 client list type pubsub | grep -c flags=P)" = 2 ]; }
run_ok "CLIENT LIST covers all nodes" wait_until 30 listed

run_ok "large messages arrive whole and in order" \
	python3 -B "$top/tools/testing/host/lib/redis_large.py" "$host" 8400
seq 200000 | tr -d '\n' >"$XOS_TMP/big"
cli 0 -x publish big <"$XOS_TMP/big" >/dev/null
big=$({ cat "$XOS_TMP/big" && echo; } | cksum)
first_big() { timeout 120 "$XOS_BIN/xosctl" -r "$g/$1/run" topic subscribe big oldest count 1 | cksum; }
is "$(first_big 1)" "$big" "xosctl reads a large message"
is "$(ctl 2 -j topic fetch big workers | jq -r '.. | .message? // empty' | cksum)" "$big" "so does a consumer group"
run_ok "the topics are backed up" ctl 0 backup "$XOS_TMP/backup"
run_ok "and restored" ctl 0 restore "$XOS_TMP/backup" replace
is "$(first_big 3)" "$big" "with the large message"

# A node dies that has the topic, or tells of it.
run_ok "a node is killed" "$top/scripts/grid" kill 3 --dir "$g"
try() { [[ $(cli 0 publish news "after $1") == [0-9] ]]; }
run_ok "publishing goes on" wait_until 60 try 1
run_ok "and subscribers hear of it" wait_until 30 has one 'after 1'

run_ok "it comes back" "$top/scripts/grid" start 3 --dir "$g"
again() { [[ $(cli 3 publish news back 2>&1) == [0-9] ]]; }
run_ok "and publishes" wait_until 60 again
run_ok "to who has been there all the time" wait_until 30 has two back

# Who has a name goes on where it was, at another node.
sub() { ctl "$1" topic subscribe log as reader "${@:2}" | tr '\n' ' '; }
run_ok "a message is published with xosctl" ctl 0 topic publish log one
is "$(sub 1 oldest count 1)" "one " "and read by a subscriber with a name"
for i in two three four; do ctl 2 topic publish log $i >/dev/null; done
is "$(sub 3 count 2)" "two three " "which was away, and goes on at another node"
is "$(sub 0 count 1)" "four " "and again"
for i in five six seven eight nine; do ctl 2 topic publish log $i >/dev/null; done
piped() { ctl 1 topic subscribe log as reader count "$1" | "${@:2}" | tr '\n' ' '; }
late_head() { sleep 1 && head -n "$1"; }
is "$(piped 5 late_head 2)" "five six " "a pipeline takes two messages of five"
ctl 2 topic publish log ten >/dev/null
prints_nothing "another one takes none" piped 1 sleep 1
run_ok "nor does a parent that closes a socket unread" python3 - "$XOS_BIN/xosctl" -r "$g/1/run" topic subscribe log as reader count 1 <<'EOF'
import select, signal, socket, subprocess, sys, time
ours, theirs = socket.socketpair()
child = subprocess.Popen(sys.argv[1:], stdout=theirs)
select.select([ours], [], [], 120)
time.sleep(0.5)
assert ours.recv(64, socket.MSG_PEEK).startswith(b"seven")
ours.close()
assert child.wait(120) == -signal.SIGPIPE
EOF
is "$(ctl 1 topic names log)" "reader waiting 4" "only what was read is acknowledged"
is "$(ctl 1 -j topic show log | jq .messages)" 10 "the topic keeps all"
run_ok "until it is removed" ctl 1 topic delete log
gone() { ! ctl 0 topic show log >/dev/null 2>&1; }
run_ok "and is gone" wait_until 60 gone

wait_until 60 ctl 0 config set topics.backlog-mib 1
wait_until 60 ctl 0 topic fetch jobs workers
refused() { [[ $(cli 1 -x publish jobs <"$XOS_TMP/job") == OOM*backlog* ]]; }
head -c 200000 "$XOS_TMP/big" >"$XOS_TMP/job"
run_ok "a topic with a large backlog refuses messages" wait_until 120 refused
in_txn() { [[ $(echo 'publish jobs x' | ctl 1 txn run 2>&1) == *backlog* ]]; }
run_ok "also in a transaction" wait_until 60 in_txn
reported() { [[ $(for n in 0 1 2 3; do ctl $n -j status; done) == *"$1"* ]]; }
run_ok "which is a problem" wait_until 60 reported topic_full
run_ok "that names the limit" wait_until 60 reported "allowed by topics.backlog-mib = 1)"
# A node gives the remedy for one abandoned reader only, so the earlier ones must go.
wait_until 60 ctl 0 topic ungroup big workers
wait_until 60 ctl 0 topic unsubscribe log reader
wait_until 60 ctl 0 config set topics.abandon-seconds 1
run_ok "an abandoned group is reported with its remedy" wait_until 120 reported 'abandoned consumer group; start that, or remove it with \"xosctl topic ungroup jobs workers'
marked() { [[ $(ctl 1 topic groups jobs) == workers*'losses 0 abandoned yes' ]]; }
run_ok "and loses nothing" wait_until 60 marked
wait_until 60 ctl 0 topic create jobs group workers lossy
matches "$(ctl 1 topic groups jobs)" ' lossy yes$' "it can choose to lose messages"
run_ok "and then the topic accepts them again" wait_until 60 ctl 1 topic publish jobs x

run_ok "a named subscriber is created" ctl 0 topic create audit subscriber archive
wait_until 60 ctl 0 topic publish audit entry
matches "$(ctl 1 topic names audit)" '^archive waiting 1( abandoned yes)?$' "it is listed"
run_ok "and reported when it is abandoned" wait_until 120 reported 'xosctl topic unsubscribe audit archive'
run_ok "until it is removed" ctl 2 topic unsubscribe audit archive
prints_nothing "from the list" ctl 1 topic names audit

run_ok "a group is created before its first fetch" ctl 0 topic create work group w attempts 2
cli 1 -x publish work <"$XOS_TMP/job" >/dev/null
take() { ctl "$1" topic fetch "$2" w wait 60s redeliver "$3" | cut -f 1,2 | tr '\t' :; } # node, topic, time
late=$(take 0 work 1ms)
held=$(take 1 work 1h)
run_fail_with 'not its latest delivery' "a late consumer cannot give a job back" ctl 0 topic retry work w "$late"
run_fail_with 'name your delivery' "nor without naming its delivery" ctl 0 topic retry work w "${late%:*}"
run_ok "its holder can" ctl 2 topic retry work w "$held"
dead() { ctl 0 topic fetch work w && reported 'xosctl topic fetch work@dead:w w'; }
run_ok "after two failures it is a dead letter" wait_until 60 dead
is "$(ctl 2 topic fetch work@dead:w w | cut -f 3 | tr -d '\n' | cksum)" "$(cksum <"$XOS_TMP/job")" "which is whole"

# The number of the job after the backup must not go to the restored one.
ctl 0 topic publish work saved >/dev/null
ctl 0 backup "$XOS_TMP/work" >/dev/null
ctl 0 topic publish work unsaved >/dev/null
before=$(ctl 0 topic fetch work w count 2 | cut -f 1 | tail -n 1)
ctl 0 restore "$XOS_TMP/work" replace >/dev/null
after=$(take 1 work 1h)
run_ok "a restored job gets an unused number" test "${after%:*}" -gt "${before:-none}"
run_fail_with 'not pending' "so an earlier acknowledgement does not remove it" ctl 0 topic ack work w "$before"
