#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: last
#
# What programs and scripts rely on: the ABI of libxos and of the service host,
# configuration options, xosctl's results, exit codes and JSON keys, metrics, HTTP
# routes and Redis commands. The release itself says what is expected, apart from
# what the file "removed" lists.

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
commands() { # version
	local xosctl=${build[$1]}/bin/xosctl object

	for object in $("$xosctl" help 2>&1 | sed -n 's/^ \{9\}\([a-z]\+\) .*/\1/p'); do
		"$xosctl" "$object" help 2>&1 | sed 's/^Usage://; s/|/ /g' | awk '
			$1 == "xosctl" { command = $2 ($3 ~ /^[a-z]/ ? " " $3 : "") }
			$1 == "xosctl" || $1 == "[" { for (i = 2; i <= NF; i++) if ($i ~ /^[a-z]/) print command, $i }'
	done
}

compare "libxos exports every released symbol" exports libxos.so.0
run_ok "their signatures and public types are unchanged" abidiff --no-added-syms \
	--fail-no-debug-info --suppressions "$XOS_TOP/tools/testing/compat/lib/libxos.abignore" \
	"${build[old]}/libxos.so.0" "${build[new]}/libxos.so.0"
compare "the service host exports every released symbol" exports bin/xos-vnhost
run_ok "the release's samples compile with the new headers" cc -fsyntax-only -D_GNU_SOURCE \
	-Werror=implicit-function-declaration -Werror=incompatible-pointer-types \
	-I"$XOS_TOP/agents/libxos" "$release"/tools/samples/{xos-{load,machines,transfer,vnode},vnode/*}.c
compare "xosctl has every released flag" flags xosctl
compare "and every released command, with its keywords" commands
for program in xosd vnoded handoffd frontd; do
	compare "$program has every released configuration option" options "$program"
	compare "$program has every released flag" flags "$program"
done

# The paths of all values in JSON documents, without array indexes. Problems and the marks of
# slow nodes and replicas are left out, because a busy machine has some at one time and none at another.
json_keys() { # label
	jq -r --arg at "$1" 'paths(type != "object" and type != "array") | map(strings) |
		select(any(IN("problems", "missing-since", "joining", "unsynced", "in-doubt")) | not) |
		"\($at): \(join("."))"'
}

queries() {
	cat <<-'EOF'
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
		-d node show
		claim list
		topic groups news
		config show
		config get topics.messages
		backup schedule show
		backup verify keys.backup
	EOF
}

xosctl_json() { # version
	local words

	queries | while read -ra words; do
		reply ctl "$1" 0 -j "${words[@]}" </dev/null | json_keys "${words[*]}" | grep . ||
			echo "${words[*]}: no JSON"
	done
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

# Each operation of the HTTP API with its members and their types.
api_description() {
	reply curl -sf "http://$(grid_address):9400/v1/openapi.json" | jq -r '.components.schemas as $schemas |
		def inline: walk(if (objects."$ref" // "") | test("/schemas/") then $schemas[."$ref" | split("/")[-1]] | inline else . end);
		inline | paths(scalars) as $path |
		select($path[-1] == "type" or $path[-2] == "enum") | "\($path | map(strings) | join(" ")) \(getpath($path))"'
}

api_responses() {
	local url path body

	url=http://$(grid_address):9400
	for path in healthz console.js console.css; do
		reply curl -sf -o /dev/null -w "GET /$path %{http_code} %{content_type}\n" "$url/$path"
	done
	while read -r path body; do
		reply curl -sf --json "$body" "$url/v1/$path" >response || echo "$path: failed"
		json_keys "$path" <response
		echo "POST $path"
	done <<-'EOF'
		keys/put {"key": "api", "value": "1"}
		keys/get {"key": "api"}
		keys/range {"from": "api", "to": "apj"}
		txn/run {"id": "api", "steps": [{"kind": "read", "key": "api"}, {"kind": "write", "key": "api", "value": "2"}]}
		txn/outcome {"id": "api"}
		keys/delete {"key": "api"}
		select {"query": "machine == m0 limit 1 min 1 claim 1h as api take memory = 1B"}
		claims/list {"job": "api"}
		claims/renew {"job": "api", "ttl_ms": 3600000}
		claims/release {"job": "api"}
		directory/provide {"space": "jobs", "key": "api", "attrs": {"price": 1}}
		directory/query {"space": "jobs"}
		directory/withdraw {"space": "jobs", "key": "api"}
		directory/namespaces {}
		topics/publish {"topic": "api", "message": "m"}
		topics/list {}
		groups/fetch {"topic": "api", "group": "g"}
		groups/list {"topic": "api"}
		groups/delete {"topic": "api", "group": "g"}
		topics/delete {"topic": "api"}
	EOF
}

# The status has the usable space only after every node has reported its disk.
space_known() { ctl "$1" 0 -j status | jq -en 'input."space-usable"'; } # version

prepare() { # version
	grid_up "$1" group-key && eventually ctl "$1" 0 key put fixed value &&
		eventually ctl "$1" 0 topic publish news a && eventually ctl "$1" 0 acl add alice read fruit/ &&
		eventually ctl "$1" 0 dir namespace add jobs backend ring ttl 1h &&
		eventually ctl "$1" 0 dir provide jobs a price=3 &&
		eventually all_machines "$1" 0 && eventually all_machines "$1" 1 && eventually space_known "$1" &&
		eventually ctl "$1" 0 select 'machine == m2 limit 1 min 1 claim 1h as job take memory = 1B' &&
		eventually ctl "$1" 0 topic fetch news g redeliver 1h &&
		eventually ctl "$1" 0 config set topics.messages 4321 &&
		eventually ctl "$1" 0 backup schedule every 300d dir "$XOS_TMP/backups"
}

printf 'write t 1\nadd t 2\nread t\nrange t u\n' >script
echo 'create fixed other' >failing
printf '%s\n' 'put 0' 'put 0' 'get 0 3 one' 'item lib/a=one' 'item lib/n=40' 'range 0' 'del 0' \
	'missing 1' 'txn 0 42' 'async 0 two' 'busy 300' 'select 0 1 3 3' >client.expected
must "a program links with the release's libxos" cc -I"$release/agents/libxos" -o client \
	"$XOS_TOP/tools/testing/compat/lib/client.c" "${build[old]}/libxos.so.0"

run_client() { # version of the library, version of the agents
	LD_LIBRARY_PATH=${build[$1]} ./client "$g/1/run" >client.actual 2>&1
	same_file client.expected client.actual "the program works with the $1 library and $2 agents"
	ctl "$2" 0 key del lib/a
}

for version in old new; do
	must "a grid of $version agents starts" prepare $version
	xosctl_json $version >json.$version
	xosctl_results $version >results.$version
	run_client $version $version
	# A program that runs during the upgrade keeps its library.
	[ $version = old ] || run_client old new
	# These metrics exist only during a problem.
	agent_surface | grep -vE '^(# TYPE|sample) xos_(peer_down|failure)\b' >surface.$version
	{ api_description && api_responses; } >api.$version
	grid old down
done
lacks "the release answers each query with JSON" 'no JSON' json.old
none_missing json.old json.new "xosctl prints every released JSON key"
is "$(sed -n 's/^exit //p' results.old | xargs)" "0 0 0 0 0 2 0 2 0 0 2 0 0 0 0 1 3" \
	"the release ends each command with the expected status"
same_file results.old results.new "xosctl has the same results"
is "$(cut -d' ' -f1 surface.old | uniq | xargs -d'\n')" "# sample /status.json: GET command info" \
	"the release shows metrics, pages and Redis commands"
none_missing surface.old surface.new "each of them still exists"
run_ok "the release describes its HTTP API" grep '^paths /v1/groups/ack .* numbers type array' api.old
lacks "both versions accept each request" ': failed$' api.old api.new
none_missing api.old api.new "every route, member and type still exists"
done_testing
