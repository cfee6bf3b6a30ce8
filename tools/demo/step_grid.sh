# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2154

step_grid() {
	local t0
	step "five machines join through one seed"
	t0=$(now_ms)
	must "the agents start" start_grid
	held "the ring of five is complete, as m4 sees it" eventually ring_complete m4
	measured "five machines started and joined" "$(($(now_ms) - t0)) ms"
	show m4 ring show
	show m0 status
	suggest xosctl ring show
}
