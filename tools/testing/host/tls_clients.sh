#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 300
#
# Stock TLS clients with their default checks, by address and by name: with the certificate that
# an issuer signs, and with an administrator's own.

. "$(dirname "$0")/lib/grid.sh"

grid_built
grid up 3 --secure >/dev/null || bail "no grid"
d=$XOS_TMP
addr=$(sed -n 's/^listen = //p' "$g/0/xosd.conf" | head -n 1)
vo() { "$XOS_BIN/xosctl" vo "$@" dir "$g/vo" passphrase-fd 3 3<"$g/vo.passphrase"; }
vo issue client alice out "$d/alice"
vo issue admin bob ecdsa out "$d/bob"
ca=$d/alice/authorities.pem
get() { # authorities, host, port, path, options of curl
	curl -fsS --noproxy '*' --cacert "$1" --connect-to "::$addr:" "https://$2:$3$4" "${@:5}"
}
as() { echo --cert "$d/$1/certificate.pem" --key "$d/$1/key.pem"; }
restart() { # node, more configuration
	grid kill "$1"
	printf '%s\n' "${@:2}" >>"$g/$1/xosd.conf"
	grid start "$1"
}
reports() { ctl "$1" status | grep -q "$2"; }

run_ok "curl verifies the first node by address" wait_until 60 get "$ca" "$addr" 9500 /healthz
run_ok "and a joined node" wait_until 60 get "$ca" "$addr" 9501 /healthz
run_ok "by the node's name" get "$ca" n1 9501 /healthz
run_ok "by the machine's name" get "$ca" m1 9501 /healthz
run_fail "but not by another node's name" get "$ca" n2 9501 /healthz
run_ok "a client without Ed25519 completes the handshake" openssl s_client -connect "$addr:9501" \
	-sigalgs ecdsa_secp256r1_sha256:rsa_pss_rsae_sha256 </dev/null
is "$(python3 - "$addr" "$d/alice" 2>&1 <<'PY'
import socket, ssl, sys
host, alice = sys.argv[1:]
context = ssl.create_default_context(cafile=alice + "/authorities.pem")
context.verify_flags |= ssl.VERIFY_X509_STRICT
context.load_cert_chain(alice + "/certificate.pem", alice + "/key.pem")
with context.wrap_socket(socket.create_connection((host, 8501), 60), server_hostname=host) as s:
    s.sendall(b"PING\r\n")
    print(s.makefile().readline().strip())
PY
)" +PONG "Python verifies the Redis port, strictly"
read -ra bob <<<"$(as bob)"
run_ok "a user with an ECDSA key is accepted" get "$ca" n1 9501 /metrics "${bob[@]}"
vo renew credentials "$d/bob" >/dev/null
run_ok "also after a renewal" get "$ca" n1 9501 /metrics "${bob[@]}"
run_fail_with 'clients and admins' "a node cannot have such a key" vo issue node n9 ecdsa out "$d/n9"
wait_until 60 test -s "$g/2/data/credentials/server.pem"
run_fail "a server certificate is no client certificate" \
	get "$ca" n1 9501 /metrics --cert "$g/2/data/credentials/server.pem"

restart 1 '[tls]' 'name = db.example.org' 'name = 2001:db8::1'
run_ok "a configured name is added" wait_until 60 get "$ca" db.example.org 9501 /healthz
run_ok "and a configured address" get "$ca" '[2001:db8::1]' 9501 /healthz
root=$g/0/data/credentials/browser-authority.pem
browser() { # options
	openssl s_client -connect "$addr:9501" -sigalgs ecdsa_secp256r1_sha256 -CAfile "$root" \
		-verify_return_error "$@" </dev/null
}
run_ok "a browser verifies that node by address" browser -verify_ip "$addr"
run_fail "but not by a name that its root does not permit" browser -verify_hostname db.example.org
signs() { # host name
	openssl req -new -newkey ed25519 -nodes -keyout /dev/null -subj /CN=test -addext "subjectAltName=DNS:$1" \
		-x509 -CA "$g/0/data/credentials/browser-issuer.pem" -out "$d/leaf.pem" &&
		openssl verify -CAfile "$root" "$d/leaf.pem"
}
run_ok "the root is valid for the first machine's name" signs m0
run_fail_with 'permitted subtree violation' "and for no other host" signs www.example.com
run_fail_with 'excluded subtree violation' "nor for a domain named like a machine" signs www.m0
grid kill 0
restart 1
run_ok "the certificate survives a restart while the issuer is down" \
	wait_until 60 get "$ca" db.example.org 9501 /metrics "${bob[@]}"

own() { # name, arguments of openssl req
	(umask 027 && openssl req -x509 -nodes -subj /CN=own -addext subjectAltName=DNS:www.example.org \
		-keyout "$d/$1.key" -out "$d/$1.pem" "${@:2}" 2>/dev/null)
}
use() { cp "$d/$1.pem" "$d/own.pem" && install -m 640 "$d/$2.key" "$d/own.key"; }
serves() { get "$d/$1.pem" www.example.org 9502 /metrics "${bob[@]}"; }
check() { "$XOS_BIN/xosd" --config "$g/2/xosd.conf" --check-config; }
own rsa -newkey rsa:2048
own ec -newkey ec -pkeyopt ec_paramgen_curve:P-384
use rsa rsa
restart 2 '[tls]' "certificate = $d/own.pem" "key = $d/own.key"
run_ok "an administrator's RSA certificate is served" wait_until 60 serves rsa
run_ok "while peers still use the node certificate" wait_until 60 ctl 2 -w 3000 key put fruit apple
use ec rsa
run_ok "a key that does not match is reported" wait_until 60 reports 2 'key does not belong'
run_ok "and the previous certificate stays" serves rsa
run_fail_with 'key does not belong' "--check-config refuses it" check
use ec ec
run_ok "a new certificate is used without a restart" wait_until 60 serves ec
chmod 644 "$d/own.key"
grid kill 2
run_fail_with 'accessible to all users' "a key that everybody can read is refused" \
	timeout 60 "$XOS_BIN/xosd" --config "$g/2/xosd.conf"

vo rotate
vo issue issuer i0 out "$g/0/data/credentials"
vo issue client carol out "$d/carol"
grid start 0
rotated() {
	openssl s_client -connect "$addr:9500" -CAfile "$d/carol/authorities.pem" -verify_return_error \
		</dev/null 2>&1 | tee "$d/out" | grep -q 'Verify return code: 0' && grep -q authority-2 "$d/out"
}
run_ok "after a rotation OpenSSL verifies the new chain" wait_until 60 rotated
done_testing
