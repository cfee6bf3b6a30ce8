// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/coordinator/read/group.h>

#include <common/base/be.h>

/* Groups that take further keys; they differ in their replicas. */
#define GROUPS_OPEN 32
/* A node groups its reads for this long after it has had 1/32 of its limit in flight. */
#define BUSY_NS	    (100 * ENV_MS)
/* Longest wait for the other replicas. It is shorter when they usually respond quickly. */
#define PATIENCE_NS (50 * ENV_MS)
/* Bytes of values that a group aims at, so that longer ones than expected still fit. */
#define VALUES_GOAL (WIRE_GROUP_VALUES_LEN / 2)

enum group_state { GROUP_FREE, GROUP_OPEN, GROUP_ASKED, GROUP_ENDING };

struct group_replica {
	struct env_peer peer;
	uint64_t epoch;
	uint8_t class;
	bool answered;
};

struct group_late {
	struct xos_id id;
	uint64_t until_ns;
};

/* The other replicas for a key. @remote: this node is not one of its replicas. */
struct group_choice {
	bool remote;
	uint32_t n;
	const struct dht_cached *owner[DHT_QUORUM_MAX];
};

/**
 * struct dht_group - reads that share their requests
 * @dht: dht
 * @state: how far it is
 * @id: number in the requests; its low 16 bits are the index of the group
 * @timer: sends the requests, or ends the wait for the responses
 * @started_ns: when the first read joined
 * @remote: this node is not a replica, and the values come from the first of @replica
 * @replica_n: other replicas
 * @replica: these
 * @said_n: responses
 * @said: their epochs, and then those of this node
 * @settled: a bit for each key on which all responses agree
 * @values_len: bytes of @values
 * @n: reads
 * @op: the reads; NULL for one that has ended
 * @version: their versions in the responses
 * @values: as in the response
 */
struct dht_group {
	struct dht *dht;
	enum group_state state;
	uint64_t id;
	struct env_timer timer;
	uint64_t started_ns;
	bool remote;
	uint32_t replica_n;
	struct group_replica replica[DHT_QUORUM_MAX];
	uint32_t said_n;
	struct ring_said said[DHT_QUORUM_MAX];
	uint64_t settled;
	uint32_t values_len;
	uint32_t n;
	struct dht_op *op[GROUP_KEYS];
	struct dht_version version[GROUP_KEYS];
	uint8_t *values;
};

/**
 * struct dht_groups - all groups of a node
 * @reads: reads in groups
 * @busy_until_ns: reads are grouped until then
 * @late: for each class, the last replica whose response was late, and until when it is avoided
 * @rtt_ns: moving average of the time that a group waits
 * @value_len: mean length of the values in the last response
 * @open_n: groups in GROUP_OPEN
 * @open: these
 * @record: the record whose value a caller is being given
 * @n: groups
 * @group: groups
 */
struct dht_groups {
	uint32_t reads;
	uint64_t busy_until_ns;
	struct group_late late[RING_CLASSES_MAX];
	uint64_t rtt_ns;
	uint32_t value_len;
	uint32_t open_n;
	struct dht_group *open[GROUPS_OPEN];
	uint8_t *record;
	uint32_t n;
	struct dht_group group[];
};

static struct dht_op *op_take(struct dht_group *g, uint32_t i)
{
	struct dht_op *op = g->op[i];

	g->op[i] = NULL;
	g->dht->groups->reads--;
	op->state = NULL;
	return op;
}

/* End read @i with the version of the responses. @value: NULL if the key has none. */
static void op_end(struct dht_group *g, uint32_t i, const struct bytes *value, uint64_t now)
{
	struct dht *dht = g->dht;
	struct dht_op *op;

	/* The chunks of a large value need a task. */
	if (value && dht_head_len(*value))
		return;
	op = op_take(g, i);
	op->status = value ? 0 : -ENOENT;
	op->version = g->version[i];
	op->value = value ? *value : bytes_of(NULL, 0);
	op->len = (uint32_t)op->value.len;
	dht->count.ops++;
	dht->count.grouped_reads++;
	histogram_add(&dht->latency, now - g->started_ns);
	op->done(op);
}

