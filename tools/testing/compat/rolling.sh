#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# Three machines with the last release run the grid file, the program, the service and the libxos
# clients that its manual shows. They are upgraded one at a time, as this tree's manual describes,
# while clients use keys, a topic, the service, the program and the vips. Nothing that was
# acknowledged is lost or repeated, and the examples work unchanged, also in a new grid.

. "$(dirname "$0")/../host/lib/guide.sh"

needs gunicorn
with_programs
with_vips
version=$(awk 'END { print $2 }' "$top/tools/testing/compat/releases")
[ "${XOS_RELEASE:-$version}" = "$version" ] || skip_all "does not apply to release $XOS_RELEASE"
release=$("$top/tools/testing/compat/build-release" "$version") || bail "release $version is not available"

upgraded=/run/upgraded
mv $installed $upgraded
MAKEFLAGS='' make -sC "$release" -o agents install-agents O=build/release DESTDIR=$installed \
	unitdir=/usr/lib/systemd/system || bail "release $version does not install"
install "$release/build/release/selftests/handoffd_nft" $installed/usr/sbin/handoffd

# Call a function of page.sh for a page of the release's manual.
manual() { XOS_TOP=$release page=admin-guide/$1.rst "${@:2}"; }

# The manual gives its program a name, a port and a vip that its grid file uses too.
grid_file_vip=192.0.2.80
program_vip=192.0.2.81

fetch() { curl -fsS --noproxy '*' -m 60 "$@"; }

# --- clients -----------------------------------------------------------------

# Step N of each client, through a machine. A step that fails is repeated through the next one.
step_keys() { # N, machine
	printf '%s\n' 'add load/count 1' "write load/item/$1 x" "publish load $1" |
		on "$2" xosctl -w 5000 txn run id "load-$1" -
}
# The first increment is that of the libxos client.
step_service() { [ "$(on "$2" xosctl -w 5000 vnode call sum session "$session" "$1" increment)" = $(($1 + 1)) ]; }
step_program() { fetch --connect-timeout 2 --json "$1" "http://$program_vip:81/"; }
step_vip() {
	fetch --connect-timeout 2 --cacert site.pem --resolve "www.example.org:443:$grid_file_vip" \
		https://www.example.org/ | grep -x 'server 8080'
}
clients=(keys service program vip)

# A client stops only after a step that succeeded, so it knows the outcome of all its steps.
client() { # name
	local n=1 attempt

	for ((attempt = 0; attempt < 5000; attempt++)); do
		if "step_$1" $n "m$((attempt % 3 + 1))" >/dev/null 2>"$XOS_TMP/$1.error"; then
			echo $((n++)) >>"$XOS_TMP/$1.acknowledged"
			[ ! -e "$XOS_TMP/stop" ] || return 0
		fi
		sleep 0.5
	done
	return 1
}
acknowledged() { wc -l <"$XOS_TMP/$1.acknowledged"; }
reached() { [ "$(acknowledged "$1")" -ge "$2" ]; }
clients_advance() { # description
	local name
	local -A before

	for name in "${clients[@]}"; do before[$name]=$(acknowledged "$name"); done
	for name in "${clients[@]}"; do
		wait_until "${XOS_COMPAT_WAIT:-120}" reached "$name" $((before[$name] + 2)) ||
			bail "$1: the $name client makes no progress: $(<"$XOS_TMP/$name.error")"
	done
	ok "$1: all clients make progress"
}

# --- the examples --------------------------------------------------------------

apply_grid_file() {
	manual gridfile block_run 'secret set'
	check_grid_file
}

check_grid_file() {
	page_step 'xosctl diff grid.yaml' ''
	page_step 'xosctl apply grid.yaml' 'No changes.'
	shows app.py "curl -fsS http://$at:8000/"
	shows 'production token' 'xosctl vnode exec notes -- printenv MODE TOKEN'
	shows 'server 8080' "curl -fsS http://$grid_file_vip/"
	shows 42 "xosctl vnode call orders query 'select 6 * 7'"
	shows OK "redis-cli --no-auth-warning --tls --cacert shop/authorities.pem -h 192.0.2.${#machines[@]} -p 6380 \
		-a \"\$(cat shop/password)\" set shop:cart full"
}

build_clients() {
	{
		printf '#include <%s>\n' stdio.h xos.h
		echo "int main(void) { $(manual vnode-service block_text xos_vnode_open) }"
	} >call.c
	{
		printf '#include <%s>\n' stdio.h xos.h
		echo 'int main(void) {'
		sed -n '/^\.SH EXAMPLES/,/^\.EE/{/^\./d; s/\\e/\\/g; p}' "$release/agents/libxos/libxos.3"
		echo '}'
	} >greet.c
	given "for c in call greet; do cc -Wall -Werror -o \$c \$c.c \$(pkg-config --cflags --libs libxos) || exit; done"
}
# The idempotency key of the call makes it increment only once.
run_clients() { retry=. page_step './call && ./greet' '1 hello'; }

