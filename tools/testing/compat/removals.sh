#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0+
# quick: last
#
# An agent of the release dies right after large removals, which leave stale elements behind headers
# of Redis value format 4. A new agent hides those elements and finishes deleting them.

. "$(dirname "$0")/lib/grid.sh"

n=6000
keys=(list set zset stream)
xadd="for i = 1, 500 do redis.call('xadd', KEYS[1], ARGV[1] + i, 'f', string.rep('v', 200)) end"

fill() {
	{
		echo "DEL ${keys[*]}"
		seq $n | xargs -n 1000 echo RPUSH list
		seq $n | xargs -n 1000 echo SADD set
		seq $n | sed p | xargs -n 2000 echo ZADD zset
		# Only a tree of three levels defers a removal, so the entries are long.
		seq -f "EVAL \"$xadd\" 1 stream %g" 0 500 $((n - 1))
		printf 'PEXPIREAT %s 4102444800123\n' "${keys[@]}"
	} | redis_all 0
}

# Only shell builtins run between the first byte of the reply and the signal.
remove_and_die() {
	local fd line pid

	pid=$(cat "$g/0/pid")
	exec {fd}<>"/dev/tcp/$(grid_address)/8400" || return 1
	printf '%s\r\n' MULTI "LTRIM list -1500 -1" "ZREMRANGEBYRANK zset 0 -1501" "XTRIM stream MAXLEN 1500" \
		"SPOP set $((n - 1500))" EXEC >&$fd
	while read -r -t 120 -u $fd line && [[ $line == +* ]]; do :; done
	kill -STOP "$pid"
	grid_stop KILL 0
	# The reply may be cut short.
	sed -n 's/^\([0-9]\+\)\r$/\1/p' <&$fd >popped
	exec {fd}>&-
	[ -s popped ] || ! echo "EXEC: $line"
}

# Has the last header of each of the four types in the log format 4?
left_stale() {
	cat "$g"/0/data/store.log/*.log | LC_ALL=C grep -aoP '\xf5xR\K[\x01-\x04][\x03-\x06](?=\0\0\x03\xbb)' |
		od -An -v -tu1 -w3 | awk '{ last[$2] = $1 } END { print last[3], last[4], last[5], last[6] }' |
		grep -x '4 4 4 4'
}

die_with_stale_elements() {
	for _ in {1..10}; do
		fill >/dev/null || return 1
		remove_and_die && left_stale && return
		grid_start old 0 || return 1
	done
	return 1
}

check_elements() { # description
	seq $((n - 1499)) $n >rest
	redis_all 0 <<<'LRANGE list 0 -1' >actual
	same_file rest actual "$1: the list has its remaining elements"
	redis_all 0 <<<'ZRANGE zset 0 -1' >actual
	same_file rest actual "$1: so has the sorted set"
	redis_all 0 <<<'XRANGE stream - +' | sed -n 's/-0$//p' >actual
	same_file rest actual "$1: and the stream"
	redis_all 0 <<<'SMEMBERS set' | sort -u >actual
	is "$(wc -l <actual) $(grep -cxFf popped actual)" "1500 0" "$1: and the set"
	is "$(printf 'PEXPIRETIME %s\n' "${keys[@]}" | redis_all 0 | uniq -c | xargs)" "4 4102444800123" \
		"$1: all keep their expiry time"
}

swept() {
	local key

	for key in "${keys[@]}"; do [[ $(ctl new 0 key get "$key" stored) == '\xf5xR\x01'* ]] || return 1; done
}

must "a node of the release starts" grid old up 1 --replicas 1
must "it dies with stale elements of each type" die_with_stale_elements
must "a new agent starts on the data" grid_start new 0
check_elements "at the start"
must "the headers return to format 1" eventually swept
run_ok "after the new agent has deleted stale elements" counted new 0 redis_swept
check_elements "afterwards"
done_testing
