// SPDX-License-Identifier: GPL-2.0-or-later
#include "net.h"

#include <stdlib.h>
#include <sys/mman.h>

#include <common/base/assert.h>
#include <common/base/be.h>

#define DELAY_NS	ENV_MS
#define JOIN_NS		(60 * ENV_SEC)
#define SETTLE_NS	(90 * ENV_SEC)
#define TIMERS_PER_NODE 200

struct letter {
	struct env_timer timer;
	struct env_peer from;
	struct xos_addr to;
	size_t len;
	uint8_t data[];
};

struct net net;

/* An address is the slot of a node; the port tells its successive occupants apart. */
static void arrive(void *ctx)
{
	struct letter *l = ctx;
	const struct machine *m = &net.machine[be32_load(l->to.ip + 12)];

	if (m->self.addr.port == l->to.port)
		directory_recv(m->d, &l->from, bytes_of(l->data, l->len));
	free(l);
}

static int net_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
		    struct bytes msg)
{
	struct letter *l = malloc(sizeof(*l) + msg.len);

	xassert(l);
	*l = (struct letter){ .timer = { .fire = arrive, .ctx = l },
			      .from = caa_container_of(env, struct machine, env)->self,
			      .to = *to,
			      .len = msg.len };
	memcpy(l->data, msg.data, msg.len);
	timers_set(&net.timers, &l->timer, net.now_ns + DELAY_NS);
	net.messages++;
	net.bytes += msg.len;
	return 0;
}

static bool bootstrap(void *ctx, struct env_peer *out)
{
	const struct machine *m = &net.machine[rng_below(&net.rng, net.n)];

	*out = m->self;
	return m != ctx;
}

static struct directory_config config_of(struct machine *m)
{
	return (struct directory_config){
		.held_max = 16384, .own_max = 16384, .bootstrap = bootstrap, .ctx = m
	};
}

static size_t memory_size(void)
{
	const struct directory_config cfg = config_of(NULL);

	return directory_arena_size(&cfg);
}

static void start(uint32_t i)
{
	struct machine *m = &net.machine[i];
	const struct directory_config cfg = config_of(m);
	struct arena arena;
	uint32_t line;

	test_env_init(&m->test, &net.now_ns, &net.timers, &net.rng);
	m->test.ops.send = net_send;
	m->self.addr.port++;
	be32_store(m->self.addr.ip + 12, i);
	be64_store(m->self.id.b, rng_next(&net.rng));
	be64_store(m->self.id.b + 8, rng_next(&net.rng));
	/* Hardly any of it is touched. */
	m->mem = mmap(NULL, memory_size(), PROT_READ | PROT_WRITE,
		      MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	xassert(m->mem != MAP_FAILED);
	(void)madvise(m->mem, memory_size(), MADV_NOHUGEPAGE);
	arena_init(&arena, m->mem, memory_size());
	m->d = directory_init(&arena, &m->env, &m->self, &cfg);
	/* There is no key store to read them from. */
	xassert(!dir_spaces_parse(bytes_str(net.spaces), &m->d->names.all, &line));
	directory_run(m->d);
}

void net_pass(uint64_t ns)
{
	timers_pass(&net.timers, &net.now_ns, ns);
}

void net_start(uint32_t nodes, const char *spaces, uint64_t seed)
{
	uint32_t timers = nodes * TIMERS_PER_NODE;
	struct timers_entry *heap = calloc(timers + 1, sizeof(*heap));

	net = (struct net){ .spaces = spaces, .now_ns = ENV_SEC };
	net.machine = calloc(nodes, sizeof(*net.machine));
	xassert(heap && net.machine);
	rng_seed(&net.rng, seed);
	timers_init(&net.timers, heap, timers);
	while (net.n < nodes) {
		start(net.n++);
		net_pass(JOIN_NS / nodes);
	}
	net_pass(SETTLE_NS);
}

void net_exit(void)
{
	while (timers_next(&net.timers) != UINT64_MAX) {
		struct env_timer *t = timers_pop(&net.timers, UINT64_MAX - 1);

		if (t->fire == arrive)
			free(t->ctx);
	}
	for (uint32_t i = 0; i < net.n; i++)
		munmap(net.machine[i].mem, memory_size());
	free(net.machine);
	free(net.timers.heap);
}

void net_replace(uint32_t i)
{
	struct directory *d = net.machine[i].d;
	struct timers *timers = &net.timers;

	timers_cancel(timers, &d->kad.timer);
	timers_cancel(timers, &d->own.timer);
	for (uint32_t k = 0; k < KAD_LOOKS; k++)
		timers_cancel(timers, &d->kad.look[k].timer);
	for (uint32_t k = 0; k < OWN_SENDS_MAX; k++)
		timers_cancel(timers, &d->own.send[k].timer);
	for (uint32_t k = 0; k < DIRECTORY_OPS_MAX; k++)
		timers_cancel(timers, &d->task[k].timer);
	munmap(net.machine[i].mem, memory_size());
	start(i);
}

static bool keep_going(struct directory_op *op)
{
	return true;
}

int net_run(uint32_t at, struct directory_op *op)
{
	struct query_error err;

	op->progress = keep_going;
	xassert(!directory_start(net.machine[at].d, op, &err));
	while (op->state)
		net_pass(DELAY_NS);
	return op->status;
}
