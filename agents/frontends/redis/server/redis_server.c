// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/server/redis_peer.h>
#include <frontends/redis/fiber.h>
#include <frontends/redis/server/watchdog.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#define ARGS_MAX     (1024 * 1024)
#define PIPELINE_MAX 1024
#define WORKS_MAX    256
#define MULTI_MAX    (96 * 1024 * 1024)

/* The parser refuses a request before it fills the input buffer. */
static const struct conn_limits limits = { .buffer_min = CONN_READ_MAX,
					   .buffer_keep = REDIS_OUTPUT_PAUSE,
					   .keep_all_max = REDIS_OUTPUT_SCARCE / 4,
					   .in_max = 3 * (size_t)REDIS_REQUEST_MAX,
					   .out_max = REDIS_OUTPUT_MAX,
					   .half_close = true,
					   .threaded = true };

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	redis_peer_new(ctx, fd, from, tls);
}

static int complain(char *reason, int err, const char *what)
{
	snprintf(reason, REDIS_REASON_MAX, "%s: %s", what, strerror(-err));
	return err;
}

int redis_server_listen(struct redis_server *s, bool tls, const struct xos_addr *addr)
{
	if (!tls)
		s->exposed = !xos_addr_is_loopback(addr);
	return listener_move(&s->listener, tls, addr);
}

static void rights_ready(void *ctx)
{
	redis_rights_ready(((struct redis_server *)ctx)->redis);
}

/* A node that has an arc and no lease for it is cut off from the others. */
static void state_get(void *ctx, struct redis_node_state *state)
{
	const struct redis_server *s = ctx;
	struct node *node = s->node;

	state->serving = s->dismissal == DISMISS_NONE && !txn_time_status(node_txns(node)) &&
			 ring_complete(node_ring(node)) && !ring_disk(node_ring(node))->stalled &&
			 (!dht_arc(node_dht(node)) || node_leased(node));
	state->replicas = ring_replicas(node_ring(node));
}

static void process_get(struct redis_process *out)
{
	uv_rusage_t used = { 0 };
	size_t rss = 0;

	uv_resident_set_memory(&rss);
	uv_getrusage(&used);
	out->pid = (uint64_t)uv_os_getpid();
	out->rss_bytes = rss;
	out->user_s = (double)used.ru_utime.tv_sec + (double)used.ru_utime.tv_usec / 1e6;
	out->system_s = (double)used.ru_stime.tv_sec + (double)used.ru_stime.tv_usec / 1e6;
}

static bool login(void *users, const struct bytes *user, struct bytes password,
		  struct redis_login *out)
{
	struct credential c;

	if (!credential_by_password(users_view(users), user, password, &c))
		return false;
	*out = (struct redis_login){ .credential = c.id };
	memcpy(out->user.name, c.user, strlen(c.user));
	return true;
}

static void users_changed(void *ctx)
{
	struct redis_server *s = ctx;

	redis_peers_recheck(s);
	acl_outdate(s->acl);
}

static int make_acl(struct redis_server *s, struct redis_config *c)
{
	struct acl_config config = { .env = c->env,
				     .dht = c->dht,
				     .ready = rights_ready,
				     .ctx = s,
				     .insecure = users_insecure(s->users) };
	struct arena arena;

	s->memory = calloc(1, acl_arena_size());
	if (!s->memory)
		return -ENOMEM;
	arena_init(&arena, s->memory, acl_arena_size());
	s->acl = acl_init(&arena, &config);
	acl_deleted_set(s->acl, users_deleted, s->users);
	c->acl = s->acl;
	c->login = login;
	c->login_ctx = s->users;
	s->watch = (struct desired_watch){ .changed = users_changed, .ctx = s };
	users_watch(s->users, &s->watch);
	return 0;
}

int redis_server_create(const struct redis_server_config *config, struct redis_server **out,
			char *reason)
{
	struct redis_config c = {
		.env = env_uv_env(config->env),
		.dht = node_dht(config->node),
		.txns = node_txns(config->node),
		.pubsub = node_pubsub(config->node),
		.gc = node_gc(config->node),
		.ring = node_ring(config->node),
		.memory = env_uv_client_memory(config->env),
		.limits = { .clients_max = config->clients_max,
			    .pipeline_max = PIPELINE_MAX,
			    .works_max = WORKS_MAX,
			    .args_max = ARGS_MAX,
			    .request_max = REDIS_REQUEST_MAX,
			    .multi_bytes_max = MULTI_MAX,
			    .reads_max = config->operations - config->operations / 4,
			    .ranges_max = (dht_range_slots(config->operations) + 1) / 2 },
		.quota = config->quota,
		.version = XOS_VERSION,
		.sentinel_name = config->sentinel_name,
		.node_state = state_get,
		.link = node_link(config->node),
		.peers = config->peers,
		.sentinels = config->sentinels,
		.peers_ctx = config->peers_ctx,
		.cache_store = config->cache_store,
		.process = process_get,
		.watchdog = watchdog_start,
		.fibers = &ucontext_fibers,
	};
	struct redis_server *s = calloc(1, sizeof(*s));
	int err = s ? 0 : complain(reason, -ENOMEM, "redis");

	if (err)
		return err;
	c.node_ctx = s;
	s->node = config->node;
	s->env = config->env;
	s->secure = config->secure;
	s->users = config->users;
	s->pool = (struct conn_pool){ .env = s->env,
				      .limits = &limits,
				      .overflow = &s->counters.overflow };
	listener_init(&s->listener, config->env, accepted, s, &s->counters.accept_failed);
	CDS_INIT_LIST_HEAD(&s->peers);
	err = watchdog_open();
	if (err)
		complain(reason, err, "timer for scripts");
	if (!err && config->password_file[0])
		err = redis_password_read(config->password_file, c.password, reason);
	if (!err && (make_acl(s, &c) || redis_create(&c, &s->redis)))
		err = complain(reason, -ENOMEM, "redis");
	explicit_bzero(c.password, sizeof(c.password));
	if (err) {
		redis_server_destroy(s);
		return err;
	}
	s->tick = (struct env_timer){ .fire = redis_peers_tick, .ctx = s };
	redis_peers_tick(s);
	*out = s;
	return 0;
}

void redis_server_destroy(struct redis_server *s)
{
	if (!s)
		return;
	env_timer_cancel(env_uv_env(s->env), &s->tick);
	desired_unwatch(&s->watch);
	redis_peers_close(s);
	listener_close(&s->listener);
	if (s->acl)
		acl_stop(s->acl);
	redis_destroy(s->redis);
	free(s->memory);
	free(s);
}

const struct redis_server_counters *redis_server_counters(const struct redis_server *s)
{
	return &s->counters;
}

struct acl *redis_server_acl(const struct redis_server *s)
{
	return s->acl;
}

struct redis *redis_server_redis(const struct redis_server *s)
{
	return s->redis;
}
