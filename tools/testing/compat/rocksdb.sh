#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0
# quick: none
#
# Databases that a release wrote are converted to RocksDB and stay whole.
# The release then refuses such a directory and leaves it as it is.

. "$(dirname "$0")/lib/dataset.sh"

keys=20000

keys_set() { # node, prefix
	seq $keys | awk -v prefix="$2" '{ printf "%s:%d %0100d\n", prefix, $1, $1 }' |
		xargs -n 100 echo MSET | redis_all "$1" | sort -u | cmp - <(echo OK)
}
keys_right() { # node, prefix
	seq -f "$2:%.0f" $keys | xargs -n 50 echo MGET | redis_all "$1" |
		awk '$0 == sprintf("%0100d", NR) { right++ } END { print right + 0 }'
}
converted() { [ "$(db_format "$1")" = 6 ]; }
refused_by_release() { # node
	sed '/^sqlite-mib/d' "$g/$1/xosd.conf" >old.conf
	! bounded "${build[old]}/bin/xosd" --config old.conf >refusal 2>&1 &&
		grep 'of format 6 instead of' refusal
}

must "a grid of the release starts" grid_up old group-key
must "it stores a data set" write_set old 0 early
must "and many keys" keys_set 0 old
must "the release reads the set" record_set old 2 early

must "all agents die" grid_stop KILL 0 1 2
for i in 0 1 2; do printf '%s\n' '[limits]' 'sqlite-mib = 1' >>"$g/$i/xosd.conf"; done
must "new agents start on the data" grid_start new 0 1 2
must "they take more keys" keys_set 2 new
for i in 0 1 2; do must "node $i converts its database" eventually converted $i; done
must "all agents stop" grid_stop KILL 0 1 2
run_ok "the release refuses a converted directory" eventually refused_by_release 0
must "the new agents start again" grid_start new 0 1 2
check_set new 0 early "the set is whole"
is "$(for set in old new; do keys_right 1 $set; done | xargs)" "$keys $keys" "so are the keys"
done_testing
