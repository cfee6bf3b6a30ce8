#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
#
# scripts/check-guides and lib/page.sh fail for the faults that they are meant to find.

. "$(dirname "$0")/../selftests/xos/lib.sh"

cd "$XOS_TMP" || exit
mkdir -p Documentation/admin-guide tools/testing/host
ln -s "$XOS_TOP/scripts" .

check() { # page, test
	printf '%b\n' "$1" >Documentation/admin-guide/a.rst
	echo "${2:-}" >tools/testing/host/guide_a.sh
	scripts/check-guides --root .
}
run() { # block
	printf '::\n\n%b\n' "$1" >Documentation/b.rst
	bash -c '. "$XOS_TOP/tools/testing/selftests/xos/lib.sh"; . "$XOS_TOP/tools/testing/host/lib/page.sh"
		page_shell() { eval "$1"; }
		XOS_TOP=. page=b.rst block_run echo; done_testing'
}

run_ok "a block that is run passes" check 'Run::\n\n    ls' "block_run 'ls'"
run_fail_with 'does not use' "one that is not fails" check '1. Run::\n\n       ls' "# block_run 'ls'"
run_fail_with '^[^ ]*a.rst:7: ' "a mark covers one block" check '.. not-run: why\n\n::\n\n ls\n\n.. code-block:: sh\n\n ls'
run_fail_with 'no reason' "it needs a reason" check '.. not-run:\n\n::\n\n ls'
run_fail_with 'does not exist' "and a test that exists" check '.. not-run: tools/testing/gone.sh\n\n::\n\n ls'
run_fail_with 'at least parse' "it does not exempt xosctl" check '.. not-run: why\n\n::\n\n xosctl init'
run_fail_with 'stand-in' "a stand-in needs a mark" check '::\n\n systemctl start xosd' "block_run 'start'"
run_fail_with '2 blocks' "a phrase must be unique" check '::\n\n ls\n\n::\n\n ls' "block_run 'ls'"

run_ok "commands continue over lines" run ' $ echo "a\n b" \\\n c\n a ... c'
run_fail_with 'wanted: b' "other output fails" run ' # echo a\n b'
run_fail_with 'status: 1' "and so does a failing command" run ' echo a\n false'
done_testing
