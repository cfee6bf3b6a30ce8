// SPDX-License-Identifier: GPL-2.0-or-later
#include "preflight.h"

#include <string.h>
#include <time.h>
#include <unistd.h>

#include <common/daemon/conf/http.h>
#include <common/env/socket.h>
#include <common/secure/pki/token.h>
#include <frontends/redis/server/redis_server.h>

static void preflight_token(struct args *a, const struct xosd_config *c)
{
	struct secure_blob text = { NULL, 0 };
	char reason[SECURE_REASON_MAX];
	struct token token;
	struct trust trust;

	if (!c->join.n)
		args_refuse_option(a, c->token_file, "a token needs a seed node; set 'join'");
	if (secure_text_read(c->token_file, true, &text, reason)) {
		args_refuse_option(a, c->token_file, "%s", reason);
	} else if (token_load(&text, time(NULL), &token, &trust)) {
		args_refuse_option(a, c->token_file, "%s is not a token from 'xosctl vo token'",
				   c->token_file);
	} else {
		if (token.expires < time(NULL))
			args_refuse_option(a, c->token_file, "the token has expired");
		trust_exit(&trust);
	}
	explicit_bzero(&token, sizeof(token));
	secure_blob_wipe(&text);
}

static void preflight_redis(struct preflight *p, const struct xosd_config *c)
{
	char password[REDIS_PASSWORD_MAX] = "", reason[REDIS_REASON_MAX];
	struct xos_addr addr;

	if (!*c->redis_listen && !*c->redis_tls_listen)
		return;
	preflight_secret(p, c->redis_password, c->redis_password);
	if (*c->redis_password && redis_password_read(c->redis_password, password, reason))
		args_refuse_option(p->args, c->redis_password, "%s", reason);
	if (*password &&
	    (strchr(" \t\"'", *password) || strchr(" \t", password[strlen(password) - 1])))
		args_warn_option(p->args, c->redis_password,
				 "the blanks or quotes around the password are part of it");
	explicit_bzero(password, sizeof(password));
	if (!*c->redis_password && !xos_addr_parse(c->redis_listen, 0, &addr) &&
	    !xos_addr_is_loopback(&addr))
		args_refuse_option(p->args, c->redis_listen,
				   "clients on other machines need a password; set password-file");
	preflight_listener(p, c->redis_listen, &c->redis_port, PREFLIGHT_ANY);
	if (*c->redis_tls_listen)
		preflight_listener(p, c->redis_tls_listen, &c->redis_tls_port, PREFLIGHT_TLS);
}

void xosd_preflight(struct args *a, struct xosd_config *c)
{
	struct preflight p = { .args = a, .config = &c->agent, .low_ports = true };
	char certificate[SECURE_PATH_MAX];
	struct xos_addr seed, self;
	int err = 0;

	if (!*c->agent.listen && !c->join.n)
		snprintf(c->agent.listen, sizeof(c->agent.listen), "%s", socket_loopback());
	if (!*c->agent.listen && !xos_addr_parse(c->join.v[0], XOSD_PORT, &seed)) {
		err = env_uv_source(&seed, &self);
		if (!err)
			xos_addr_format(&self, c->agent.listen);
	}
	if (err)
		args_refuse_option(a, &c->join, "no local address has a route to the seed node: %s",
				   socket_strerror(&seed, err));
	secure_path(certificate, c->agent.credentials, CREDENTIALS_CERTIFICATE);
	p.joins = *c->token_file && access(certificate, F_OK);
	if (p.joins)
		preflight_token(a, c);
	preflight_agent(&p);
	preflight_redis(&p, c);
	preflight_listener(&p, c->dns_listen, &c->dns_port, PREFLIGHT_ANY);
	conf_http_preflight(&p);
}
