// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A quorum read whose replies come from the node's own replica and from the kernels of others. It
 * ends here only if all of them have the same version, which needs no write-back.
 */
#include <kv/coordinator/hot/hot_priv.h>
#include <kv/api/outage.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/siphash.h>

/* After n misses, 2^n - 2 reads of the key go by stream. */
#define MISSES_MAX 7

/* Count a read. Return: the key's entry if the kernels are worth a try, else NULL. */
static struct hot_heat *heat_count(struct hot *hot, uint32_t hash)
{
	struct hot_heat *h = &hot->heat[hash % HOT_FILTER_SIZE];
	uint16_t tag = (uint16_t)(hash >> 16);

	if (hot->host.eager)
		return h;
	if (h->tag != tag && h->reads > 1) {
		h->reads--;
		return NULL;
	}
	if (h->tag != tag)
		*h = (struct hot_heat){ .tag = tag };
	h->reads += h->reads < HOT_READS;
	if (h->skip) {
		h->skip--;
		return NULL;
	}
	return h->reads == HOT_READS ? h : NULL;
}

/* Free the slot. Return: the read, or NULL if it was cancelled. */
static struct dht_task *probe_end(struct hot_probe *p)
{
	struct dht_task *task = p->task;

	for (uint32_t i = 0; i < QUORUM_MAX; i++)
		hot_call_stop(&p->call[i]);
	p->task = NULL;
	return task->used && task->id == p->id ? task : NULL;
}

static void probe_fall_back(struct hot_probe *p)
{
	struct dht_task *task = probe_end(p);

	p->heat->misses += p->heat->misses < MISSES_MAX;
	p->heat->skip = (uint8_t)((1u << p->heat->misses) - 2);
	if (task)
		dht_read_begin(task);
}

/* The kernels that have not replied yet probably lack the item too. */
static void probe_missed(struct hot_probe *p, const struct hot_call *missed)
{
	const struct wire_hot_admit m = { .key = p->task->op->key };

	for (const struct hot_call *c = p->call; c < p->call + QUORUM_MAX; c++) {
		if (c == missed || c->hot)
			ring_link_send(p->hot->dht->link, &wire_hot_admit_msg, &m, &c->peer->peer,
				       true);
	}
	p->hot->count.misses++;
	probe_fall_back(p);
}

/* Return: false if the reply differs from the earlier ones. */
static bool probe_add(struct hot_probe *p, const struct hot_copy *c)
{
	if (!p->n) {
		p->first = *c;
		p->first.has_value = false;
	} else if (dht_version_cmp(&c->version, &p->first.version) &&
		   !MUTANT(hot_versions_ignored)) {
		return false;
	}
	if (c->has_value && !p->first.has_value) {
		p->first.has_value = true;
		p->first.value = bytes_of(p->task->mem, c->value.len);
		if (c->value.len)
			memcpy(p->task->mem, c->value.data, c->value.len);
	}
	p->said[p->n++] = c->said;
	return p->n < p->needed || ring_agreed(p->said, p->n, p->needed) ||
	       MUTANT(hot_epochs_ignored);
}

static void probe_finish(struct hot_probe *p)
{
	struct dht_task *task = probe_end(p);
	struct dht_op *op = task->op;

	p->hot->count.reads++;
	p->heat->misses -= p->heat->misses > 0;
	op->version = p->first.version;
	op->value = p->first.exists ? p->first.value : bytes_of(NULL, 0);
	op->len = (uint32_t)op->value.len;
	dht_task_end(task, p->first.exists ? 0 : -ENOENT);
}

static void probe_replied(struct hot_call *call, const struct bytes *result)
{
	struct hot_probe *p = call->ctx;
	/* Without a replica of its own the node requests the value from the first kernel. */
	bool whole = call == p->call;
	struct hot_copy c;

	if (!p->task->used || p->task->id != p->id) {
		probe_end(p);
	} else if (!result) {
		probe_fall_back(p);
	} else if (!result->len) {
		probe_missed(p, call);
	} else if (!hot_copy_decode(*result, whole, &c) || c.said.class != call->class ||
		   c.said.epochs.n != p->task->replicas || !probe_add(p, &c)) {
		p->hot->count.disagreed++;
		probe_fall_back(p);
	} else if (p->n == p->needed && p->first.has_value) {
		probe_finish(p);
	} else if (p->n == p->needed) {
		p->hot->count.misses++;
		probe_fall_back(p);
	}
}

