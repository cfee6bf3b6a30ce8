// SPDX-License-Identifier: GPL-2.0-or-later
#include "kernel/module.h"

#include <common/base/siphash.h>
#include <kv/coordinator/hot/hot_priv.h>

#include "machine.h"

#include <lookup_reads.h>

/* Few, so that keys compete for them. */
#define MODULE_ITEMS 8
/* The table of arcs is this old at most; xosd walks the ring as often. */
#define ARCS_NS	     ENV_SEC

struct module {
	struct xosl_reads reads;
	struct xosl_table *arcs;
	uint64_t arcs_ns;
};

/* The machine whose kernel runs. */
static struct machine *running;

u64 ktime_get_boottime_ns(void)
{
	return env_now(&running->env);
}

static void send_dgram(void *ctx, const struct xos_addr *to, struct bytes dgram)
{
	struct machine *m = ctx;

	if (!m->mute)
		net_send_raw(m, to, dgram);
}

static int session_set(void *ctx, uint32_t number, const uint8_t *secret, uint32_t lifetime_ms)
{
	running = ctx;
	xassert(number < XOS_LOOKUP_SESSIONS_MAX);
	xosl_session_set(&running->module->reads.session[number], secret, lifetime_ms);
	return 0;
}

struct hot_host module_attach(struct machine *m)
{
	struct hot_host host = { .send = send_dgram, .session_set = session_set, .ctx = m };
	uint64_t seed = m->sim->plan.seed;

	/* Most workloads write too much for the real policy to try the kernels often. */
	host.eager = !m->sim->plan.no_modules && seed % 7;
	/* In a fifth of the runs, every second start is without the module. */
	if (m->sim->plan.no_modules || (seed % 5 == 4 && (m->index + m->boots) % 2))
		return host;
	host.capacity = MODULE_ITEMS << 2 * (seed % 3);
	host.table = calloc(1, hot_table_size(host.capacity));
	m->module = calloc(1, sizeof(*m->module));
	xassert(host.table && m->module);
	xosl_reads_init(&m->module->reads,
			&(struct xosl_items){ host.table, host.capacity / XOS_LOOKUP_WAYS, 0 });
	return host;
}

void module_detach(struct machine *m)
{
	if (!m->module)
		return;
	xosl_table_free(m->module->arcs);
	free(m->module->reads.items.table);
	free(m->module);
	m->module = NULL;
}

bool module_is_request(struct bytes dgram)
{
	return xosl_read_is_request(dgram.data, (u32)dgram.len);
}

static int by_position(const void *a, const void *b)
{
	const struct machine *x = *(struct machine *const *)a, *y = *(struct machine *const *)b;
	const struct ring_arc *p = ring_arc(node_ring(x->node)), *q = ring_arc(node_ring(y->node));

	if (p->class != q->class)
		return p->class - q->class;
	return bytes_cmp(ring_key_bytes(&p->start), ring_key_bytes(&q->start)) ?:
		       (int)x->index - (int)y->index;
}

/* What a walk of the ring would find now. Return: NULL if that is no valid table. */
static struct xosl_table *arcs_collect(struct sim *s)
{
	struct xosl_table *table = xosl_table_alloc(1, s->plan.replicas);
	struct machine *owners[PLAN_NODES_MAX];
	uint32_t n = 0;
	int err = 0;

	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		if (s->machines[i].node && ring_arc(node_ring(s->machines[i].node)))
			owners[n++] = &s->machines[i];
	}
	qsort(owners, n, sizeof(struct machine *), by_position);
	for (uint32_t i = 0; i < n && !err; i++) {
		const struct ring_arc *arc = ring_arc(node_ring(owners[i]->node));
		struct xosl_owner o = { .port = owners[i]->addr.port, .epoch = arc->epoch };

		memcpy(o.id, owners[i]->id.b, sizeof(o.id));
		memcpy(o.addr, owners[i]->addr.ip, sizeof(o.addr));
		err = xosl_table_add(table, arc->class, arc->start.b, arc->start.len, &o);
	}
	if (!err && !xosl_table_finish(table))
		return table;
	xosl_table_free(table);
	return NULL;
}

