#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A grid file with services and programs over HTTPS, where the worker can open almost no file.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
grid up 1 --replicas 1 --secure --vnodes >/dev/null || bail "the grid does not start"
host=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
"$XOS_BIN/xosctl" vo issue admin pipeline out pipeline dir "$g/vo" passphrase-fd 3 3<"$g/vo.passphrase" >/dev/null
wait_until 120 ctl 0 config set http.apply pipeline
wait_until 60 vnodeds_found 0 1

get() { curl -sSk --noproxy '*' --cert pipeline/certificate.pem --key pipeline/key.pem "https://$host:9500/$1" "${@:2}"; }
post() { get "v1/$1" -H 'Content-Type: application/json' -d @-; }
outcome() { # document
	jq -n --arg document "$1" '{$document}' | post grid/apply | jq '{id, wait_ms: 30000}' | post operations/get |
		jq -r '"\(.state) \(.failure // "")"'
}

program="command: [sh, -c, 'touch kept && exec sleep 999'], data: $XOS_TMP/srv, size: 32M, replicas: 1"
is "$(outcome "{services: {sum: {service: vn-counter.so, replicas: 1}}, programs: {app: {$program}}}")" "done " \
	"an installed service and a program with an empty volume start"
is "$(outcome "programs: {app: {$program, env: {A: b}}}")" "done " "the program is changed"
matches "$(ctl 0 history last 1)" 'pipeline on .*: apply.*env A: .* -> b' "in the name of the certificate"
matches "$(outcome "programs: {bad: {command: [absent], replicas: 1}}")" '^failed program bad: .*command not found' "a failure has its reason"
age-keygen -o key 2>/dev/null
is "$(outcome "backup: {encrypt: $(age-keygen -y key)}")" "done " "a key for the backups is checked and stored"

mkdir private
cp "$top/build/release/lib/vn-counter.so" private/sum.so
before=$(ctl 0 export)
for entry in "services: {other: {service: $PWD/private/sum.so, replicas: 1}}" "programs: {other: {${program/srv/other}, from: $PWD/private}}" \
	"programs: {other: {image: $PWD/private, replicas: 1}}" "programs: {other: {image: 'localhost:1/app', replicas: 1}}"; do
	matches "$(outcome "{settings: {grid.rebuild-seconds: 77}, $entry}")" '^failed .*was not submitted' "refused: ${entry//$XOS_TMP/}"
done
is "$(ctl 0 export)" "$before" "these have changed nothing"
matches "$(get operations)" 'failed.*was not submitted.*command not found.*done' "the console lists the operations, the latest first"
ctl 0 vnode delete app purge
holds "the volume is released" wait_until 60 volumes_released
done_testing