# --- the upgrade -----------------------------------------------------------------

replicas_current() {
	local name

	for name in web notes; do
		eventually "xosctl -j vnode status $name |
			jq -en 'input | .state == \"running\" and (.current | length) == 3 and .lagging == []'"
	done
	eventually "s=\$(xosctl status) && ! grep replica_behind <<<\"\$s\""
}

upgrade() { # machine, another one
	local at=$2

	eventually "xosctl node drain $1"
	at=$1
	cp -a --remove-destination $upgraded/usr "/run/machines/$1/root/" || bail "cannot install on $1"
	given 'xosd --check-config && vnoded --check-config'
	if [ "$1" = m2 ]; then
		given 'systemctl stop xosd xos-runner vnoded handoffd frontd-sites'
		clients_advance "with one old and one new machine"
		given 'systemctl start xosd xos-runner vnoded handoffd frontd-sites'
	else
		page=admin-guide/upgrade.rst block_run try-restart
	fi
	page=admin-guide/upgrade.rst retry=. block_run 'ring show'
	eventually "xosctl node undrain $1"
	replicas_current
	eventually "xosctl vnode move web to $1"
	clients_advance "$1 is upgraded and runs the program"
	# These count the messages of the release that the tree does not understand.
	page_step "xosctl -j -s status | jq -c '.counters | [.node_unknown, .ring_strange, .dht_strange,
		.txn_strange, .pubsub_strange, .suspect_strange]'" '[0,0,0,0,0,0]'
}

level_is() { retry=. page_step "xosctl -j status | jq '.\"feature-level\"'" "$1"; }

grid_of m1 m2 m3
shows "xosd $version" 'xosd --version'
web_servers 8080
certificate site www.example.org
mkdir app
echo 'import http.server as s; s.test(s.SimpleHTTPRequestHandler, port=8000)' >app/app.py
echo token >token.txt
manual gridfile block_text settings: >grid.yaml
apply_grid_file
given "xosctl vnode call orders sql \"create table t (item); insert into t values ('ordered')\""

install -D "$lib/program_notes.py" web/app.py
manual vnode-programs block_run gunicorn notes=web ./app=./web 'listen 80=listen 81' $grid_file_vip=$program_vip

manual vnode-service block_text 'static long sum' >sum.c
manual vnode-service block_run 'cc -shared'
given 'xosctl vnode deploy sum sum.so'
build_clients
run_clients
given 'xosctl vnode session sum'
session=$got
given 'xosctl topic fetch load workers'

pids=()
for name in "${clients[@]}"; do
	: >"$XOS_TMP/$name.acknowledged"
	spawn client "$name"
	pids+=($!)
done
clients_advance "before the upgrade"
upgrade m1 m2
upgrade m2 m3
level_is 3
upgrade m3 m1
for m in "${machines[@]}"; do at=$m level_is 4; done
clients_advance "at the new feature level"
touch "$XOS_TMP/stop"
for i in "${!clients[@]}"; do holds "the ${clients[i]} client finishes" wait "${pids[i]}"; done

n=$(acknowledged keys)
page_step 'xosctl key get load/count && xosctl key range prefix load/item/ | wc -l' "$n $n"
page_step "xosctl topic subscribe load oldest count $n" "$(seq "$n")"
shows "workers waiting $n pending 0" 'xosctl topic groups load'
page_step 'xosctl vnode call sum increment' $(($(acknowledged service) + 2))
# A POST whose response was lost has been repeated.
page_step "curl -fsS http://$program_vip:81/ | sort -nu" "$(seq "$(acknowledged program)")"
run_clients

# The grid file names the installed vn-sqlite.so, which the upgrade has replaced. Its 'call' is no longer a prefix.
page_step "xosctl diff grid.yaml | sed 's/@[0-9a-f]*//g' || [ \$? = 5 ]" \
	'~ user shop call: orders* -> orders$ ~ service orders (restarts with the new file) service: vn-sqlite.so -> vn-sqlite.so'
given 'xosctl apply grid.yaml'
check_grid_file
shows ordered "xosctl vnode call orders query 'select * from t'"

everywhere 'systemctl stop'
for m in "${machines[@]}"; do ip link set dev "$m" down; done
installed=$upgraded machine_add fresh
at=fresh
cp -a grid.yaml app token.txt site.{pem,key} sum.c /run/machines/fresh/private/root/
cd /run/machines/fresh/private/root || exit
cp -a $upgraded/etc/xos /run/machines/fresh/root/etc/
shows "xosd $(<"$top/VERSION")" 'xosd --version'
given 'xosctl init replicas 1'
grid_serves 1
given "mkdir /srv/8080 && echo server 8080 >/srv/8080/index.html && busybox httpd -p 127.0.0.1:8080 -h /srv/8080"
apply_grid_file
manual vnode-service block_run 'cc -shared'
given 'xosctl vnode deploy sum sum.so replicas 1'
build_clients
run_clients
done_testing