/* Return: why the agent would not give this reply to a read of the key, or NULL. */
static const char *item_wrong(struct machine *m, struct bytes key, const struct hot_copy *c)
{
	static uint8_t mem[PAGE_RECORD_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_dht_stored r = { 0 };
	struct ring_epochs epochs;
	struct wire_dht_vote vote;
	uint8_t at[PAGE_KEY_MAX];
	size_t pos = 0;

	if (!node_serves(m->node, c->said.class, key))
		return "the node does not serve it";
	ring_epochs(node_ring(m->node), key, &epochs);
	if (memcmp(epochs.v, c->said.epochs.v, sizeof(epochs.v)) != 0)
		return "the epochs are stale";
	if (!store_get(storage_store(&m->disk), page_key(c->said.class, key, at), &b))
		xassert(!wire_set_decode(&wire_dht_stored_set, buf_bytes(&b), &r));
	while (wire_dht_vote_list_next(&r.votes, &pos, &vote)) {
		if (vote.write && dht_vote_holds(vote.state))
			return "it is locked for writing";
	}
	if (r.counter != c->version.counter || r.writer != c->version.writer ||
	    (c->has_value && c->exists && !bytes_eq(r.value, c->value)))
		return "the store has another version";
	return NULL;
}

static void items_check(struct machine *m)
{
	const struct hot_id_key *id_key = &node_hot(m->node)->id_key;
	const struct history *h = &m->sim->history;
	uint8_t data[XOS_LOOKUP_DATA_MAX];

	for (uint32_t i = 0; i < h->key_count; i++) {
		struct bytes key = history_key(h, i);
		const u64 id[2] = { siphash(id_key->half[0], key.data, key.len),
				    siphash(id_key->half[1], key.data, key.len) };
		int len = xosl_items_read(&m->module->reads.items, id, true, data, sizeof(data));
		struct hot_copy c;
		const char *wrong;

		if (len < 0)
			continue;
		xassert(hot_copy_decode(bytes_of(data, (size_t)len), true, &c));
		wrong = item_wrong(m, key, &c);
		if (wrong)
			sim_fail(m->sim, "kernel", "n%02u has an item for key %u, but %s", m->index,
				 i, wrong);
	}
}

void module_answer(struct machine *m, uint32_t from, uint8_t *data, size_t len)
{
	struct xos_addr to = net_addr(from);
	struct module *mod = m->module;
	enum xosl_read_result result;
	struct sim *s = m->sim;
	u32 reply_len = (u32)len;

	if (!mod)
		return;
	running = m;
	if (!s->unchecked)
		items_check(m);
	if (s->now_ns >= mod->arcs_ns && be16_load(data + XOS_READ_OFF_KIND) == XOS_READ_OWNER) {
		xosl_table_free(mod->arcs);
		mod->arcs = arcs_collect(s);
		mod->arcs_ns = s->now_ns + ARCS_NS;
	}
	result = xosl_read_answer(&mod->reads, mod->arcs, data, &reply_len);
	xassert(reply_len <= len);
	s->stats.kernel_hits += result == XOSL_READ_HIT;
	s->stats.kernel_misses += result == XOSL_READ_MISS || result == XOSL_READ_MISS_LEASE;
	s->stats.kernel_owners += result == XOSL_READ_OWNER_HIT;
	if (reply_len)
		net_send_raw(m, &to, bytes_of(data, reply_len));
}

void module_deliver(struct machine *m, struct bytes dgram)
{
	if (!m->node)
		return;
	machine_enter(m);
	hot_recv_dgram(node_hot(m->node), dgram);
	machine_leave(m);
}
