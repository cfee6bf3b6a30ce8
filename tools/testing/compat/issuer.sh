#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A grid that the release founded loses its first machine and its authority during the upgrade.

. "$(dirname "$0")/lib/release.sh"

declare -A pid
on() { HOME=$PWD/$2 "${build[$1]}/bin/xosctl" -r "$PWD/$2/run" "${@:3}"; } # version, machine, words
vo() { on old 1 vo "$@" passphrase-fd 3 3<<<'long passphrase'; }
start() { # version, machine, options
	spawn "${build[$1]}/bin/xosd" --config "$2/conf" "${@:3}" 2>>"$2/log"
	pid[$2]=$!
}
join() { PATH=${build[new]}/bin:$PATH bash -c "$(on new 2 -j invite | jq -r .join) config 4/conf"; }

for i in 1 2 3 4; do
	mkdir -p $i/data
	chmod 700 $i/data
	printf '%s\n' '[node]' "machine = m$i" "listen = 127.0.81.$i" "data-dir = $PWD/$i/data" \
		"run-dir = $PWD/$i/run" 'user =' >$i/conf
done
if release_since 0.2.0; then
	must "the release founds a grid" on old 1 init config 1/conf passphrase-fd 3 3<<<'long passphrase'
	start old 1
else
	vo init xos && vo issue node m1 out 1/data/credentials
	must "the release makes an issuer" vo issue issuer i1 out 1/data/credentials
	start old 1 --create
fi
must "it starts" eventually on old 1 status
for i in 2 3; do
	vo token node out $i/token
	start old $i --join 127.0.81.1 --token-file $i/token
done
must "and stores a key" eventually on old 3 key put greeting hello
for i in 1 2; do
	stop "${pid[$i]}"
	start new $i
	must "machine $i is upgraded" eventually on new $i key put greeting hello
done
release_since 0.2.0 || must "the issuer is shared" on new 1 issuer share
must "the upgraded member gets its key" eventually cmp {1,2}/data/credentials/issuer.pem
stop "${pid[1]}" KILL
must "the others serve" eventually on new 2 key put greeting hello
matches "$(on new 2 vo revoke m1 2>&1)" 'Warning: m3 ' "a revocation names the old node"
must "a survivor admits a replacement" eventually join
start new 4
must "which adds a user" eventually on new 4 user add app all
stop "${pid[3]}"
start old 3
must "the old node is still accepted" eventually on old 3 key get greeting

done_testing
