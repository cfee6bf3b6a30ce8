// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What a node says on the grid about its subscribers: how many a topic or a
 * pattern has here, and that this holds for a while. When a topic's list of
 * nodes changes, its item does too (pubsub-topic.changes), so that whoever
 * publishes next reads the list again.
 */
#include <pubsub/pubsub_priv.h>

static void chore_begin(struct change *c)
{
	struct chore *k = c->ctx;

	k->count = k->feed->subs_n;
	k->read = false;
	if (k->feed->pattern)
		change_read(c, 'p', bytes_of(NULL, 0), bytes_of(NULL, 0));
	else
		change_read(c, 't', name_bytes(&k->feed->name), bytes_of(NULL, 0));
}

static void topic_got(struct chore *k, int status, struct bytes value)
{
	uint64_t now = txn_now(k->change.p->home.txns);

	k->read = true;
	k->exists = !status;
	if (status) {
		k->head = (struct wire_pubsub_topic){ .first = now, .next = now, .time = now };
	} else if (wire_set_decode(&wire_pubsub_topic_set, value, &k->head)) {
		k->change.p->count.strange++;
		change_give_up(&k->change, -EBADMSG);
		return;
	}
	change_read(&k->change, 'm', name_bytes(&k->feed->name), bytes_of(NULL, 0));
}

static void chore_got(struct change *c, int status, struct bytes value)
{
	struct chore *k = c->ctx;
	struct buf members = buf_of(k->members, sizeof(k->members));
	struct buf text = buf_of(k->text, sizeof(k->text));
	struct bytes name = name_bytes(&k->feed->name), none = { 0 };
	bool changed;
	int n;

	if (!k->feed->pattern && !k->read) {
		topic_got(k, status, value);
		return;
	}
	n = members_make(c->p, value, k->feed, k->count, &members, &changed);
	if (n < 0) {
		change_give_up(c, n);
		return;
	}
	if (k->feed->pattern)
		name = none;
	change_write(c, pubsub_key(change_key(c), k->feed->pattern ? 'p' : 'm', name, none),
		     n ? buf_bytes(&members) : none);
	/* What is read is compared when the transaction commits, also when it is not written. */
	if (!k->feed->pattern && (changed || !k->exists)) {
		k->head.changes = txn_now(c->p->home.txns) > k->head.changes ?
					  txn_now(c->p->home.txns) :
					  k->head.changes + 1;
		xassert(!wire_set_encode(&wire_pubsub_topic_set, &k->head, &text));
		change_write(c, pubsub_key(change_key(c), 't', name, none), buf_bytes(&text));
	}
	change_commit(c);
}

static void chore_end(struct change *c, int status)
{
	struct chore *k = c->ctx;

	k->feed->chore = false;
	feed_said(c->p, k->feed, status, k);
	k->busy = false;
}

bool chore_start(struct pubsub *p, struct pubsub_feed *f)
{
	xassert(!f->chore);
	for (int i = 0; i < CHORES_MAX; i++) {
		struct chore *k = &p->chore[i];

		if (k->busy)
			continue;
		k->busy = true;
		k->feed = f;
		f->chore = true;
		change_start(&k->change);
		return true;
	}
	return false;
}

void chores_init(struct pubsub *p)
{
	for (int i = 0; i < CHORES_MAX; i++) {
		struct chore *k = &p->chore[i];

		k->change = (struct change){
			.p = p, .begin = chore_begin, .got = chore_got, .end = chore_end, .ctx = k
		};
	}
}
