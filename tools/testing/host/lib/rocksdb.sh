# SPDX-License-Identifier: GPL-2.0-or-later
# For tests of nodes whose database is converted to RocksDB at 1 MiB. Source grid.sh first.
# shellcheck shell=bash disable=SC2154

export XOS_GRID_CONF=$'collect-seconds = 1\nfence-seconds = 3600\n[limits]\nsqlite-mib = 1\npending-mib = 4\n[grid]'

redis_host() {
	sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf"
}
redis() { # node, arguments
	timeout 300 redis-cli -h "$(redis_host)" -p $((8400 + $1)) "${@:2}"
}
# The value of each key is its number, padded to 100 digits.
keys_set() { # node, prefix, count
	seq "$3" | awk -v prefix="$2" '{ printf "SET %s:%d %0100d\r\n", prefix, $1, $1 }' |
		redis "$1" --pipe | grep -q "^errors: 0,"
}
keys_delete() { # node, prefix, count
	seq -f "$2:%.0f" "$3" | xargs -n 100 echo DEL | redis "$1" >/dev/null
}
keys_wrong() { # node, prefix, count
	seq -f "$2:%.0f" "$3" | xargs -n 100 echo MGET | redis "$1" |
		awk -v count="$3" '$0 == sprintf("%0100d", NR) { right++ } END { print count - right }'
}
converted() { # node
	[ "$(od -An -j63 -N1 -tu1 "$g/$1/data/store.db" | xargs)" = 6 ]
}
tables_kib() { # node
	find "$g/$1/data/store.db.rocksdb" -name '*.sst' -printf '%k\n' 2>/dev/null |
		awk '{ sum += $1 } END { print sum + 0 }'
}
logged() { # node, text
	grep -q "$2" "$g/$1/log"
}
