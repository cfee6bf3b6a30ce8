# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# A data set with everything that xosd stores, and reports of it that do not
# depend on the version or the time. Each set has a NAME, so that one grid can
# hold several.

. "$(dirname "${BASH_SOURCE[0]}")/grid.sh"

write_keys() { # version, node, name
	local n=$3

	redis_all "$2" <<-EOF || return 1
		DEL $n:number $n:list
		SET $n:string "marker-of-$n"
		SET $n:empty ""
		SET $n:binary "\x00\xff\r\n"
		SET $n:magic "\xf5xR\x01\x02 a string that resembles a header"
		SET $n:ttl value EX 2635200
		SET $n:expired value PX 1
		SET $n:deleted value
		DEL $n:deleted
		INCRBY $n:number -42
		HSET $n:hash a 1 b "" gone 3 $(seq -f 'f%g v' 60 | xargs)
		HDEL $n:hash gone
		RPUSH $n:list $(seq 60 | xargs)
		LPUSH $n:list first second
		RPOP $n:list
		SADD $n:set x y gone
		SREM $n:set gone
		EXPIRE $n:set 2635200
	EOF
	seq 20000 | head -c 65536 >value
	seq -f "write $n/item%03g value" 100 >items
	eventually put_file "$1" "$2" "$n/large" value &&
		eventually ctl "$1" "$2" key put "$n/\\x00\\xff" '\xf5xR\x00raw' &&
		eventually ctl "$1" "$2" txn run id "txn-$n" items
}
put_file() { ctl "$1" "$2" key put "$3" - <"$4"; }

# What 0.2.0 added: sorted sets, packed and as a tree; a stream with a consumer group; a list with
# a gap; large values, written whole and in part; another database; a topic's consumer group; and
# a permanent record.
write_since_0_2() { # version, node, name
	local n=$3 key

	seq 40000 >value
	for key in whole patched; do
		eventually put_file "$1" "$2" "$n:$key" value || return 1
	done
	redis_all "$2" <<-EOF || return 1
		DEL $n:stream $n:gaps
		SETRANGE $n:patched 70000 patch
		ZADD $n:packed 1.5 a -2 b
		ZADD $n:tree $(seq 300 | sed 's/.*/& member-&/' | xargs)
		$(seq -f "XADD $n:stream %g-1 field value" 4)
		XDEL $n:stream 3-1
		XGROUP CREATE $n:stream group 0
		XREADGROUP GROUP group worker COUNT 2 STREAMS $n:stream >
		XACK $n:stream group 1-1
		RPUSH $n:gaps $(seq 600 | xargs)
		LREM $n:gaps 1 300
		SELECT 5
		SET $n:string in-database-5
	EOF
	eventually ctl "$1" "$2" topic fetch "$n" workers redeliver 1d &&
		eventually ctl "$1" "$2" dir provide "$n" lasting price=4 owned permanent
}

# What 0.3.0 added: names of any length and any bytes. A hash or set with such a name has format 4.
# Each type also gets an expiry time. removals.sh has the other uses of format 4.
long_name=$(printf %02000d 7)
types=(string hash list set zset stream)
write_since_0_3() { # node, name
	local n=$2:$long_name

	redis_all "$1" <<-EOF
		DEL $n:list $n:stream
		SET "" of-the-empty-key
		SET "\xff$2" of-a-reserved-byte
		SET $n:string of-a-long-key
		HSET $n:hash $long_name of-a-long-field short 1
		RPUSH $n:list in-a-long-list
		SADD $n:set $long_name-member short
		ZADD $n:zset 2.5 $long_name-scored
		XADD $n:stream 9-9 $long_name value
		$(printf "PEXPIREAT $n:%s 4102444800123\n" "${types[@]}")
		HSET $2:fields $long_name without-expiry
		SADD $2:members $long_name-lasting
	EOF
}

report_since_0_3() { # node, name
	local n=$2:$long_name

	redis_all "$1" --no-raw <<-EOF
		MGET "" "\xff$2" $n:string
		HGETALL $n:hash
		HGET $n:hash $long_name
		LRANGE $n:list 0 -1
		SMEMBERS $n:set
		ZRANGE $n:zset 0 -1 WITHSCORES
		XRANGE $n:stream - +
		HGETALL $2:fields
		SMEMBERS $2:members
	EOF
	printf "PEXPIRETIME $n:%s\n" "${types[@]}" | redis_all "$1" | uniq -c
}

