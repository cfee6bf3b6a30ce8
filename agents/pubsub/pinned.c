// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A job that is postponed for long must neither be lost nor keep the acknowledged messages after it in
 * the backlog. When space is short, a trimmer therefore pins its batch: the topic's first message moves
 * past the batch, but its key stays. A redelivery reads a batch by its key, and so still finds it.
 *
 * Each trimmer starts with a pass that deletes the pinned batches without a pending message.
 */
#include <pubsub/pubsub_priv.h>

#include <stdcountof.h>

#include <common/env/level.h>

/* The pause between two passes over a topic: this time, and a multiple of the duration of the first. */
constexpr uint64_t PINNED_PAUSE_NS = ENV_SEC / 2;
constexpr uint64_t PINNED_PAUSE_TIMES = 4;

bool pinning_wanted(const struct trimmer *t)
{
	const struct pressure pressure = accounts_pressure(t->p, &t->head);

	/* An agent of 0.4.0 would take the message for lost. */
	if (t->unmoved || !feature_level_reached(t->p->home.env, FEATURE_LEVEL_0_5))
		return false;
	/* No later message has been acknowledged. */
	if (t->readers.next - t->head.first <= t->readers.pending)
		return false;
	return pressure.before || topic_size(&t->head) > t->p->limits.backlog_bytes / 2;
}

static struct trim_pause *pause_of(const struct trimmer *t)
{
	return &t->p->pinned_paused[pubsub_bucket(t->p, name_bytes(&t->topic))];
}

static void page_read(struct dht_op *op)
{
	struct trimmer *t = op->ctx;
	struct dht_item item;

	if (op->status) {
		trim_over(t, op->status);
		return;
	}
	t->pinned.more = op->more;
	for (size_t pos = 0; t->old_n < countof(t->old) && dht_op_item(op, &pos, &item);) {
		bool valid = old_decode(&item, &t->old[t->old_n]);

		t->p->count.strange += !valid;
		t->old_n += valid;
	}
	readers_read(t);
}

static void page_start(struct trimmer *t)
{
	struct dht_op op = { .done = page_read, .ctx = t, .brief = true, .limit = countof(t->old) };
	struct bytes topic = name_bytes(&t->topic);

	t->old_n = 0;
	t->unmoved = false;
	t->pinned.first = t->head.first;
	batches_range(&op, topic, t->pinned.from, t->key);
	op.to = batch_key(t->end, topic, t->head.first);
	queued_op_start(t->p, &t->get, &op);
}

bool pinned_pass_start(struct trimmer *t)
{
	uint64_t now = env_now(t->p->home.env);
	const struct trim_pause *pause = pause_of(t);

	if (!t->head.pinned)
		return false;
	if (!t->all && pause->hash == pubsub_hash(t->p, name_bytes(&t->topic)) &&
	    now < pause->until_ns)
		return false;
	t->pinned = (struct pinned_pass){ .active = true, .began_ns = now };
	page_start(t);
	return true;
}

/*
 * Two nodes may subtract the same batch. A backup takes pinned batches only if the size is not 0, so
 * only a pass that has found no more of them sets it to that.
 */
void pinned_release(struct trimmer *t)
{
	uint64_t before = t->head.pinned;

	for (const struct old *old = t->old; old < t->old + t->old_n; old++) {
		if (!t->all && old_is_awaited(t, old))
			continue;
		old_delete(t, old);
		t->gone++;
		if (t->head.pinned)
			t->head.pinned -= min_u64(t->head.pinned - 1, old_size(old));
	}
	if (!t->pinned.kept && !t->pinned.more && t->gone == t->old_n &&
	    t->head.first == t->pinned.first)
		t->head.pinned = 0;
	t->freed = before - t->head.pinned;
	if (t->gone || t->freed)
		trim_commit(t);
	else
		change_give_up(&t->change, 0);
}

void pinned_page_end(struct trimmer *t)
{
	uint64_t now = env_now(t->p->home.env);

	t->pinned.kept |= t->gone < t->old_n;
	if (t->pinned.more && t->old_n) {
		t->pinned.from = t->old[t->old_n - 1].last + 1;
		if (t->pinned.from < t->head.first) {
			page_start(t);
			return;
		}
	}
	*pause_of(t) = (struct trim_pause){
		.hash = pubsub_hash(t->p, name_bytes(&t->topic)),
		.until_ns = now + PINNED_PAUSE_NS + PINNED_PAUSE_TIMES * (now - t->pinned.began_ns),
	};
	t->pinned.active = false;
	trim_read(t);
}
