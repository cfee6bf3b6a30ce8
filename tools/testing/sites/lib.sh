# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# Up to 16 machines, numbered from 1, in network namespaces that only xos-relay connects.
# Source this first, in place of the selftests' lib.sh: it restarts the script in its own
# network and mount namespaces. The script reaches every machine directly, whatever the links do.
#
#   sites_up east/r1 east/r2 west   # one SITE[/RACK] per machine
#   grid_start 1 2 3
#   link_set east west 80 1 100     # round trip in ms, loss in %, Mbit/s
#   redis 3 incr hits
#
# MACHINES below is a list of numbers and site names in one word, such as "1 west", or "all".
# The files of machine N are in $SITES_DIR/N. Options, to be set before sites_up:
#
#   SITES_SECURE=1      certificates instead of a group key
#   SITES_XOSD_CONF     more lines of xosd.conf; they start in the section [grid]
#   SITES_VNODED_CONF   more lines of vnoded.conf; they start in the section [vnode]
#   SITES_MTU           1500 by default
#   SITES_DIR           $XOS_TMP by default

if [ "${XOS_SITES_PID:-}" != $$ ]; then
	_unshare=(--mount --net)
	[ "$(id -u)" = 0 ] || _unshare+=(--map-root-user)
	XOS_SITES_PID=$$ exec unshare "${_unshare[@]}" bash "$0" "$@"
fi
mount -t tmpfs tmpfs /run
ip link set lo up

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/../selftests/xos/lib.sh"

SITES_PASSWORD=sites # of the Redis port, 6379
_relay=$XOS_TOP/build/release/bin/xos-relay
_labels=()
declare -A agent_pid # by "MACHINE.AGENT"

# --- machines ----------------------------------------------------------------

address() { echo "10.78.0.$1"; }

# machines MACHINES: print their numbers.
machines() {
	local i
	for i in "${!_labels[@]}"; do
		case " $1 " in *" all "* | *" $i "* | *" ${_labels[i]%/*} "*) echo "$i" ;; esac
	done
}

# spawn_on MACHINE COMMAND...: like spawn. "ns MACHINE COMMAND..." runs in the foreground.
spawn_on() { spawn ip netns exec "$(ns_name "$1")" "${@:2}"; }

_machine_connect() {
	ns_add "$1"
	ip -batch - <<-HOST || return
		link set wan$1 netns $(ns_name "$1")
		link add direct$1 up type veth peer name direct netns $(ns_name "$1")
		address add $(address 254) peer $(address "$1") dev direct$1
	HOST
	ip -n "$(ns_name "$1")" -batch - <<-MACHINE
		link set wan$1 up mtu ${SITES_MTU:-1500} txqueuelen 20000
		address add $(address "$1")/24 dev wan$1
		link set direct up
		route add $(address 254) dev direct src $(address "$1")
	MACHINE
}

vo() { xosctl vo "$@" dir "$SITES_DIR/vo" passphrase-fd 3 3<"$SITES_DIR/secret"; }

