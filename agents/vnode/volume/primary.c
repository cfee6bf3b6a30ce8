// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The primary's block device. A write is complete when it is in the log, as in a disk's cache.
 * Only committed writes reach the image, so a deposed primary has nothing to undo.
 */
#include "volume_impl.h"

/* The log does not report when it has space again. */
#define RETRY_NS (2 * ENV_MS)

static bool deposed(const struct volume *v, uint64_t term)
{
	return !v->state.term || (term != v->state.term && !MUTANT(volume_ignores_term));
}

static int wait_for_log(struct volume *v)
{
	v->io.stats->write_waits++;
	order_hurry(v->io.group);
	if (!env_timer_armed(&v->notify))
		env_timer_set(v->io.env, &v->notify, RETRY_NS);
	return -EAGAIN;
}

static int propose(struct volume *v, struct bytes entry, uint64_t offset, uint64_t len)
{
	struct volume_pending *p = &v->pending;
	uint64_t index = 0;

	if (p->tail - p->head < VOLUME_PENDING_MAX)
		index = order_append(v->io.group, entry);
	if (!index)
		return wait_for_log(v);
	p->v[p->tail++ % VOLUME_PENDING_MAX] =
		(struct pending_write){ index, offset, offset + len };
	return 0;
}

void primary_applied(struct volume *v, uint64_t index)
{
	struct volume_pending *p = &v->pending;

	if (p->head == p->tail || p->v[p->head % VOLUME_PENDING_MAX].index != index)
		return;
	p->head++;
	volume_notify(v);
}

int volume_write(struct volume *v, uint64_t term, const struct wire_vol_change *change)
{
	struct wire_vol_change c = { .offset = change->offset, .length = change->length };
	int err;

	if (deposed(v, term))
		return -ESTALE;
	if (!extents_valid(change))
		return -EINVAL;
	if (!v->throttle.credit && env_now(v->io.env) < v->throttle.until_ns)
		return wait_for_log(v);
	if (!volume_is_zero(change->data))
		c.data = change->data;
	err = propose(v, volume_encode(v, &wire_vol_change_msg, &c), c.offset, c.length);
	if (!err && v->throttle.credit)
		v->throttle.credit--;
	return err;
}

int volume_flush(struct volume *v, uint64_t term)
{
	if (deposed(v, term))
		return -ESTALE;
	if (v->pending.head == v->pending.tail || MUTANT(volume_flush_early))
		return 0;
	order_hurry(v->io.group);
	return -EAGAIN;
}

int volume_read(struct volume *v, uint64_t term, uint64_t offset, void *out, size_t len)
{
	if (deposed(v, term))
		return -ESTALE;
	if ((offset | len) % VOLUME_BLOCK)
		return -EINVAL;
	/* Rare, because the file system's cache has what was just written. */
	for (uint32_t i = v->pending.head; i != v->pending.tail; i++) {
		const struct pending_write *w = &v->pending.v[i % VOLUME_PENDING_MAX];

		if (w->offset < offset + len && offset < w->end && !MUTANT(volume_reads_stale))
			return volume_flush(v, term);
	}
	return extents_read(v, offset, out, len);
}

int volume_configure(struct volume *v, const struct wire_vol_config *config)
{
	if (!v->state.term)
		return -ESTALE;
	if (config->size < v->state.config.size || config->size > VOLUME_SIZE_MAX ||
	    config->size % VOLUME_EXTENT)
		return -EINVAL;
	return propose(v, volume_encode(v, &wire_vol_config_msg, config), 0, 0);
}
