# SPDX-License-Identifier: GPL-2.0-or-later
# Load through libxos and the HTTP API, for tests that have sourced grid.sh. Any error is a failure.
# shellcheck shell=bash
# shellcheck disable=SC2154 # grid.sh sets $top and $g, and the test $host

flood_build() {
	ulimit -n "$(ulimit -Hn)"
	build_client flood -O1
}

flood() { # kind, connections, calls, keys, bytes of a value
	timeout 300 "$XOS_TMP/flood" "$g/0/run" "$@"
}

http_flood() { # put or get, bytes of the value, options of ab
	local report
	jq -nc --arg verb "$1" --argjson n "$2" \
		'{key: "http/\($n)", value: (if $verb == "put" then "v" * $n else null end)} | del(.[] | nulls)' >"$XOS_TMP/body"
	report=$(timeout 200 ab -q -s 60 -T application/json -p "$XOS_TMP/body" "${@:3}" "http://$host:9400/v1/keys/$1")
	echo "$report"
	[[ $report =~ 'Failed requests:'\ +0 && $report != *Non-2xx* ]]
}

# Run a command while redis-benchmark, which ends at its first error, keeps node 0 busy.
beside() { # options of redis-benchmark, command
	local options pid status
	read -ra options <<<"$1"
	timeout 400 redis-benchmark -h "$host" -p 8400 -r 1000000 -n 100000000 -q "${options[@]}" >/dev/null &
	pid=$!
	sleep 1
	"${@:2}"
	status=$?
	kill "$pid" || status=1
	wait "$pid"
	return $status
}
