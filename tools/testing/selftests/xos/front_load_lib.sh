# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
#
# A light, continuous load of curl and h2load on the site of front_lib.sh.

load_pids=()

load_repeat() { # name, command
	local run
	for ((run = 0; run < 200; run++)); do
		"${@:2}" >>"$XOS_TMP/load.$1" 2>&1
		[ ! -e "$XOS_TMP/load.end" ] || break
	done
}

load_client() {
	spawn load_repeat "$@"
	load_pids+=($!)
}

load_begin() { # URL of the site
	local i urls=() post=(--rate 5/s -d x -w '%{http_code}%{errormsg}\n')

	for ((i = 0; i < 25; i++)); do urls+=(-o /dev/null "$1/who"); done
	load_client curl fetch "${post[@]}" --http2 "${urls[@]}"
	load_client curl fetch "${post[@]}" --http1.1 --tls-max 1.2 "${urls[@]}"
	load_client h1 ns cl h2load -H :authority:site.test --h1 -c2 -n50 --rps 5 "$1/who"
	load_client h2 ns cl h2load -H :authority:site.test -c2 -m4 -n50 --rps 5 "$1/counted"
}

load_sum() { grep -o "[0-9]* $2," "$XOS_TMP/load.$1" | awk '{ n += $1 } END { print n }'; }

# Three results.
load_end() {
	touch "$XOS_TMP/load.end"
	wait "${load_pids[@]}"
	is "$(sort -u "$XOS_TMP/load.curl")" 200 "no request of curl fails"
	is "$(load_sum h1 failed)" 0 "none of h2load with HTTP/1.1"
	# h2load does not reconnect after GOAWAY, and counts what it never sent as failed.
	is "$(load_sum h2 succeeded)" "$(wc -l <"$XOS_TMP/counted")" "h2load with HTTP/2 gets every response of the servers"
}
