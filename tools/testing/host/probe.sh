#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# xos-probe: what programs say of a machine is kept for xosd, unless they fail, hang or say too much.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 9

probe=$XOS_TOP/agents/xosd/xos-probe
p=$XOS_TMP/programs r=$XOS_TMP/results
mkdir "$p" "$r"

program() { # name, body
	printf '#!/bin/sh\n%s\n' "$2" >"$p/$1"
	chmod +x "$p/$1"
}
program good 'echo "licences = 4"; echo "site = north"'
echo 'echo "no = program"' >"$p/text"
run_ok "a program is run" "$probe" "$p" "$r" 60
is "$(cat "$r/good")" "licences = 4
site = north" "and what it says is kept"
is "$(ls -A "$r")" good "a file that is no program is not run"

printf '%05000d\n' 0 >"$XOS_TMP/long"
program long "exec cat '$XOS_TMP/long'"
"$probe" "$p" "$r" 60
is "$(wc -c <"$r/long")" 4096 "long output is cut"
rm "$p/long"

program fails 'echo "half = done"; exit 1'
program hangs 'echo "never = done"; exec sleep 1000'
program chatty 'exec yes "a = b"'
run_fail "others fail, hang or do not stop talking" "$probe" "$p" "$r" 10
is "$(ls -A "$r")" good "and leave nothing"
program good 'exit 1'
run_fail "who fails later" "$probe" "$p" "$r" 1
prints_nothing "has no attributes any more" ls -A "$r"
program good 'echo "site = north"'
"$probe" "$p" "$r" 1 2>/dev/null
rm "$p/good"
"$probe" "$p" "$r" 1 2>/dev/null
prints_nothing "nor has a program that is gone" ls -A "$r"
