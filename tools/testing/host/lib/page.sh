# SPDX-License-Identifier: GPL-2.0-or-later
# Runs the commands of $page, a page of the manual, and compares their output with what it shows.
# There, "..." matches any text, and runs of white space are equal. The caller defines page_shell,
# which executes one command line. A phrase selects the one block that contains it.
#
#   retry=REGEX    repeat the matching commands until they behave: a reader is slower than a script
#   numbers=any    the numbers in the output are only examples
# shellcheck shell=bash disable=SC2154

page_blocks() { python3 -IS "$XOS_TOP/scripts/checklib/blocks.py" "$1" "$XOS_TOP/Documentation/$page" "${@:2}"; }
page_squeeze() { tr -s ' \t\r\n' ' ' | sed -E "s/^ //; s/ \$//; ${numbers:+s/[0-9]+(\\.[0-9] [KMGT]iB)?/N/g}"; }

# A command must fail if and only if the page shows an error. Sets got and status.
page_behaves() { # command, output
	local pattern failed=0 must_fail=0
	pattern=$(page_squeeze <<<"$2" | sed 's/[][*?(\\]/\\&/g; s/\.\.\./*/g')
	page_shell "$1" >"$XOS_TMP/output" 2>&1 </dev/null
	status=$?
	got=$(<"$XOS_TMP/output")
	# This status of "xosctl diff" means that there are changes.
	[[ $status == 0 || "$status $1" == '5 xosctl diff '* ]] || failed=1
	[[ $pattern != Error:* ]] || must_fail=1
	# shellcheck disable=SC2053
	[[ $failed == "$must_fail" && $(page_squeeze <<<"$got") == $pattern ]]
}

page_step() { # command, output
	local patience=0 name=${1%%[$'\n'#]*}
	[[ -z ${retry:-} || ! $1 =~ $retry ]] || patience=90
	if wait_until $patience page_behaves "$1" "$2"; then
		ok "$name"
		[ -z "$got" ] || head -n 12 <<<"$got" | diag
	else
		not_ok "$name" "status: $status" "got:    $got" "wanted: $2"
		bail "the remaining steps depend on this one"
	fi
}

# Run a block, or all console blocks. The values are those that a reader would fill in.
block_run() { # [phrase, [PLACEHOLDER=VALUE...]]
	local fields command pair i
	mapfile -d '' fields < <(page_blocks commands "${1:-}")
	[ ${#fields[@]} -gt 0 ] || bail "$page has no commands for '${1:-}'"
	for pair in "${@:2}"; do
		[[ ${fields[*]} == *"${pair%%=*}"* ]] || bail "the block with '$1' lacks ${pair%%=*}"
	done
	for ((i = 0; i < ${#fields[@]}; i += 2)); do
		command=${fields[i]}
		for pair in "${@:2}"; do command=${command//"${pair%%=*}"/"${pair#*=}"}; done
		page_step "$command" "${fields[i + 1]}"
	done
}

# Print a block, such as a configuration file.
block_text() { page_blocks text "$1" || bail "$page has no block for '$1'" >&2; } # phrase

# Wait until the command's output contains the text, or the block.
shows() { retry=. page_step "$2" "...$1..."; }    # text, command
block_shows() { shows "$(block_text "$1")" "$2"; } # phrase, command
