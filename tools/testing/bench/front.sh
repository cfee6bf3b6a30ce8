#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# CPU time per request of a proxy and its server together: frontd, beside nginx as a proxy with
# keep-alive to the server. The server is nginx; h2load has 16 connections. Medians of several turns.
#
#   front_cpu_http, front_cpu_https   1 kB over HTTP/1.1
#   front_cpu_h2                      1 kB over HTTP/2 with TLS, 4 streams per connection
#   front_cpu_1mb                     1 MB over HTTP/2 with TLS
exec 3>&1 >&2
. "$(dirname "$0")/../selftests/xos/lib.sh"
. "$(dirname "$0")/lib/rows.sh"

requests=${XOS_BENCH_OPS:-50000}
d=$XOS_TMP
head -c 1000 /dev/urandom >"$d/small"
head -c 1000000 /dev/urandom >"$d/large"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench -keyout "$d/key" -out "$d/certificate" 2>/dev/null

nginx_start() { # name, contents of the http block
	cat >"$d/$1.conf" <<-CONF
		daemon off; master_process off; pid $d/$1.pid; events { worker_connections 1024; }
		http { access_log off; sendfile on; tcp_nopush on; keepalive_requests 100000000;
		  $(printf "%s_temp_path $d/temp; " client_body proxy fastcgi uwsgi scgi) $2 }
	CONF
	spawn /usr/sbin/nginx -e stderr -c "$d/$1.conf"
	wait_until 60 test -s "$d/$1.pid" || bail "nginx does not start"
}

nginx_start server "server { listen 127.0.0.1:18580; root $d; }"
server=$!
nginx_start proxy "upstream site { server 127.0.0.1:18580; keepalive 128; keepalive_requests 100000000; }
	server { listen [::1]:18590; listen [::1]:18591 ssl http2; ssl_protocols TLSv1.3;
	  ssl_certificate $d/certificate; ssl_certificate_key $d/key;
	  location / { proxy_pass http://site; proxy_http_version 1.1; proxy_set_header Connection '';
	    proxy_max_temp_file_size 0;
	    proxy_set_header X-Forwarded-For \$remote_addr; proxy_set_header X-Forwarded-Proto \$scheme; } }"
proxy=$!
printf '%s\n' '[front]' 'port = 18600' 'tls-port = 18601' 'server = 127.0.0.1:18580' '[tls]' \
	"certificate = $d/certificate" "key = $d/key" '[node]' "run-dir = $d" 'user =' >"$d/frontd.conf"
spawn "${XOS_FRONTD:-$XOS_BIN/frontd}" --config "$d/frontd.conf" 2>"$d/frontd.log"
frontd=$!
wait_until 60 grep -q forwarding "$d/frontd.log" || bail "frontd does not start"

cpu_ns() { awk '{ ns += $1 } END { printf "%.0f", ns }' /proc/{"$1",$server}/task/*/schedstat; }

cost() { # pid of the proxy, requests, arguments of h2load; prints microseconds
	local before
	before=$(cpu_ns "$1")
	h2load -H :authority:site.test -c16 -n "${@:2}" >"$d/load"
	grep -q " $2 2xx" "$d/load" || bail "$(cat "$d/load")" >&2
	awk -v ns=$(($(cpu_ns "$1") - before)) -v n="$2" 'BEGIN { printf "%.2f ", ns / n / 1000 }'
}

compare() { # row, scheme, file, requests, option of h2load
	local turn tls=0
	[ "$2" = http ] || tls=1
	for ((turn = 0; turn < ${XOS_BENCH_TURNS:-5}; turn++)); do
		cost $frontd "$4" "$5" "$2://[::1]:1860$tls/$3"
		cost $proxy "$4" "$5" "$2://[::1]:1859$tls/$3"
		echo
	done >"$d/turns"
	row_of_turns "$1" us nginx "$d/turns"
}

compare front_cpu_http http small "$requests" --h1
compare front_cpu_https https small "$requests" --h1
compare front_cpu_h2 https small "$requests" -m4
compare front_cpu_1mb https large $((16 + requests / 200)) -m1
exec 1>/dev/null
done_testing
