#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# quick: 0.3.0 last
#
# The directory of an authority that the release made is rotated and retired. From 0.4.0 on the
# release rotates it, and records which authority has signed each certificate.

. "$(dirname "$0")/lib/machines.sh"

vo() { on "$1" 1 vo "${@:2}" passphrase-fd 3 3<<<'long passphrase'; } # version, words
states() { # expected
	[ "$(on new 1 -j vo show |
		jq -r '[.members[] | select(.role != "authority") | "\(.name)=\(.state)"] | join(" ")')" = "$1" ]
}
retire_names() { vo new retire 2>retired && grep -q "stop working: $1\." retired; }

machine_files 1
must "the release makes an authority" vo old init xos
for name in stays ends gone; do
	must "and the client $name" vo old issue client $name out $name
done
must "it revokes one" vo old revoke gone
rotator=old
if ! release_since 0.4.0; then
	rotator=new
	lacks "its records have version 1" ' v[0-9]+ ' 1/.xos/vo/issued
	must "and are read" states "stays=good ends=good gone=revoked"
fi
must "the $rotator version rotates the authority" vo $rotator rotate
must "a client follows" vo $rotator renew credentials stays
must "the records have version 2" grep -q ' ends v2 1 [0-9]*$' 1/.xos/vo/issued
must "and are read" states "stays=good ends=good gone=revoked"
must "the retirement names the other client" retire_names "client ends"
must "and ends it" states "stays=good ends=revoked gone=revoked"
must "the first is valid for TLS" openssl verify -CAfile 1/.xos/vo/clients.pem stays/certificate.pem

done_testing