/* End read @i if this node's replica completes its quorum. */
static void op_confirm(struct dht_group *g, uint32_t i, uint64_t now)
{
	struct dht *dht = g->dht;
	const struct ring_arc *arc = ring_arc(dht->ring);
	struct dht_version own;
	struct dht_settled s;

	if (!arc || !dht_replica_settled(dht, arc->class, g->op[i]->key, dht->groups->record, &s))
		return;
	own = (struct dht_version){ s.item.counter, s.item.writer };
	g->said[g->said_n] = (struct ring_said){ .class = arc->class, .epochs = s.epochs };
	for (uint32_t k = 0; k < g->said_n; k++) {
		/* The node may have moved to another class since it chose the replicas. */
		if (g->said[k].class == arc->class)
			return;
		if (!ring_agree(&g->said[k], &g->said[g->said_n]) && !MUTANT(dht_group_any_epoch))
			return;
	}
	if (!dht_version_cmp(&own, &g->version[i]) || MUTANT(dht_group_trusts_own))
		op_end(g, i, own.counter && !s.item.tombstone ? &s.item.value : NULL, now);
}

static void group_confirm(struct dht_group *g, uint64_t now)
{
	const struct ring_arc *arc = ring_arc(g->dht->ring);
	uint8_t class = arc ? arc->class : 0;

	for (uint32_t first = 0; first < g->n && g->settled; first += STORE_PREFETCH_MAX) {
		uint32_t end = first + STORE_PREFETCH_MAX < g->n ? first + STORE_PREFETCH_MAX :
								   g->n;
		struct bytes keys[STORE_PREFETCH_MAX];
		uint32_t n = 0;

		for (uint32_t i = first; i < end; i++) {
			if (g->op[i])
				keys[n++] = g->op[i]->key;
		}
		group_prefetch(g->dht, class, keys, n);
		for (uint32_t i = first; i < end; i++) {
			if (g->op[i] && g->settled >> i & 1)
				op_confirm(g, i, now);
		}
	}
}

/* End the reads on which a majority of other nodes agrees. */
static void values_deliver(struct dht_group *g, uint64_t now)
{
	struct bytes rest = bytes_of(g->values, g->values_len);
	uint32_t n = 0;

	for (uint32_t i = 0; i < g->n && rest.len >= 4; i++) {
		bool found = be32_load(rest.data) != GROUP_NO_VALUE;
		struct bytes value = bytes_of(rest.data + 4, found ? be32_load(rest.data) : 0);

		if (value.len > rest.len - 4 || value.len > DHT_INLINE_MAX)
			return;
		rest = bytes_of(value.data + value.len, rest.len - 4 - value.len);
		n += found;
		if (g->op[i] && g->settled >> i & 1)
			op_end(g, i, found ? &value : NULL, now);
	}
	if (n)
		g->dht->groups->value_len = g->values_len / n;
}

/* End all reads, or continue them singly. Their callers may start and stop other reads meanwhile. */
static void group_end(struct dht_group *g)
{
	uint64_t now = env_now(g->dht->env);

	g->state = GROUP_ENDING;
	env_timer_cancel(g->dht->env, &g->timer);
	if (g->remote)
		values_deliver(g, now);
	else
		group_confirm(g, now);
	for (uint32_t i = 0; i < g->n; i++) {
		if (!g->op[i])
			continue;
		g->dht->count.ungrouped_reads++;
		dht_op_submit(g->dht, op_take(g, i), g->started_ns);
	}
	g->state = GROUP_FREE;
}

static void group_close(struct dht_group *g)
{
	struct dht_groups *all = g->dht->groups;

	for (uint32_t i = 0; i < all->open_n; i++) {
		if (all->open[i] == g)
			all->open[i] = all->open[--all->open_n];
	}
}

static void group_send(struct dht_group *g)
{
	struct dht *dht = g->dht;
	uint64_t patience_ns = DHT_HEDGE_NS + 4 * dht->groups->rtt_ns;
	struct bytes keys[GROUP_KEYS];
	struct wire_dht_versions m = { .grid = ring_grid(dht->ring), .op = g->id, .keys.v = keys };

	group_close(g);
	for (uint32_t i = 0; i < g->n; i++) {
		if (!g->op[i])
			continue;
		g->op[m.keys.n] = g->op[i];
		keys[m.keys.n++] = g->op[i]->key;
	}
	g->n = m.keys.n;
	g->state = GROUP_ASKED;
	for (uint32_t i = 0; i < g->replica_n; i++) {
		m.class = g->replica[i].class;
		m.epoch = g->replica[i].epoch;
		m.with_values = g->remote && !i;
		if (!g->n || ring_link_send(dht->link, &wire_dht_versions_msg, &m,
					    &g->replica[i].peer, true)) {
			g->settled = 0;
			group_end(g);
			return;
		}
	}
	env_timer_set(dht->env, &g->timer, patience_ns < PATIENCE_NS ? patience_ns : PATIENCE_NS);
}

