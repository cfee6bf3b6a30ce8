#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Files of vnoded's data directory are removed, truncated, flipped and replaced by older copies. With
# a healthy majority the replica is repaired. Without one it reports the damage and discards nothing.
# The default is a sample. XOS_DAMAGE=REGEX applies every fault to every path that matches.

. "$(dirname "$0")/../selftests/xos/lib.sh"

NODES=3 NET=104 adds=0
. "$(dirname "$0")/lib/vnode.sh"
for i in 1 2 3; do
	echo "heartbeat-ms = 100" >>"$d/$i/conf"
	start $i
done
data=$d/1/data

add() { once "$1" counter add 1 >"$d/out"; }
snapshot() { wait_until 60 ctl "$1" vnode snapshot counter; }
save() { cp -a --sparse=always "$d/$1/data" "$d/$2"; }
load() { rm -rf "$d/$1/data" && cp -a --sparse=always "$d/$2" "$d/$1/data"; }

# Node 1 is the victim. Of six requests its older copy has two and node 3 has five, so a
# majority of these two would lose the last one.
create_ready counter vn-counter.so
add 1 && snapshot 1 && add 1
crash_nodes 1
save 1 old
start 1
add 1 && read_all counter get >"$d/out" && snapshot 1 && add 1
read_all counter get >"$d/out"
# Node 3 learns the victim's mark when it starts, and stores it with the snapshot.
crash_nodes 3 && start 3
add 1 && read_all counter get >"$d/out" && snapshot 3
crash_nodes 3
add 1
wait_until 60 read_into "$d/expected" 1 counter get
expected=$(cat "$d/expected")
crash_nodes 1 2
for i in 1 2 3; do save $i new.$i; done

# Offsets are relative to the used part, because log segments are preallocated.
alter() { # fault, file
	python3 - "$@" <<-'END'
		import sys
		fault, path = sys.argv[1:]
		data = bytearray(open(path, "rb").read())
		used = len(data.rstrip(b"\0"))
		kind, where = fault.split("-")
		at = {"start": 0, "header": min(9, used // 3), "middle": used // 2, "end": max(used - 2, 0)}[where]
		if kind == "cut":
		    del data[at:]
		elif data:
		    data[at] ^= 4
		open(path, "wb").write(data)
	END
}
prepare() { # fault, file
	local i
	for i in 1 2 3; do
		load $i new.$i
		cat "$d/$i/log" >>"$d/earlier.log" && : >"$d/$i/log"
	done
	case $1 in
	remove) rm -r "${d:?}/1/$2" ;;
	older) rm -r "${d:?}/1/$2" && { [ ! -e "$d/old${2#data}" ] || cp -a "$d/old${2#data}" "$d/1/$2"; } ;;
	*) alter "$1" "$d/1/$2" ;;
	esac
}
serves() { ctl "$1" vnode call counter get >"$d/got"; }
reported() { grep -E 'is damaged|was rolled back' "$d/1/log"; }
counts() {
	ctl 1 -j vnode show | jq_true '.[0] | .voters == 3 and .host == "ready" and (.failure // "") == "" and has("leader-addr")'
}
# Without node 2 the group works only if the victim counts.
repaired() {
	wait_until 60 counts && wait_until 60 serves 1 && [ "$(cat "$d/got")" = "$expected" ] || return 1
	crash_nodes 2
	wait_until 60 serves 3 && [ "$(cat "$d/got")" = "$expected" ]
}
# An emptied directory is a new node, which has nothing to report.
harmless_or_reported() { reported || [ "$1" = "remove data" ] || { counts && serves 3; }; }
safe_without_majority() {
	echo "$expected" >"$d/got"
	wait_until 60 harmless_or_reported "$1" && [ "$(cat "$d/got")" = "$expected" ] || return 1
	! compgen -G "$data/damaged.*" && ! grep 'copying it' "$d/1/log" &&
		{ ! reported || ! leads counter; }
}
finish() { # description
	if repaired >"$d/out" 2>&1; then ok "$1"; else not_ok "$1" && diag "$(tail -n 8 "$d"/?/log)"; fi
	crash_nodes 1 2 3 2>"$d/out"
}
try() { # fault, file
	prepare "$@"
	start 3 && start 1
	run_ok "$*: harmless, or reported and kept without a majority" safe_without_majority "$*"
	start 2
	finish "$*: repaired with one"
}

cd "$d/1" || bail "no directory"
if [ -n "${XOS_DAMAGE:-}" ]; then
	mapfile -t files < <(find data | grep -E "$XOS_DAMAGE" | sort)
	for file in "${files[@]}"; do
		try remove "$file"
		try older "$file"
		[ -f "$d/new.1${file#data}" ] || continue
		for fault in cut-{start,middle,end} flip-{start,header,middle,end}; do
			try "$fault" "$file"
		done
	done
else
	try flip-middle "$(find data/log -type f -size +512k | sort | head -n 1)"
fi
try older data

prepare older data
touch "$data/copy-accepted"
sed -i "s/^listen = .*/listen = $(address 9)/" "$d/1/conf"
for i in 2 3 1; do start $i; done
finish "an older copy that is accepted at another address is repaired"
sed -i "s/^listen = .*/listen = $(address 1)/" "$d/1/conf"

prepare remove data/lock
python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).execute("pragma user_version = 99")' "$data/store.db"
run_fail_with 'format' "a newer format is refused" timeout 60 "$bin/vnoded" --config "$d/1/conf"
run_fail "and not set aside" compgen -G "$data/damaged.*"

# The only healthy replica has been restarted and has no leader.
prepare older data
start 3 && start 1
run_ok "a replica without a majority gives a backup" wait_until 60 ctl 3 vnode backup counter "$d/backup" partial
done_testing
