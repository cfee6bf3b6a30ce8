#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# quick: last
#
# Virtual nodes of a release: their logs, snapshots and backups open whole, their
# services run in the new host, and a group of the last release serves while vnoded
# is upgraded one machine at a time.

. "$(dirname "$0")/lib/release.sh"

net=127.54.$(($$ % 250 + 1))
pids=() running=()

vo() {
	"${build[old]}/bin/xosctl" vo "$@" dir vo passphrase-fd 3 3<passphrase
}
# Each node is driven by the xosctl of its agent.
xosctl() { "${build[${running[$1]}]}/bin/xosctl" -r "$XOS_TMP/$1/run" "${@:2}"; } # node, words
ctl() { xosctl "$1" -w 60000 vnode "${@:2}"; }                                      # node, words after "vnode"
field() { # node, virtual node, key
	xosctl "$1" -w 5000 -j vnode show | jq -r ".[] | select(.name == \"$2\") | .[\"$3\"]"
}

json_keys() {
	for i in 1 2 3; do xosctl $i -j vnode show | jq -r '.[] | keys[]'; done
	xosctl 1 -j -s -s vnode counters | jq -r 'keys[]'
}

start() { # version of vnoded, version of the services, nodes
	local i

	for i in "${@:3}"; do
		mkdir -p "$i/run" "$i/data"
		cat >"$i/conf" <<-EOF
			[grid]
			credentials = $XOS_TMP/$i/credentials
			[node]
			listen = $net.$i
			data-dir = $XOS_TMP/$i/data
			run-dir = $XOS_TMP/$i/run
			user =
			group =
			[vnode]
			services = ${build[$2]}/lib
			host = ${build[$1]}/bin/xos-vnhost
			[http]
			listen = $net.$i
			port = 7480
		EOF
		spawn "${build[$1]}/bin/vnoded" --config "$i/conf" 2>>"$i/log"
		pids[i]=$! running[i]=$1
		eventually ctl "$i" show || return 1
	done
}
halt() { # signal, nodes
	local i

	for i in "${@:2}"; do kill "-$1" "${pids[i]}"; done
	for i in "${@:2}"; do wait "${pids[i]}" 2>/dev/null; done
}

# Print the reply. Only for requests that may be repeated: reads, or those of a session.
call() { reply ctl "$1" call "${@:2}"; } # node, words after "call"

declare -A session number
open_session() { # virtual node
	session[$1]=$(ctl 1 session "$1")
}
change() { # node, virtual node, operation and arguments
	number[$2]=$((${number[$2]:-0} + 1))
	call "$1" "$2" session "${session[$2]}" "${number[$2]}" "${@:3}"
}

# One more entry in each virtual node; $entries counts them.
entries=0
add_entry() { # node
	entries=$((entries + 1))
	change "$1" active add $entries && change "$1" hot add $entries &&
		change "$1" db sql "insert into t values ($entries, 'row $entries')"
}
add_entries() { # nodes
	local i

	for i in "$@"; do add_entry "$i" || return 1; done
}
check_state() { # node, description
	{ seq $entries && seq $entries && seq $entries | sed 's/.*/&\trow &/'; } >state.expected
	{
		call "$1" active log
		call "$1" hot log
		call "$1" db query 'select * from t order by n'
	} | grep . >state.actual
	same_file state.expected state.actual "$2"
}
check_session() { # node, description
	is "$(call "$1" active session "${session[active]}" "${number[active]}" add $entries)" \
		"$((entries * (entries + 1) / 2)) $entries" "$2"
}

