// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Records that this node provides with backend kad. It stores each at the nodes that are
 * nearest to its place, and again from time to time, as others come to be nearest. Only
 * the provider does so: a copy that others could hand on would be one that others could
 * make up. Who is not among the nearest any more is told to forget it.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* Again so soon after nobody took it. */
#define AGAIN_NS (2 * ENV_SEC)

static void own_lookup(struct dir_own *o);

static uint32_t holders_known(const struct dir_own *o)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < o->holders_n; i++)
		n += o->holder[i].known && !o->holder[i].drop;
	return n;
}

static void own_free(struct dir_own *o)
{
	if (o->look)
		kad_look_stop(o->look);
	env_timer_cancel(o->d->env, &o->timer);
	o->id = 0;
	o->look = NULL;
	o->ask_id = 0;
}

static void tell_task(struct dir_own *o, int status)
{
	struct dir_task *t = o->task;

	o->task = NULL;
	if (!t)
		return;
	t->op->holders = holders_known(o);
	task_end(t, status);
}

/* Next time: before a third of what is left is over. */
static void sleep_until_next(struct dir_own *o, bool placed)
{
	struct directory *d = o->d;
	uint64_t now = env_now(d->env), left = o->until_ns > now ? o->until_ns - now : 0;
	uint64_t ns = placed ? d->cfg.republish_ns : AGAIN_NS;

	ns = left / 3 < ns && placed ? left / 3 + ENV_MS : ns;
	env_timer_set(d->env, &o->timer, ns - ns / 4 + env_random_below(d->env, ns / 4 + 1));
}

/*
 * Whoever holds the record has said so, or was asked often enough. Who was told to forget it and
 * did not answer may hold it still, and is told again next time.
 */
static void round_ended(struct dir_own *o)
{
	bool placed = holders_known(o) != 0;
	uint32_t n = 0;

	o->ask_id = 0;
	o->d->count.published++;
	o->d->count.unplaced += !placed;
	for (uint32_t i = 0; i < o->holders_n; i++) {
		if (!o->holder[i].known || !o->holder[i].drop)
			o->holder[n++] = o->holder[i];
	}
	o->holders_n = n;
	sleep_until_next(o, placed);
	tell_task(o, placed ? 0 : -EHOSTUNREACH);
}

/* Ask those that have not said yet that they know. */
static void ask_holders(struct dir_own *o)
{
	struct directory *d = o->d;
	uint64_t now = env_now(d->env);
	struct wire_dir_store m = { .ask_id = o->ask_id, .stamp = o->stamp };
	uint32_t waiting = 0;

	for (uint32_t i = 0; i < o->holders_n; i++) {
		struct own_holder *h = &o->holder[i];
		struct buf b = buf_of(d->out, sizeof(d->out));

		if (h->known)
			continue;
		m.held = (struct wire_dir_held){ .record = bytes_of(o->record, o->len) };
		if (!h->drop && o->until_ns > now)
			m.held.left_ms = (uint32_t)((o->until_ns - now) / ENV_MS);
		if (xos_id_eq(&h->peer.id, &d->kad.self.id)) {
			h->known = held_put(d, &h->peer.id, &m);
			continue;
		}
		if (o->gone && MUTANT(dir_withdraws_untold)) {
			h->known = true;
			continue;
		}
		waiting++;
		xassert(!wire_dir_store_encode(&m, &b));
		(void)env_send_peer(d->env, &h->peer, ENV_DGRAM, buf_bytes(&b));
	}
	if (!waiting || o->tries == KAD_TRIES)
		round_ended(o);
	else
		env_timer_set(d->env, &o->timer, kad_patience(&d->kad, ++o->tries));
}

bool own_answer(struct directory *d, const struct env_peer *from, const struct wire_dir_answer *m)
{
	bool all = true, held = true;

	for (uint32_t i = 0; i < d->cfg.own_max; i++) {
		struct dir_own *o = &d->own[i];

		if (!o->ask_id || o->ask_id != m->ask_id)
			continue;
		for (uint32_t k = 0; k < o->holders_n; k++) {
			struct own_holder *h = &o->holder[k];

			if (xos_id_eq(&h->peer.id, &from->id)) {
				h->known = true;
				h->drop |= m->refused;
			}
			all &= h->known;
			held &= h->known || h->drop;
		}
		if (all)
			round_ended(o);
		else if (held && !o->gone)
			tell_task(o, holders_known(o) ? 0 : -EHOSTUNREACH);
		return true;
	}
	return false;
}

static void add_holder(struct dir_own *o, const struct env_peer *peer)
{
	for (uint32_t i = 0; i < o->holders_n; i++) {
		if (xos_id_eq(&o->holder[i].peer.id, &peer->id)) {
			o->holder[i] = (struct own_holder){ .peer = *peer };
			return;
		}
	}
	/* Those who do not answer for long give their places to others. */
	if (o->holders_n == OWN_HOLDERS_MAX)
		memmove(o->holder, o->holder + 1, --o->holders_n * sizeof(o->holder[0]));
	o->holder[o->holders_n++] = (struct own_holder){ .peer = *peer };
}

