# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash disable=SC2034,SC2154
#
# frontd before an unmodified nginx on each member of the grid of handoff_lib.sh, and curl as the client.

nginx=/usr/sbin/nginx
www=$XOS_TMP/www
declare -A curl_pids

front_member() { # namespace
	local d=$XOS_TMP/$1.nginx

	mkdir -p "$d"
	cat >"$d/conf" <<-CONF
		daemon off; master_process off; user root; pid $d/pid; error_log stderr; events {}
		http { access_log off; client_body_temp_path $d; proxy_temp_path $d; fastcgi_temp_path $d;
		  uwsgi_temp_path $d; scgi_temp_path $d; client_max_body_size 0; send_timeout 600;
		  server { listen 127.0.0.1:8080; root $www;
		    location /who { return 200 "$1"; }
		    location /counted { access_log $XOS_TMP/counted; return 200; }
		    location /from { return 200 "\$http_x_forwarded_for \$http_x_forwarded_proto"; }
		    location /text { gzip on; gzip_types *; gzip_http_version 1.0; }
		    location /up { dav_methods PUT; } } }
	CONF
	spawn ip netns exec "$(ns_name "$1")" "$nginx" -e stderr -c "$d/conf" 2>>"$XOS_TMP/$1.nginx.log"
	eval "nginx_$1=$!"
	cat >"$XOS_TMP/$1.frontd" <<-CONF
		[front]
		vip = $vip
		tls-port = 443
		timeout = 600
		[tls]
		certificate = $XOS_TMP/certificate
		key = $XOS_TMP/key
		[node]
		run-dir = $XOS_TMP/run/$1
		user =
	CONF
	front_proxy "$1"
}

front_proxy() { # namespace
	spawn ip netns exec "$(ns_name "$1")" "${XOS_FRONTD:-$XOS_BIN/frontd}" --config "$XOS_TMP/$1.frontd" 2>>"$XOS_TMP/$1.service.log"
	eval "service_$1=$!"
}

front_ready() { [ -s "$XOS_TMP/$1.nginx/pid" ] && [ "$(ctl "$1" -j vip agent | jq .services)" -eq 2 ]; }

front_start() { # bytes of the file to download
	local s

	mkdir -p "$www/up"
	head -c "$1" /dev/urandom >"$www/file"
	seq 30000 >"$www/text"
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=front \
		-addext "subjectAltName=IP:$vip" -keyout "$XOS_TMP/key" -out "$XOS_TMP/certificate" 2>/dev/null || return
	# A client that stops reading stops its download soon.
	ns cl sysctl -qw net.ipv4.tcp_rmem='4096 16384 32768'
	for s in "${members[@]}"; do front_member "$s"; done
	for s in "${members[@]}"; do wait_until 120 front_ready "$s" || return; done
}

fetch() { ns cl curl -s -g --noproxy '*' -m 600 --cacert "$XOS_TMP/certificate" "$@"; }

# One curl asks which member it has, downloads the file, and asks again. The download stalls after its
# first byte until session_end.
session_begin() { # scheme, client address, name
	local at="$1://$vip_host" out=$XOS_TMP/session.$3

	port=$([ "$1" = http ] && echo 80 || echo 443)
	fetch --http1.1 --interface "$2" -w '%{stderr}%{num_connects}\n' -o "$out.first" "$at/who" -o - "$at/file" \
		-o "$out.last" "$at/who" 2>"$out.connects" | {
		dd bs=1 count=1 status=none
		wait_until 600 test -e "$out.go"
		cat
	} >"$out.file" &
	curl_pids[$3]=$!
}

downloading() { test -s "$XOS_TMP/session.$1.file"; }

# Print the first member, how the download went, the last member, and the connections made.
session_end() { # name
	local out=$XOS_TMP/session.$1

	touch "$out.go"
	wait_until 600 ended "${curl_pids[$1]}"
	echo "$(cat "$out.first") $(cmp -s "$out.file" "$www/file" && echo whole || echo cut)" \
		"$(cat "$out.last") $(awk '{ n += $1 } END { print n }' "$out.connects")"
}
ended() { ! kill -0 "$1" || grep -q '^State:.Z' "/proc/$1/status"; }

holders() { # the members that have connections
	local s
	for s in "${members[@]}"; do
		[ -z "$(ns "$s" ss -Htn6 state established "( sport = :$port )")" ] || echo "$s"
	done
}
other() { [ "$1" = s1 ] && echo s2 || echo s1; }

front_stop() { local v=service_$1 && stop "${!v}"; }
front_return() { front_proxy "$1" && wait_until 120 front_ready "$1" && wait_until 120 front_active "$1"; }
front_restart() { front_stop "$1" && front_return "$1"; }
# shellcheck disable=SC2016 # jq's variable
front_active() { ctl n -j member show | jq_true --arg s "$1" '.[] | select(.name == $s) | .state == "active" and .healthy'; }
