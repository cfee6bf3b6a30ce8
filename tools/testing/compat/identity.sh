#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.1.0 last
# quick: none
#
# The checks of clocks and identities work in a grid that the release founded. With the last
# release, other nodes are not upgraded yet.

. "$(dirname "$0")/lib/grid.sh"

faketime=$(echo /usr/lib/*/faketime/libfaketimeMT.so.1)
has_key() { [ "$(ctl new "$1" key get k)" = v ]; }
refuses() { redis 0 get k | grep -q 'clock of this node is wrong'; }
copy_is_refused() {
	! may_exit bounded "${build[new]}/bin/xosd" --config "$g/7/xosd.conf" 2>"$g/7/log" &&
		grep -q 'machine m7 .* is a copy: the original is running on machine m2' "$g/7/log"
}

must "a grid of the release starts" grid_up old group-key
must "it stores a key" eventually ctl old 0 key put k v
peer=old
if ! release_is_last; then
	must "the grid is upgraded after a full stop" grid_upgrade
	peer=new
fi

must "node 1 stops" grid_stop TERM 1
must "it is upgraded" grid_start new 1

mkdir -p "$g/7/run"
must "node 2 stops" grid_stop TERM 2
cp -a "$g/2/data" "$g/7/"
sed -e "s,$g/2/,$g/7/," -e 's/^\(port = ...\)2$/\17/' -e 's/= m2$/= m7/' "$g/2/xosd.conf" >"$g/7/xosd.conf"
must "and starts again" grid_start $peer 2
must "a copy of its data directory is refused" copy_is_refused

must "the upgraded node stops" grid_stop TERM 1
must "and starts as the $peer version" grid_start $peer 1
must "the founder stops" grid_stop KILL 0
rm -rf "$g/0/data"
must "wiped and upgraded, it rejoins the $peer nodes" grid_start new 0
must "and reads the key" eventually has_key 0

must "it stops" grid_stop TERM 0
LD_PRELOAD=$faketime FAKETIME=+1h FAKETIME_DONT_FAKE_MONOTONIC=1 \
	spawn "${build[new]}/bin/xosd" --config "$g/0/xosd.conf" 2>>"$g/0/log"
ahead=$!
must "with a wrong clock, it notices from $peer peers" eventually refuses
stop $ahead
must "with the right clock, $peer peers accept it again" grid_start new 0

done_testing
