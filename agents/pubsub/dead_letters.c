// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Moves the messages that a group has failed to process to its dead-letter topic, TOPIC@dead:GROUP.
 * A group of the same name and owner holds them there. It is created first. Then one transaction
 * acknowledges the messages and publishes them again, so each is always in exactly one backlog.
 * After any failure they stay pending, and a later fetch starts over.
 */
#include <pubsub/atomic.h>

#include <common/env/level.h>
#include <kv/acl/topic.h>
#include <pubsub/pubsub_priv.h>

/* Messages of one transaction, and the bytes from which it takes no further one. */
constexpr uint32_t DEAD_LETTERS_MAX = 64;
constexpr size_t DEAD_LETTERS_BYTES = 256 * 1024;
/* A message that is still pending is examined again after a move has started, or could not. */
constexpr uint64_t DEAD_MOVING_NS = 2 * CHANGE_NS;
constexpr uint64_t DEAD_WAITING_NS = ENV_SEC;

/**
 * struct dead_letters - the move in progress at a node; all its memory is from dht_heap()
 * @p: topics
 * @topic: of the group
 * @target: its dead-letter topic
 * @key: of the group there
 * @name: stored name of the group, in @key
 * @owner: of the group
 * @bytes: of the messages
 * @start: armed while further messages of the group may join
 * @create: makes the group of @target
 * @txn: moves the messages
 * @run: of @txn
 * @action: an acknowledgement and a publication for each message
 */
struct dead_letters {
	struct pubsub *p;
	struct name topic;
	struct name target;
	uint8_t key[PUBSUB_KEY_MAX];
	struct bytes name;
	char owner[USER_NAME_MAX + 1];
	size_t bytes;
	struct env_timer start;
	struct pubsub_read create;
	struct pubsub_txn txn;
	struct txn_run run;
	struct pubsub_action action[2 * DEAD_LETTERS_MAX];
};

static void move_end(struct dead_letters *d, int status)
{
	struct pubsub *p = d->p;
	struct heap *heap = dht_heap(p->home.dht);

	if (status) {
		p->count.dead_letters_delayed += d->txn.actions_n / 2;
	} else {
		p->count.dead_letters += d->txn.actions_n / 2;
		/* The trimmer records the backlog, and reports it. */
		topic_trim(p, name_bytes(&d->target));
	}
	for (uint32_t i = 1; i < d->txn.actions_n; i += 2)
		heap_free(heap, (void *)d->action[i].data.data);
	heap_free(heap, d->txn.mem);
	heap_free(heap, d);
	p->dead_letters = NULL;
}

static void moved(struct txn_run *run)
{
	move_end(run->ctx, run->status);
}

/*
 * Any subscriber may have created the group already. It passes to the owner of the messages, and only
 * that user's choice of lossy counts. A failure there must not lead to a further topic.
 */
static bool holder_setup(struct pubsub_read *read, struct wire_pubsub_cursor *cursor, bool is_new)
{
	bool own = bytes_eq(cursor->owner, read->user.name);

	if (own && cursor->dead_letters)
		return false;
	cursor->owner = read->user.name;
	cursor->lossy &= own;
	cursor->dead_letters = cursor->blocks = true;
	cursor->attempts = 0;
	return true;
}

static void holder_created(struct pubsub_read *read)
{
	struct dead_letters *d = read->ctx;
	int err = read->status;

	d->txn.mem = err ? NULL : heap_alloc(dht_heap(d->p->home.dht), pubsub_txn_size(&d->txn));
	if (!err)
		err = d->txn.mem ? pubsub_txn_start(d->p, &d->txn) : -ENOBUFS;
	if (err)
		move_end(d, err);
}

static void move_start(void *ctx)
{
	struct dead_letters *d = ctx;
	int err;

	d->create = (struct pubsub_read){ .done = holder_created,
					  .setup = holder_setup,
					  .ctx = d,
					  .topic = name_bytes(&d->target),
					  .name = d->name,
					  .user = { bytes_str(d->owner), true } };
	err = d->txn.actions_n ? pubsub_read(d->p, &d->create) : -ENOBUFS;
	if (err)
		move_end(d, err);
}

static struct dead_letters *move_new(struct pubsub *p, const struct group *g,
				     const struct group_call *c, struct bytes target)
{
	struct dead_letters *d = heap_alloc(dht_heap(p->home.dht), sizeof(*d));

	if (!d)
		return NULL;
	memset(d, 0, sizeof(*d));
	d->p = p;
	name_set(&d->topic, c->topic);
	name_set(&d->target, target);
	d->name = reader_of_key(group_key(d->key, target, c->name), target);
	memcpy(d->owner, g->owner, sizeof(d->owner));
	d->run = (struct txn_run){ .done = moved, .ctx = d };
	d->txn = (struct pubsub_txn){
		.run = &d->run, .actions = d->action, .user = fair_user(d->owner), .large = true
	};
	d->start = (struct env_timer){ .fire = move_start, .ctx = d };
	env_timer_set(p->home.env, &d->start, 0);
	return d;
}

static bool move_takes(const struct dead_letters *d, const struct group_call *c)
{
	return env_timer_armed(&d->start) && d->txn.actions_n < 2 * DEAD_LETTERS_MAX &&
	       d->bytes < DEAD_LETTERS_BYTES && bytes_eq(name_bytes(&d->topic), c->topic) &&
	       bytes_eq(reader_name(d->name), c->name);
}

/* Return: empty if there can be no such topic. */
static struct bytes target_of(const struct group_call *c, struct buf mem)
{
	/* The messages of these topics are bound to their names (alias.h). */
	if (pubsub_is_exact(c->topic) || buf_append(&mem, c->topic.data, c->topic.len) ||
	    buf_append(&mem, DEAD_INFIX, strlen(DEAD_INFIX)) ||
	    buf_append(&mem, c->name.data, c->name.len))
		return bytes_of(NULL, 0);
	return buf_bytes(&mem);
}

uint64_t dead_letter_add(struct pubsub *p, const struct group *g, const struct group_call *c,
			 const struct pubsub_message *m)
{
	uint8_t name[PUBSUB_TOPIC_MAX], *copy = NULL;
	struct bytes target = target_of(c, buf_of(name, sizeof(name)));
	struct dead_letters *d;

	/* A group that may not block publishers may not fill a topic either. */
	if (!group_holds(g, c->topic) || !topic_is_valid(target) ||
	    !feature_level_reached(p->home.env, FEATURE_LEVEL_0_5))
		return 0;
	d = p->dead_letters = p->dead_letters ?: move_new(p, g, c, target);
	if (d && move_takes(d, c))
		copy = heap_alloc(dht_heap(p->home.dht), m->data.len + 1);
	if (!copy) {
		p->count.dead_letters_delayed++;
		return DEAD_WAITING_NS;
	}
	if (m->data.len)
		memcpy(copy, m->data.data, m->data.len);
	d->bytes += m->data.len;
	d->action[d->txn.actions_n++] = (struct pubsub_action){ .verb = PUBSUB_ACK,
								.topic = name_bytes(&d->topic),
								.data = reader_name(d->name),
								.number = m->number,
								.user.shares = true };
	d->action[d->txn.actions_n++] =
		(struct pubsub_action){ .verb = PUBSUB_PUBLISH,
					.topic = name_bytes(&d->target),
					.data = bytes_of(copy, m->data.len) };
	return DEAD_MOVING_NS;
}
