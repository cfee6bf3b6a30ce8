// SPDX-License-Identifier: GPL-2.0-or-later
/* TLS below a hiredis connection. The library has none before version 1.0, and then only with OpenSSL. */
#include "import/import.h"

#include <hiredis/sds.h>
#include <stdio.h>
#include <stdlib.h>

static int credentials_load(struct server_tls *t)
{
	int ret = gnutls_certificate_allocate_credentials(&t->credentials);

	if (!ret && t->cacert)
		ret = gnutls_certificate_set_x509_trust_file(t->credentials, t->cacert,
							     GNUTLS_X509_FMT_PEM);
	else if (!ret)
		ret = gnutls_certificate_set_x509_system_trust(t->credentials);
	if (ret <= 0)
		return fail(
			EXIT_SYNTAX,
			"cannot load certificate authorities from %s: %s; name a PEM file with 'cacert'",
			t->cacert ?: "the system", ret ? gnutls_strerror(ret) : "there are none");
	if (t->cert)
		ret = gnutls_certificate_set_x509_key_file(t->credentials, t->cert,
							   t->key ?: t->cert, GNUTLS_X509_FMT_PEM);
	if (ret < 0)
		return fail(EXIT_SYNTAX, "cannot load the certificate %s with the key %s: %s",
			    t->cert, t->key ?: t->cert, gnutls_strerror(ret));
	return EXIT_OK;
}

/* Return: 0, or the gnutls_certificate_status_t flags. */
static unsigned int peer_status(const struct server_tls *t, const char *name)
{
	unsigned int status;

	return gnutls_certificate_verify_peers3(t->session, name, &status) ? GNUTLS_CERT_INVALID :
									     status;
}

static int peer_verify(const struct server *s, const char *name, const char *announced)
{
	unsigned int status = peer_status(&s->tls, name);
	gnutls_datum_t why = { 0 };

	if (!status || (announced && !peer_status(&s->tls, announced)))
		return EXIT_OK;
	gnutls_certificate_verification_status_print(status, GNUTLS_CRT_X509, &why, 0);
	fail(EXIT_REFUSED,
	     "cannot verify the %s as %s: %sGive its authority with 'cacert', or its name with 'tls-name'",
	     s->role, name, why.data ? (char *)why.data : "");
	gnutls_free(why.data);
	return EXIT_REFUSED;
}

int server_tls_start(struct server *s, const char *ip)
{
	struct server_tls *t = &s->tls;
	const char *name = t->name ?: t->host;
	/* Only the addresses of a cluster's shards come from a verified server. */
	const char *announced = t->session ? ip : NULL;
	int ret = t->credentials ? EXIT_OK : credentials_load(t);
	struct xos_addr literal;

	if (ret)
		return ret;
	if (t->session)
		gnutls_deinit(t->session);
	if (gnutls_init(&t->session, GNUTLS_CLIENT | GNUTLS_NO_SIGNAL))
		exit(fail(EXIT_REFUSED, "out of memory"));
	gnutls_set_default_priority(t->session);
	gnutls_credentials_set(t->session, GNUTLS_CRD_CERTIFICATE, t->credentials);
	if (xos_addr_parse(name, 0, &literal))
		gnutls_server_name_set(t->session, GNUTLS_NAME_DNS, name, strlen(name));
	gnutls_transport_set_int(t->session, s->context->fd);
	gnutls_handshake_set_timeout(t->session, xosctl.timeout_ms);
	do
		ret = gnutls_handshake(t->session);
	while (ret && !gnutls_error_is_fatal(ret));
	if (ret)
		return fail(
			EXIT_UNREACHABLE,
			"the TLS handshake with the %s failed: %s Check that this is its TLS port",
			s->role, gnutls_strerror(ret));
	gnutls_record_set_timeout(t->session, REPLY_TIMEOUT_S * 1000);
	return peer_verify(s, name, announced);
}

static int connection_failed(struct server *s, ssize_t ret)
{
	const char *why = ret ? gnutls_strerror((int)ret) : "Server closed the connection";

	if (ret == GNUTLS_E_FATAL_ALERT_RECEIVED)
		why = gnutls_alert_get_name(gnutls_alert_get(s->tls.session)) ?: why;
	s->context->err = REDIS_ERR_OTHER;
	snprintf(s->context->errstr, sizeof(s->context->errstr), "%s", why);
	return REDIS_ERR;
}

int server_tls_reply(struct server *s, void **reply)
{
	redisContext *c = s->context;
	char record[16 * 1024];
	ssize_t n;

	for (size_t sent = 0; !c->err && sent<sdslen(c->obuf); sent += n> 0 ? (size_t)n : 0) {
		n = gnutls_record_send(s->tls.session, c->obuf + sent, sdslen(c->obuf) - sent);
		if (n < 0 && n != GNUTLS_E_INTERRUPTED)
			return connection_failed(s, n);
	}
	sdsclear(c->obuf);
	while (!c->err && redisGetReplyFromReader(c, reply) == REDIS_OK && !*reply) {
		n = gnutls_record_recv(s->tls.session, record, sizeof(record));
		if (n > 0)
			redisReaderFeed(c->reader, record, (size_t)n);
		else if (!n || gnutls_error_is_fatal((int)n))
			return connection_failed(s, n);
	}
	return c->err ? REDIS_ERR : REDIS_OK;
}

void server_tls_close(struct server_tls *t)
{
	if (t->session)
		gnutls_deinit(t->session);
	if (t->credentials)
		gnutls_certificate_free_credentials(t->credentials);
}
