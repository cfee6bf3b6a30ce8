#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: ci
#
# scripts/check-lint in a small git tree: each linter fails on a bad new file,
# and old files stay exempt however they are moved and rewritten.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 20

mkdir -p "$XOS_TMP"/tree/{agents,kernel,scripts,tools/testing}
cd "$XOS_TMP/tree" || bail "no scratch directory"
git init -q .

commit() {
	git add -A && git -c user.name=test -c user.email=test@localhost commit -qm "$1"
}
lint() {
	"$XOS_TOP/scripts/check-lint" --root . --since "$base" "$@"
}
new_files() {
	lint --list | cut -d' ' -f2 | sort -u | xargs
}
kernel_file() { # parameter name in the comment, indentation
	printf '%s\n' '// SPDX-License-Identifier: GPL-2.0-or-later' '' '/**' \
		' * twice() - double a number' " * @$1: the number" ' *' ' * Return: the result.' ' */' \
		'int twice(int n)' '{' "$2return 2 * n;" '}' >kernel/new.c
}

seq -f 'import unused%g' 20 >scripts/old.py
echo 'static inline int first(const int *p) { return p ? 0 : *p; }' >agents/old.h
commit release
base=$(git rev-parse HEAD)
run_ok "an old file is not linted" lint

git mv scripts/old.py scripts/moved.py
prints_nothing "nor is it while its move is staged" new_files
commit move
seq -f 'x%g=1' 50 >scripts/moved.py
commit rewrite
git mv scripts/moved.py scripts/again.py
commit "move again"
prints_nothing "nor after a move, a complete rewrite and another move" new_files
echo 'NAME = 1' >scripts/old.py
is "$(new_files)" scripts/old.py "an untracked file is new, also at a path that an old file had"
commit add
git mv scripts/old.py scripts/new.py
commit "move the new file"
is "$(new_files)" scripts/new.py "a new file stays new when it is moved"

echo 'static inline int divisor(void) { return 1; }' >agents/new.h
printf '#include "new.h"\nint f(int n);\nint f(int n) { return n / divisor(); }\n' >agents/new.c
kernel_file n $'\t'
printf 'def helper(n):\n    return n\n' >tools/testing/new.py
run_ok "good new files pass, and a test needs no annotations" lint

sed -i 's/return 1/return 0/' agents/new.h
run_fail_with 'new.c.*DivideZero' "clang-tidy does not reuse a result after a header changed" \
	lint --only clang-tidy
run_fail_with 'DivideZero' "a failure is not cached as a success" lint --only clang-tidy
printf '#include "old.h"\nint f(int *p);\nint f(int *p) { return first(p); }\n' >agents/new.c
run_ok "a finding inside an old header is not reported" lint --only clang-tidy
echo '#include "missing.h"' >>agents/old.h
run_fail_with 'missing.h' "unless the new file cannot be compiled" lint --only clang-tidy
rm agents/new.c
echo '#define TWICE(x) x * 2' >agents/new.h
run_fail_with 'new.h.*macro-parentheses' "clang-tidy checks a header that no new file includes" \
	lint --only clang-tidy
rm agents/new.h
printf '#include <stdlib.h>\nint main(void) { return !malloc(1); }\n' >tools/testing/new_test.c
run_fail_with 'new_test.c.*unix.Malloc' "clang-tidy checks tests" lint --only clang-tidy
sed -i '1i /* auto-generated */' tools/testing/new_test.c
run_ok "a generated file is not linted" lint --only clang-tidy

kernel_file n '  '
run_fail_with 'new.c.*LEADING_SPACE' "checkpatch fails on kernel code" lint --only checkpatch
kernel_file m $'\t'
run_fail_with "new.c.*'n' not described" "kernel-doc fails on a wrong comment" lint --only kernel-doc

echo 'import os' >tools/testing/new.py
run_fail_with 'new.py.*F401' "flake8 fails on a test" lint --only flake8
printf '#!/usr/bin/env python3\nimport os\n\n\ndef f(n):\n    return n\n' >scripts/new-tool
run_fail_with 'new-tool.*F401' "flake8 fails on a script without .py" lint --only flake8
run_fail_with 'new-tool.*no-untyped-def' "mypy fails on a missing annotation" lint --only mypy
rm scripts/new-tool
echo 'NAME: int = "text"' >scripts/new.py
run_fail_with 'new.py.*assignment' "mypy fails on a wrong type" lint --only mypy
run_fail_with 'no-such-commit' "an unknown base commit is an error" lint --since no-such-commit
