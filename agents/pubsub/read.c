// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Subscribers with a name. How far one has come lies on the grid and moves on
 * when it says so, at whatever node; what it has not confirmed it is given again.
 */
#include <pubsub/pubsub_priv.h>

#include <common/base/minmax.h>

/* Batches in one answer. */
#define READ_ITEMS 16
/* Pause before messages are looked for again that must be there. */
#define AGAIN_NS   (50 * ENV_MS)
/* The most that a cursor has besides its pending messages. */
constexpr size_t CURSOR_COST = 128 + USER_NAME_MAX;

static void read_log(struct reading *g);
static void read_head(struct reading *g, void (*done)(struct dht_op *op));
static void head_read(struct dht_op *op);

static void cursor_release(struct reading *g)
{
	if (g->change)
		change_stop(g->change);
	pool_put(&g->p->cursors, g->change);
	g->change = NULL;
	slab_free(&g->p->memory, g->text);
	g->text = NULL;
	budget_return(&g->turn);
}

static void reading_free(struct reading *g)
{
	struct pubsub *p = g->p;

	pubsub_leave(p, &g->sub);
	env_timer_cancel(p->home.env, &g->timer);
	queued_op_stop(&g->get);
	cursor_release(g);
	slab_free(&p->memory, g);
}

/* What was found is in the memory of @g->get, or of nobody. */
static void read_over(struct reading *g, int status)
{
	struct pubsub_read *r = g->read;

	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m;

	r->status = status;
	r->next = g->next;
	/* It is over: its owner may begin anew, or free it, in @done. */
	r->state = NULL;
	r->found = g;
	while (pubsub_read_next(r, &pos, &m))
		r->next = m.number + 1;
	r->done(r);
	reading_free(g);
}

/* --- how far it is --------------------------------------------------------------------- */

bool pubsub_may_use(const struct pubsub_user *u, struct bytes owner)
{
	return !owner.len || u->shares || bytes_eq(u->name, owner) || MUTANT(pubsub_any_owner);
}

static void topic_write(struct reading *g, const struct wire_pubsub_topic *head)
{
	struct buf text = buf_of(g->head, sizeof(g->head));
	struct change *c = g->change;

	change_write(c, pubsub_key(change_key(c), TOPIC_HEAD, g->read->topic, bytes_of(NULL, 0)),
		     pubsub_encode(&wire_pubsub_topic_set, head, &text));
}

/* @stored_len: of its previous form. Return: false if it has ended the change for lack of memory. */
static bool cursor_write(struct reading *g, struct wire_pubsub_cursor *cursor, size_t stored_len)
{
	size_t cap = stored_len + CURSOR_COST;
	struct change *c = g->change;
	struct buf text;

	slab_free(&g->p->memory, g->text);
	g->text = slab_alloc(&g->p->memory, cap);
	if (!g->text) {
		change_give_up(c, -ENOBUFS);
		return false;
	}
	text = buf_of(g->text, cap);
	cursor->format = READER_FORMAT;
	cursor->has_format = true;
	cursor->has_owner = cursor->owner.len;
	change_write(c, pubsub_key(change_key(c), TOPIC_CURSOR, g->read->topic, g->read->name),
		     pubsub_encode(&wire_pubsub_cursor_set, cursor, &text));
	return true;
}

static struct wire_pubsub_cursor cursor_new(struct reading *g, const struct wire_pubsub_topic *head)
{
	struct pubsub_read *r = g->read;
	bool group = reader_is_group(r->name);

	/* A group that has missed messages starts before them, so that its first fetch reports that. */
	r->lost = group && r->oldest && head->dropped;
	return (struct wire_pubsub_cursor){ .next = r->lost ? 1 : g->next,
					    .owner = r->user.name,
					    .blocks = r->may_hold,
					    .attempts = GROUP_ATTEMPTS,
					    .has_attempts = group };
}

