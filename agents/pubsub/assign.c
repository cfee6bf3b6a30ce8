// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Assigns the waiting messages to outboxes. Messages share a transaction if they share a topic or a
 * sender. Each topic and each sender is in at most one transaction at a time, which keeps the order of
 * both. Users take turns.
 *
 * A node with more topics than outboxes starts many transactions at once, and prefers the topics of one
 * arc. Their requests then share messages and syncs, however many nodes the grid has.
 *
 * A transaction on many busy topics would never commit. It is split, and its senders get a window on the
 * number of topics, which grows while they have no conflicts.
 */
#include <pubsub/forward/forward.h>

#include <overlay/ring/members/members.h>

/* Waiting messages of one user that are examined at once. */
#define SCAN_MAX     16384
/* A saturated node waits until only this part of its outboxes is busy, apart from forwarded ones. */
#define REFILL_DIV   8
/* Some may be stuck, so that wait is at most a multiple of the time that the first one took, and a limit. */
#define REFILL_TIMES 3
#define REFILL_NS    (200 * ENV_MS)
/* The first window is this part of the topics of the outbox that was split. */
#define SPLIT_DIV    8

static struct pubsub_post *post_of(struct fair_entry *e)
{
	return caa_container_of(e, struct pubsub_post, place);
}

void dispatch_soon(struct pubsub *p)
{
	if (!env_timer_armed(&p->publisher->timer) &&
	    (!fair_empty(&p->publisher->waiting) || !cds_list_empty(&p->publisher->remotes)))
		env_timer_set(p->home.env, &p->publisher->timer, 0);
}

/* The next attempt would fare no better, and would overtake a message whose outcome is open. */
static void followers_take(struct outbox *o, struct fair_entry *first)
{
	struct publisher *all = o->change.p->publisher;

	fair_for_each(e, first) {
		struct pubsub_post *post = post_of(e);
		const struct lane *topic = &slot_of(all, post)->lane,
				  *sender = sender_lane(all, post);

		if ((topic->owner == o && topic->id == post->hash) ||
		    (sender->owner == o && sender->id == post->sender)) {
			fair_del(e);
			cds_list_add_tail(&post->node, &o->posts);
		}
	}
}

void outbox_take_followers(struct outbox *o)
{
	fair_for_each_user(first, &o->change.p->publisher->waiting)
		followers_take(o, first);
}

void outbox_split(struct outbox *o)
{
	struct pubsub *p = o->change.p;

	p->count.split++;
	while (!cds_list_empty(&o->posts)) {
		struct pubsub_post *post = cds_list_entry(o->posts.prev, struct pubsub_post, node);

		sender_lane(p->publisher, post)->window = o->parts / SPLIT_DIV ?: 1;
		pubsub_publish_stop(p, post);
		fair_add(&p->publisher->waiting, &post->place, true);
	}
}

static void lane_release(struct outbox *o, struct lane *lane)
{
	lane->owner = NULL;
	if (o->change.retry.lost)
		lane->window -= lane->window / 2;
	else if (lane->window && o->parts >= lane->window)
		lane->window++;
}

void outbox_free(void *ctx)
{
	struct outbox *o = ctx;
	struct pubsub *p = o->change.p;
	struct publisher *all = p->publisher;
	struct env *env = p->home.env;

	while (o->lanes_n)
		lane_release(o, o->lane[--o->lanes_n]);
	outbox_enter(o, OUTBOX_FREE);
	all->busy--;
	if (all->busy + 1 == p->cfg.outboxes_max)
		env_timer_set(env, &all->timer,
			      min_u64(REFILL_TIMES * (env_now(env) - o->opened_ns), REFILL_NS));
	else if (all->saturated && all->busy - all->forwarded <= p->cfg.outboxes_max / REFILL_DIV)
		env_timer_set(env, &all->timer, 0);
	else
		dispatch_soon(p);
}

static void lane_take(struct outbox *o, struct lane *lane, uint64_t id)
{
	if (lane->owner)
		return;
	if (lane->id != id)
		lane->window = 0;
	lane->owner = o;
	lane->id = id;
	o->lane[o->lanes_n++] = lane;
}

struct part *outbox_part(struct outbox *o, struct bytes topic, uint64_t hash)
{
	struct topic_slot *slot = slot_at(o->change.p->publisher, hash);
	struct part *t = o->part + o->parts;