static void rtt_sample(struct dht_group *g)
{
	struct dht_groups *all = g->dht->groups;

	all->rtt_ns = (7 * all->rtt_ns + env_now(g->dht->env) - g->started_ns) / 8;
}

static void group_fire(void *ctx)
{
	struct dht_group *g = ctx;

	if (g->state == GROUP_OPEN) {
		group_send(g);
		return;
	}
	rtt_sample(g);
	g->dht->wide_until_ns = env_now(g->dht->env) + DHT_WIDE_NS;
	for (const struct group_replica *r = g->replica; r < g->replica + g->replica_n; r++) {
		if (!r->answered)
			g->dht->groups->late[r->class] =
				(struct group_late){ r->peer.id, g->dht->wide_until_ns };
	}
	g->settled = 0;
	group_end(g);
}

static struct group_replica *answer_match(struct dht *dht, const struct env_peer *from,
					  const struct wire_dht_versions_answer *a)
{
	uint32_t at = a->op & 0xffff;
	struct dht_group *g = at < dht->groups->n ? &dht->groups->group[at] : NULL;

	if (!g || g->state != GROUP_ASKED || g->id != a->op || a->versions.len != 16 * (size_t)g->n)
		return NULL;
	for (struct group_replica *r = g->replica; r < g->replica + g->replica_n; r++) {
		if (r->class == a->class && !r->answered && xos_id_eq(&r->peer.id, &from->id))
			return r;
	}
	return NULL;
}

static void versions_answered(struct dht *dht, const struct env_peer *from,
			      const struct wire_dht_versions_answer *a)
{
	struct group_replica *r = answer_match(dht, from, a);
	struct ring_said *said;
	struct dht_group *g;

	if (!r) {
		dht->count.answers_late++;
		return;
	}
	g = &dht->groups->group[a->op & 0xffff];
	r->answered = true;
	g->settled &= MUTANT(dht_group_ignores_doubt) ? UINT64_MAX : a->settled;
	if (g->remote && r == g->replica && a->values.len) {
		g->values_len = (uint32_t)a->values.len;
		memcpy(g->values, a->values.data, a->values.len);
	}
	said = &g->said[g->said_n];
	said->class = a->class;
	ring_epochs_get(&said->epochs, a->epochs);
	for (size_t i = 0; i < g->n; i++) {
		struct dht_version v = { be64_load(a->versions.data + 16 * i),
					 be64_load(a->versions.data + 16 * i + 8) };

		if (g->said_n && dht_version_cmp(&v, &g->version[i]) &&
		    !MUTANT(dht_group_trusts_last))
			g->settled &= ~(1ULL << i);
		g->version[i] = v;
	}
	if (!ring_agreed(g->said, g->said_n + 1, g->said_n + 1) && !MUTANT(dht_group_any_epoch))
		g->settled = 0;
	if (++g->said_n < g->replica_n)
		return;
	rtt_sample(g);
	group_end(g);
}

static bool replica_suits(struct dht *dht, const struct dht_cached *replica, uint64_t now)
{
	const struct group_late *late = &dht->groups->late[replica->arc.class];

	if (now < late->until_ns && xos_id_eq(&late->id, &replica->owner.id))
		return false;
	return ring_link_accepts(dht->link, &replica->owner.id);
}

/* Choose the replicas that are a majority for @key, with this node if it is one. Return: success. */
static bool replicas_choose(struct dht *dht, struct bytes key, uint64_t now, struct group_choice *c)
{
	const struct ring_arc *arc = ring_arc(dht->ring);
	uint32_t classes = ring_replicas(dht->ring), others, wanted, base;
	/* The choice changes slowly, so that reads of the same moment share a group. */
	uint32_t first = (uint32_t)(now / DHT_HEDGE_NS);

	c->remote = !arc || !ring_arc_has(arc, key);
	c->n = 0;
	base = c->remote ? 0 : arc->class + 1u;
	others = classes - !c->remote;
	wanted = classes / 2 + (c->remote && !MUTANT(dht_group_of_minority));
	for (uint32_t i = 0; i < others && c->n < wanted; i++) {
		uint8_t class = (uint8_t)((base + (first + i) % others) % classes);
		const struct dht_cached *replica = dht_cache_find(dht, class, key);

		if (replica && replica_suits(dht, replica, now))
			c->owner[c->n++] = replica;
	}
	return c->n && c->n == wanted;
}

static bool group_has(const struct dht_group *g, const struct group_choice *c)
{
	if (g->remote != c->remote)
		return false;
	for (uint32_t i = 0; i < c->n; i++) {
		if (!xos_id_eq(&g->replica[i].peer.id, &c->owner[i]->owner.id) ||
		    g->replica[i].epoch != c->owner[i]->arc.epoch)
			return false;
	}
	return true;
}

