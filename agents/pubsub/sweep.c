// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Finds the topics to trim that nobody publishes to. Each owner of the first live class sweeps its own.
 * The first of them sweeps all, and applies the limits of accounts.c. It also runs the migration.
 */
#include <pubsub/pubsub_priv.h>

#include <common/base/mutant.h>
#include <overlay/ring/items/fence.h>

#define PAGE_NS	    (20 * ENV_MS)
/* Pause while all trimmers are busy. */
#define BUSY_NS	    ENV_MS
/* The pause between passes is one to two times this. */
#define PASS_NS	    (10 * ENV_SEC)
/* The pause while messages have to be evicted. It also replaces PASS_NS if accounts_watched(). */
#define URGENT_NS   ENV_SEC
/* A long pass adds a multiple of its duration, which bounds the load of idle topics. */
#define REST_TIMES  4
#define REST_MAX_NS (120 * ENV_SEC)

static void pass_end(struct pubsub *p)
{
	struct env *env = p->home.env;
	uint64_t rest_ns = REST_TIMES * (env_now(env) - p->sweep.began_ns);
	bool urgent = accounts_plan(p, p->sweep.whole);

	if (p->sweep.whole)
		layout1_migrate(p);
	rest_ns = rest_ns < REST_MAX_NS ? rest_ns : REST_MAX_NS;
	p->sweep.from_len = 0;
	rest_ns += accounts_watched(p) ? URGENT_NS : PASS_NS + env_random_below(env, PASS_NS);
	env_timer_set(env, &p->sweep.timer, urgent ? URGENT_NS : rest_ns);
}

static void resume_at(struct pubsub *p, struct bytes key, uint64_t pause_ns)
{
	memmove(p->sweep.from, key.data, key.len);
	p->sweep.from_len = key.len;
	env_timer_set(p->home.env, &p->sweep.timer, pause_ns);
}

static bool needs_trimmer(const struct pubsub *p, const struct wire_pubsub_topic *head)
{
	/* One of its readers may be abandoned. */
	if (head->readers && head->first < head->next && pubsub_long_ago(p, head->since))
		return true;
	return topic_is_held(head) || head->pinned || topic_is_full(p, head) ||
	       accounts_pressure(p, head).examine;
}

static void page_read(struct dht_op *op)
{
	struct pubsub *p = op->ctx;
	struct sweep *s = &p->sweep;
	struct wire_pubsub_topic head;
	struct dht_item item;
	size_t pos = 0;

	s->due_n = s->due_at = 0;
	while (!op->status && dht_op_item(op, &pos, &item)) {
		struct bytes topic = pubsub_topic_of(item.key);

		if (!topic.len || topic.len > PUBSUB_TOPIC_MAX ||
		    wire_set_decode(&wire_pubsub_topic_set, item.value, &head))
			continue;
		if (s->whole)
			accounts_add(p, &head, topic.len);
		if (needs_trimmer(p, &head))
			name_set(&s->due[s->due_n++], topic);
	}
	/* The range of another owner may stay unavailable. The sums so far are a lower bound. */
	if (op->status && !s->whole)
		resume_at(p, op->key, PASS_NS);
	else if (!op->status && op->more)
		resume_at(p, op->resume, s->due_n ? 0 : PAGE_NS);
	else
		resume_at(p, op->to, 0);
}

static bool first_live_class(const struct ring *ring, uint8_t class)
{
	if (!class || ring_replicas(ring) < 3 || MUTANT(pubsub_only_class_0_sweeps))
		return !class;
	return ring_leased(ring) &&
	       !(ring_classes_present(ring, RING_GRANTS) & ((1U << class) - 1));
}

/* Set the bounds of @op to the topics that this pass has left. Return: false if there are none. */
static bool own_topics(struct pubsub *p, struct dht_op *op)
{
	struct bytes from = bytes_of(PUBSUB_PREFIX "t", PUBSUB_PREFIX_LEN + 1);
	struct bytes to = bytes_of(PUBSUB_PREFIX "u", PUBSUB_PREFIX_LEN + 1);
	const struct ring_arc *arc = ring_arc(p->home.ring);
	struct sweep *s = &p->sweep;

	if (!arc || !first_live_class(p->home.ring, arc->class) || !ring_complete(p->home.ring)) {
		s->whole = false;
		return false;
	}
	if (s->from_len)
		from = bytes_of(s->from, s->from_len);
	else
		s->whole = ring_arc_has(arc, from);
	if (bytes_cmp(ring_key_bytes(&arc->start), from) > 0)
		from = ring_key_bytes(&arc->start);
	if (!s->whole && !arc->open && bytes_cmp(ring_key_bytes(&arc->end), to) < 0)
		to = ring_key_bytes(&arc->end);
	if (bytes_cmp(from, to) >= 0)
		return false;
	op->key = bytes_of(memmove(s->from, from.data, from.len), from.len);
	op->to = bytes_of(memcpy(s->to, to.data, to.len), to.len);
	return true;
}

static void page_start(void *ctx)
{
	struct pubsub *p = ctx;
	struct dht_op op = {
		.done = page_read, .ctx = p, .kind = DHT_RANGE, .own = true, .limit = SWEEP_PAGE
	};

	op.shallow = true;
	for (struct sweep *s = &p->sweep; s->due_at < s->due_n; s->due_at++) {
		if (topic_trim(p, name_bytes(&s->due[s->due_at])))
			continue;
		env_timer_set(p->home.env, &s->timer, BUSY_NS);
		return;
	}
	if (!p->sweep.from_len)
		p->sweep.began_ns = env_now(p->home.env);
	if (own_topics(p, &op))
		queued_op_start(p, &p->sweep.get, &op);
	else
		pass_end(p);
}

void sweep_start(struct pubsub *p)
{
	p->sweep.timer = (struct env_timer){ .fire = page_start, .ctx = p };
	p->sweep.began_ns = env_now(p->home.env);
	pass_end(p);
}
