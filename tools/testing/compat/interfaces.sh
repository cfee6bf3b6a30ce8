#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# What programs and scripts rely on: the ABI of libxos and of the service host,
# configuration options, xosctl's results, exit codes and JSON keys, metrics, HTTP
# routes and Redis commands. The release itself says what is expected.

. "$(dirname "$0")/lib/grid.sh"

# compare DESCRIPTION FUNCTION ARGUMENTS...: "FUNCTION new" prints all that "FUNCTION old" does.
compare() {
	"$2" old "${@:3}" >expected
	"$2" new "${@:3}" >actual
	none_missing expected actual "$1"
}
exports() { # version, file
	nm -D --defined-only "${build[$1]}/$2" | awk '$2 == "T" { print $3 }'
}
options() { # version, program
	"${build[$1]}/bin/$2" --print-config |
		awk '/^\[/ { section = $1 } /^# [a-zA-Z0-9-]+ =/ { print section, $2 }'
}
flags() { # version, program
	"${build[$1]}/bin/$2" --help 2>&1 | grep -oE -- ' --?[a-zA-Z][a-z-]*'
}

compare "libxos exports every released symbol" exports libxos.so.0
run_ok "their signatures and public types are unchanged" abidiff --no-added-syms \
	--fail-no-debug-info --suppressions "$XOS_TOP/tools/testing/compat/lib/libxos.abignore" \
	"${build[old]}/libxos.so.0" "${build[new]}/libxos.so.0"
compare "the service host exports every released symbol" exports bin/xos-vnhost
run_ok "the release's samples compile with the new headers" cc -fsyntax-only -D_GNU_SOURCE \
	-Werror=implicit-function-declaration -Werror=incompatible-pointer-types \
	-I"$XOS_TOP/agents/libxos" "$release"/tools/samples/{xos-{load,machines,transfer,vnode},vnode/*}.c
for program in xosd vnoded handoffd; do
	compare "$program has every released configuration option" options $program
	compare "$program has every released flag" flags $program
done

# The paths of all values in JSON documents, without array indexes.
json_keys() { # label
	jq -r --arg at "$1" 'paths(type != "object" and type != "array") | map(strings) | "\($at): \(join("."))"'
}

xosctl_json() { # version
	local words

	while read -ra words; do
		ctl "$1" 0 -j "${words[@]}" </dev/null | json_keys "${words[*]}" | grep . ||
			echo "${words[*]}: no JSON"
	done <<-'EOF'
		status
		-s -s status
		node show
		-d ring show
		ring balance
		key get fixed
		key range prefix fixed
		key trace fixed
		txn run script
		topic list
		topic show news
		select cores >= 1 show arch
		select explain cores >= 1
		attr show
		dir namespace
		dir get jobs a
		dir query jobs
		lookup get fixed
		acl show
		log show
		backup keys.backup
	EOF
}

# Result lines and exit codes, with versions and message numbers masked.
xosctl_results() { # version
	local words

	while read -ra words; do
		echo "> ${words[*]}"
		ctl "$1" 0 "${words[@]}" </dev/null 2>/dev/null
		echo "exit $?"
	done <<-'EOF' | sed -E 's/[0-9]{10,}/N/g; s/version N [0-9N]+/version N/'
		key put cli/a \x00text
		key get cli/a
		key range prefix cli/
		backup part.backup prefix cli/
		key del cli/a
		key get cli/a
		restore part.backup
		restore part.backup
		key del cli/a
		txn run script
		txn run failing
		topic publish other text
		select as hosts machine == m1
		select count cores >= 1
		acl show
		key no-such-command
		-r /nonexistent status
	EOF
}

agent_surface() {
	local url

	url=http://$(grid_address):9400
	curl -sf -H 'Accept: application/openmetrics-text' "$url/metrics" | grep '^# TYPE'
	curl -sf "$url/metrics" | sed -n 's/="[^"]*"//g; s/^\(xos[^ ]*\) .*/sample \1/p'
	curl -sf "$url/status.json" | json_keys /status.json
	curl -s -o /dev/null -w 'GET / %{http_code} %{content_type}\n' "$url/"
	redis 0 --json command | jq -r '.[] | "command \(.[0])"'
	redis 0 info | sed -n 's/^\([a-z_]*\):.*/info \1/p'
}

prepare() { # version
	grid_up "$1" group-key && ctl old 0 key put fixed value && ctl old 0 topic publish news a &&
		ctl old 0 acl add alice read fruit/ && ctl old 0 dir namespace add jobs backend ring &&
		eventually ctl old 0 dir provide jobs a price=3 &&
		eventually all_machines old 0 && eventually all_machines old 1
}

printf 'write t 1\nadd t 2\nread t\nrange t u\n' >script
echo 'create fixed other' >failing
printf '%s\n' 'put 0' 'put 0' 'get 0 3 one' 'item lib/a=one' 'item lib/n=40' 'range 0' 'del 0' \
	'missing 1' 'txn 0 42' 'async 0 two' 'busy 300' 'select 0 1 3 3' >client.expected
must "a program links with the release's libxos" cc -I"$release/agents/libxos" -o client \
	"$XOS_TOP/tools/testing/compat/lib/client.c" "${build[old]}/libxos.so.0"

for agent in old new; do
	must "a grid of $agent agents starts" prepare $agent
	for tool in old new; do
		pair=$tool-$agent
		xosctl_json $tool >"json.$pair"
		xosctl_results $tool >"results.$pair"
		LD_LIBRARY_PATH=${build[$tool]} ./client "$g/1/run" >client.actual 2>&1
		same_file client.expected client.actual "the program works with the $tool library and $agent agents"
		ctl old 0 key del lib/a
		if [ "$pair" = old-old ]; then
			run_fail "the release answers each query with JSON" grep 'no JSON' json.old-old
			continue
		fi
		none_missing json.old-old "json.$pair" "$tool xosctl, $agent agents: every released JSON key"
		same_file results.old-old "results.$pair" "$tool xosctl, $agent agents: the same results"
	done
	agent_surface >"surface.$agent"
	grid old down
done
is "$(cut -d' ' -f1 surface.old | uniq | xargs -d'\n')" "# sample /status.json: GET command info" \
	"the release shows metrics, pages and Redis commands"
none_missing surface.old surface.new "each of them still exists"
done_testing