static struct dht_group *group_open(struct dht *dht, const struct group_choice *c)
{
	struct dht_groups *all = dht->groups;
	struct dht_group *g = all->group;

	while (g < all->group + all->n && g->state != GROUP_FREE)
		g++;
	if (g == all->group + all->n || all->open_n == GROUPS_OPEN) {
		dht->count.groups_full++;
		return NULL;
	}
	memset(g, 0, offsetof(struct dht_group, op));
	g->dht = dht;
	g->state = GROUP_OPEN;
	g->id = ++dht->gen << 16 | (uint64_t)(g - all->group);
	g->started_ns = env_now(dht->env);
	g->settled = UINT64_MAX;
	g->remote = c->remote;
	g->replica_n = c->n;
	for (uint32_t i = 0; i < c->n; i++)
		g->replica[i] = (struct group_replica){ .peer = c->owner[i]->owner,
							.epoch = c->owner[i]->arc.epoch,
							.class = c->owner[i]->arc.class };
	g->timer = (struct env_timer){ .fire = group_fire, .ctx = g };
	env_timer_set(dht->env, &g->timer, 0);
	all->open[all->open_n++] = g;
	return g;
}

/* The open group for these replicas, a new one if there is none. Return: NULL over a limit. */
static struct dht_group *group_get(struct dht *dht, const struct group_choice *c)
{
	const struct dht_groups *all = dht->groups;

	for (uint32_t i = 0; i < all->open_n; i++) {
		if (group_has(all->open[i], c))
			return all->open[i];
	}
	return group_open(dht, c);
}

bool group_join(struct dht *dht, struct dht_op *op)
{
	struct dht_groups *all = dht->groups;
	uint64_t now = env_now(dht->env);
	struct group_choice c;
	struct dht_group *g;

	if (op->kind != DHT_GET || op->age || op->at || op->own || !ring_complete(dht->ring))
		return false;
	if (dht->tasks_used + all->reads + 1 >= dht->cfg.ops_max / 32)
		all->busy_until_ns = now + BUSY_NS;
	if (now >= all->busy_until_ns || !replicas_choose(dht, op->key, now, &c))
		return false;
	g = group_get(dht, &c);
	if (!g)
		return false;
	g->op[g->n++] = op;
	op->state = g;
	all->reads++;
	if (g->n == GROUP_KEYS || (g->remote && (g->n + 1) * all->value_len > VALUES_GOAL))
		group_close(g);
	return true;
}

uint32_t dht_grouped(const struct dht *dht)
{
	return dht->groups->reads;
}

bool group_leave(struct dht *dht, struct dht_op *op)
{
	struct dht_groups *all = dht->groups;

	for (struct dht_group *g = all->group; g < all->group + all->n; g++) {
		if (op->state != g || g->state == GROUP_FREE)
			continue;
		for (uint32_t i = 0; i < g->n; i++) {
			if (g->op[i] == op)
				return op_take(g, i);
		}
	}
	return false;
}

bool group_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_dht_versions_answer a;
	struct wire_dht_versions q;

	if (h->type != WIRE_DHT_VERSIONS && h->type != WIRE_DHT_VERSIONS_ANSWER)
		return false;
	if (!wire_dht_versions_answer_body_decode(h, &a))
		versions_answered(dht, from, &a);
	else if (wire_dht_versions_body_decode(h, &q))
		dht->count.strange++;
	else if (q.grid == ring_grid(dht->ring))
		group_serve(dht, from, &q);
	return true;
}

static uint32_t groups_of(const struct dht_config *cfg)
{
	return cfg->ops_max / 2 + 1;
}

size_t groups_size(const struct dht_config *cfg)
{
	return sizeof(struct dht_groups) +
	       groups_of(cfg) * (sizeof(struct dht_group) + WIRE_GROUP_VALUES_LEN + 16) +
	       PAGE_RECORD_MAX + 32;
}

void groups_init(struct dht *dht, struct arena *arena)
{
	uint32_t n = groups_of(&dht->cfg);

	dht->groups = arena_alloc(arena, sizeof(*dht->groups) + n * sizeof(struct dht_group));
	dht->groups->n = n;
	dht->groups->record = arena_alloc(arena, PAGE_RECORD_MAX);
	for (uint32_t i = 0; i < n; i++)
		dht->groups->group[i].values = arena_alloc(arena, WIRE_GROUP_VALUES_LEN);
}
