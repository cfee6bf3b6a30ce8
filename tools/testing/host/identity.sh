#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# In a grid with certificates: copies of a data directory are refused, a move is not, and a wiped
# founder rejoins. Then "xosd --init", the replicas setting, and a copy of vnoded's directory.

. "$(dirname "$0")/lib/grid.sh"

plan 25

grid_built
says() { [[ $(ctl "$1" status) =~ $2 ]]; } # node, pattern
has_key() { [ "$(ctl "$1" key get k)" = v ] && says "$1" ' serving'; }
xosd() { timeout 60 "$XOS_BIN/xosd" --config "$g/$1/xosd.conf" "${@:2}"; }
copy() { # from, to: same machine name, other ports
	mkdir -p "$g/$2/run"
	cp -a "$g/$1/data" "$g/$2/"
	sed -e "s,$g/$1/,$g/$2/," -e "s/^\(.*port = ...\)$1$/\1$2/" "$g/$1/xosd.conf" >"$g/$2/xosd.conf"
}
wipe_founder() {
	grid kill 0
	find "$g/0/data" -mindepth 1 -maxdepth 1 ! -name credentials -exec rm -rf {} +
}

run_ok "a grid comes up" grid up 3 --secure
ctl 1 key put k v
grid kill 2
copy 2 7
copy 2 8
grid start 2
wait_until 30 has_key 2
run_fail_with 'machine m2 \([0-9.]*:7407\) is a copy: the original is running on machine m2 \([0-9.]*:7402\)' \
	"a copy beside its original is refused, and names both" xosd 7
run_ok "the original names both, too" wait_until 30 says 2 'duplicate node identity: .*:7407.*:7402'
run_ok "and goes on serving" has_key 2
copy 2 5
find "$g/5/data" -mindepth 1 -maxdepth 1 ! -name credentials -exec rm -rf {} +
run_fail_with 'the original is running on machine m2' "so is a copy of the credentials alone" xosd 5
grid kill 2
run_fail_with 'is a copy' "the copy stays refused when the original is down" xosd 7
run_fail_with 'the original has run on machine m2 .* since' "so is another copy that is out of date" xosd 8
# The copy stops at the first reply, so it may have reached only one member.
a_member_says() { says 0 "$1" || says 1 "$1"; }
run_ok "which a member reports" wait_until 30 a_member_says 'duplicate node identity: .*:7408.*:7402'

sed -i 's/^port = 7402/port = 7406/' "$g/2/xosd.conf"
grid start 2
run_ok "the original may move to another address" wait_until 30 has_key 2
grid kill 2
mv "$g/8/data/copy-refused" "$g/8/data/copy-accepted"
spawn "$XOS_BIN/xosd" --config "$g/8/xosd.conf" 2>"$g/8/log"
run_ok "a copy that the operator has accepted replaces it" wait_until 30 has_key 8
run_ok "the acceptance counts once" wait_until 30 test ! -e "$g/8/data/copy-accepted"

wipe_founder
grid start 0
run_ok "a wiped founder rejoins" wait_until 60 has_key 0
holds "without founding a grid" grep -q 'has been a member of grid' "$g/0/log"
wipe_founder
rm "$g/0/run/member"
grid start 0
run_ok "also after a reboot, when nothing on its machine knows the grid" wait_until 60 has_key 0
holds "and says why" grep -q 'already exists, with a member at' "$g/0/log"

mkdir "$g/9"
(umask 077 && od -An -tx1 -N32 /dev/urandom | tr -d ' \n' >"$g/9/key")
cat >"$g/9/base.conf" <<-CONF
	[node]
	listen = $(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
	port = 7409
	data-dir = $g/9/data
	run-dir = $g/9/run
	user =
	[grid]
	name = single
	insecure = yes
	group-key = $g/9/key
CONF
{ cat "$g/9/base.conf" && echo "replicas = 1"; } >"$g/9/xosd.conf"
run_ok "--init founds a grid and exits" xosd 9 --init
run_fail_with 'already belongs to a grid' "only once" xosd 9 --init
sed -i 's/^replicas = 1/replicas = 3/' "$g/9/xosd.conf"
spawn "$XOS_BIN/xosd" --config "$g/9/xosd.conf" 2>"$g/9/log"
single=$!
run_ok "the node serves without create" wait_until 30 ctl 9 key put k v
run_ok "and finds itself" wait_until 30 ctl 9 select 'cores > 0' min 1
holds "a changed replicas setting is an error that names the way" says 9 'replicas = 3 has no effect.*xosctl config set replicas'
stop $single
cp "$g/9/base.conf" "$g/9/xosd.conf"
spawn "$XOS_BIN/xosd" --config "$g/9/xosd.conf" 2>"$g/9/log"
single=$!
run_ok "without the setting it starts" wait_until 30 has_key 9
run_fail "and reports nothing" says 9 'has no effect'
stop $single

sed -e "s,$g/9/\(data\|run\),$g/9/v1/\1," -e 's/^port = .*/port = 7431/' "$g/9/base.conf" >"$g/9/v1.conf"
printf '[vnode]\nhost = %s\n' "$XOS_BIN/xos-vnhost" >>"$g/9/v1.conf"
sed -e 's,/v1/,/v2/,' -e 's/^port = .*/port = 7432/' "$g/9/v1.conf" >"$g/9/v2.conf"
spawn "$XOS_BIN/vnoded" --config "$g/9/v1.conf" 2>"$g/9/v1.log"
run_ok "vnoded starts" wait_until 30 "$XOS_BIN/xosctl" -r "$g/9/v1/run" vnode show
mkdir "$g/9/v2"
cp -a "$g/9/v1/data" "$g/9/v2/"
run_fail_with ':7432\) is a copy: the original is running on .*:7431' "a copy of its directory is refused" \
	timeout 60 "$XOS_BIN/vnoded" --config "$g/9/v2.conf"
run_ok "and the original logs it" wait_until 30 grep -q 'duplicate node identity' "$g/9/v1.log"
