// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Messages that consumer groups and named subscribers still await. A trimmer reads their positions,
 * and records in the topic's item what has stopped it. Publishers need only that item.
 */
#include <pubsub/pubsub_priv.h>

#include <pubsub/group.h>

/* How often the topic of an alert is examined. */
#define FULL_RECHECK_NS	     ENV_SEC
#define ABANDONED_RECHECK_NS (10 * ENV_SEC)

bool pubsub_group_idle(const struct pubsub *p, uint64_t time_us)
{
	return !p->keep_all && time_us + p->limits.abandon_ns / 1000 < txn_now(p->home.txns);
}

bool topic_of_events(struct bytes topic)
{
	return bytes_has_prefix(topic, bytes_str("__keyspace@")) ||
	       bytes_has_prefix(topic, bytes_str("__keyevent@"));
}

void readers_add(struct trimmer *t, const struct dht_item *item)
{
	const size_t at = PUBSUB_PREFIX_LEN + 1 + 2 + t->topic.len;
	struct readers *r = &t->readers;
	uint64_t oldest = group_oldest(item->value);
	struct wire_pubsub_cursor g;
	bool blocks;

	if (!bytes_has_prefix(bytes_of(item->key.data + at, item->key.len - at),
			      bytes_of(GROUP_MARK, GROUP_MARK_LEN))) {
		r->named = min_u64(r->named, oldest);
		return;
	}
	r->has_group = true;
	if (wire_set_decode(&wire_pubsub_cursor_set, item->value, &g))
		return;
	blocks = g.blocks && !topic_of_events(name_bytes(&t->topic));
	if (!pubsub_group_idle(t->p, item->version.counter)) {
		r->active[blocks] = min_u64(r->active[blocks], oldest);
		if (blocks)
			r->progress =
				min_u64(r->progress, g.next - (g.packed_count ?: g.pending.n));
		return;
	}
	r->idle = min_u64(r->idle, oldest);
	if (t->old_n && oldest >= t->old->first)
		r->intact[blocks] = min_u64(r->intact[blocks], oldest);
}

/* A group is not written while its topic is empty, so an idle one has time for each new message. */
enum topic_hold readers_hold(const struct trimmer *t, const struct old *old)
{
	const struct readers *r = &t->readers;
	bool recent = !pubsub_group_idle(t->p, old->time);
	/* Most later messages are acknowledged. A job that keeps failing must not block its queue. */
	bool straggler = r->progress > (old->last + 1 + t->head.next) / 2;

	if (MUTANT(pubsub_backlog_trimmed))
		return HOLD_NONE;
	if (recent && old->last >= r->intact[1])
		return HOLD_GROUP;
	if (old->last >= r->active[1])
		return straggler ? HOLD_SOFT : HOLD_GROUP;
	if (old->last >= r->active[0] || (recent && old->last >= r->intact[0]))
		return HOLD_SOFT;
	return old->last >= r->named ? HOLD_NAMED : HOLD_NONE;
}

bool backlog_exceeded(const struct pubsub *p, const struct wire_pubsub_topic *head)
{
	return !p->keep_all && !p->limits.fixed_bytes && topic_size(head) > p->limits.backlog_bytes;
}

static bool refuses(const struct pubsub *p, const struct wire_pubsub_topic *head)
{
	return head->hold == HOLD_OVER || (head->hold == HOLD_GROUP && backlog_exceeded(p, head));
}

static void recheck(void *ctx)
{
	struct alert *a = ctx;

	env_timer_set(a->p->home.env, &a->timer,
		      a == &a->p->alert[PUBSUB_ALERT_FULL] ? FULL_RECHECK_NS :
							     ABANDONED_RECHECK_NS);
	topic_trim(a->p, name_bytes(&a->topic));
}

static void alert_raise(struct pubsub *p, struct alert *a, struct bytes topic)
{
	env_timer_cancel(p->home.env, &a->timer);
	a->p = p;
	a->timer = (struct env_timer){ .fire = recheck, .ctx = a };
	name_set(&a->topic, topic);
	env_timer_set(p->home.env, &a->timer, 0);
}

static void alert_update(struct pubsub *p, struct alert *a, struct bytes topic, bool holds)
{
	if (holds && !a->topic.len) {
		alert_raise(p, a, topic);
	} else if (!holds && bytes_eq(name_bytes(&a->topic), topic)) {
		env_timer_cancel(p->home.env, &a->timer);
		a->topic.len = 0;
	}
}

void alerts_update(struct trimmer *t, bool exists)
{
	bool abandoned = exists && t->readers.idle < t->head.first;
	struct bytes topic = name_bytes(&t->topic);
	struct pubsub *p = t->p;

	p->count.abandoned += abandoned && t->messages;
	alert_update(p, &p->alert[PUBSUB_ALERT_ABANDONED], topic, abandoned);
	alert_update(p, &p->alert[PUBSUB_ALERT_FULL], topic, exists && refuses(p, &t->head));
	if (bytes_eq(pubsub_alert(p, PUBSUB_ALERT_FULL), topic))
		p->refusing = t->head;
}

struct bytes pubsub_alert(const struct pubsub *p, enum pubsub_alert which)
{
	return name_bytes(&p->alert[which].topic);
}

struct pubsub_refusal pubsub_refusal(const struct pubsub *p)
{
	if (p->refusing.hold == HOLD_OVER)
		return accounts_refusal(p, p->refusing.user);
	return (struct pubsub_refusal){ .setting = "topics.backlog-mib",
					.value = p->limits.backlog_bytes,
					.used = topic_size(&p->refusing),
					.allowed = p->limits.backlog_bytes,
					.user = p->refusing.user };
}

int topic_admit(struct pubsub *p, struct bytes topic, const struct wire_pubsub_topic *head)
{
	if (!refuses(p, head))
		return 0;
	p->count.full++;
	p->refusing = *head;
	alert_raise(p, &p->alert[PUBSUB_ALERT_FULL], topic);
	return PUBSUB_FULL;
}
