// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Detects messages that may be out of order across topics.
 *
 * The node of a publisher, its origin, sends notifications in the order of the connection, and the commit
 * times of a connection never decrease. Only a message that arrives in another way can break that order:
 * it was read from the store without a notification, or its notification took a slower route. Such a
 * message, or one that it has overtaken, is late if a message of the same origin with at least its
 * commit time has been delivered. That concerns only clients that got such a message from another topic.
 *
 * A false alarm is possible, because the connections of one node are not told apart.
 */
#include <pubsub/feed/feed.h>

/* Origins that share a slot count as one, which can only add false alarms. */
constexpr uint32_t ORIGIN_SLOTS = 1021;

/**
 * struct origin - what has been delivered from a node
 * @id: the node that @serial belongs to
 * @serial: the highest of its notifications that were received
 * @latest: the highest commit time
 * @unannounced: the same of the messages without a notification
 */
struct origin {
	uint32_t id;
	uint64_t serial;
	uint64_t latest;
	uint64_t unannounced;
};

/* @unknown: messages that may be from any origin. @all: those of all origins together. */
struct origins {
	struct origin unknown;
	struct origin all;
	struct origin slot[ORIGIN_SLOTS];
};

static void origin_record(struct origin *o, const struct arrival *a)
{
	o->latest = max_u64(o->latest, a->stamp);
	if (!a->announced)
		o->unannounced = max_u64(o->unannounced, a->stamp);
}

static struct origin *origin_of(struct origins *all, uint32_t id)
{
	return id ? &all->slot[id % ORIGIN_SLOTS] : &all->unknown;
}

/* Not at the delivery, because the inbox sorts by commit time, which keeps each connection's order. */
bool notification_record(struct pubsub *p, uint32_t origin, uint64_t serial)
{
	struct origin *o = origin_of(p->origins, origin);

	if (o->id == origin && serial < o->serial)
		return true;
	o->id = origin;
	o->serial = serial;
	return false;
}

bool arrival_record(struct pubsub *p, const struct arrival *a)
{
	struct origins *all = p->origins;
	struct origin *o = origin_of(all, a->origin);
	const struct origin *same = a->origin ? o : &all->all;
	uint64_t delivered = a->announced ? max_u64(a->rerouted ? same->latest : same->unannounced,
						    all->unknown.unannounced) :
					    max_u64(same->latest, all->unknown.latest);

	xassert(a->earliest <= a->stamp);
	origin_record(o, a);
	origin_record(&all->all, a);
	return delivered >= a->earliest;
}

bool arrival_admit(struct pubsub_order *order, uint64_t topic, const struct arrival *a, bool late)
{
	if (late && (topic == order->topic ? order->other : order->latest) >= a->earliest)
		return false;
	if (topic == order->topic) {
		order->latest = max_u64(order->latest, a->stamp);
	} else if (a->stamp > order->latest) {
		*order = (struct pubsub_order){ topic, a->stamp, order->latest };
	} else {
		order->other = max_u64(order->other, a->stamp);
	}
	return true;
}

size_t origins_arena_size(void)
{
	return sizeof(struct origins);
}