/* The reader has no stored position, or a setup has changed its options. */
static void topic_got(struct reading *g, int status, struct bytes value)
{
	uint64_t now = txn_now(g->p->home.txns);
	/* Whoever publishes first goes on from here: its clock may be behind that of this node. */
	struct wire_pubsub_topic head = { .first = now, .next = now, .time = now, .changes = now };
	struct pubsub_read *r = g->read;
	struct wire_pubsub_cursor cursor;
	struct change *c = g->change;

	if (!status && wire_set_decode(&wire_pubsub_topic_set, value, &head)) {
		c->p->count.strange++;
		change_give_up(c, -EBADMSG);
		return;
	}
	g->next = r->oldest ? topic_oldest(&head) : head.next;
	if (r->name.len && !c->n) {
		cursor = cursor_new(g, &head);
		if (r->setup && !r->setup(r, &cursor, true)) {
			change_give_up(c, 0);
			return;
		}
		r->unheld = reader_unheld(r->topic, &cursor);
		if (!cursor_write(g, &cursor, 0))
			return;
	}
	if (!r->name.len && r->confirm)
		g->next = r->confirm;
	/* A trimmer that has read the readers before must read them again. */
	if (r->name.len) {
		head.readers = head.readers + 1 ?: 1;
		head.has_readers = true;
	}
	if (status || r->name.len)
		topic_write(g, &head);
	if (c->n)
		change_commit(c);
	else
		change_give_up(c, 0);
}

static void topic_get(struct reading *g)
{
	g->found = true;
	change_read(g->change, TOPIC_HEAD, g->read->topic, bytes_of(NULL, 0));
}

static void cursor_begin(struct change *c)
{
	struct reading *g = c->ctx;

	g->found = false;
	if (g->read->name.len)
		change_read(c, TOPIC_CURSOR, g->read->topic, g->read->name);
	else
		topic_get(g);
}

/* Return: true if the cursor has changed. */
static bool cursor_advance(struct reading *g, struct wire_pubsub_cursor *cursor)
{
	struct pubsub_read *r = g->read;

	if (MUTANT(pubsub_confirms_all) && !r->confirm)
		r->confirm = cursor->next + READ_ITEMS;
	g->next = max_u64(cursor->next, r->confirm);
	if (g->next == cursor->next)
		return false;
	cursor->next = g->next;
	/* A position that an older release stored goes to the first user who advances it. */
	if (!cursor->has_owner && !r->user.shares)
		cursor->owner = r->user.name;
	return true;
}

/* The cursor; or the topic, for one that is new. */
static void cursor_got(struct change *c, int status, struct bytes value)
{
	struct reading *g = c->ctx;
	struct pubsub_read *r = g->read;
	struct wire_pubsub_cursor cursor;

	if (g->found) {
		topic_got(g, status, value);
		return;
	}
	if (status) {
		topic_get(g);
		return;
	}
	if (reader_decode(value, reader_is_group(r->name), &cursor)) {
		c->p->count.strange++;
		change_give_up(c, -EBADMSG);
		return;
	}
	if (!reader_admits(&r->user, r->may_hold, cursor.owner, reader_holds(r->topic, &cursor))) {
		change_give_up(c, PUBSUB_FOREIGN);
		return;
	}
	r->unheld = !r->may_hold && reader_unheld(r->topic, &cursor);
	if (r->setup ? !r->setup(r, &cursor, false) : !cursor_advance(g, &cursor)) {
		change_give_up(c, 0);
		return;
	}
	cursor.blocks |= r->may_hold && (!cursor.owner.len || bytes_eq(cursor.owner, r->user.name));
	if (!cursor_write(g, &cursor, value.len))
		return;
	if (r->setup)
		topic_get(g);
	else
		change_commit(c);
}

/* The publishers of a busy topic would otherwise win every conflict with a new reader. */
static void topic_guard(void *ctx, struct dht_guard_list *list)
{
	const struct reading *g = ctx;
	uint8_t key[PUBSUB_KEY_MAX];

	if (g->found)
		dht_guard_key(list, pubsub_key(key, TOPIC_HEAD, g->read->topic, bytes_of(NULL, 0)));
}

