#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# xosctl with command lines as people type them, and with scripts as editors save them.

. "$(dirname "$0")/../selftests/xos/lib.sh"

plan 74

bin=$XOS_BIN
d=$XOS_TMP
cd "$d" || bail "no scratch directory"
(umask 077 && printf '%064d\n' 7 >key)
printf '%s\n' '[grid]' 'insecure = yes' 'group-key = key' 'create = yes' 'replicas = 1' '[node]' 'user =' \
	'listen = 127.53.2.1' "data-dir = $d/data" "run-dir = $d/run" >conf
spawn "$bin/xosd" --config conf 2>log
export XOS_RUN_DIR=$d/run
ctl() { "$bin/xosctl" "$@"; }
wait_until 60 ctl key put k v || bail "xosd does not serve: $(cat log)"
value() { ctl key get -- "$1" 2>&1; }

# --- options and words ---------------------------------------------------------------------
for words in 'backup --help' 'backup file -h' 'key del --help' 'key del k --help' 'acl add bob read --help' \
	'vnode backup name --help' 'key --help' 'help key' 'select --help'; do
	read -ra argv <<<"$words"
	matches "$(ctl "${argv[@]}" 2>&1)" '^Usage: xosctl [a-z]' "'$words' prints the object's help"
done
run_fail_with "did you mean 'strict'" "a mistyped option is no file name" ctl backup --strcit
is "$(echo ./*) $(value k)" "./conf ./data ./key ./log ./run v" "none of them changed anything"
is "$(ctl key get k --json | jq -r .value) $(ctl key -j get k | jq -r .value) $(ctl key get -j k | jq -r .value)" \
	"v v v" "--json works anywhere"
is "$(XOS_RUN_DIR=/nonexistent ctl key get k --run-dir="$d/run" -w 9000)" v "so do options with an argument"
for word in -j --json --help -- -5 -w; do
	ctl key put dash "$word"
	is "$(value dash)" "$word" "$word is a value where one is needed"
done
ctl key put -d 1
ctl key put help 2
ctl key put -- --help 3
is "$(ctl key get -d) $(ctl key get -d raw) $(ctl key get help) $(value --help)" "1 1 2 3" "keys may look like options"
is "$(ctl key range prefix -d -j | jq -r '.[].key')" -d "and so may a prefix"
is "$(ctl select 'machine !=' -cost -j | jq -c '..|.machine? // empty' | wc -l)" 1 "and a word of an expression"
is "$(ctl KEYS list --prefix k)" $'k\tv' "aliases, plurals and keywords with dashes are understood"
is "$(ctl version)" "$(ctl -V)" "so is version"
run_fail_with 'no such node' "and delete, where the command is remove" ctl node delete nowhere
ctl key set gone 1 && ctl key delete gone
run_fail_with 'no such key' "'delete' deletes" ctl key get gone
run_fail_with "did you mean 'status'" "a mistyped object gets a suggestion" ctl stauts
run_fail_with "did you mean 'range'" "so does a command" ctl key rnage
run_fail_with "did you mean 'prefix'" "and a keyword" ctl key range prefx a
run_fail_with "did you mean 'key get'" "and a command without its object" ctl get k
run_fail_with "ambiguous: .*select" "an ambiguous prefix lists the candidates" ctl s
is "$(ctl key get gone --json 2>&1 >/dev/null | jq -c '[.status, (.error | type)]')" '[2,"string"]' "errors are JSON"
is "$(ctl $'\xff"' -j 2>&1 | jq .status)" 1 "also before the options have been read"

# --- terminals -----------------------------------------------------------------------------
ctl key put text 'Zürich 東京\x1b\xc2\x9b\xe2\x80\xae\xff'
terminal() { LC_ALL=$1 script -qec "$bin/xosctl key get text" /dev/null </dev/null | tr -d '\r'; }
is "$(terminal C.UTF-8)" 'Zürich 東京\x1b\xc2\x9b\xe2\x80\xae\xff' "a terminal shows UTF-8, but no controls"
matches "$(terminal C) $(value text)" '^Z.xc3.xbcrich .* Zürich' "other locales get escapes, and pipes text"
on_terminal() { LC_ALL=${locale:-C.UTF-8} script -qec "$bin/xosctl $1" /dev/null </dev/null | tr -d '\r'; }
is "$(on_terminal 'key get text raw')" 'Zürich 東京\x1b\xc2\x9b\xe2\x80\xae\xff' "no command sends it controls"
matches "$(on_terminal "key \$(printf 'a\\033[2J')")" "'a.x1b.2J' is unknown" "nor does an error"
printf '東%.0s' {1..9000} | ctl key put long -
is "$(on_terminal 'key get long raw')" "$(ctl key get long raw)" "a character may span two writes"