	if (slot->lane.owner)
		return bytes_eq(part_topic(slot->part), topic) ? slot->part : NULL;
	if (!change_fits(o->parts + 1, o->names_len + topic.len))
		return NULL;
	o->parts++;
	o->names_len += topic.len;
	t->outbox = o;
	t->slot = slot;
	t->head_key = pubsub_key(t->head_key_mem, 't', topic, bytes_of(NULL, 0));
	slot->part = t;
	if (slot->lane.id != hash)
		slot_clear(o->change.p, slot);
	lane_take(o, &slot->lane, hash);
	return t;
}

/* Return: false if the message has to wait. */
static bool post_assign(struct pubsub *p, struct pubsub_post *post)
{
	struct publisher *all = p->publisher;
	struct topic_slot *slot = slot_of(all, post);
	struct lane *sender = sender_lane(all, post);
	struct outbox *o;

	if (slot->lane.blocked == all->round || sender->blocked == all->round)
		return false;
	if (sender->owner && !slot->lane.owner && sender->window &&
	    sender->owner->parts >= sender->window)
		return false;
	o = slot->lane.owner ?: sender->owner ?: outbox_open(p);
	if (!o || o->state != OUTBOX_FILLING || (sender->owner && sender->owner != o) ||
	    !batch_fits(o->messages + 1, o->bytes + post->data.len) ||
	    !outbox_part(o, post->topic, post->hash))
		return false;
	lane_take(o, sender, post->sender);
	o->messages++;
	o->bytes += post->data.len;
	fair_del(&post->place);
	cds_list_add_tail(&post->node, &o->posts);
	return true;
}

static uint32_t arc_of(const struct pubsub *p, const struct pubsub_post *post)
{
	uint8_t key[PUBSUB_KEY_MAX];

	return members_after(p->home.ring, 0,
			     pubsub_key(key, TOPIC_HEAD, post->topic, bytes_of(NULL, 0)));
}

/* Fill the free outboxes from the arc of a user's oldest message. Return: the oldest that is left, or NULL. */
static struct fair_entry *arc_assign(struct pubsub *p, struct fair_entry *first, bool *any)
{
	uint32_t arc = arc_of(p, post_of(first)), n = 0;
	struct publisher *all = p->publisher;
	struct fair_entry *left = NULL;

	fair_for_each(e, first) {
		struct pubsub_post *post = post_of(e);
		struct lane *topic = &slot_of(all, post)->lane, *sender = sender_lane(all, post);
		bool in_order = (topic->skipped != all->round && sender->skipped != all->round) ||
				MUTANT(pubsub_arc_overtakes);

		if (all->busy == p->cfg.outboxes_max || n++ == SCAN_MAX)
			return left ?: e;
		if (in_order && arc_of(p, post) == arc && post_assign(p, post)) {
			*any = true;
			continue;
		}
		topic->skipped = sender->skipped = all->round;
		left = left ?: e;
	}
	return left;
}

/* Return: true if any message of this user was assigned. */
static bool user_assign(struct pubsub *p, struct fair_entry *first)
{
	struct publisher *all = p->publisher;
	bool any = false;
	uint32_t n = 0;

	if (all->saturated)
		first = arc_assign(p, first, &any);
	fair_for_each(e, first) {
		if (n++ == SCAN_MAX)
			break;
		if (post_assign(p, post_of(e))) {
			any = true;
			continue;
		}
		slot_of(all, post_of(e))->lane.blocked = all->round;
		sender_lane(all, post_of(e))->blocked = all->round;
	}
	return any;
}

void outboxes_fill(void *ctx)
{
	struct pubsub *p = ctx;
	struct publisher *all = p->publisher;
	const struct fair_entry *served = NULL;

	if (all->busy == p->cfg.outboxes_max)
		return;
	all->round++;
	/* Either side could fill every outbox of a topic. */
	if (!cds_list_empty(&all->remotes) && env_random_below(p->home.env, 4))
		outbox_remotes_assign(p);
	fair_for_each_user(first, &all->waiting) {
		if (user_assign(p, first) && !served)
			served = first;
	}
	if (served)
		fair_move(&all->waiting, served->user, false);
	/* The messages that have blocked lanes may be waiting for a forwarded outbox. */
	all->round++;
	outbox_remotes_assign(p);
	all->saturated = all->busy == p->cfg.outboxes_max;
	for (struct outbox *o = all->outbox; o < all->outbox + p->cfg.outboxes_max; o++) {
		if (o->state != OUTBOX_FILLING)
			continue;
		outbox_enter(o, OUTBOX_STORING);
		change_start(&o->change);
	}
}