create_all() {
	local members=(members "$net".{1,2,3})

	ctl 1 create active service vn-counter.so "${members[@]}" &&
		ctl 1 create hot service vn-counter.so policy hot "${members[@]}" &&
		ctl 1 create db service vn-sqlite.so "${members[@]}" &&
		eventually open_session active && eventually open_session hot &&
		eventually open_session db &&
		change 1 db sql 'create table t (n integer primary key, text)'
}
has_snapshot() { # node, virtual node
	ctl "$1" snapshot "$2"
	[ "$(field "$1" "$2" snapshot)" -gt 3 ]
}
snapshot_all() {
	for i in 1 2 3; do
		for name in active db; do eventually has_snapshot $i $name || return 1; done
	done
}
back_up() { # virtual node
	for i in 1 2 3; do
		[ "$(field $i "$1" leader)" = true ] && ctl $i backup "$1" "$1.backup" && return
	done
	return 1
}
back_up_all() {
	for name in active hot db; do eventually back_up $name || return 1; done
}
restore_all() { # node
	for name in active hot db; do ctl "$1" restore $name $name.backup || return 1; done
}
format_of() { "${build[new]}/bin/xosctl" -j backup verify "$1" | jq .format; } # file
at_revision_5() { [ "$(xosctl "$1" -j vnode show | jq -c 'map(.revision) | unique')" = '[5]' ]; } # node
caught_up() {
	for name in active hot db; do
		for i in 1 2 3; do field $i $name applied; done | uniq -c | grep -E '^ *3 [0-9]+$' || return 1
	done
}

# A package upgrade replaces the agent and the sample services of a machine together.
rolling_upgrade() {
	local node

	must "agents of the release start again" start old old 1 2 3
	for node in 1 2 3; do
		halt TERM $node
		must "the group serves without node $node" add_entries $((node % 3 + 1)) $(((node + 1) % 3 + 1))
		must "node $node starts as the new version" start new new $node
		must "all nodes serve" add_entries 1 2 3
		must "all replicas catch up" eventually caught_up
		check_state $node "nothing is lost or repeated"
	done
}

(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >passphrase)
must "the release makes an authority" vo init compat
for i in 1 2 3 4; do
	mkdir $i
	vo issue node "n$i" out $i/credentials >/dev/null || bail "no credentials for node $i"
done

must "agents of the release start" start old old 1 2 3
must "they create virtual nodes" create_all
must "which store entries" add_entries 1 2 3 1
must "in snapshots" snapshot_all
must "and in backups" back_up_all
declare -A format=([0.1.0]=1 [0.2.0]=2 [0.3.0]=3)
is "$(format_of active.backup)" "${format[$XOS_RELEASE]:-4}" "of the release's format"
must "a new agent starts with the new sample services" start new new 4
must "it restores the backups" restore_all 4
check_state 4 "their state is whole"
check_session 4 "their sessions too: a repeated request is not executed again"
run_ok "they move to the latest revision" eventually at_revision_5 4
must "the new agent makes a backup" eventually ctl 4 backup active new.backup
is "$(format_of new.backup)" 5 "of the current format"
halt TERM 4

must "more entries are only in the logs" add_entries 2 3 1
json_keys >keys.released
halt KILL 1 2 3
for i in 1 2 3; do cp -a $i/data $i/released; done
for services in old new; do
	must "new agents start on the data after SIGKILL, with $services services" \
		start new $services 1 2 3
	check_state 2 "snapshots and logs are whole"
	check_session 3 "and so are sessions"
	halt TERM 1 2 3
	for i in 1 2 3; do rm -rf $i/data && cp -a $i/released $i/data; done
done

if release_is_last; then
	rolling_upgrade
else
	must "new agents start on the data again" start new new 1 2 3
	must "all nodes serve" add_entries 1 2 3
	must "all replicas catch up" eventually caught_up
	check_state 1 "nothing is lost or repeated"
fi
run_ok "all groups have the latest revision" eventually at_revision_5 2
json_keys >keys.new
none_missing keys.released keys.new "xosctl shows every released JSON key and counter"
is "$(reply curl -sf -m 60 "http://$net.1:7480/active/get")" \
	"$((entries * (entries + 1) / 2)) $entries" "the HTTP gateway answers at the same path"
lacks "no replica diverged or lost its service" \
	'service (does not run|died)|differs (between|from the log)' 1/log 2/log 3/log 4/log
done_testing
