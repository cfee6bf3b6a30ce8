#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# quick: last
#
# A grid that the release founded loses its first machine and its authority during a rolling
# upgrade or, with an earlier release than the last, after an upgrade with a full stop.

. "$(dirname "$0")/lib/machines.sh"

vo() { on old 1 vo "$@" passphrase-fd 3 3<<<'long passphrase'; }

machine_files 1 2 3 4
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
third=old
if release_is_last; then
	for i in 1 2 3; do must "machine $i has the release's level" eventually has_own_level on old $i; done
	for i in 1 2; do
		stop "${pid[$i]}"
		start new $i
		must "machine $i is upgraded" eventually on new $i key put greeting hello
	done
else
	third=new
	for i in 1 2 3; do stop "${pid[$i]}"; done
	for i in 1 2 3; do start new $i; done
	must "all machines are upgraded" eventually on new 1 key put greeting hello
fi
release_since 0.2.0 || must "the issuer is shared" on new 1 issuer share
must "the upgraded member gets its key" eventually cmp {1,2}/data/credentials/issuer.pem
stop "${pid[1]}" KILL
must "the others serve" eventually on new 2 key put greeting hello
must "one of them revokes the lost machine" eventually on new 2 vo revoke m1
must "a survivor admits a replacement" eventually join new 4 "$(reply invite new 2)"
start new 4
must "which adds a user" eventually on new 4 user add app all
stop "${pid[3]}"
start $third 3
must "the third machine is still accepted" eventually on $third 3 key get greeting

done_testing
