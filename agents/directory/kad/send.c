// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Sends a provider's entries to the holders that lack them. Former holders are told to drop an
 * entry only after a current one has it.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* Entries that a repair checks before other events get their turn. */
#define REPAIR_BATCH 4096

static void transmit(struct own_send *s);

static struct table_entry *entry_of(const struct own_send *s)
{
	struct table_entry *e = table_find(&s->bucket->d->own.table, s->bucket->by_id.major, s->id);

	return e && e->stamp == s->entry_stamp ? e : NULL;
}

static void send_free(struct own_send *s)
{
	struct own_bucket *b = s->bucket;

	env_timer_cancel(b->d->env, &s->timer);
	s->bucket = NULL;
	b->d->own.sends--;
	if (!--b->sends && !b->repairing)
		bucket_idle(b);
	own_wake(b->d);
}

/* The current or former holders that an entry is to be sent to now. */
static uint16_t targets(struct own_bucket *b, const struct table_entry *e, bool former)
{
	uint16_t mask = bucket_holders(b, former) & (uint16_t)~e->acked;

	/* Other providers may rely on a mark. */
	if (former && e->by_id.minor < PHT_FANOUT)
		return 0;
	for (uint32_t i = 0; i < OWN_HOLDERS_MAX; i++) {
		if (mask >> i & 1 && b->holder[i].failed) {
			mask &= (uint16_t) ~(1U << i);
			b->incomplete = true;
		}
	}
	return mask;
}

static void round_start(struct own_send *s, const struct table_entry *e, bool dropping)
{
	struct directory *d = s->bucket->d;

	/* The lower bits say which slot it is; lookups set the highest bit. */
	s->ask_id = (env_random(d->env) >> 1) / OWN_SENDS_MAX * OWN_SENDS_MAX +
		    (uint64_t)(s - d->own.send);
	s->stamp = task_stamp(d);
	s->dropping = dropping;
	s->waiting = targets(s->bucket, e, dropping);
	s->refused = 0;
	s->tries = 0;
	transmit(s);
}

/* The current holders have replied, or have been asked often enough. */
static void stored(struct own_send *s, struct table_entry *e)
{
	struct own_bucket *b = s->bucket;
	uint16_t current = bucket_holders(b, false), lacking = current & (uint16_t)~e->acked;
	bool placed = e->acked & current;

	b->incomplete |= lacking || (!placed && bucket_holders(b, true));
	/* The holders have changed, or will with the next lookup. */
	if (e->pending && lacking & ~s->refused && !e->retried) {
		e->retried = true;
		bucket_dirty(b, e);
		send_free(s);
		return;
	}
	b->d->count.published++;
	b->d->count.unplaced += !placed;
	e->first &= !placed;
	if (e->pending) {
		if (!placed)
			bucket_retry(b);
		own_settled(b, e, !placed && s->refused);
	}
	e = entry_of(s);
	if (e && placed)
		round_start(s, e, true);
	else
		send_free(s);
}

static void round_end(struct own_send *s, struct table_entry *e)
{
	if (e && !s->dropping)
		stored(s, e);
	else
		send_free(s);
}

static void take_reply(struct own_send *s, struct table_entry *e, uint32_t slot,
		       const struct wire_dir_answer *m)
{
	struct own_bucket *b = s->bucket;
	uint16_t bit = (uint16_t)(1U << slot);

	s->waiting &= (uint16_t)~bit;
	if (m->refused)
		s->refused |= bit;
	else
		e->acked |= bit;
	b->load = m->load > b->load ? m->load : b->load;
	if (m->has_previous && e->first && !b->index)
		own_superseded(b->d, e, m->previous);
}

static struct wire_dir_store request_of(const struct own_send *s, const struct table_entry *e,
					uint8_t data[TABLE_DATA_MAX])
{
	const struct own_bucket *b = s->bucket;
	struct wire_dir_store m = { .ask_id = s->ask_id,
				    .held = table_read(e, env_now(b->d->env), data),
				    .stamp = s->stamp,
				    .bucket = b->by_id.major,
				    .has_bucket = b->index,
				    .child = (uint8_t)s->id,
				    .has_child = s->id < PHT_FANOUT,
				    .quota = b->policy.quota,
				    .has_quota = b->policy.quota != 0,
				    .first = e->first,
				    .awaited = e->awaited && e->pending };

	m.held.copies = bucket_count(bucket_holders(b, false));
	m.held.has_copies = true;
	if (s->dropping) {
		m.held.left_ms = 0;
		m.held.has_proof = false;
	}
	return m;
}