static void probe_send(struct hot_probe *p, struct hot_call *call, struct hot_peer *peer)
{
	uint32_t head_len = HOT_HEAD_EPOCHS + 8 * p->task->replicas;
	struct bytes key = p->task->op->key;
	bool whole = call == p->call;
	uint8_t id[XOS_READ_ID_LEN];

	for (size_t i = 0; i < 2; i++)
		be64_store(id + 8 * i, siphash(peer->id_key.half[i], key.data, key.len));
	call->done = probe_replied;
	call->ctx = p;
	hot_call_start(p->hot, call, peer, whole ? XOS_READ_VALUE : XOS_READ_VERSION,
		       bytes_of(id, sizeof(id)), head_len + (whole ? HOT_VALUE_MAX : 0));
}

/*
 * Choose the kernels for calls @from to @p->needed - 1. The key's hash decides, so that few
 * replicas cache one item. Return: false if too few have a session.
 */
static bool probe_choose(struct hot_probe *p, const struct dht_task *task, uint32_t hash,
			 uint32_t from, struct hot_peer **peers)
{
	struct dht *dht = task->dht;
	uint32_t n = from;

	for (uint32_t i = 0; i < task->replicas && n < p->needed; i++) {
		uint8_t class = (uint8_t)((hash / HOT_FILTER_SIZE + i) % task->replicas);
		const struct dht_cached *c;

		if (from && class == ring_arc(dht->ring)->class)
			continue;
		c = dht_cache_find(dht, class, task->op->key);
		peers[n] = c ? hot_peer_get(p->hot, &c->owner, task->started_ns) : NULL;
		p->call[n].class = class;
		n += peers[n] != NULL;
	}
	return n == p->needed;
}

static void no_step(struct dht_task *task)
{
}

static bool probe_start(struct hot_probe *p, struct dht_task *task, uint32_t hash)
{
	const struct ring_arc *arc = ring_arc(task->dht->ring);
	uint32_t own = arc && ring_arc_has(arc, task->op->key);
	struct hot_peer *peers[QUORUM_MAX] = { NULL };
	struct hot_copy c;

	p->needed = dht_task_quorum(task);
	if (MUTANT(hot_quorum_of_one) && !own)
		p->needed = 1;
	if (p->needed == own || !probe_choose(p, task, hash, own, peers) ||
	    (own && (!hot_copy_own(task->dht, task->op->key, &c) || !c.has_value)))
		return false;
	dht_task_phase(task, PHASE_READ, no_step);
	p->task = task;
	p->id = task->id;
	p->n = 0;
	if (own) {
		probe_add(p, &c);
		ring_requested(task->dht->ring, task->op->key);
	}
	for (uint32_t i = own; i < QUORUM_MAX && peers[i]; i++)
		probe_send(p, &p->call[i], peers[i]);
	dht_task_arm(task);
	return true;
}

/* The periodic reads of the system keys come together, but are no load. */
static bool is_busy(const struct dht *dht)
{
	const struct dht_fallback *f = dht->fallback;
	uint32_t n = dht->reads->tasks_used;

	return n > HOT_TASKS_MAX && (!f || n > HOT_TASKS_MAX + f->reading(f->ctx));
}

bool hot_read_begin(struct dht_task *task)
{
	struct hot *hot = task->dht->hot;
	const struct dht_op *op = task->op;
	struct hot_heat *heat;
	uint32_t hash;

	/* A read that precedes a write must enter the wait queues; snapshots are not cached. */
	if (!hot || op->age || op->at || task->set->value_max < DHT_INLINE_MAX)
		return false;
	if (is_busy(task->dht) && !hot->host.eager)
		hot->busy_reads = HOT_BUSY_READS;
	if (hot->busy_reads) {
		hot->busy_reads--;
		hot->count.busy++;
		return false;
	}
	hash = crc32c(0, op->key.data, op->key.len);
	heat = heat_count(hot, hash);
	for (struct hot_probe *p = hot->probe; heat && p < hot->probe + HOT_PROBES_MAX; p++) {
		if (p->task)
			continue;
		p->hot = hot;
		p->heat = heat;
		return probe_start(p, task, hash);
	}
	return false;
}
