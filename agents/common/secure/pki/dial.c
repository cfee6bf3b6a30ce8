// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/dial.h>

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/env/socket.h>
#include <common/secure/pki/authority_impl.h>

static const char priority_text[] =
	"NONE:+VERS-TLS1.3:+AES-128-GCM:+AES-256-GCM:+CHACHA20-POLY1305:+AEAD:+ECDHE-ECDSA"
	":+GROUP-X25519:+GROUP-SECP256R1:+SIGN-EDDSA-ED25519:+CTYPE-X509";

static int open_socket(struct dial *d, const struct xos_addr *addr, unsigned int timeout_s,
		       char *reason)
{
	const struct timeval tv = { .tv_sec = timeout_s };
	int err;

	d->fd = socket_dual_stack(SOCK_STREAM);
	if (d->fd >= 0 && !setsockopt(d->fd, SOL_SOCKET, SO_RCVTIMEO, &tv, sizeof(tv)) &&
	    !setsockopt(d->fd, SOL_SOCKET, SO_SNDTIMEO, &tv, sizeof(tv)) &&
	    !socket_connect(d->fd, addr))
		return 0;
	err = -errno;
	/* A route of type "prohibit" gives EACCES too. */
	return authority_complain(reason, socket_strerror(addr, err),
				  err == -EACCES ? -EPERM : err);
}

int dial_open(struct dial *d, const struct xos_addr *addr, const char *protocol,
	      unsigned int timeout_s, char *reason)
{
	const gnutls_datum_t alpn = cert_datum(bytes_str(protocol));
	int err;

	*d = (struct dial){ .fd = -1 };
	err = open_socket(d, addr, timeout_s, reason);
	if (err)
		return err;
	if (gnutls_certificate_allocate_credentials(&d->none) ||
	    gnutls_init(&d->tls, GNUTLS_CLIENT | GNUTLS_NO_SIGNAL) ||
	    gnutls_priority_set_direct(d->tls, priority_text, NULL) ||
	    gnutls_credentials_set(d->tls, GNUTLS_CRD_CERTIFICATE, d->none) ||
	    rebuild_id_exchange(d->tls, &d->rebuild) ||
	    gnutls_alpn_set_protocols(d->tls, &alpn, 1, GNUTLS_ALPN_MANDATORY))
		return authority_complain(reason, "TLS cannot be set up", -EIO);
	gnutls_transport_set_int(d->tls, d->fd);
	gnutls_handshake_set_timeout(d->tls, timeout_s * 1000);
	do {
		err = gnutls_handshake(d->tls);
	} while (err < 0 && !gnutls_error_is_fatal(err) && err != GNUTLS_E_AGAIN);
	if (err == GNUTLS_E_NO_APPLICATION_PROTOCOL || err == GNUTLS_E_FATAL_ALERT_RECEIVED)
		return authority_complain(reason, gnutls_strerror(err), -EACCES);
	if (err < 0)
		return authority_complain(reason, gnutls_strerror(err), -ECONNRESET);
	d->chain_n = cert_peer_chain(d->tls, d->chain);
	return 0;
}

enum trust_verdict dial_check(const struct dial *d, const struct trust *t, int64_t now_s,
			      struct cert_who *who)
{
	enum trust_verdict v = trust_check(t, d->chain, d->chain_n, now_s, who);

	return v == TRUST_GOOD && who->role != SECURE_ROLE_NODE ? TRUST_ROLE : v;
}

void dial_close(struct dial *d, bool orderly)
{
	if (orderly)
		gnutls_bye(d->tls, GNUTLS_SHUT_WR);
	for (int i = 0; i < CERT_CHAIN_MAX; i++)
		gnutls_x509_crt_deinit(d->chain[i]);
	if (d->tls)
		gnutls_deinit(d->tls);
	if (d->none)
		gnutls_certificate_free_credentials(d->none);
	if (d->fd >= 0)
		close(d->fd);
}
