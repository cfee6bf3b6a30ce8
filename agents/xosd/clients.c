// SPDX-License-Identifier: GPL-2.0-or-later
#include "clients.h"

#include <errno.h>
#include <inttypes.h>

#include <common/daemon/conf/http.h>
#include <common/daemon/log.h>
#include <common/net/dns/server.h>
#include <common/wire/generated/cache.h>
#include <grid/settings/settings.h>
#include <grid/hub/hub.h>
#include <frontends/http/api/api.h>
#include <frontends/http/console/console.h>
#include <frontends/http/console/events.h>
#include <frontends/http/status.h>
#include <frontends/redis/cache/cache.h>
#include <frontends/redis/server/redis_server.h>
#include <grid/roster/settings_reports.h>

#include "tls_names.h"

static uint32_t running_peers(void *ctx, struct env_peer *out)
{
	const struct clients *x = ctx;
	uint32_t n = 0;

	for (uint32_t i = 0; x->redis_clients && i < x->requests->roster->n; i++) {
		const struct roster_member *m = x->requests->roster->members[i];

		if (m->state >= PRESENCE_DOWN || xos_id_eq(&m->ring.id, node_id(x->node)))
			continue;
		if (out)
			out[n] = (struct env_peer){ .id = m->ring.id, .addr = m->ring.addr };
		n++;
	}
	return n;
}

/* See frontends/redis/admin/sentinel.c. */
static uint32_t sentinels(void *ctx, bool tls, struct xos_addr *out, uint32_t max)
{
	struct clients *x = ctx;
	const char *port = tls ? "redis.tls-port" : "redis.port";
	uint32_t n = 0;

	if (x->config->redis_sentinel_peers)
		n = grid_zone_listeners(&x->zone, port, false, out, max);
	grid_zone_listeners(&x->zone, port, true, out + n, max - n);
	return n;
}

static struct quota quota_of(const struct xosd_config *config)
{
	return (struct quota){ .connections = (uint32_t)config->user_connections,
			       .requests = config->user_requests,
			       .bytes = config->user_bytes };
}

static bool is_in_file(const struct clients *x, size_t offset)
{
	return x->config->agent.origin.in_file[setting_at(xosd_options, offset) - xosd_options];
}

static void cache_stored(void *ctx, int err, struct bytes why)
{
	char text[CONFIG_REASON_MAX];
	struct clients *x = ctx;

	why = why.len ? why : bytes_str(strerror(-err));
	snprintf(text, sizeof(text), "%.*s", (int)why.len, why.data);
	redis_cache_stored(redis_server_redis(x->redis), x->cache_update.version,
			   err ? text : NULL);
}

static void cache_store(void *ctx, const uint64_t *maxmemory, const char *policy)
{
	struct desired_change v[] = { { .kind = SETTING_KIND, .name = "redis.maxmemory" },
				      { .kind = SETTING_KIND, .name = "redis.maxmemory-policy" } };
	struct clients *x = ctx;
	char number[24];
	int err;

	if ((maxmemory && is_in_file(x, offsetof(struct xosd_config, maxmemory))) ||
	    (policy && is_in_file(x, offsetof(struct xosd_config, maxmemory_policy)))) {
		cache_stored(x, -EPERM,
			     bytes_str("this node's xosd.conf sets the option; remove it there"));
		return;
	}
	snprintf(number, sizeof(number), "%" PRIu64, maxmemory ? *maxmemory : 0);
	v[0].value = bytes_str(number);
	v[1].value = bytes_str(policy ?: "");
	x->cache_update = (struct desired_update){ .done = cache_stored, .ctx = x };
	err = desired_update(x->agent->desired, &x->cache_update, maxmemory ? v : v + 1,
			     maxmemory && policy ? 2 : 1);
	if (err)
		cache_stored(x, err, bytes_str(""));
}

static bool cache_changed(struct clients *x, const struct wire_header *h)
{
	struct wire_cache_changed m;

	if (h->type != WIRE_CACHE_CHANGED || wire_cache_changed_body_decode(h, &m))
		return false;
	if (x->requests->hub->sync && m.version > desired_current(x->agent->desired)->version)
		desired_sync_poke(x->requests->hub->sync);
	return true;
}

