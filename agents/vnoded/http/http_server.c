// SPDX-License-Identifier: GPL-2.0-or-later
#include "http.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static const struct conn_limits limits = { .buffer_min = 4096,
					   .buffer_keep = 4096,
					   .in_max = HTTP_AHEAD_MAX,
					   .out_max = HTTP_OUTPUT_MAX };

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	http_peer_new(ctx, from, fd, tls);
}

static void accepted_vip(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	http_peer_vip(ctx, fd, bytes_of(NULL, 0), 0);
}

static int complain(char *reason, int err, const char *what)
{
	snprintf(reason, HTTP_REASON_MAX, "%s: %s", what, strerror(-err));
	return err;
}

static int listen_all(struct http_server *s, const struct http_server_config *config, char *reason)
{
	int err;

	if (config->addr.port && !xos_addr_is_loopback(&config->addr))
		return complain(reason, -EPERM, "clients from other machines need TLS (tls-port)");
	if ((config->tls_addr.port || s->d->config.http_vip_tls) && !secure_who(s->d->agent.secure))
		return complain(reason, -EPERM, "TLS needs credentials");
	err = listener_open(&s->listener, &config->addr, &config->tls_addr);
	if (!err && *config->vip)
		err = http_vip_open(s, config->vip, config->vip_port);
	if (err)
		complain(reason, err, "cannot listen for clients");
	return err;
}

int http_server_create(const struct http_server_config *config, struct http_server **out,
		       char *reason)
{
	struct http_server *s = calloc(1, sizeof(*s));
	int err;

	if (!s)
		return complain(reason, -ENOMEM, "http");
	s->d = config->d;
	s->env = config->d->agent.env;
	s->pool = (struct conn_pool){ .env = s->env, .limits = &limits };
	listener_init(&s->listener, s->env, accepted, s, &s->counters.accept_failed);
	listener_init(&s->vip_listener, s->env, accepted_vip, s, &s->counters.accept_failed);
	http_peers_init(s, config->clients_max);
	quota_init(&s->users, env_uv_env(s->env), &config->quota, &s->limit,
		   &s->counters.quota_connections);
	err = listen_all(s, config, reason);
	if (err) {
		http_server_destroy(s);
		return err;
	}
	*out = s;
	return 0;
}

void http_server_destroy(struct http_server *s)
{
	if (!s)
		return;
	http_peers_close(s);
	quota_exit(&s->users);
	http_vip_close(s);
	listener_close(&s->listener);
	free(s);
}
