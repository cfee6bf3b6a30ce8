# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2034,SC2154
#
# For tests of route optimisation: the grid of handoff_lib.sh with a service on each member,
# and a client at $client with $conns connections.

conns=4

# Two members with agents and services.
mip_grid() {
	local s
	run_ok "xos_handoff loads" mod_load xos_handoff
	holds "the agents form a group" grid_start
	for s in s1 s2; do
		# A router with Linux 7.3 takes the extension header of a GSO packet for TCP's, and may drop it.
		ns $s ethtool -K eth0 tso off >/dev/null || bail "cannot turn TSO off"
		grid_serve $s "$XOS_HELPERS/handoff_load" server "$vip" "$port"
	done
	holds "with a service on each" wait_until 60 grid_serving s1 s2
}

# The weights put all connections on one member, but for a member that is suspected meanwhile: it gets no new
# ones, which on a busy host happens to one that lives. Then they are made once more.
load() { # namespace, address
	local before

	for _ in 1 2 3; do
		wait_until 60 all_alive
		before=$(suspicions)
		member_set s2 weight 0
		load_begin "$1" "$2" || return
		member_set s2 weight 1
		[ "$(where | wc -l)" -ne 1 ] || return 0
		[ "$(suspicions)" -gt "$before" ] || return
		diag "a member was suspected: connections are at both" >&2
		load_end "$1" "$2" || return
	done
	return 1
}

all_alive() { ctl n -j member show | jq_true 'all(.life == "alive")'; }
suspicions() { ctl n -j vip agent | jq .suspected; }

load_begin() { # namespace, address
	rm -f "$XOS_TMP/load.$2"
	# shellcheck disable=SC2016
	spawn ip netns exec "$(ns_name "$1")" bash -c 'exec "$0" "$@" >"$XOS_TMP/load.${!#}" 2>"$XOS_TMP/lost.${!#}"' \
		"$XOS_HELPERS/handoff_load" client "$vip" "$port" $conns 80000 1000 "$2"
	eval "load_$1=$!"
	wait_until 60 grep -qs connected "$XOS_TMP/load.$2" && wait_until 30 placed
}

placed() { # the last segment of a handshake is on its way for a moment
	[ -n "$(where)" ]
}

load_end() { # namespace, address
	local v=load_$1
	kill -USR1 "${!v}"
	wait "${!v}"
	local status=$?
	tail -n 1 "$XOS_TMP/load.$2" | diag >&2
	return $status
}

binding() { # member, counter: of the client's binding there; 0 without one
	ns "$1" "$XOS_BIN/xosctl" -j conn show | jq "[.bindings[] | select(.client == \"$client\") | .$2] | add // 0"
}

grows() { # member, counter
	local first
	first=$(binding "$1" "$2")
	wait_until 60 grown "$1" "$2"
}

# Has the counter grown since it was $first? A binding that is made again counts from 0.
grown() { # member, counter
	local count
	count=$(binding "$1" "$2")
	[ "$count" -ge "$first" ] || first=0
	[ "$count" -gt $((first + 20)) ]
}

more() { # member, counter, than
	test "$(binding "$1" "$2")" -gt "$3"
}

where() { # the member that has the connections
	local s
	for s in s1 s2; do
		[ "$(ns $s ss -Htn6 state established "( sport = :$port )" | wc -l)" -eq 0 ] || echo $s
	done
}

paths() { # member, field
	ns "$1" "$XOS_HELPERS/handoff_tool" <<<paths | cut -d' ' -f"$2"
}
