# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2034,SC2154
#
# A virtual node behind the address of a distributed server. A plain HTTP client keeps one TCP
# connection; the machine that has it dies, and the connection goes on at another one. For tests with
# the kernel module, and with what stands in for it; both have made a grid of s1, s2 and s3.

port=8080
VNODE_VIP_RESULTS=40

# Before vnode_vip: the gateways speak TLS, and the client shows a certificate.
vnode_tls() {
	local s tls=$XOS_TMP/tls

	mkdir "$tls"
	(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$tls/passphrase")
	vo() { "$XOS_BIN/xosctl" vo "$@" dir "$tls/vo" passphrase-fd 3 3<"$tls/passphrase"; }
	vo init test && vo issue client alice out "$tls/alice" || return
	for s in "${members[@]}"; do vo issue node "$s" out "$tls/$s" || return; done
	client_tls=("$tls/server.pem" "$tls/alice/certificate.pem" "$tls/alice/key.pem")
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=vip \
		-addext "subjectAltName=IP:$vip" -keyout "$tls/server.key" -out "$tls/server.pem" 2>/dev/null
}
client_tls=()

vnode_security() { # namespace
	if [ ${#client_tls[@]} -eq 0 ]; then
		printf '%s\n' 'insecure = yes' "group-key = $XOS_TMP/group.key"
	else
		printf '%s\n' "credentials = $XOS_TMP/tls/$1" '[http]' 'vip-tls = yes' 'vip-certificates = yes' \
			'[tls]' "certificate = $XOS_TMP/tls/server.pem" "key = $XOS_TMP/tls/server.key"
	fi
}

vnode_start() { # namespace
	mkdir -p "$XOS_DATA/handoff-$$/$1-vnode"
	touch "$XOS_DATA/handoff-$$/$1-vnode/open-calls"
	cat >"$XOS_TMP/$1.vnoded" <<-CONF
		[grid]
		name = test
		$(vnode_security "$1")
		[node]
		listen = $(grid_addr "$1")
		data-dir = $XOS_DATA/handoff-$$/$1-vnode
		run-dir = $XOS_TMP/run/$1
		user =
		[vnode]
		services = ${XOS_BIN%/bin}/lib
		host = $XOS_BIN/xos-vnhost
		heartbeat-ms = $(slowed "${heartbeat_ms:-200}")
		[http]
		vip = $vip
		vip-port = $port
		user-connections = 3
	CONF
	spawn ip netns exec "$(ns_name "$1")" "$XOS_BIN/vnoded" --config "$XOS_TMP/$1.vnoded" </dev/null 2>>"$XOS_TMP/$1.service.log"
	eval "service_$1=$!"
}

vnode_create() { # name, service
	# A request may wait for as long as it takes to give a machine up.
	ctl s1 -w 60000 vnode create "$1" service "$2" time-max 120000 vip "$vip"
}

# Its replicas have a host each that serves.
vnode_whole() { # namespace
	[ "$(ctl "$1" -j vnode show | jq -r '[.[].host] | unique | join(" ")')" = ready ]
}

counter() { # namespace, counter of its gateway
	ctl "$1" -j vnode counters | jq -r ".http_$2"
}

# The client: what it is told goes to fd 5, what it hears comes from fd 6.
connect() {
	rm -f "$XOS_TMP/to" "$XOS_TMP/from"
	mkfifo "$XOS_TMP/to" "$XOS_TMP/from"
	exec 5<>"$XOS_TMP/to" 6<>"$XOS_TMP/from"
	# Not by spawn, which gives its commands no input.
	ip netns exec "$(ns_name cl)" "${BASH_SOURCE[0]%/*}/http_client.py" "$vip" $port "${client_tls[@]}" \
		<"$XOS_TMP/to" >"$XOS_TMP/from" &
	_pids+=($!)
	hear | grep -q connected
}
hear() {
	local answer=silence
	read -r -t "$(slowed 120)" answer <&6
	echo "$answer"
}
ask() { # operation, body
	echo "whole $*" >&5
	hear
}
# Without the time that it took.
plain() { awk '{ $4 = ""; print }' | tr -s ' '; }

owner() { # the member that has the client's connection
	local s
	for s in "${members[@]}"; do
		[ -z "$(ns "$s" ss -Htn6 state established "( sport = :$port )")" ] || echo "$s"
	done
}

# As when its power is cut: nothing of it gets out any more, not even a FIN.
machine_dies() { # namespace
	grid_link del "$1"
	ip netns pids "$(ns_name "$1")" | xargs kill -KILL
}

# What was in its memory is gone, what was on its disk is there.
machine_back() { # namespace
	ns_del "$1"
	ns_add "$1"
	grid_member "$1"
	grid_agent "$1"
	wait_until 60 ctl "$1" vip agent || return
	vnode_start "$1"
	wait_until 60 grid_serving "$1" && wait_until 60 grid_knows "$1" && wait_until 120 vnode_whole "$1" &&
		wait_until 60 all_well
}

# What the gateways of all but $first have counted.
rescued() {
	local s

	for s in "${members[@]}"; do
		[ "$s" = "$first" ] || ctl "$s" -j vnode counters
	done | jq -s '(map(.http_rescued) | add) * 1000 + (map(.http_lost) | add)'
}
# The machine that has the client's connection dies.
crash() {
	first=$(owner)
	before=$(rescued)
	machine_dies "$first"
}
moved_on() { # connections that have lost something, description
	is $(($(rescued) - before)) $((1000 + $1)) "$2"
}
comes_back() {
	holds "the machine is back" machine_back "$first"
}

# To the one that is left when $first is dead.
move_by_hand() {
	from=$(owner)
	to=$(printf '%s\n' "${members[@]}" | grep -vx -e "$from" -e "$first")
	moved=$(ns "$from" ss -Htn6 state established "( sport = :$port )" | awk '{ print $4; exit }')
	ctl "$from" conn handoff "[$vip]:$port" client "$moved" to "$to"
}

crash_between_requests() {
	is "$(ask /counter/add 5 | plain)" "200 yes - 5 1" "a client is served"
	run_ok "and its connection copied to another machine" test "$(counter "$(owner)" copies)" -gt 0
	crash
	answer=$(ask /counter/add 6)
	is "$(plain <<<"$answer")" "200 yes - 11 2" "that machine dies; the next request on the same connection is served"
	diag "after $(cut -d' ' -f4 <<<"$answer") ms"
	moved_on 0 "by one that has rescued the connection, and lost nothing"
	is "$(ask /counter/add 0 | plain)" "200 yes - 11 3" "where it goes on"
	holds "it moves on at once" move_by_hand
	is "$(ask /counter/add 0 | plain)" "200 yes - 11 4" "and is served there"
}

# The leader of the virtual node may have died too: repeat the request until its outcome is known.
session_open() { ctl "$(survivor)" vnode session queue >"$XOS_TMP/session"; }
put() { # items...
	local item n=0
	wait_until 60 session_open || return
	for item in "$@"; do
		wait_until 60 ctl "$(survivor)" vnode call queue session "$(cat "$XOS_TMP/session")" $((++n)) put "$item" || return
	done
}
survivor() { printf '%s\n' "${members[@]}" | grep -vxm 1 "$first"; }

# Only the gateway dies. Its machine and its handoffd stay up.
kill_vnoded() {
	first=$(owner)
	before=$(rescued)
	local pid=service_$first
	stop "${!pid}" "${vnoded_signal:-KILL}"
}
vnoded_back() {
	vnode_start "$first"
	wait_until 60 grid_serving "$first" && wait_until 120 vnode_whole "$first" && wait_until 60 all_well
}
all_well() { ctl n -j member show | jq_true 'all(.life == "alive" and .healthy)'; }

# The service waits for an item, and gets it when another machine has the client.
crash_in_service() { # what dies, function that kills it
	echo "whole /queue/take 600000" >&5
	wait_until 60 taking
	"$2"
	run_ok "$1 dies during a request: another member has the client" wait_until 60 owner_is_new
	put one two
	is "$(hear | plain)" "200 yes - one" "who gets the reply"
	moved_on 0 "and nothing was lost"
	is "$(ask /queue/take 0 | plain)" "200 yes - two" "the request took effect once"
}

# The link of a member fails until the fast detector has noticed.
failed_over() { [ "$(ctl n -j vip agent | jq .failovers)" -gt "$1" ]; }
one_owner() { [ "$(owner | wc -l)" -eq 1 ]; }
false_suspicion() {
	local failovers

	first=$(owner)
	failovers=$(ctl n -j vip agent | jq .failovers)
	# Not "link down", which would take the member's addresses away.
	grid_link set "$first" nomaster
	run_ok "a member that is cut off briefly is suspected" wait_until 60 failed_over "$failovers"
	wait_until 60 owner_is_new
	grid_link set "$first" master BRIDGE
	is "$(ask /counter/add 0 | plain)" "200 yes - 11 5" "its client is served all the same"
	run_ok "the member is back" wait_until 60 all_well
	run_ok "and one member has the connection" wait_until 60 one_owner
	is "$(ask /counter/add 0 | plain)" "200 yes - 11 6" "which goes on"
}
taking() { ctl "$(owner)" -j vnode show | jq_true '.[] | select(.name == "queue") | .running == 1'; }
owner_is_new() { owner | grep -qv "$first"; }

# 50,000 bytes of which the client takes the first ones only.
crash_in_reply() {
	local rows="with recursive n(i) as (select 1 union all select i + 1 from n where i < 5000)"
	local want

	want="50000 $(seq -f %09.0f -s , 5000 | md5sum | cut -d ' ' -f 1)"
	is "$(ask /db/sql "create table t(x)" | plain)" "200 yes - " "a table is made"
	echo "head /db/sql insert into t values(1); $rows select group_concat(printf('%09d', i)) from n" >&5
	is "$(hear)" paused "a long reply has begun"
	crash
	echo >&5
	is "$(hear | plain)" "200 yes - $want" "its machine dies; the client gets the rest from another one"
	moved_on 0 "and nothing was lost"
	is "$(ask /db/sql "select count(*) from t" | plain)" "200 yes - 1" "the request took effect once"
}

# What the dead machine had acknowledged, and not copied, nobody has.
acknowledged() { [ "$(ns cl ss -Htn state established "( dport = :$port )" | awk '{ print $2 }')" = 0 ]; }
crash_in_request() {
	echo "half /counter/add 1000000" >&5
	is "$(hear)" paused "half a request is sent"
	run_ok "which its machine acknowledges" wait_until 30 acknowledged
	crash
	echo >&5
	matches "$(hear | plain)" "^503 no [0-9]+ " "its machine dies; the client is told that it was not done"
	moved_on 1 "by another one"
	matches "$(ask /counter/get)" "^lost" "which ends the connection"
}

vnode_vip() {
	local s

	for s in s1 s2 s3; do vnode_start $s; done
	holds "with a vnoded on each" wait_until 60 grid_serving s1 s2 s3
	for s in counter queue; do
		run_ok "a virtual node is made: $s" vnode_create $s vn-$s.so
	done
	run_ok "and one with a database" vnode_create db vn-sqlite.so
	holds "a client connects" connect
	crash_between_requests
	comes_back
	false_suspicion
	# The host tests run all steps.
	! quick || {
		crash_in_reply
		return
	}
	crash_in_service "a machine" crash
	comes_back
	crash_in_service vnoded kill_vnoded
	holds "vnoded is back" vnoded_back
	is "$(ask /queue/size | plain)" "200 yes - 0" "and the client still has its connection"
	crash_in_reply
	comes_back
	crash_in_request
}