# --- JSON ----------------------------------------------------------------------------------
ctl key put text 'caf\xc3\xa9 \\xff\x0a\xc2\x9b\xf0\x9f\x99\x82'
is "$(ctl -j key get text | jq -j .value)" "$(ctl key get text raw)" "JSON has text as it is"
matches "$(ctl -j key get text)" '"café .*.u009b🙂"' "with controls in JSON's own escapes"
is "$(locale=C on_terminal '-j key get text' | jq -j .value)" "$(ctl key get text raw)" "also in other locales"
ctl key put text 'caf\xe9'
is "$(ctl -j key get text | jq -c '[.value, .value_base64]')" '[null,"Y2Fm6Q=="]' "other bytes are in base64"
version=$(ctl -j key get text | jq -r '"\(.version) \(.writer)"')
run_ok "a version survives a parser with doubles" ctl txn run - <<<"expect text $version"$'\nwrite text new'
is "$(printf 'add big 9007199254740991\nadd big 2\nadd small -9007199254740993\n' | ctl -j txn run | jq -c '[.[].number // empty]')" \
	'[9007199254740991,"9007199254740993","-9007199254740993"]' "and so does a large sum"
is "$(printf 'append list a\nappend list \\xff\n' | ctl -j txn run | jq -c '.[1].elements')" '["a",{"base64":"/w=="}]' \
	"a list keeps text and bytes apart"

# --- scripts -------------------------------------------------------------------------------
save() { # form: standard input as an editor saves it
	case $1 in
	crlf) printf '\xef\xbb\xbf' && sed 's/$/\r/' ;;
	cr) tr '\n' '\r' ;;
	*) { printf '\xef\xbb\xbf' && sed 's/$/\r/'; } | iconv -f UTF-8 -t "$1" ;;
	esac
}
for form in crlf cr UTF-16LE UTF-16BE; do
	printf '# ü\n\n  WRITE a "%s ü" # note\nwrite b %s\n' $form $form | save $form >script
	printf 'key put c %s\n\tkey put d "%s Ċ"' $form $form | save $form | ctl -b -
	ctl txn run script >/dev/null
	is "$(printf 'key get %s raw\n' a b c d | ctl -b -)" "$form ü$form$form$form Ċ" "scripts saved as $form"
done
printf 'write a "x\ry"\n' | ctl txn >/dev/null
is "$(value a)" 'x\x0dy' "a CR inside a line is data"
printf 'write a 1\r\n\r\nwirte b 2\r\n' >script
run_fail_with "script:3: .*did you mean 'write'" "an error names file and line" ctl txn run script
printf 'write a 1\nwrite b 2\0 x\n' >script
run_fail_with "script:2: .*NUL" "a NUL byte is refused" ctl txn run script
is "$(value a)" 'x\x0dy' "neither script was committed"
printf 'key put e 1\0 2\n' >script
run_fail_with "script:1: .*NUL" "it does not cut a line of a batch short" ctl -b script
run_fail_with 'Is a directory' "an unreadable batch fails" ctl -b .
is "$(printf 'key get k -j\nkey get k\n' | ctl -b - | cut -c1 | tr -d '\n')" '{v' "an option holds for its line"
is "$(printf '\nkey get gone\n' | ctl -j -b - 2>&1 | jq .line)" 2 "a JSON error has the line"
is "$(printf 'txn run\nwrite a 5\n' | ctl -b - >/dev/null; value a)" 5 "a script may follow in the batch's own input"

for json in '{"id":7,"tags":["a b","#c"]}' "[\"it's\",'']"; do
	echo "write a $json" | ctl txn >/dev/null
	echo "key put b $json" | ctl -b -
	is "$(value a) $(value b)" "$json $json" "JSON keeps its quotes"
done
for word in 'href="x"' '5"x7"' "rock'n'roll" '"say ""no"""' '"{"a":1}"'; do
	run_fail_with 'line 1: quotes inside a word' "a script refuses $word" ctl txn <<<"write a $word"
	run_fail_with 'quotes inside a word' "so does a batch" ctl -b - <<<"key put a $word"
done
ctl txn >/dev/null <<'END'
write a 'it'"'"'s "so"'
END
is "$(value a)" "it's \"so\"" "quotes of both kinds can be combined"
run_ok "the value of an attribute may be quoted" ctl -b - <<<'dir provide nodes r title="a b" spec={"n":1}'
is "$(ctl -j dir get nodes r | jq -r '.records[0].attributes | .title + .spec')" 'a b{"n":1}' "or be JSON"

# --- libxos --------------------------------------------------------------------------------
open_default() {
	python3 -c 'import ctypes as c, sys
print(c.CDLL(sys.argv[1]).xos_open(None, 0, c.byref(c.c_void_p())))' "$bin/../../release/libxos.so.0"
}
is "$(open_default) $(XOS_RUN_DIR=$d/none open_default)" "0 -2" "libxos honours XOS_RUN_DIR"
