// SPDX-License-Identifier: GPL-2.0-or-later
/* An owner's side of change streams. Reports are numbered and never repeated. */
#include <kv/replica/watch/watch_priv.h>

#include <kv/api/receipt.h>
#include <kv/api/subkey.h>

/* A stream ends if it is not renewed for this time. */
#define LISTENER_NS (2 * DHT_CHANGES_MISSES * DHT_CHANGES_TICK_NS)
/* Reports with keys are at least this far apart, unless they are full. */
#define REPORT_NS   ENV_MS

static void report(struct reporter *r, struct listener *l, bool response)
{
	const struct ring_arc *arc = ring_arc(r->dht->ring);
	struct wire_changes_report m = { .stream = l->stream,
					 .sequence = l->sequence++,
					 .keys = buf_bytes(&l->keys),
					 .response = response };

	if (response && arc && ring_leased(r->dht->ring)) {
		m.arc = ring_arc_wire(arc);
		m.has_arc = true;
	}
	ring_link_send(r->dht->link, &wire_changes_report_msg, &m, &l->peer, true);
	l->keys.len = 0;
}

static void reports_send(void *ctx)
{
	struct reporter *r = ctx;
	struct listener *l, *next;

	r->sent_ns = env_now(r->dht->env);
	cds_list_for_each_entry_safe(l, next, &r->listeners, node) {
		if (l->until_ns <= r->sent_ns) {
			cds_list_del(&l->node);
			pool_put(&r->pool, l);
		} else if (l->keys.len) {
			report(r, l, false);
		}
	}
}

void reporter_offer(struct reporter *r, struct bytes key, const struct dht_version *version)
{
	struct listener *l;

	cds_list_for_each_entry(l, &r->listeners, node) {
		uint8_t *entry;

		if (bytes_cmp(key, l->from) < 0 || bytes_cmp(key, l->to) >= 0 ||
		    dht_key_reserved(key) != dht_key_reserved(l->from) || dht_key_receipt(key) ||
		    dht_key_subkey(key))
			continue;
		while (!(entry = buf_reserve(&l->keys, CHANGE_KEY + key.len)))
			report(r, l, false);
		be64_store(entry + CHANGE_COUNTER, version->counter);
		be64_store(entry + CHANGE_WRITER, version->writer);
		be16_store(entry + CHANGE_LEN, (uint16_t)key.len);
		memcpy(entry + CHANGE_KEY, key.data, key.len);
		if (!env_timer_armed(&r->timer))
			env_timer_set(r->dht->env, &r->timer,
				      env_now(r->dht->env) - r->sent_ns < REPORT_NS ? REPORT_NS :
										      0);
	}
}

static struct listener *listener_get(struct reporter *r, const struct env_peer *from,
				     const struct wire_changes_request *q)
{
	struct listener *l;

	cds_list_for_each_entry(l, &r->listeners, node) {
		if (l->stream == q->stream && xos_id_eq(&l->peer.id, &from->id))
			return l;
	}
	/* This frees the expired ones. */
	reports_send(r);
	l = pool_get(&r->pool);
	if (!l)
		return NULL;
	l->peer = *from;
	l->stream = q->stream;
	l->sequence = env_random(r->dht->env);
	l->from = bytes_of(memcpy(l->bounds[0], q->from.data, q->from.len), q->from.len);
	l->to = bytes_of(memcpy(l->bounds[1], q->to.data, q->to.len), q->to.len);
	l->keys = buf_of(l->mem, sizeof(l->mem));
	cds_list_add_tail(&l->node, &r->listeners);
	return l;
}

void reporter_recv(struct reporter *r, const struct env_peer *from,
		   const struct wire_changes_request *q)
{
	struct listener *l = listener_get(r, from, q);

	if (!l) {
		r->dht->count.hints_full++;
		return;
	}
	l->until_ns = env_now(r->dht->env) + LISTENER_NS;
	report(r, l, true);
}

size_t reporter_size(const struct dht_config *cfg)
{
	return sizeof(struct reporter) + 16 +
	       changes_peers_max(cfg) * (sizeof(struct listener) + 16);
}

struct reporter *reporter_init(struct dht *dht, struct arena *arena)
{
	struct reporter *r = arena_alloc(arena, sizeof(*r));

	r->dht = dht;
	r->timer = (struct env_timer){ .fire = reports_send, .ctx = r };
	CDS_INIT_LIST_HEAD(&r->listeners);
	pool_init(&r->pool, arena, sizeof(struct listener), changes_peers_max(&dht->cfg));
	return r;
}