static int create_redis(struct clients *x, char *reason)
{
	const struct xosd_config *config = x->config;
	struct redis_server_config c = { .env = x->agent->env,
					 .node = x->node,
					 .users = x->agent->users,
					 .secure = x->agent->secure,
					 .clients_max = (uint32_t)config->redis_clients,
					 .quota = quota_of(config),
					 .sentinel_name = config->redis_sentinel_name,
					 .operations = (uint32_t)config->ops_max,
					 .peers = running_peers,
					 .sentinels = sentinels,
					 .cache_store = cache_store,
					 .peers_ctx = x,
					 .password_file = config->redis_password };
	int err = x->redis ? 0 : redis_server_create(&c, &x->redis, reason);

	x->requests->redis = x->redis;
	if (!err)
		redis_cache_set(redis_server_redis(x->redis), config->maxmemory,
				config->maxmemory_policy);
	return err;
}

static void start_redis(void *ctx)
{
	char reason[REDIS_REASON_MAX];

	create_redis(ctx, reason);
}

static int move_redis(void *ctx, bool tls, const struct xos_addr *addr, char *reason)
{
	struct clients *x = ctx;
	int err = create_redis(x, reason);

	if (err)
		return err;
	/* In a file this is a forgotten password. With a grid setting, only users can log in. */
	if (addr->port && !tls && !*x->config->redis_password && !xos_addr_is_loopback(addr) &&
	    is_in_file(x, offsetof(struct xosd_config, redis_listen))) {
		snprintf(reason, CONFIG_REASON_MAX,
			 "clients from other machines need a password (password-file)");
		return -EPERM;
	}
	x->redis_clients = true;
	return redis_server_listen(x->redis, tls, addr);
}

static bool frontend_recv(void *ctx, const struct env_peer *from, const struct wire_header *h)
{
	char reason[REDIS_REASON_MAX];
	struct clients *x = ctx;

	/* Another node has Redis clients, whose keys must expire here too. Each message retries. */
	if (!x->redis && (h->type == WIRE_REDIS_LOAD || h->type == WIRE_CACHE_POLL))
		create_redis(x, reason);
	if (x->requests->hub->syskeys && syskeys_recv(x->requests->hub->syskeys, from, h))
		return true;
	return cache_changed(x, h) || reports_recv(x->requests->reports, from, h) ||
	       redis_recv(x->redis ? redis_server_redis(x->redis) : NULL, node_link(x->node), from,
			  h);
}

static struct api_config api_config_of(const struct clients *x)
{
	const struct xosd_config *config = x->config;
	struct xos_addr addr;
	/* Such a port already gives every local user the permissions of "default". */
	bool open_redis = settings_address(x->agent->settings, &config->redis_port, &addr) &&
			  xos_addr_is_loopback(&addr) && !*config->redis_password;

	return (struct api_config){ .requests = x->requests,
				    .plain = config->http_plain_api || open_redis,
				    .quota = quota_of(config),
				    .appliers = &config->http_apply };
}

static int move_http(void *ctx, bool tls, const struct xos_addr *addr, char *reason)
{
	struct clients *x = ctx;
	const struct api_config api = api_config_of(x);

	if (!x->api)
		x->api = api_create(&api);
	if (!x->site.events)
		x->site = (struct status_site){ x->requests, x->agent->config->run_dir,
						events_create(x->requests) };
	if (x->api && x->site.events && !x->pages)
		x->pages = pages_create(&(struct pages_config){ .env = x->agent->env,
								.secure = x->agent->secure,
								.show = status_show,
								.explain = console_refusal,
								.ctx = &x->site,
								.api = api_serve,
								.api_ctx = x->api });
	x->requests->pages = x->pages;
	return x->pages ? pages_listen(x->pages, tls, addr) : -ENOMEM;
}

static int move_dns(void *ctx, bool tls, const struct xos_addr *addr, char *reason)
{
	struct clients *x = ctx;

	if (!x->dns)
		x->dns = dns_server_create(x->agent->env, &x->zone.dns);
	x->requests->dns = &x->zone.dns.count;
	return x->dns ? dns_server_listen(x->dns, addr) : -ENOMEM;
}

static void init_zone(struct clients *x)
{
	x->zone = (struct grid_zone){
		.dns = { .domain = x->config->dns_domain,
			 .machine = x->config->machine,
			 .lookup = grid_zone_lookup,
			 .ctx = &x->zone },
		.sources = { .env = env_uv_env(x->agent->env),
			     .roster = x->requests->roster,
			     .select = x->requests->select },
		.reports = x->requests->reports,
		.desired = x->agent->desired,
		.selections = &x->config->selections,
	};
}