/* The nearest nodes that answered, this one among them if it is as near. */
static void choose_holders(struct dir_own *o, const struct kad_look *look)
{
	const struct kad *k = &o->d->kad;
	uint32_t left = o->replicas;
	bool self = false;

	for (uint32_t i = 0; i < o->holders_n; i++)
		o->holder[i] = (struct own_holder){ .peer = o->holder[i].peer, .drop = true };
	for (uint32_t i = 0; i < look->n && left; i++) {
		const struct kad_cand *c = &look->cand[i];

		if (c->state != KAD_DONE)
			continue;
		if (!self && kad_nearer(&o->place, &k->place, &c->place)) {
			self = true;
			add_holder(o, &k->self);
			left--;
		}
		if (left) {
			add_holder(o, &c->peer);
			left--;
		}
	}
	if (left && !self)
		add_holder(o, &k->self);
}

static void look_done(struct kad_look *look)
{
	struct dir_own *o = look->ctx;

	o->look = NULL;
	choose_holders(o, look);
	o->ask_id = env_random(o->d->env) >> 1 | 1;
	o->stamp = task_stamp(o->d);
	o->tries = 0;
	ask_holders(o);
}

static void own_late(void *ctx)
{
	struct dir_own *o = ctx;

	if (o->ask_id)
		ask_holders(o);
	else if (o->until_ns <= env_now(o->d->env))
		own_free(o);
	else if (!MUTANT(dir_no_republish))
		own_lookup(o);
}

static void own_lookup(struct dir_own *o)
{
	o->look = kad_look_new(&o->d->kad, &o->place);
	if (!o->look) {
		env_timer_set(o->d->env, &o->timer, AGAIN_NS);
		return;
	}
	o->look->done = look_done;
	o->look->ctx = o;
	kad_look_start(o->look);
}

/* Has every holder acknowledged the withdrawal of this record? */
static bool is_withdrawn(const struct dir_own *o)
{
	return o->gone && !o->task && !o->ask_id && o->holders_n &&
	       holders_known(o) == o->holders_n;
}

/* Free the slot of the oldest such record. */
static struct dir_own *own_evict(struct directory *d)
{
	struct dir_own *oldest = NULL;

	for (uint32_t i = 0; i < d->cfg.own_max; i++) {
		if (is_withdrawn(&d->own[i]) && (!oldest || d->own[i].stamp < oldest->stamp))
			oldest = &d->own[i];
	}
	if (oldest) {
		d->count.evicted++;
		own_free(oldest);
	}
	return oldest;
}

bool own_is_live(const struct directory *d, uint64_t id)
{
	for (uint32_t i = 0; i < d->cfg.own_max; i++) {
		if (d->own[i].id == id)
			return !d->own[i].gone;
	}
	return false;
}

bool own_example(const struct directory *d, struct bytes space, struct wire_dir_record *out)
{
	for (uint32_t i = 0; i < d->cfg.own_max; i++) {
		const struct dir_own *o = &d->own[i];

		if (o->id && !o->gone &&
		    !wire_dir_record_decode(bytes_of(o->record, o->len), out) &&
		    bytes_eq(out->space, space))
			return true;
	}
	return false;
}

static struct dir_own *own_find(struct directory *d, uint64_t id)
{
	struct dir_own *vacant = NULL;

	for (uint32_t i = 0; i < d->cfg.own_max; i++) {
		if (d->own[i].id == id)
			return &d->own[i];
		if (!vacant && !d->own[i].id)
			vacant = &d->own[i];
	}
	return vacant ? vacant : own_evict(d);
}

int own_provide(struct directory *d, struct dir_task *task, const struct wire_dir_record *m,
		struct bytes record)
{
	uint64_t id = dir_record_id(m);
	struct dir_own *o = own_find(d, id);
	bool known;

	if (!o)
		return -ENOBUFS;
	known = o->id != 0;
	if (known)
		tell_task(o, -ECANCELED);
	else
		o->holders_n = 0;
	if (o->look)
		kad_look_stop(o->look);
	o->id = id;
	/* A withdrawal counts for as long as what it ends could have. */
	if (!m->gone)
		o->until_ns = env_now(d->env) + m->ttl_ms * ENV_MS;
	else if (!known)
		o->until_ns = env_now(d->env) + task->space.ttl_ms * ENV_MS;
	o->gone = m->gone;
	o->replicas = task->space.replicas;
	o->ask_id = 0;
	o->task = task;
	env_timer_cancel(d->env, &o->timer);
	o->len = (uint16_t)record.len;
	memcpy(o->record, record.data, record.len);
	dir_place(m->space, (uint8_t)(dir_key_hash(m->key) % task->space.parts), &o->place);
	own_lookup(o);
	return 0;
}

void own_init(struct directory *d)
{
	for (uint32_t i = 0; i < d->cfg.own_max; i++) {
		d->own[i].d = d;
		d->own[i].timer = (struct env_timer){ .fire = own_late, .ctx = &d->own[i] };
	}
}

void own_forget_task(struct directory *d, const struct dir_task *task)
{
	for (uint32_t i = 0; i < d->cfg.own_max; i++) {
		if (d->own[i].task == task)
			d->own[i].task = NULL;
	}
}

void directory_own_attributes(struct directory *d, struct bytes space, struct attr_set *set)
{
	struct wire_dir_record m;
	struct attr a, known;

	for (const struct dir_own *o = d->own; o < d->own + d->cfg.own_max; o++) {
		if (!o->id || o->gone || o->until_ns <= env_now(d->env) ||
		    wire_dir_record_decode(bytes_of(o->record, o->len), &m) ||
		    !bytes_eq(m.space, space))
			continue;
		dir_record_attrs(&m, &d->set);
		for (uint32_t i = 0; i < d->set.n; i++) {
			attr_set_at(&d->set, i, &a);
			if (!attr_set_get(set, a.name, &known))
				attr_set_put(set, &a);
		}
	}
}
