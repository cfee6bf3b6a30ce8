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

int http_server_move_vip(struct http_server *s, uint16_t port)
{
	int err;

	/* Connections refer to the vip. */
	if (s->vip)
		http_peers_close(s);
	http_vip_close(s);
	s->vip_tls = s->d->config.http_vip_tls;
	err = port ? http_vip_open(s, s->d->config.http_vip, port) : 0;
	if (err)
		http_vip_close(s);
	return err;
}

void http_server_configure(struct http_server *s)
{
	const struct vnoded_config *c = &s->d->config;
	uint32_t limit = (uint32_t)c->http_clients;

	s->admitted.limit = limit;
	s->pending.limit = limit > SLOTS_PENDING_MAX ? limit : SLOTS_PENDING_MAX;
	s->users.quota = (struct quota){ .connections = (uint32_t)c->user_connections,
					 .requests = c->user_requests,
					 .bytes = c->user_bytes };
}

struct http_server *http_server_create(struct vnoded *d)
{
	struct http_server *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->d = d;
	s->env = d->agent.env;
	s->pool = (struct conn_pool){ .env = s->env, .limits = &limits };
	listener_init(&s->listener, s->env, accepted, s, &s->counters.accept_failed);
	listener_init(&s->vip_listener, s->env, accepted_vip, s, &s->counters.accept_failed);
	http_peers_init(s);
	quota_init(&s->users, env_uv_env(s->env), &(struct quota){ 0 }, &s->limit,
		   &s->counters.quota_connections);
	http_server_configure(s);
	return s;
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
