# SPDX-License-Identifier: GPL-2.0-or-later
# For guide_NAME.sh, which runs Documentation/admin-guide/NAME.rst as it is written (see page.sh).
#
# The machines are at 192.0.2.1 and up, and the test itself at 192.0.2.254. No route leads elsewhere.
# A machine's root directory is an overlay of the host's, with XOS installed and all changes in
# memory. The directory guide has the stand-ins for ssh and systemctl.
#
#   at=MACHINE    where commands run; by default on the first machine
# shellcheck shell=bash disable=SC2034

# All processes, mounts and links end with these namespaces.
namespaces=(unshare --net --mount --pid --mount-proc --kill-child)
if [ -z "${XOS_GUIDE:-}" ] && "${namespaces[@]}" true 2>/dev/null; then
	XOS_GUIDE=1 exec "${namespaces[@]}" "$0"
fi
. "$(dirname "${BASH_SOURCE[0]}")/grid.sh"
. "$(dirname "${BASH_SOURCE[0]}")/page.sh"
[ "${XOS_GUIDE:-}" = $$ ] || skip_all "the machines need root and namespaces"
grid_built

page=$(basename "$0" .sh | tr _ -)
page=admin-guide/${page#guide-}.rst
lib=$top/tools/testing/host/lib
installed=/run/installed
machines=()
# The output of the latest command.
got=

needs() { hash "$@" 2>/dev/null || skip_all "this guide needs $*"; }
on() { "$lib/guide/ssh" "$@"; } # machine, command line
stand_in() { printf '#!/bin/sh\n%s\n' "$2" | install /dev/stdin "/run/guide/bin/$1"; } # program, script

# Variables last from one command to the next. $typed is the reader's input.
page_shell() {
	timeout 600 "$lib/guide/ssh" "$at" "set -a -o pipefail; . /run/variables
		trap 'export -p >/run/variables' EXIT; $1" <<<"${typed:-}"
}

# Steps that the page assumes, or describes in its text.
given() { page_step "$1" ...; }
eventually() { retry=. given "$1"; }
everywhere() {
	local at
	for at in "${machines[@]}"; do given "$1"; done
}

machine_add() { # name
	local dir=/run/machines/$1
	mkdir -p "$dir"/{root,upper,work}
	mount -t overlay overlay -o "lowerdir=$installed:/,upperdir=$dir/upper,workdir=$dir/work" "$dir/root" ||
		skip_all "the root directory does not support an overlay"
	machines+=("$1")
	echo "192.0.2.${#machines[@]} $1" >>/run/guide/hosts
	spawn unshare --mount --net --uts "$lib/guide/boot" "$1" "192.0.2.${#machines[@]}" "$dir/root"
	wait_until 60 test -s "/run/guide/$1.pid" || bail "$1 does not boot"
	ip link set dev "$1" up master lan
	# The test creates its files in root's home directory on the first machine.
	[ ${#machines[@]} -gt 1 ] || { at=$1 && cd "$dir/private/root"; } || exit
}

machine_join() { # name
	machine_add "$1"
	on "$1" "$(on "$at" xosctl invite | grep '^xosctl join' || echo false)" >/dev/null || bail "$1 does not join"
}

grid_serves() { # number of machines
	eventually "xosctl -j ring show | jq -e '.complete and .count == $1 and all(.nodes[]; .leased)'"
	eventually "xosctl -j status | jq -e '.\"feature-level\" == .\"feature-level-supported\"'"
	shows ", $1 found" "xosctl select 'has agent.vnoded ${vips:+and has agent.handoffd}' | tail -n 1"
}

# The grid that install.rst leaves.
grid_of() { # names
	local name
	machine_add "$1"
	on "$1" xosctl init replicas $(($# < 3 ? $# : 3)) >/dev/null || bail "xosctl init failed"
	for name in "${@:2}"; do machine_join "$name"; done
	grid_serves $#
}

# Before the first machine: run a handoffd that uses nftables in place of the kernel module.
with_vips() {
	nft add table ip6 probe 2>/dev/null || skip_all "no nf_tables"
	install "$XOS_HELPERS/handoffd_nft" $installed/usr/sbin/handoffd || bail "run make helpers"
	vips=yes
}

with_programs() { [[ -w /dev/fuse && -w /dev/loop-control ]] || skip_all "programs need FUSE and loop devices"; }

# Before the first machine: serve the images of image.sh as registry.example.org.
with_registry() {
	with_programs
	. "$lib/image.sh"
	registry_start
	spawn env -i REGISTRY_HTTP_ADDR=192.0.2.254:80 docker-registry serve "$XOS_TMP/registry.yml" &>/dev/null
	wait_until 60 curl -f --noproxy '*' http://192.0.2.254/v2/ || bail "the registry does not start"
	echo '192.0.2.254 registry.example.org' >>/run/guide/hosts
	printf '[[registry]]\nlocation = "registry.example.org"\ninsecure = true\n' |
		install -D /dev/stdin $installed/etc/containers/registries.conf
	image_tree "$XOS_TMP/tree"
}

# An image that responds to GET / with a text, in which its shell expands variables.
web_image() { # REPOSITORY:TAG, port, text
	image_make web "$XOS_TMP/tree" --config.exposedports "$2/tcp" \
		--config.cmd={sh,-c,"echo $3 >/tmp/index.html; exec httpd -f -p $2 -h /tmp"}
	image_push web "$1"
}

# On every machine, a server that responds to GET / and /health with "server PORT".
web_servers() { # port
	everywhere "mkdir /srv/$1 && echo server $1 | tee /srv/$1/health >/srv/$1/index.html &&
		busybox httpd -p 127.0.0.1:$1 -h /srv/$1"
}

# Writes NAME.pem, which is self-signed, and NAME.key.
certificate() { # name, host name, [rsa:BITS]
	local key=(ec -pkeyopt ec_paramgen_curve:P-256)
	openssl req -x509 -newkey "${3:-${key[@]}}" -nodes -days 90 -subj "/CN=$2" -addext "subjectAltName=DNS:$2" \
		-keyout "$1.key" -out "$1.pem" 2>/dev/null || bail "cannot make a certificate"
}

guide_end() {
	local name
	[ "$_failed" = 0 ] || tail -n 8 /run/guide/*.log | diag
	for name in "${machines[@]}"; do on "$name" systemctl kill; done
	scan_logs /run/guide
}

mount -t tmpfs -o mode=755 tmpfs /run || skip_all "cannot mount a tmpfs"
at_exit guide_end
umask 022
mkdir /run/guide
printf '%s\n' '127.0.0.1 localhost' '::1 localhost' >/run/guide/hosts
printf '%s\n' 'link set lo up' 'link add lan address 02:00:00:00:00:01 up type bridge' 'addr add 192.0.2.254/24 dev lan' |
	ip -batch - || skip_all "cannot create a bridge"
MAKEFLAGS='' make -sC "$top" -o agents install-agents O="${XOS_BIN%/bin}" DESTDIR=$installed \
	unitdir=/usr/lib/systemd/system || bail "make install-agents failed"
# Its unit is skipped, as on a machine without the module.
chmod a-x $installed/usr/sbin/handoffd
install -Dt /run/guide/bin "$lib"/guide/{ssh,systemctl}