static void add_name(struct clients *x, const char *name)
{
	if (!tls_names_add(x->config, name))
		log_say(ENV_WARN,
			"the server certificate has no space for the name %s; shorten tls.name",
			name);
}

/* TLS clients can then verify this machine under its names in the grid's domain. */
static void add_dns_names(struct clients *x)
{
	const struct xosd_config *config = x->config;
	char name[3 * CONFIG_TEXT_MAX];

	snprintf(name, sizeof(name), "%s." DNS_MACHINES ".%s", config->machine, config->dns_domain);
	add_name(x, name);
	snprintf(name, sizeof(name), GRID_ZONE_NODES ".%s", config->dns_domain);
	add_name(x, name);
	add_name(x, config->dns_domain);
}

static void orphans_configure(struct clients *x)
{
	if (!x->config->redis_free_orphans || x->config->recover_fill) {
		orphans_destroy(x->orphans);
		x->orphans = NULL;
	} else if (!x->orphans) {
		x->orphans = orphans_create(env_uv_env(x->agent->env), x->node);
		/* The Redis server deletes what the search has marked. */
		x->redis_clients = true;
	}
}

void clients_configure(struct clients *x)
{
	const struct api_config api = api_config_of(x);
	struct xosd_config *config = x->config;
	char reason[REDIS_REASON_MAX];
	struct xos_addr dns;

	x->zone.dns.ttl = (uint32_t)config->dns_ttl;
	env_uv_client_memory(x->agent->env)->limit = config->client_mib << 20;
	orphans_configure(x);
	/* Any node may become the evictor, with or without a listener. */
	x->redis_clients |= evict_policy_find(bytes_str(config->maxmemory_policy))->order !=
			    EVICT_NEVER;
	if ((x->redis || x->redis_clients) && !create_redis(x, reason))
		redis_limits_set(redis_server_redis(x->redis), (uint32_t)config->redis_clients,
				 &api.quota);
	if (x->api)
		api_configure(x->api, &api);
	memcpy(config->agent.tls.names, x->names, sizeof(x->names));
	tls_names_add_listeners(config);
	for (uint32_t i = 0; i < config->tls_names.n; i++)
		add_name(x, config->tls_names.v[i]);
	if (settings_address(x->agent->settings, &config->dns_port, &dns))
		add_dns_names(x);
}

void clients_init(struct clients *x, struct agent *agent, struct xosd_config *config,
		  struct requests *requests)
{
	const struct settings_listener listeners[] = {
		{ config->redis_listen, &config->redis_port, PREFLIGHT_ANY, move_redis, x, false },
		{ config->redis_tls_listen, &config->redis_tls_port, PREFLIGHT_TLS, move_redis, x,
		  false },
		{ config->dns_listen, &config->dns_port, PREFLIGHT_ANY, move_dns, x, false },
	};

	x->agent = agent;
	x->config = config;
	x->requests = requests;
	x->node = requests->node;
	memcpy(x->names, config->agent.tls.names, sizeof(x->names));
	init_zone(x);
	node_frontend_set(x->node, frontend_recv, x);
	/* No client may see a part of the keys, or see them without their permissions. */
	if (config->recover_fill)
		return;
	x->redis_start = (struct env_timer){ .fire = start_redis, .ctx = x };
	requests->redis_start = &x->redis_start;
	for (size_t i = 0; i < sizeof(listeners) / sizeof(*listeners); i++)
		settings_listen(agent->settings, &listeners[i]);
	settings_listen_http(agent, move_http, x);
}

void clients_stop(struct clients *x)
{
	dns_server_destroy(x->dns);
	sources_exit(&x->zone.sources);
	pages_destroy(x->pages);
	events_destroy(x->site.events);
	api_destroy(x->api);
	if (x->node)
		node_frontend_set(x->node, NULL, NULL);
	desired_update_cancel(&x->cache_update);
	if (x->requests)
		x->requests->redis_start = NULL;
	if (env_timer_armed(&x->redis_start))
		env_timer_cancel(env_uv_env(x->agent->env), &x->redis_start);
	orphans_destroy(x->orphans);
	x->orphans = NULL;
	redis_server_destroy(x->redis);
	x->redis = NULL;
}

struct clients_left clients_dismiss(void *clients, enum dismissal how)
{
	struct requests *all = ((struct clients *)clients)->requests;

	requests_dismiss(all, how);
	return (struct clients_left){
		.redis = all->redis ? redis_server_dismiss(all->redis, how) : 0,
		.http = all->pages ? pages_dismiss(all->pages, how != DISMISS_NONE) : 0,
	};
}