static void cursor_end(struct change *c, int status)
{
	struct reading *g = c->ctx;

	cursor_release(g);
	if (status || g->read->setup)
		read_over(g, status);
	else
		read_log(g);
}

static void cursor_start(void *ctx)
{
	struct reading *g = ctx;

	g->change = pool_get(&g->p->cursors);
	xassert(g->change);
	g->change->p = g->p;
	g->change->begin = cursor_begin;
	g->change->got = cursor_got;
	g->change->end = cursor_end;
	g->change->guards = topic_guard;
	g->change->ctx = g;
	change_start(g->change);
}

static void cursor_wait(struct reading *g)
{
	g->turn = (struct budget_claim){ .granted = cursor_start, .ctx = g };
	if (budget_take(&g->p->cursor_turns, &g->turn, 1))
		cursor_start(g);
}

/* The topic is read outside of the cursor's transaction, which its publishers would otherwise abort. */
static void confirm_check(struct dht_op *op)
{
	struct reading *g = op->ctx;
	struct wire_pubsub_topic head;

	if (op->status && op->status != -ENOENT)
		read_over(g, op->status);
	else if (!op->status && !wire_set_decode(&wire_pubsub_topic_set, op->value, &head) &&
		 g->read->confirm > head.next)
		read_over(g, PUBSUB_UNPUBLISHED);
	else
		cursor_wait(g);
}

/* --- messages ------------------------------------------------------------------------------- */

static void read_again(void *ctx)
{
	struct reading *g = ctx;

	if (queued_op_active(&g->get))
		return;
	g->woken = false;
	if (!g->get.done && g->read->name.len)
		read_head(g, confirm_check);
	else if (g->expects || !g->get.done)
		read_log(g);
	else
		read_head(g, head_read);
}

static void arm(struct reading *g, uint64_t ns)
{
	env_timer_cancel(g->p->home.env, &g->timer);
	g->timer = (struct env_timer){ .fire = read_again, .ctx = g };
	env_timer_set(g->p->home.env, &g->timer, ns);
}

static void has_begun(struct pubsub_sub *sub, int status)
{
	struct reading *g = sub->ctx;

	/* What came between the last look and now is not told of any more. */
	g->woken = !status;
	arm(g, status ? AGAIN_NS : 0);
}

static void has_come(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	struct reading *g = sub->ctx;

	g->woken = g->expects = true;
	arm(g, 0);
}

/* Nothing is there: wait for the next message, or for the time to be over. */
static void wait_for_more(struct reading *g)
{
	struct pubsub *p = g->p;
	uint64_t now = env_now(p->home.env);

	if (now >= g->until_ns) {
		read_over(g, 0);
		return;
	}
	if (!g->sub.feed) {
		g->sub = (struct pubsub_sub){ .ready = has_begun, .message = has_come, .ctx = g };
		g->sub.lingers = true;
		g->sub.topic = g->read->topic;
		if (pubsub_follow(p, &g->sub))
			g->sub.feed = NULL;
	}
	/* A subscription finds lost notifications by itself. */
	arm(g, g->woken ? 0 : min_u64(g->until_ns - now, g->sub.feed ? UINT64_MAX : POLL_NS));
}

static void head_read(struct dht_op *op)
{
	struct reading *g = op->ctx;
	struct wire_pubsub_topic head;

	if (op->status && op->status != -ENOENT) {
		read_over(g, op->status);
		return;
	}
	if (op->status && !g->turn.granted && !g->sub.feed) {
		cursor_wait(g);
		return;
	}
	if (op->status || wire_set_decode(&wire_pubsub_topic_set, op->value, &head) ||
	    head.next <= g->next) {
		g->expects = false;
		wait_for_more(g);
		return;
	}
	if (topic_oldest(&head) > g->next) {
		g->p->count.lost++;
		g->read->lost = true;
		/* A later pending message may be pinned. */
		if (g->read->pending && !head.deleted && g->later > g->next)
			g->next = min_u64(g->later, head.first);
		else
			g->next = topic_oldest(&head);
	}
	arm(g, g->expects && !g->woken ? AGAIN_NS : 0);
	g->expects = true;
}

