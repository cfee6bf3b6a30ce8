# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# A data set with everything that xosd stores, and reports of it that do not
# depend on the version or the time. Each set has a NAME, so that one grid can
# hold several.

. "$(dirname "${BASH_SOURCE[0]}")/grid.sh"

write_keys() { # version, node, name
	local n=$3

	redis "$2" >"$XOS_TMP/replies" <<-EOF || return 1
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
	! grep ERR "$XOS_TMP/replies" &&
		seq 20000 | head -c 65536 | ctl "$1" "$2" key put "$n/large" - &&
		ctl "$1" "$2" key put "$n/\\x00\\xff" '\xf5xR\x00raw' &&
		seq -f "write $n/item%03g value" 100 | ctl "$1" "$2" txn run id "txn-$n" -
}

write_set() { # version, node, name
	local n=$3 message

	write_keys "$@" &&
		ctl "$1" "$2" acl add "user-$n" read "$n/" &&
		ctl "$1" "$2" acl add "user-$n" items=7 "$n/" &&
		ctl "$1" "$2" attr set "set-$n" ssd &&
		ctl "$1" "$2" dir namespace add "$n" backend ring index price ttl 1h &&
		eventually ctl "$1" "$2" dir provide "$n" cheap price=3 state=open &&
		ctl "$1" "$2" dir provide "$n" dear price=90 || return 1
	for message in one two three; do
		ctl "$1" "$2" topic publish "$n" "$message" || return 1
	done
	ctl "$1" "$2" topic subscribe "$n" as reader oldest count 1
}

report_keys() { # version, node, name
	local n=$3 key

	for key in string empty binary magic ttl expired deleted number; do
		echo "GET $n:$key"
	done | redis "$2" --no-raw
	printf '%s\n' "HGETALL $n:hash" "HLEN $n:hash" "LRANGE $n:list 0 -1" "LLEN $n:list" \
		"SMEMBERS $n:set" "SCARD $n:set" "TYPE $n:set" "TTL $n:hash" | redis "$2" --no-raw
	for key in ttl set; do
		echo "$key expires in $(($(redis "$2" ttl "$n:$key") / 86400)) days"
	done
	ctl "$1" "$2" key range prefix "$n/"
}

report_set() { # version, node, name
	local n=$3

	report_keys "$@"
	ctl "$1" "$2" txn outcome "txn-$n"
	ctl "$1" "$2" -j acl show "user-$n" | jq -c '.[] | [.user, .right, .prefix]'
	ctl "$1" "$2" -j select "set-$n == ssd" | jq -c '[.machines[].machine]'
	ctl "$1" "$2" -j dir query "$n" 'price < 50' |
		jq -c '.records[] | [.key, .provider, .attributes]'
	ctl "$1" "$2" -j dir get "$n" dear | jq -c '.records[] | [.key, .provider, .attributes]'
	ctl "$1" "$2" -j topic list | jq -c ".[] | select(.topic == \"$n\") | [.messages, .first, .next]"
	bounded "${build[$1]}/bin/xosctl" -r "$g/$2/run" topic subscribe "$n" oldest count 3
}

# Is it a report of a whole set? Two reports of errors would compare equal too.
report_is_whole() { # file
	local line

	for line in '^"marker-of-' '^"-42"' '^(integer) 62' '^(integer) 61' '^set expires in 30 days' \
		'item100' '^committed' '^\["user-.*"read"' '^\["m[0-9]"\]' '^\["cheap"' '^\["dear"' \
		'^\[3,' '^three'; do
		grep -q "$line" "$1" || { echo "no line matches $line" && return 1; }
	done
}

# Write the report of a set to NAME.expected, once gossip has spread its attribute.
record_set() { # version, node, name
	eventually record_once "$@" || record_once "$@"
}
record_once() { report_set "$@" >"$3.expected" && report_is_whole "$3.expected"; }

# One result: a node reports the set as it was recorded.
check_set() { # version, node, name, description
	eventually all_machines "$1" "$2"
	report_set "$1" "$2" "$3" >"$3.actual" 2>&1
	same_file "$3.expected" "$3.actual" "$4"
}
