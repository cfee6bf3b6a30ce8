# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154,SC2034
#
# The machines of "make demo-kernel": network namespaces in a virtual machine with the modules.
#
#   cl (client) ---- rt (router) ==== m0 ... m4

steps="grid select store lookup vip vnode both web"
hosts="m1 m2 m3"
run=/run/demo
data=/data
web_vip=2001:db8:5::80
web_port=80
# Under emulation, polls take CPU time from the agents.
poll_s=1

exec_on() { exec ip netns exec "$@"; }
run_dir() { echo "$run/$1"; }
addr_of() { echo "2001:db8:5::1${1#m}"; }
machine_at() { [[ $1 =~ ([0-4])\] ]] && echo "m${BASH_REMATCH[1]}"; }
logs() { find "$run" -name '*.log' -size +0 | sort; }
gateway() { echo "http://[::1]:7480"; }
web_url() { echo "http://[$web_vip]"; }
pid_of() { cat "$run/$1/$2.pid"; } # machine, program

plug_in() { # namespace, address, router
	ip netns add "$1" && ip -n rt link add "v$1" up type veth peer name eth0 netns "$1" &&
		printf '%s\n' "link set lo up" "addr add $2/64 dev eth0 nodad" "link set eth0 up" \
			"route add default via $3" | ip -n "$1" -batch -
}

make_network() {
	local s
	ip netns add rt && plug_in cl 2001:db8:c::2 2001:db8:c::1 || return
	printf '%s\n' "link set lo up" "link add br0 address 02:00:00:00:00:01 up type bridge" \
		"addr add 2001:db8:5::1/64 dev br0 nodad" "addr add 2001:db8:c::1/64 dev vcl nodad" |
		ip -n rt -batch - || return
	for s in $servers; do
		plug_in "$s" "$(addr_of "$s")" 2001:db8:5::1 && ip -n rt link set "v$s" master br0 || return
	done
	on rt sysctl -qw net.ipv6.conf.all.forwarding=1
}

vo() { "$bin/xosctl" vo "$@" dir "$run/vo" passphrase-fd 3 3<"$run/secret"; }

# The secret is the group key or, with certificates, the passphrase of their authority.
make_secrets() {
	local s
	(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$run/secret") || return
	[ -n "${DEMO_SECURE:-}" ] || return 0
	vo init demo || return
	for s in $servers; do
		vo issue node "$s" out "$run/$s-credentials" && chown -R xos:xos "$run/$s-credentials" || return
	done
}

# Write an agent's configuration, unless it exists, and start the agent.
install_agent() { # machine, agent, further lines, which begin in the section [node]
	local secrets=("name = demo" "insecure = yes" "group-key = $run/secret")
	[ ! -e "$run/$1/$2.conf" ] || return 0
	[ -z "${DEMO_SECURE:-}" ] || secrets=("credentials = $run/$1-credentials")
	install -d -o xos -g xos "$run/$1" "$data/$1-$2" || return
	printf '%s\n' "[grid]" "${secrets[@]}" "[node]" "listen = $(addr_of "$1")" "data-dir = $data/$1-$2" \
		"run-dir = $run/$1" "user = xos" "${@:3}" >"$run/$1/$2.conf"
	start_agent "$1" "$2"
}

launch() { # machine, program, arguments
	exec_on "$1" "$bin/$2" "${@:3}" </dev/null >>"$run/$1/$2.log" 2>&1 &
	echo $! >"$run/$1/$2.pid"
	disown
}

start_agent() { # machine, agent
	[ "$2" != vnoded ] || launch "$1" xos-runner "$run/$1/runner.sock" xos
	launch "$1" "$2" --config "$run/$1/$2.conf"
}

start_grid() {
	local s role="create = yes"
	for s in $servers; do
		install_agent "$s" xosd "machine = $s" "rack = r$((${s#m} % 3))" "[grid]" "$role" "class-moves = no" || return
		role="join = $(addr_of m0)"
	done
	eventually prints xos ps -o user= -p "$(pid_of m0 xosd)"
}

start_vnodeds() {
	local s
	for s in $hosts; do
		install_agent "$s" vnoded "[vnode]" "services = $run/lib" "host = $run/lib/xos-vnhost" \
			"heartbeat-ms = 200" "[programs]" "runner = $run/$s/runner.sock" "[http]" "port = 7480" || return
	done
	[ -z "${DEMO_SECURE:-}" ] || eventually ctl m0 acl add default call
}

need_handoffds() {
	local s
	for s in $servers; do
		# The steps pick connections from the list of sockets, where a path probe could appear.
		must "handoffd starts" install_agent "$s" handoffd "name = $s" "[check]" "path-ms = 0"
	done
	must "the grid finds every handoffd" eventually prints "$servers" selected m1 'has agent.handoffd'
}

has_address() { ip -n "$1" addr show to "$2" | grep inet6 | grep -qv tentative; } # machine, address

vip_serves() { # address, number of members
	ctl m1 -j vip show |
		json_is ".[] | select(.vip == \"$1\").placement | map(select(.state == \"serving\")) | length == $2"
}

no_processes() { # machine
	local pids
	mapfile -t pids < <(ip netns pids "$1")
	[ ${#pids[@]} -gt 0 ] || return 0
	kill -9 "${pids[@]}"
	return 1
}

# The link goes first, so that the peers get no resets.
kill_machine() { ip -n rt link set "v$1" down && eventually no_processes "$1"; }

start_machine() {
	local agent
	ip -n rt link set "v$1" up || return
	for agent in xosd handoffd vnoded; do
		[ ! -e "$run/$1/$agent.conf" ] || start_agent "$1" $agent
	done
}

# Load a built module with what it depends on.
load_module() { # name
	local path=$XOS_MODULES/${1#xos_}/$1.ko dep
	for dep in $(modinfo -F depends "$path" | tr , ' '); do
		modprobe "$dep" || return 1
	done
	insmod "$path"
}

prepare() {
	[ -n "${XOS_VM:-}" ] || die "this tour loads modules and runs only in its virtual machine; run 'make demo-kernel'"
	say "Linux $(uname -r) in a virtual machine. Without KVM, times are about 20 times those of real hardware."
	mkdir -p "$run/lib"
	# The checkout may be closed to the user xos.
	must "the services are installed" install "$bin/xos-vnhost" "$bin"/../lib/vn-{sqlite,queue}.so "$run/lib"
	getent group xos >/dev/null || groupadd -r xos
	getent passwd xos >/dev/null || useradd -r -g xos -s /usr/sbin/nologin xos
	must "the kernel has its drivers" modprobe -a veth bridge fuse loop tun sch_netem
	must "the network is set up" make_network
	must "the secrets are created" make_secrets
	held "xos_handoff.ko loads" load_module xos_handoff
	held "xos_lookup.ko loads" load_module xos_lookup
}

conclude() {
	[ -n "${SHELL_AT_END:-}" ] || return 0
	say
	say "This shell uses the agents of m0, and leaving it ends the virtual machine. Commands to go on with:"
	say
	suggestions=("${suggestions[@]/#xosctl vnode/xosctl -r $run/m1 vnode}")
	printf '    %s\n' "${suggestions[@]/#curl/ip netns exec cl curl}"
	say
	open_shell
}
