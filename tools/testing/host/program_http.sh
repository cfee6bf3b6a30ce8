#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# runs-in: check asan
#
# The gateway of a program with "http": what passes through it, and what becomes of requests during
# a move, a stop and a failover. XOS_UPLOAD is the size of the upload.

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/program.sh"

[ "$(ip -o link show up | wc -l)" = 1 ] || skip_all "run it with tools/testing/isolated"
addr=$(grid up 3 --vnodes | jq -r '.nodes[0].vnode | split(":")[0]')
install -m 644 "$top/tools/testing/host/lib/program_http.py" app.py
install -d -m 777 held
wait_until 60 vnodeds_found 0 3
ctl 0 vnode run app data "$XOS_TMP/app" size 32M port 80 listen 8000 http \
	-- /usr/bin/python3 "$XOS_TMP/app.py" serve "$XOS_TMP/held" >/dev/null || bail "the program does not start"

fetch() { curl -sN --noproxy '*' -m 600 "http://$addr:800$1/$2" "${@:3}"; } # node, path, options
roles() {
	wait_until 120 program_whole 0 app || bail "no program: $(tail "$g"/*/vnoded.log)"
	primary=$(($(program_field 0 app node | cut -d: -f2) - 10400))
	other=$(((primary + 1) % 3))
}
declare -A client
begin() { # node, kind, name, options
	spawn fetch "$1" "$2/$3" -w ' %{http_code} %{exitcode}' "${@:4}" >"$3.out"
	client[$3]=$!
}
held() { begin "$@" && wait_until 60 test -s "held/$3"; }
ends() { # name, pattern of body, status, curl's result and the program's count of it, description
	touch "held/$1.go"
	wait "${client[$1]}"
	matches "$(<"$1.out") $(wc -l <"held/$1")" "$2\$" "$3"
}

roles
claims=(-H 'X-Forwarded-For: 192.0.2.1' -H 'X-Forwarded-Host: public.example')
is "$(fetch $other 'a/../%2f?b=%00' --path-as-is -X PROPFIND -H 'Host: site.example' \
	-H 'Origin: https://other.example' "${claims[@]}")" \
	'PROPFIND /a/../%2f?b=%00 site.example https://other.example 198.19.255.2' \
	"method, path and fields pass, but not the client's claims about itself"
ctl 0 config set vnoded.programs.trusted-proxy 2001:db8::/32,127.0.0.0/8 >/dev/null
trusted() { fetch $other a -H 'Origin: o' "${claims[@]}" | grep -F ' o 192.0.2.1, 198.19.255.2 public.example'; }
holds "those of a trusted proxy do" wait_until 60 trusted
head -c 3M /dev/urandom >random
for i in $primary $other; do
	is "$(fetch "$i" file/big -T random | cksum)" "$(cksum <random)" "a file passes both ways through gateway $i"
done
upload() { yes 0123456789 | head -c "${XOS_UPLOAD:-32M}"; }
is "$(upload | fetch $other digest -T -)  -" "$(upload | md5sum)" "a chunked upload of ${XOS_UPLOAD:-32M} arrives"
spawn /usr/bin/python3 app.py "ws://$addr:800$other/socket" >socket.out 2>&1
holds "a WebSocket works" wait_until 60 grep -x ECHO socket.out

held $other stream streamed
holds "a response is streamed" wait_until 60 grep first streamed.out
held $other hold moved -d x
spawn ctl $other vnode move app >/dev/null
move=$!
wait_until 60 program_is $other app '.state == "draining"'
# Without "http", the program would be stopped within this time.
sleep 1.5
is "$(fetch $other file/note -X PUT -d served)" served "new requests are served while a move waits for old ones"
ends streamed '^first second 200 0 1' "the move lets a response finish"
ends moved '^moved 200 0 1' "and a POST"
holds "and then completes" wait $move

roles
held $other hold stopped -d x
kill "$(<"$g/$other/vnoded.pid")"
not_listening() { [ -z "$(ss -Hltn sport "800$other")" ]; }
wait_until 60 not_listening
ends stopped '^stopped 200 0 1' "a gateway that is stopped finishes its requests"
grid kill $other
grid start $other

roles
held $other hold safe
held $other hold unsafe -d x
held $other stream truncated --http1.0
wait_until 60 grep first truncated.out
paused=$(<"$g/$primary/vnoded.pid")
fetch $other file/unsynced -X PUT -d old >/dev/null
kill -STOP "$paused"
begin $other hold waiting --data-binary @random -H Expect:
ends unsafe 'may or may not have taken effect. 502 0 1' "an interrupted POST gets 502 and is not repeated"
ends waiting '^waiting 200 0 1' "a new POST waits for the successor"
ends safe '^safe 200 0 2' "an interrupted GET is repeated"
ends truncated '^first  200 56 1' "an interrupted response does not look complete"
is "$(fetch $other file/unsynced)" old "the successor has a file that was written, but not synced, before a response"

fetch $other file/unsynced -X PUT -d new >/dev/null
begin $primary file unsynced
queued() { ss -Htn sport "800$primary" | grep -E '^ESTAB +[1-9]'; }
wait_until 60 queued
kill -CONT "$paused"
wait "${client[unsynced]}"
is "$(<unsynced.out)" "new 200 0" "a request at the old primary is answered by the successor"

roles
grid kill $primary
grid kill $(((primary + 2) % 3))
matches "$(fetch $other hold/refused -d x -w '%{http_code}')" 'had no effect.*503$' "without a majority the response is 503"
grid down
holds "no mount or loop device is left" wait_until 60 volumes_released
done_testing
