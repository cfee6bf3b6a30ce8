# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

query='memory >= 256MiB and (rack == r1 or role == web)'

finds_none() { ctl m0 -j select 'rack == r9' | json_is '.found == 0 and .outcome == "complete"'; }

step_select() {
	local s
	step "machines are found by their attributes"
	show m2 attr set role web
	# A machine's attributes spread by gossip, which may lag behind its join.
	for s in $servers; do
		held "$s finds m2, and m1 and m4 in rack r1" eventually prints "m1 m2 m4" selected "$s" "$query"
	done
	show m0 select "$query"
	held "nothing matches rack r9, and the result is complete" eventually finds_none
	suggest xosctl select 'rack == r1'
}