static void read_head(struct reading *g, void (*done)(struct dht_op *op))
{
	struct dht_op op = { .done = done, .ctx = g, .kind = DHT_GET };

	op.key = pubsub_key(g->keys, 't', g->read->topic, bytes_of(NULL, 0));
	queued_op_start(g->p, &g->get, &op);
}

static void log_read(struct dht_op *op)
{
	struct reading *g = op->ctx;
	struct wire_pubsub_batch b;
	struct dht_item item;
	size_t pos = 0;

	if (op->status) {
		read_over(g, op->status);
		return;
	}
	/* The topic says whether what is not there will come, or was removed. */
	g->later = 0;
	if (dht_op_item(op, &pos, &item) &&
	    !wire_set_decode(&wire_pubsub_batch_set, item.value, &b))
		g->later = b.first;
	if (!g->later || g->later > g->next)
		read_head(g, head_read);
	else
		read_over(g, 0);
}

static void read_log(struct reading *g)
{
	struct dht_op op = { .done = log_read, .ctx = g, .limit = READ_ITEMS };

	queued_search_start(g->p, &g->get, op, g->read->topic, g->next, g->keys);
}

bool pubsub_read_next(const struct pubsub_read *read, struct pubsub_read_pos *pos,
		      struct pubsub_message *m)
{
	const struct reading *g = read->found;
	struct wire_pubsub_batch b;
	struct dht_item item;

	if (!g || read->status || g->get.op.kind != DHT_RANGE)
		return false;
	while (true) {
		if (wire_bytes_list_next(&pos->messages, &pos->at, &m->data)) {
			m->topic = read->topic;
			m->number = pos->number++;
			m->time_us = pos->time_us;
			if (m->number >= g->next)
				return true;
			continue;
		}
		if (!dht_op_item(&g->get.op, &pos->item, &item) ||
		    wire_set_decode(&wire_pubsub_batch_set, item.value, &b) ||
		    (pos->number && b.first != pos->number))
			return false;
		pos->messages = b.messages;
		pos->at = 0;
		pos->number = b.first;
		pos->time_us = b.time;
	}
}

int pubsub_read(struct pubsub *p, struct pubsub_read *read)
{
	uint8_t key[PUBSUB_KEY_MAX];
	struct reading *g;

	read->state = NULL;
	read->found = NULL;
	read->lost = false;
	if (!topic_is_valid(read->topic) || (reader_is_group(read->name) && !read->setup))
		return -EINVAL;
	if (read->topic.len > PUBSUB_TOPIC_MAX || read->name.len > PUBSUB_NAME_MAX)
		return -EMSGSIZE;
	if (name_is_marked(pubsub_key(key, 'c', read->topic, read->name)))
		return -EINVAL;
	g = subscriber_alloc(p, sizeof(*g) + 2 * (BATCH_KEY_EXTRA + read->topic.len));
	if (!g) {
		p->count.refused++;
		return -ENOBUFS;
	}
	g->p = p;
	g->read = read;
	g->until_ns = env_now(p->home.env) + read->wait_ns;
	read->state = g;
	/* A reader that brings its position needs a transaction only to create the topic. */
	g->next = read->confirm;
	if (g->next)
		arm(g, 0);
	else
		cursor_wait(g);
	return 0;
}

void read_stop_waiting(struct pubsub_read *read)
{
	struct reading *g = read->state;

	if (!g || !g->until_ns)
		return;
	g->until_ns = 0;
	if (env_timer_armed(&g->timer))
		arm(g, 0);
}

void pubsub_read_stop(struct pubsub *p, struct pubsub_read *read)
{
	struct reading *g = read->state;

	xassert(p);
	read->state = NULL;
	if (g)
		reading_free(g);
}
