// SPDX-License-Identifier: GPL-2.0-or-later
#include "clients.h"

#include <errno.h>

#include <common/base/assert.h>
#include <common/daemon/conf/http.h>
#include <common/daemon/log.h>
#include <frontends/http/api/api.h>
#include <frontends/http/status.h>
#include <frontends/redis/server/redis_server.h>

static void redis_where(const char *listen, uint64_t port, const char *how, struct xos_addr *out)
{
	char text[XOS_ADDR_STR_MAX];

	if (!*listen)
		return;
	xassert(!xos_addr_parse(listen, (uint16_t)port, out));
	log_say(ENV_INFO, "listening for Redis clients on %s%s", xos_addr_format(out, text), how);
}

/* Another node has Redis clients, whose keys must expire here too. After a failure its next message retries. */
static void redis_start_without_listener(struct clients *x)
{
	const struct redis_server_config c = { .env = x->agent->env,
					       .node = x->node,
					       .operations = (uint32_t)x->config->ops_max,
					       .password_file = "" };
	char reason[REDIS_REASON_MAX];

	if (!redis_server_create(&c, &x->redis, reason))
		x->requests->redis = x->redis;
}

static bool frontend_recv(void *ctx, const struct env_peer *from, const struct wire_header *h)
{
	struct clients *x = ctx;

	if (!x->redis && h->type == WIRE_REDIS_LOAD)
		redis_start_without_listener(x);
	return redis_recv(x->redis ? redis_server_redis(x->redis) : NULL, node_link(x->node), from,
			  h);
}

static uint32_t running_peers(void *ctx, struct env_peer *out)
{
	const struct clients *x = ctx;
	uint32_t n = 0;

	for (uint32_t i = 0; i < x->requests->roster->n; i++) {
		const struct roster_member *m = x->requests->roster->members[i];

		if (m->state >= ROSTER_DOWN || xos_id_eq(&m->ring.id, node_id(x->node)))
			continue;
		if (out)
			out[n] = (struct env_peer){ .id = m->ring.id, .addr = m->ring.addr };
		n++;
	}
	return n;
}

/* Clients of the Redis protocol, when the configuration wants them. */
static int setup_redis(struct clients *x)
{
	const struct xosd_config *config = x->config;
	struct redis_server_config c = { .env = x->agent->env,
					 .node = x->node,
					 .secure = x->agent->secure,
					 .clients_max = (uint32_t)config->redis_clients,
					 .quota = { .connections =
							    (uint32_t)config->user_connections,
						    .requests = config->user_requests,
						    .bytes = config->user_bytes },
					 .sentinel_name = config->redis_sentinel_name,
					 .operations = (uint32_t)config->ops_max,
					 .peers = running_peers,
					 .peers_ctx = x,
					 .password_file = config->redis_password };
	char reason[REDIS_REASON_MAX];

	node_frontend_set(x->node, frontend_recv, x);
	redis_where(config->redis_listen, config->redis_port, "", &c.addr);
	redis_where(config->redis_tls_listen, config->redis_tls_port, " with TLS", &c.tls_addr);
	if (!c.addr.port && !c.tls_addr.port)
		return 0;
	if (redis_server_create(&c, &x->redis, reason))
		return agent_fail("redis", reason);
	x->requests->redis = x->redis;
	return 0;
}

static struct api *create_api(struct clients *x)
{
	const struct xosd_config *config = x->config;
	/* Such a port already gives every local user the permissions of "default". */
	bool open_redis = *config->redis_listen && config->redis_port && !*config->redis_password;
	const struct api_config c = { .requests = x->requests,
				      .plain = config->http_plain_api || open_redis,
				      .quota = { .connections = (uint32_t)config->user_connections,
						 .requests = config->user_requests,
						 .bytes = config->user_bytes } };

	return api_create(&c);
}

/* The status pages and metrics, when the configuration wants them. */
static int setup_pages(struct clients *x)
{
	const struct agent_http_config *http = &x->config->agent.http;
	struct pages_config c = { .show = status_show, .ctx = x->requests };

	if (!http->port && !http->tls_port)
		return 0;
	x->api = create_api(x);
	if (!x->api)
		return agent_fail_errno("http", -ENOMEM);
	c.api = api_serve;
	c.api_ctx = x->api;
	if (conf_http_serve(x->agent, &c, &x->pages))
		return -1;
	x->requests->pages = x->pages;
	return 0;
}

int clients_start(struct clients *x, struct agent *agent, const struct xosd_config *config,
		  struct requests *requests)
{
	x->agent = agent;
	x->config = config;
	x->requests = requests;
	x->node = requests->node;
	return setup_redis(x) || setup_pages(x) ? -1 : 0;
}

void clients_stop(struct clients *x)
{
	pages_destroy(x->pages);
	api_destroy(x->api);
	if (x->node)
		node_frontend_set(x->node, NULL, NULL);
	redis_server_destroy(x->redis);
	x->redis = NULL;
}
