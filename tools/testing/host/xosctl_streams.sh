#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# xosctl with pipes, full disks and closed descriptors: exit status 0 means that the data arrived.

. "$(dirname "$0")/lib/grid.sh"

grid_built
set -o pipefail
mkdir "$XOS_TMP/work" "$XOS_TMP/spool"
cd "$XOS_TMP/work" || bail "no scratch directory"
x() { TMPDIR=${spool:-$XOS_TMP/spool} timeout 120 "$XOS_BIN/xosctl" -w 60000 -r "$g/0/run" "$@"; }
redis() { redis-cli -h "$(sed -n 's/^listen = //p;T;q' "$g/0/xosd.conf")" -p 8400 "$@"; }
into() { x "${@:2}" >"$1"; }
piped() { x "${@:2}" | cat >"$1"; }
closed() { x "$@" >&-; }
no_input() { x "$@" <&-; }
unread() { x "$@" | true; }
whole() { run_ok "$2" x backup verify "$1"; }

grid up 1 --replicas 1 >/dev/null || bail "no grid"
head -c 1200000 /dev/urandom >value
wait_until 60 x key put k saved || bail "the grid does not serve"
put_large() { x key put large - <value; }
wait_until 60 put_large || bail "no large value"
redis -n 3 hset h f v >out

# --- backups ------------------------------------------------------------------------------------
matches "$(piped plain backup - 2>&1)" '^4 items' "'backup -' reports on standard error"
whole plain "and writes the backup to the pipe"
ln -s /proc/self/fd/1 stdout
into linked backup stdout 2>out
whole linked "so does another name for standard output"
x backup /dev/fd/7 7>inherited >out
whole inherited "an inherited descriptor gets the backup"
mkfifo fifo
spawn timeout 120 cp fifo from-fifo
x backup fifo >out
wait $!
whole from-fifo "and a named pipe"
run_ok "neither the pipe nor the link is replaced" test -p fifo -a -L stdout
run_fail_with 'Broken pipe' "a reader that leaves fails the backup" unread backup -
run_fail_with 'mixed into the data' "messages cannot share its pipe" x backup -
run_fail_with 'share standard output' "nor can a batch" into out -b - <<<'backup -'
spool=missing run_fail_with 'set TMPDIR' "a failure of the temporary file is explained" into out backup -

x key put k changed
redis -n 3 del h >out
for bytes in 0 30 600000 -1; do
	run_fail_with 'not a whole backup' "a stream cut at byte $bytes is refused" \
		x restore - replace < <(head -c $bytes plain)
done
is "$(x key get k)" changed "and restores nothing"
run_ok "a whole stream verifies" x backup verify <(cat plain)
run_ok "and restores" x restore - replace < <(cat plain)
is "$(x key get k) $(redis -n 3 hget h f) $(x key get large raw | cksum)" "saved v $(cksum <value)" \
	"every database and the large value"

x backup part prefix k >out
run_fail_with 'nothing to restore' "a prefix outside the backup fails" x restore part prefix large
x topic publish news one >out
x topic publish news two >out
x backup topics >out
redis flushall >out
run_fail_with '1 topics .* were not restored' "so does a skipped topic" x restore topics

# --- output that cannot be written ----------------------------------------------------------------
x dir namespace add jobs backend ring
wait_until 60 x dir provide jobs a n=1 permanent || bail "no record"
echo 'read k' >script
while read -ra words; do
	run_fail_with 'No space left' "${words[*]}: a full disk" into /dev/full "${words[@]}"
	run_fail_with 'Bad file descriptor' "${words[*]}: closed output" closed "${words[@]}"
done <<'EOF'
backup -
key get k
key get large raw
key range
key watch prefix k
txn run script
dir get jobs a
dir watch jobs
topic subscribe news as reader oldest count 1
EOF
is "$(x topic subscribe news as reader oldest count 1)" one "the subscriber has lost no message"
run_fail_with 'Command failed -:1' "a batch stops when its output fails" \
	into /dev/full -b - <<<$'key get k\nkey del k'

# --- input that is not there ----------------------------------------------------------------------
run_fail_with 'Bad file descriptor' "closed input is no value" no_input key put k -
run_fail_with 'already uses standard input' "nor is the input of a batch" x -b - <<<'key put k -'
printf 'key put %s -\n' other k >puts
run_fail_with 'puts:2' "nor input that was read before" x -b puts <<<new
is "$(x key get k)" saved "the key is untouched"

# --- JSON with backslashes ------------------------------------------------------------------------
json='{"path":"C:\\new"}'
run_fail_with 'x5c' "'key put' does not take JSON's escapes for its own" x key put j "$json"
run_fail_with 'x5c' "nor does 'topic publish'" x topic publish json "$json"
run_fail_with 'x5c' "nor a transaction" x txn run <<<"write j '$json'"
run_fail_with 'x5c' "nor after white space" x key put j " $json"
run_ok "a key with a hash tag is no JSON" x txn run <<<"write '{u1}a\\\\b' 1"
printf %s "$json" | x topic publish json - >out
is "$(x -j topic subscribe json oldest count 1 | jq -r .message)" "$json" "standard input is published as it is"
redis set j "$json" >out
is "$(x key get j)" '{"path":"C:\x5c\x5cnew"}' "escaped JSON is no other JSON"
x key put j2 "$(x key get j)"
is "$(x key get j2 raw)" "$json" "and is stored as the original"

# --- commands without an agent --------------------------------------------------------------------
grid kill 0
run_ok "salvage writes to a pipe" wait_until 60 piped salvaged salvage - "$g/0/data"
whole salvaged "a whole backup"
vo() { x vo "$@" dir vo passphrase-fd 3 3<<<'a passphrase for the test'; }
vo init test
vo token node out token
for name in - stdout; do
	is "$(vo token node out $name | sed -n 1p)" "$(sed -n 1p token)" "'out $name' prints a token"
done
run_fail_with 'name a directory' "credentials do not fit a stream" vo issue client c out -
prints_nothing "no stray file is left" find . ../spool -name '-*' -o -name 'xosctl.*' -o -name '*.part'
done_testing
