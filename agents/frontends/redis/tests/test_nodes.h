/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Redis clients of three whole nodes in virtual time. A reply is flattened to one line: an array
 * is "[a b]", null is "nil", and the others are their text without the type.
 */
#ifndef _XOS_REDIS_TEST_NODES_H
#define _XOS_REDIS_TEST_NODES_H

#include <common/tests/node_rig.h>

#include <frontends/redis/cache/tests/invariants.h>
#include <frontends/redis/redis_priv.h>

#ifndef NODES
#define NODES 3
#endif
#define CONNS_MAX  320
#define REPLY_WAIT (30 * ENV_SEC)

struct conn {
	struct redis_client *client;
	uint32_t node;
	struct resp_reply in;
	struct resp_reply out;
	struct resp_reply text;
	size_t at;
};

static struct {
	struct grid g;
	struct redis *redis[NODES];
	struct env_peer address[NODES];
	struct acl *acl[NODES];
	void *acl_memory[NODES];
	struct conn conn[CONNS_MAX];
	uint32_t conns;
	/* Asserts further invariants of a running node after each step; may be NULL. */
	void (*check)(uint32_t node);
} net;

static inline void append(struct resp_reply *b, const void *data, size_t len)
{
	if (b->cap <= b->len + len)
		reply_grow(b, b->len + len + 1);
	assert_true(b->cap > b->len + len);
	memcpy(b->data + b->len, data, len);
	b->len += len;
	b->data[b->len] = 0;
}

static inline void conn_output(void *ctx, struct bytes data)
{
	append(&((struct conn *)ctx)->out, data.data, data.len);
}

static inline void conn_ready(void *ctx)
{
}

static inline struct conn *conn_to(uint32_t node)
{
	struct conn *c = &net.conn[net.conns++];

	assert_true(net.conns <= CONNS_MAX);
	c->node = node;
	c->client = redis_client_new(net.redis[node],
				     &(struct redis_owner){ conn_output, conn_ready, NULL, c },
				     "[::1]:9", false);
	assert_non_null(c->client);
	return c;
}

static inline void conn_close(struct conn *c)
{
	if (c->client)
		redis_client_free(c->client);
	c->client = NULL;
}

static inline void conn_feed(struct conn *c)
{
	ssize_t n;

	if (!c->client || !c->in.len || redis_client_blocked(c->client))
		return;
	n = redis_client_feed(c->client, c->in.data, c->in.len);
	assert_true(n >= 0);
	c->in.len -= (size_t)n;
	memmove(c->in.data, c->in.data + n, c->in.len);
}

/* Buffer inline commands, separated by \n; they are sent together by the next step. */
__attribute__((format(printf, 2, 3))) static inline void say(struct conn *c, const char *fmt, ...)
{
	char line[1024];
	va_list args;

	va_start(args, fmt);
	vsnprintf(line, sizeof(line), fmt, args);
	va_end(args);
	append(&c->in, line, strlen(line));
	append(&c->in, "\n", 1);
}

static inline void net_step(void)
{
	for (uint32_t i = 0; i < net.conns; i++)
		conn_feed(&net.conn[i]);
	step(&net.g);
	for (uint32_t i = 0; i < NODES; i++) {
		if (!net.redis[i])
			continue;
		cache_check(net.redis[i]);
		if (net.check)
			net.check(i);
	}
}

static inline void net_run(uint64_t ns)
{
	for (uint64_t end = net.g.now_ns + ns; net.g.now_ns < end;)
		net_step();
}

/* The engine writes a reply of a test's size at once, so its start means that it is whole. */
static inline void flatten(struct conn *c)
{
	const char *line = (const char *)c->out.data + c->at,
		   *end = memchr(line, '\r', c->out.len - c->at);
	long n = strtol(line + 1, NULL, 10);

	c->at += (size_t)(end - line) + 2;
	n *= *line == '%' ? 2 : 1;
	if (*line == '_' || (strchr("$*", *line) && n < 0)) {
		append(&c->text, "nil", 3);
	} else if (*line == '$') {
		append(&c->text, end + 2, (size_t)n);
		c->at += (size_t)n + 2;
	} else if (strchr("*>~%", *line)) {
		append(&c->text, "[", 1);
		for (long i = 0; i < n; i++) {
			append(&c->text, " ", i > 0);
			flatten(c);
		}
		append(&c->text, "]", 1);
	} else {
		append(&c->text, line + 1, (size_t)(end - line) - 1);
	}
}

static inline bool has_reply(const struct conn *c)
{
	return c->at < c->out.len;
}