report_since_0_2() { # version, node, name
	local n=$3 key

	for key in whole patched; do reply ctl "$1" "$2" key get "$n:$key" raw | cksum; done
	redis_all "$2" --no-raw <<-EOF
		ZRANGE $n:packed 0 -1 WITHSCORES
		ZRANGE $n:tree 0 -1 WITHSCORES
		XRANGE $n:stream - +
		XINFO GROUPS $n:stream
		XPENDING $n:stream group
		LRANGE $n:gaps 0 -1
		SELECT 5
		GET $n:string
	EOF
	# Before 0.4.0 no group held its messages.
	reply ctl "$1" "$2" topic groups "$n" | if release_since 0.4.0; then cat; else sed 's/ lossy yes$//'; fi
}

write_set() { # version, node, name
	local n=$3 message

	write_keys "$@" &&
		eventually ctl "$1" "$2" acl add "user-$n" read "$n/" &&
		eventually ctl "$1" "$2" acl add "user-$n" items=7 "$n/" &&
		ctl "$1" "$2" attr set "set-$n" ssd &&
		ctl "$1" "$2" dir namespace add "$n" backend ring index price ttl 1h &&
		eventually ctl "$1" "$2" dir provide "$n" cheap price=3 state=open &&
		eventually ctl "$1" "$2" dir provide "$n" dear price=90 || return 1
	for message in one two three; do
		ctl "$1" "$2" -w 120000 topic publish "$n" "$message" || return 1
	done
	ctl "$1" "$2" topic subscribe "$n" as reader oldest count 1 || return 1
	! release_since 0.2.0 || write_since_0_2 "$@" || return 1
	! release_since 0.3.0 || write_since_0_3 "$2" "$3"
}

report_keys() { # version, node, name
	local n=$3 key

	for key in string empty binary magic ttl expired deleted number; do
		echo "GET $n:$key"
	done | redis_all "$2" --no-raw
	printf '%s\n' "HGETALL $n:hash" "HLEN $n:hash" "LRANGE $n:list 0 -1" "LLEN $n:list" \
		"SMEMBERS $n:set" "SCARD $n:set" "TYPE $n:set" "TTL $n:hash" | redis_all "$2" --no-raw
	for key in ttl set; do
		echo "$key expires in $(($(redis_all "$2" <<<"TTL $n:$key") / 86400)) days"
	done
	reply ctl "$1" "$2" key range prefix "$n/"
	! release_since 0.2.0 || report_since_0_2 "$@"
	! release_since 0.3.0 || report_since_0_3 "$2" "$3"
}

# An attribute takes some gossip to spread.
machines_of_set() { # version, node, name
	ctl "$1" "$2" -j select "set-$3 == ssd" | jq -cen 'input | [.machines[].machine] | select(length > 0)'
}

report_set() { # version, node, name
	local n=$3

	report_keys "$@"
	reply ctl "$1" "$2" txn outcome "txn-$n"
	reply ctl "$1" "$2" -j acl show "user-$n" | jq -c '.[] | [.user, .right, .prefix]'
	reply machines_of_set "$@"
	reply ctl "$1" "$2" -j dir query "$n" 'price < 50' |
		jq -c '.records[] | [.key, .provider, .attributes]'
	reply ctl "$1" "$2" -j dir get "$n" dear | jq -c '.records[] | [.key, .provider, .attributes]'
	reply ctl "$1" "$2" -j topic list | jq -c ".[] | select(.topic == \"$n\") | [.messages, .first, .next]"
	reply bounded "${build[$1]}/bin/xosctl" -r "$g/$2/run" topic subscribe "$n" oldest count 3
}

# Is it a report of a whole set? Two reports of errors would compare equal too.
report_is_whole() { # file
	local line later=()

	! release_since 0.2.0 || later=(' 228894$' '"1.5"' '"member-300"' '"4-1"' '"worker"' '^599) "600"'
		in-database-5 '^workers waiting 2 pending 1' '^\["lasting"')
	! release_since 0.3.0 || later+=(of-the-empty-key of-a-reserved-byte of-a-long-{key,field} '"9-9"'
		in-a-long-list 7-{member,scored,lasting} without-expiry ' 6 4102444800123$')
	for line in '^"marker-of-' '^"-42"' '^(integer) 62' '^(integer) 61' '^set expires in 30 days' \
		'item100' '^committed' '^\["user-.*"read"' '^\["m[0-9]"\]' '^\["cheap"' '^\["dear"' \
		'^\[3,' '^three' "${later[@]}"; do
		grep -q "$line" "$1" || { echo "no line matches $line" && return 1; }
	done
}

# Write the report of a set to NAME.expected.
record_set() { # version, node, name
	report_set "$@" >"$3.expected" && report_is_whole "$3.expected"
}

# One result: a node reports the set as it was recorded.
check_set() { # version, node, name, description
	report_set "$1" "$2" "$3" >"$3.actual" 2>&1
	same_file "$3.expected" "$3.actual" "$4"
}
