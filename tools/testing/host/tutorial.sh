#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# Runs every "$" line of Documentation/tutorial.rst in one shell, and compares the output with
# the lines that follow it there. "..." matches any text, and runs of white space are equal.

. "$(dirname "$0")/lib/grid.sh"

grid_built

# A stand-in for the source tree, so that the grid gets a directory and address of its own.
tree=$XOS_TMP/tree
g=$tree/build/grid
mkdir -p "$tree/scripts" "$tree/build/release"
ln -s "$XOS_BIN" "$tree/build/release/bin"
printf '#!/bin/bash\nexec %q "$@" --dir %q\n' "$top/scripts/grid" "$g" >"$tree/scripts/grid"
chmod +x "$tree/scripts/grid"
cd "$tree" || bail "cannot enter $tree"

commands=()
outputs=()
in_block=
while IFS= read -r line; do
	if [[ $line == '    $ '* ]]; then
		commands+=("${line#'    $ '}")
		outputs+=("")
		in_block=yes
	elif [[ $in_block && $line == '    '* ]]; then
		outputs[-1]+=" $line"
	else
		in_block=
	fi
done <"$top/Documentation/tutorial.rst"
[ ${#commands[@]} -gt 0 ] || bail "the tutorial has no commands"
plan ${#commands[@]}

squeeze() { tr -s ' \t\n' ' ' | sed 's/^ //; s/ $//'; }

# A command must fail if and only if the tutorial shows an error. Sets got and status.
behaves() { # command, output
	local address pattern failed=0 must_fail=0
	address=$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf" 2>/dev/null)
	pattern=$(squeeze <<<"$2" | sed 's/[][*?\\]/\\&/g; s/\.\.\./*/g')
	eval "${1//127.0.0.1/$address}" >"$XOS_TMP/output" 2>&1 </dev/null
	status=$?
	got=$(squeeze <"$XOS_TMP/output")
	[ $status -eq 0 ] || failed=1
	[[ $pattern != Error:* ]] || must_fail=1
	# shellcheck disable=SC2053
	[[ $failed == "$must_fail" && $got == $pattern ]]
}

for i in "${!commands[@]}"; do
	command=${commands[i]}
	# A reader is slower than a script. Repeat the queries whose results take time to settle.
	case $command in
	*'ring show'* | *' select '* | *'key get fruit/plum' | curl*) patience=60 ;;
	*) patience=0 ;;
	esac
	if wait_until $patience behaves "$command" "${outputs[i]}"; then
		ok "$command"
	else
		not_ok "$command" "status: $status" "got:    $got" "wanted: $(squeeze <<<"${outputs[i]}")"
		bail "the remaining steps depend on this one"
	fi
done
