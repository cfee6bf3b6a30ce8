#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
# time-limit: 300
#
# The HTTP API over TLS and without, with Python's standard client (lib/api.py).

. "$(dirname "$0")/lib/grid.sh"

plan 13

grid_built

run_ok "a secure node comes up" grid up 1 --replicas 1 --secure
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
vo() { "$XOS_BIN/xosctl" vo "$@" dir "$g/vo" passphrase-fd 3 3<"$g/vo.passphrase"; }
vo issue client alice out "$XOS_TMP/alice"
vo issue client carol out "$XOS_TMP/carol"
vo issue admin root out "$XOS_TMP/root"
vo issue admin pipeline out "$XOS_TMP/pipeline"
for rule in "write a/" "read shared/" "write claim/a-" "publish a-" "subscribe a-" "items=5 a/few/"; do
	read -ra words <<<"$rule"
	wait_until 30 ctl 0 acl add alice "${words[@]}"
done
grant_all carol
wait_until 30 ctl 0 dir namespace add open backend ring readers @client writers @readers
wait_until 30 ctl 0 dir namespace add closed backend ring readers bob writers bob
ready() { ctl 0 select count | grep -q '^complete, 1' && ctl 0 dir query closed count; }
wait_until 60 ready

# A busy machine may fail a request, so a part is repeated, with new names.
once() { "$top/tools/testing/host/lib/api.py" "$host" "$XOS_TMP" "$1" "$((++tries))" 2>"$XOS_TMP/why"; }
part() {
	run_ok "$2" wait_until 30 once "$1"
	tail -n 8 "$XOS_TMP/why" | sed 's/^/# /'
}
part keys "keys and transactions"
part machines "selection and claims"
part topics "topics, streams and consumer groups"
part directory "the directory and its watch"
part permissions "a user's permissions apply to every operation"
part internal_keys "the keys of the directory, of topics and of Redis objects are out of reach"
part browsers "pages of other origins are refused"
part bad_input "bad requests get an error that names the mistake"
part nobody_applies "no certificate may apply a grid file at first"
ctl 0 config set http.apply pipeline,alice,default
part grid_file "an administrator who is named there can, but reads no file of the machine"
part description "the OpenAPI description matches the server"

# Without an open Redis port, local users have no more access than they had.
grid kill 0
(umask 077 && echo secret >"$XOS_TMP/password")
sed -i "/^\[redis\]/a password-file = $XOS_TMP/password" "$g/0/xosd.conf"
grid start 0
wait_until 60 ready
part closed_port "the port without TLS then only answers queries"
grid kill 0
