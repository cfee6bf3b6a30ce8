// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The list of users who may not publish at all. A limit closes a topic only after a sweep has seen it, so
 * alone it would not stop a user who keeps filling further topics. The node of accounts.c stores the
 * list, and each node with publishers keeps a copy.
 */
#include <pubsub/pubsub_priv.h>

/* The copy is read this often while it is in use or lists a user. */
#define REFRESH_NS ENV_SEC

/**
 * struct overdrawn - the state
 * @copy: as last read or written
 * @wanted: what @change stores
 * @timer: starts @get
 * @due_ns: the earliest time for that
 * @get: reads the list
 * @key: for @get
 * @change: writes the list
 * @text: @wanted, encoded
 */
struct overdrawn {
	struct user_list copy;
	struct user_list wanted;
	struct env_timer timer;
	uint64_t due_ns;
	struct queued_op get;
	uint8_t key[PUBSUB_KEY_MAX];
	struct change change;
	uint8_t text[WIRE_PUBSUB_USERS * (MESSAGE_COST + sizeof(uint32_t))];
};

static struct bytes list_key(uint8_t *mem)
{
	return pubsub_key(mem, 'o', bytes_of(NULL, 0), bytes_of(NULL, 0));
}

static void copy_refresh(struct pubsub *p);

/* A list that cannot be read refuses no user. */
static void copy_read(struct dht_op *op)
{
	struct pubsub *p = op->ctx;
	struct user_list *copy = &p->overdrawn->copy;
	struct wire_pubsub_overdrawn stored;
	size_t pos = 0;

	copy->n = copy->barred = 0;
	if (op->status || wire_set_decode(&wire_pubsub_overdrawn_set, op->value, &stored))
		return;
	copy->barred = (uint32_t)min_u64(stored.barred, stored.users.n);
	while (copy->n < stored.users.n)
		wire_u32_list_next(&stored.users, &pos, &copy->v[copy->n++]);
	copy_refresh(p);
}

static void read_start(void *ctx)
{
	struct dht_op op = { .done = copy_read, .ctx = ctx, .kind = DHT_GET };
	struct pubsub *p = ctx;

	op.key = list_key(p->overdrawn->key);
	p->overdrawn->due_ns = env_now(p->home.env) + REFRESH_NS;
	queued_op_start(p, &p->overdrawn->get, &op);
}

static void copy_refresh(struct pubsub *p)
{
	struct overdrawn *o = p->overdrawn;

	if (env_timer_armed(&o->timer) || queued_op_active(&o->get))
		return;
	o->timer = (struct env_timer){ .fire = read_start, .ctx = p };
	env_timer_set(p->home.env, &o->timer, o->due_ns - min_u64(o->due_ns, env_now(p->home.env)));
}

int user_admit(struct pubsub *p, uint32_t user, struct bytes topic, bool consumes)
{
	const struct user_list *copy = &p->overdrawn->copy;

	if (!user || p->keep_all || topic_of_events(topic))
		return 0;
	copy_refresh(p);
	for (uint32_t i = 0; i < (consumes ? copy->barred : copy->n); i++) {
		if (copy->v[i] != user)
			continue;
		p->count.overdrawn++;
		return PUBSUB_FULL;
	}
	return 0;
}

static void list_write(struct change *c)
{
	struct overdrawn *o = c->ctx;
	const struct wire_pubsub_overdrawn list = { .users = { .v = o->wanted.v, .n = o->wanted.n },
						    .barred = o->wanted.barred,
						    .has_barred = true };
	struct buf text = buf_of(o->text, sizeof(o->text));
	struct bytes value = pubsub_encode(&wire_pubsub_overdrawn_set, &list, &text);

	change_write(c, list_key(change_key(c)), list.users.n ? value : bytes_of(NULL, 0));
	change_commit(c);
}

/* After a failure, the next sweep tries again. */
static void list_written(struct change *c, int status)
{
	struct overdrawn *o = c->ctx;

	if (!status)
		o->copy = o->wanted;
	copy_refresh(c->p);
}

void overdrawn_store(struct pubsub *p, const struct user_list *users)
{
	struct overdrawn *o = p->overdrawn;

	/* Another node may have made the previous sweep. */
	copy_refresh(p);
	if (o->change.active || (users->n == o->copy.n && users->barred == o->copy.barred &&
				 !memcmp(users->v, o->copy.v, users->n * sizeof(*users->v))))
		return;
	o->wanted = *users;
	change_init(&o->change, p, list_write, list_written, o);
	change_start(&o->change);
}

size_t overdrawn_arena_size(void)
{
	return sizeof(struct overdrawn);
}