static void transmit(struct own_send *s)
{
	struct own_bucket *b = s->bucket;
	struct table_entry *e = entry_of(s);
	struct directory *d = b->d;
	uint8_t data[TABLE_DATA_MAX];
	struct wire_dir_store m;

	for (uint32_t i = 0; e && i < OWN_HOLDERS_MAX; i++) {
		const struct env_peer *peer = &b->holder[i].peer;
		struct buf out = buf_of(d->out, sizeof(d->out));
		struct wire_dir_answer reply = { .refused = false };

		if (!(s->waiting >> i & 1))
			continue;
		m = request_of(s, e, data);
		if (xos_id_eq(&peer->id, &d->kad.self.id)) {
			held_put(d, &peer->id, &m, &reply);
			take_reply(s, e, i, &reply);
		} else if (e->gone && MUTANT(dir_withdraws_untold)) {
			take_reply(s, e, i, &reply);
		} else if (s->tries == KAD_TRIES) {
			s->waiting &= (uint16_t) ~(1U << i);
			bucket_holder_failed(b, i);
		} else {
			xassert(!wire_dir_store_encode(&m, &out));
			(void)env_send_peer(d->env, peer,
					    out.len <= ENV_DGRAM_MSG_MAX ? ENV_DGRAM : ENV_STREAM,
					    buf_bytes(&out));
		}
	}
	if (e && s->waiting)
		env_timer_set(d->env, &s->timer, kad_patience(&d->kad, ++s->tries));
	else
		round_end(s, e);
}

static void send_late(void *ctx)
{
	transmit(ctx);
}

bool send_answer(struct directory *d, const struct env_peer *from, const struct wire_dir_answer *m)
{
	struct own_send *s = &d->own.send[m->ask_id % OWN_SENDS_MAX];
	struct table_entry *e;

	if (!s->bucket || s->ask_id != m->ask_id)
		return false;
	e = entry_of(s);
	for (uint32_t i = 0; e && i < OWN_HOLDERS_MAX; i++) {
		if (s->waiting >> i & 1 && xos_id_eq(&s->bucket->holder[i].peer.id, &from->id))
			take_reply(s, e, i, m);
	}
	if (!e || !s->waiting)
		round_end(s, e);
	return true;
}

void send_forget(struct own_bucket *b, uint16_t holders)
{
	for (struct own_send *s = b->d->own.send; b->sends && s < b->d->own.send + OWN_SENDS_MAX;
	     s++) {
		if (s->bucket == b)
			s->waiting &= (uint16_t)~holders;
	}
}

static void send_start(struct own_bucket *b, const struct table_entry *e)
{
	struct own_send *s = b->d->own.send;

	while (s->bucket)
		s++;
	*s = (struct own_send){ .bucket = b,
				.id = e->by_id.minor,
				.entry_stamp = e->stamp,
				.timer = { .fire = send_late, .ctx = s } };
	b->sends++;
	b->d->own.sends++;
	round_start(s, e, false);
}

static void repair(struct own_bucket *b, uint32_t *budget)
{
	struct own *own = &b->d->own;

	while (b->repairing && own->sends < OWN_SENDS_MAX / 2 && *budget) {
		struct table_entry *e = table_from(&own->table, b->by_id.major, b->repair_from);

		--*budget;
		b->repair_from = e ? e->by_id.minor + 1 : 0;
		if (e && !e->pending && (targets(b, e, false) || targets(b, e, true)))
			send_start(b, e);
		b->repairing = b->repair_from != 0;
		if (!b->repairing && !b->sends)
			bucket_idle(b);
	}
}

void send_work(struct directory *d)
{
	struct own *own = &d->own;
	uint32_t budget = REPAIR_BATCH;
	struct own_bucket *b, *next;

	cds_list_for_each_entry_safe(b, next, &own->ready, ready) {
		bool waits = false;

		if (cds_list_empty(&b->dirty) && own->sends >= OWN_SENDS_MAX / 2)
			break;
		while (!cds_list_empty(&b->dirty) && own->sends < OWN_SENDS_MAX) {
			struct table_entry *e =
				cds_list_first_entry(&b->dirty, struct table_entry, link);

			waits = !bucket_is_fresh(b);
			if (waits)
				break;
			table_unlink(&own->table, e);
			send_start(b, e);
		}
		repair(b, &budget);
		/* The end of a lookup makes a bucket ready again. */
		if (waits || (cds_list_empty(&b->dirty) && !b->repairing))
			cds_list_del_init(&b->ready);
		else if (cds_list_empty(&b->dirty))
			bucket_ready(b);
		if (own->sends == OWN_SENDS_MAX || !budget)
			break;
	}
	if (!budget)
		own_wake(d);
}
