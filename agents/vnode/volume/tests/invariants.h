/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of a volume's replica. They hold between events. */
#ifndef _XOS_VNODE_VOLUME_TESTS_INVARIANTS_H
#define _XOS_VNODE_VOLUME_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <vnode/volume/volume_impl.h>

static inline void volume_check(const struct volume *v)
{
	const struct volume_image *image = &v->image;
	uint64_t index = image->index;

	if (v->damage) {
		xassert(!v->state.term);
		return;
	}
	/* A sync advances the base, and a snapshot waits for one. */
	xassert(image->base <= index && image->recent_from <= index);
	xassert(!image->syncing || (image->base < image->syncing && image->syncing - 1 <= index));
	xassert(!v->checkpoint || (image->syncing && v->checkpoint <= index));
	/* Only a primary has pending writes. They are in log order, and not in the image. */
	for (uint32_t i = v->pending.head; i != v->pending.tail; i++) {
		xassert(v->state.term && v->pending.v[i % VOLUME_PENDING_MAX].index > index);
		index = v->pending.v[i % VOLUME_PENDING_MAX].index;
	}
	if (!v->state.term)
		return;
	xassert(image->exact && !v->catching_up);
	/* Its lease begins after its predecessor's, and a successor would outwait it. */
	xassert(!v->lease.acquired || env_now(v->io.env) >= v->lease.not_before_ns);
	xassert(v->lease.ms <= v->state.config.lease_ms);
}

#endif