_machine_configure() {
	local d=$SITES_DIR/$1 label=${_labels[$1]} listen role trust node
	listen="listen = $(address "$1")"
	role="join = $(address 1):7400"
	trust=("insecure = yes" "group-key = $SITES_DIR/secret")
	node=("[node]" "$listen" "run-dir = $d/run" "user =" "group =")

	mkdir -p "$d"/{run,data,vnode}
	[ "$1" != 1 ] || role="create = yes"
	if [ -n "${SITES_SECURE:-}" ]; then
		trust=("credentials = $d/credentials")
		vo issue node "m$1" out "$d/credentials" || return
		[ "$1" != 1 ] || vo issue issuer i1 out "$d/credentials" || return
	fi
	{
		printf '%s\n' "${node[@]}" "port = 7400" "data-dir = $d/data" "machine = m$1" "dc = ${label%/*}"
		[[ $label != */* ]] || echo "rack = ${label#*/}"
		printf '%s\n' "[redis]" "$listen" "password-file = $SITES_DIR/password" \
			"[grid]" "$role" "${trust[@]}" "${SITES_XOSD_CONF:-}"
	} >"$d/xosd.conf"
	printf '%s\n' "${node[@]}" "data-dir = $d/vnode" "[grid]" "${trust[@]}" "[vnode]" \
		"services = $XOS_BIN/../lib" "host = $XOS_BIN/xos-vnhost" "${SITES_VNODED_CONF:-}" >"$d/vnoded.conf"
}

# sites_up SITE[/RACK]...: create and configure the machines. The links start without delay.
sites_up() {
	local i
	[ -x "$_relay" ] || bail "$_relay is not built (make relay)"
	[ -w /dev/net/tun ] || skip_all "no access to /dev/net/tun"
	mkdir -p "${SITES_DIR:=$XOS_TMP}"
	(
		umask 077
		echo "$SITES_PASSWORD" >"$SITES_DIR/password"
		od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$SITES_DIR/secret"
	)
	[ -z "${SITES_SECURE:-}" ] || vo init sites >/dev/null || bail "cannot create the authority"
	spawn "$_relay" /run/relay serve $#
	wait_until 30 test -S /run/relay || bail "the relay did not start"
	for ((i = 1; i <= $#; i++)); do
		_labels[i]=${!i}
		{ _machine_connect $i && _machine_configure $i; } >/dev/null || bail "cannot set up machine $i"
	done
}

# --- links -------------------------------------------------------------------

_mask() {
	local i mask=0
	for i in $(machines "$1"); do mask=$((mask | 1 << (i - 1))); done
	if [ $mask != 0 ]; then echo $mask; else echo "no machine matches \"$1\"" >&2; fi
}

# link_set_oneway MACHINES MACHINES DELAY-MS [LOSS-PERCENT [MBIT]]
link_set_oneway() {
	"$_relay" /run/relay set "$(_mask "$1")" "$(_mask "$2")" "$3" "${4:-0}" "${5:-0}" ||
		bail "cannot change the links from $1 to $2"
}

# link_set MACHINES MACHINES ROUND-TRIP-MS [LOSS-PERCENT [MBIT]]: the loss and the rate apply to
# each pair of machines in each direction. A loss of 100 cuts the links.
link_set() {
	local delay=$(($3 / 2)).$(($3 % 2 * 5))
	link_set_oneway "$1" "$2" "$delay" "${@:4}"
	link_set_oneway "$2" "$1" "$delay" "${@:4}"
}

# link_bytes MACHINES MACHINES: bytes delivered from the first to the second, with IP headers.
link_bytes() { "$_relay" /run/relay bytes "$(_mask "$1")" "$(_mask "$2")"; }

# --- agents ------------------------------------------------------------------

# node_start MACHINE [xosd|vnoded]
node_start() {
	local agent=${2:-xosd}
	spawn_on "$1" "$XOS_BIN/$agent" --config "$SITES_DIR/$1/$agent.conf" &>>"$SITES_DIR/$1/$agent.log"
	agent_pid[$1.$agent]=$!
}

# node_kill MACHINE [xosd|vnoded [SIGNAL]]: returns the agent's exit status.
node_kill() { stop "${agent_pid[$1.${2:-xosd}]}" "${3:-KILL}"; }

# ctl MACHINE ARGUMENT..., redis MACHINE ARGUMENT...
ctl() { "$XOS_BIN/xosctl" -w 10000 -r "$SITES_DIR/$1/run" "${@:2}"; }
redis() { REDISCLI_AUTH=$SITES_PASSWORD redis-cli -h "$(address "$1")" "${@:2}"; }

# grid_serves MACHINE COUNT: it sees a complete ring of COUNT nodes that all have leases.
grid_serves() {
	[ "$(ctl "$1" -j ring show | jq ".complete and .count == $2 and all(.nodes[]; .leased)")" = true ]
}

# grid_start MACHINE...: start a grid and wait until it serves. Machine 1 creates it.
grid_start() {
	local i
	for i in "$@"; do node_start "$i"; done
	wait_until 180 grid_serves "${!#}" $# ||
		bail "the grid does not serve: $(tail -qn 1 "$SITES_DIR"/*/xosd.log)"
}