/* The next reply; valid until the next one of this connection. */
static inline const char *reply(struct conn *c)
{
	for (uint64_t end = net.g.now_ns + REPLY_WAIT; !has_reply(c); net_step())
		assert_true(net.g.now_ns < end);
	c->text.len = 0;
	flatten(c);
	if (!has_reply(c))
		c->at = c->out.len = 0;
	return (const char *)c->text.data;
}

#define call(c, ...)	       (say(c, __VA_ARGS__), reply(c))
#define check(c, line, answer) assert_string_equal(call(c, "%s", line), answer)

static inline void rights_ready(void *ctx)
{
	redis_rights_ready(*(struct redis **)ctx);
}

static inline uint32_t other_nodes(void *self, struct env_peer *out)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < NODES; i++) {
		if (self == &net.g.peer[i])
			continue;
		if (out)
			out[n] = net.address[i];
		n++;
	}
	return n;
}

static inline bool frontend_recv(void *ctx, const struct env_peer *from,
				 const struct wire_header *h)
{
	struct redis *r = *(struct redis **)ctx;

	return redis_recv(r, r->config.link, from, h);
}

/* In place of the grid's settings. */
static inline void cache_store(void *self, const uint64_t *maxmemory, const char *policy)
{
	struct redis *origin = NULL;

	for (uint32_t i = 0; i < NODES; i++) {
		struct redis *r = net.redis[i];

		if (r)
			redis_cache_set(r, maxmemory ? *maxmemory : r->maxmemory,
					policy ?: r->policy->name);
		origin = self == &net.g.peer[i] ? r : origin;
	}
	redis_cache_stored(origin, 1, NULL);
}

static inline void state_get(void *ctx, struct redis_node_state *state)
{
	state->replicas = ring_replicas(node_ring(ctx));
}

static inline void redis_up(uint32_t i)
{
	struct node *node = net.g.peer[i].node;
	struct redis_config config = { .env = &net.g.peer[i].env,
				       .dht = node_dht(node),
				       .txns = node_txns(node),
				       .pubsub = node_pubsub(node),
				       .gc = node_gc(node),
				       .ring = node_ring(node),
				       .limits = { .clients_max = CONNS_MAX,
						   .pipeline_max = 1024,
						   .works_max = 32,
						   .args_max = 4096,
						   .request_max = 64 * 1024,
						   .multi_bytes_max = 16 * 1024 * 1024,
						   .reads_max = 24,
						   .ranges_max = 2 },
				       .link = node_link(node),
				       .peers = other_nodes,
				       .cache_store = cache_store,
				       .node_state = state_get,
				       .node_ctx = node,
				       .peers_ctx = &net.g.peer[i],
				       .version = "test" };
	struct acl_config acl = { config.env, config.dht, rights_ready, &net.redis[i], true };
	struct arena arena;

	net.acl_memory[i] = calloc(1, acl_arena_size());
	arena_init(&arena, net.acl_memory[i], acl_arena_size());
	config.acl = net.acl[i] = acl_init(&arena, &acl);
	assert_int_equal(redis_create(&config, &net.redis[i]), 0);
	net.address[i] = config.link->self;
	node_frontend_set(node, frontend_recv, &net.redis[i]);
}

static inline void node_kill(uint32_t i)
{
	if (!net.redis[i])
		return;
	for (uint32_t k = 0; k < net.conns; k++) {
		if (net.conn[k].node == i)
			conn_close(&net.conn[k]);
	}
	acl_stop(net.acl[i]);
	redis_destroy(net.redis[i]);
	free(net.acl_memory[i]);
	net.redis[i] = NULL;
	crash(&net.g, i, 0);
}

static inline void node_configure(struct node_config *cfg, uint32_t i)
{
	cfg->expiry = redis_expiry;
}

static inline void net_start(uint64_t seed)
{
	memset(&net, 0, sizeof(net));
	net.g.now_ns = ENV_SEC;
	net.g.ops_max = 32;
	net.g.configure = node_configure;
	rng_seed(&net.g.rng, seed);
	boot_settled(&net.g, NODES);
	for (uint32_t i = 0; i < NODES; i++)
		redis_up(i);
}

static inline int net_up(void **state)
{
	net_start(1);
	return 0;
}

static inline int net_down(void **state)
{
	for (uint32_t i = 0; i < NODES; i++) {
		node_kill(i);
		store_mem_destroy(net.g.peer[i].disk);
	}
	for (struct letter *l; (l = net.g.letters); free(l))
		net.g.letters = l->next;
	for (uint32_t i = 0; i < net.conns; i++) {
		free(net.conn[i].in.data);
		free(net.conn[i].out.data);
		free(net.conn[i].text.data);
	}
	return 0;
}

#define NET_TEST(name) cmocka_unit_test_setup_teardown(name, net_up, net_down)

#endif
