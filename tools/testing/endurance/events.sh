# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154
#
# Faults and administrator commands. Each event takes a machine, and leaves five machines running.

events=${XOS_EVENTS:-kill_agent kill_agent kill_machine hang partition failover failover failover
	reboot retire replace_dead backup settings users doctor}
deck=()
last_machine=5
round=0

# Events are drawn without replacement, so each occurs equally often.
next_event() {
	local i event m
	# An event draws more or fewer numbers depending on the state of the grid.
	RANDOM=$((seed + 7919 * round))
	((${#deck[@]})) || read -rd '' -a deck <<<"$events"
	i=$((RANDOM % ${#deck[@]}))
	event=${deck[i]}
	deck=("${deck[@]:0:i}" "${deck[@]:i+1}")
	case $event in
	kill_* | reboot | retire | replace_dead) m=${machines[1 + RANDOM % 4]} ;;
	*) m=${machines[RANDOM % 5]} ;;
	esac
	phase "event $((++round)): $event $m" "event_$event" "$m"
}

# --- faults ------------------------------------------------------------------

# One fault in three ends while the others are still reacting to it.
outage() {
	if ((RANDOM % 3)); then
		sleep $((RANDOM % 15))
		others_serve
	else
		sleep $((RANDOM % 4)).$((RANDOM % 10))
	fi
}

event_kill_agent() {
	local choice=(xosd xosd vnoded "${agents[@]}") agent
	agent=${choice[RANDOM % ${#choice[@]}]}
	echo "killing $agent"
	signal KILL "$1" "$agent" || return
	wait "${pid[$1.$agent]}"
	sleep 2 # RestartSec of the units
	agent_start "$1" "$agent"
}

event_kill_machine() {
	local status=0
	power_off "$1" KILL && outage || status=1
	power_on "$1" && return $status
}

event_hang() {
	local choice=(xosd vnoded "${agents[*]}") hung status=0
	read -ra hung <<<"${choice[RANDOM % 3]}"
	echo "stopping ${hung[*]}"
	signal STOP "$1" "${hung[@]}" && outage || status=1
	signal CONT "$1" "${hung[@]}" && return $status
}

# Clients reach both sides. Two machines can be the majority of some keys, so nothing has to
# serve while two are cut off.
event_partition() {
	local side=v$1 other=${machines[RANDOM % 5]} status=0
	((RANDOM % 2)) || [ "$other" = "$1" ] || side+=,v$other
	echo "cutting off $side"
	ns rt nft "table bridge cut { chain c { type filter hook forward priority 0; ether type != ip accept
		iifname { $side } oifname != { $side } drop; iifname != { $side } oifname { $side } drop; }; }" || return
	if [ "$side" = "v$1" ]; then outage || status=1; else sleep $((1 + RANDOM % 20)); fi
	ns rt nft delete table bridge cut && return $status
}

# Leaders and the vip collect on m1, which is never killed. Move them away, and fail one's machine.
event_failover() {
	local faults=(kill_agent kill_machine kill_machine hang partition) roles=(db app vip) role fault m
	role=${roles[RANDOM % 3]} fault=${faults[RANDOM % 5]}
	repeated "$1" node drain m1 wait 300 && repeated "$1" node undrain m1 && eventually grid_whole || return
	if [ "$role" = vip ]; then
		m=$(holders)
	else
		m=$(reply leader_of "$role") || return
	fi
	[ "$m" != m1 ] || fault=hang
	echo "$fault of $m, which leads $role"
	"event_$fault" "$m"
}
leader_of() { on m1 vnode show "$1" | grep -oP 'leader 192\.0\.2\.1\K\d+' | sed 's/^/m/' | grep -m 1 .; }

# --- commands ----------------------------------------------------------------

# Like admin, but two times in three the command has already been run, or run and interrupted.
# It may then fail with a message that matches $already.
repeated() { # machine, arguments
	local delays=(0.01 0.02 0.05 0.1 0.3 1 3) delay out
	case $((RANDOM % 3)) in
	0)
		admin "$@"
		return
		;;
	1) admin "$@" || return ;;
	2)
		delay=${delays[RANDOM % ${#delays[@]}]}
		echo "interrupted after $delay s: xosctl ${*:2}"
		HOME=$PWD/$1 ns "$1" timeout -s INT "$delay" xosctl -r "$PWD/$1/run" "${@:2}"
		;;
	esac
	out=$(admin "$@" 2>&1) || [[ -n ${already:-} && $out =~ $already ]] || { echo "$out" && return 1; }
	echo "$out"
}

event_reboot() {
	local status=0
	repeated m1 node drain "$1" wait 300 || status=1
	power_off "$1" TERM && outage || status=1
	power_on "$1"
	eventually ring_whole && repeated m1 node undrain "$1" && return $status
}

machine_add() {
	local m=m$((++last_machine))
	ns_add "$m"
	lan_machine "$m"
	unit_start "$m" nginx
	machine_enrol new "$m" && members_set "${machines[@]}" "$m"
}
machine_discard() {
	local rest
	mapfile -t rest < <(printf '%s\n' "${machines[@]}" | grep -vx "$1")
	members_set "${rest[@]}"
	unit_stop "$1" nginx
	rm -r "$1"/{data,vnoded}
}

event_retire() {
	local status=0
	machine_add && repeated m1 node retire "$1" wait 400 || status=1
	power_off "$1" TERM && machine_discard "$1" && return $status
}

event_replace_dead() {
	local status=0
	power_off "$1" KILL && machine_discard "$1" && sleep 10 && others_serve &&
		already='no such node' repeated m1 node remove "$1" &&
		already='revoked already' repeated m1 vo revoke "$1" || status=1
	machine_add && return $status
}

backups() { # admin or repeated, machine
	local name
	rm -f ./*.backup
	"$@" backup keys.backup || return
	for name in db app; do "$@" vnode backup $name $name.backup || return; done
	for name in keys db app; do admin "$2" backup verify $name.backup || return; done
}
event_backup() { backups repeated "$1"; }

setting_is() { # name, value
	local m
	for m in "${machines[@]}"; do [ "$(admin "$m" config get "$1")" = "$2" ] || return; done
}
event_settings() {
	{ [ -z "${retained:-}" ] || setting_is topics.messages "$retained"; } || return
	retained=$((300 + RANDOM % 50))
	repeated "$1" config set topics.messages $retained vnoded.http.port $((7480 + RANDOM % 4)) &&
		eventually setting_is topics.messages $retained &&
		repeated "$1" config unset vnoded.http.port
}

writes_as() { # directory of credentials
	fetch --cacert "$1/authorities.pem" --cert "$1/certificate.pem" --key "$1/key.pem" \
		--json '{"key": "guest:key", "value": "x"}' https://192.0.2.11:9443/v1/keys/put
}
event_users() {
	local user=guest$round
	already=exists repeated "$1" user add "$user" read guest: &&
		repeated "$1" user set "$user" write guest: &&
		admin "$1" user renew "$user" out "$user.new" && writes_as "$user.new" &&
		already='no user' repeated "$1" user del "$user" && ! writes_as "$user.new"
}

event_doctor() {
	eventually admin "$1" doctor config "$PWD/$1/xosd.conf" &&
		repeated "$1" doctor config "$PWD/$1/xosd.conf" && repeated "$1" export && repeated "$1" history
}
