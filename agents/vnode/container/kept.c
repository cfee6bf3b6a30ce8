// SPDX-License-Identifier: GPL-2.0-or-later
/* Entries since the last snapshot: what a host that begins anew is fed with. */
#include "vnode_impl.h"

bool kept_room(const struct vnode *v, size_t len)
{
	return v->kept.n < v->kept.scale * VNODE_ENTRIES_MAX &&
	       v->kept.bytes_n + len <= v->kept.scale * VNODE_BYTES_MAX;
}

struct kept *kept_add(struct vnode *v, const struct vnode_entry *e, uint16_t type)
{
	struct kept *k = &v->kept.v[v->kept.n++];

	*k = (struct kept){
		.index = e->index,
		.time_ns = e->time_ns,
		.session = e->session,
		.seq = e->seq,
		.at = v->kept.bytes_n,
		.len = (uint32_t)e->data.len,
		.type = type,
	};
	memcpy(v->kept.bytes + v->kept.bytes_n, e->data.data, e->data.len);
	v->kept.bytes_n += k->len;
	return k;
}

/* Like the names of threads, it is unique enough to stand for the wait. */
static uint64_t wait_hash(uint16_t type, uint64_t request, uint64_t thread, uint32_t wait)
{
	return vsched_mix(vsched_mix(thread, request), (uint64_t)type << 32 | wait);
}

void kept_add_wait_end(struct vnode *v, const struct vnode_entry *e, uint16_t type,
		       uint64_t request, uint64_t thread, uint32_t wait)
{
	struct kept *k = kept_add(v, e, type);

	if (!v->kept.wait_ends.n) {
		memset(v->kept.buckets, 0, sizeof(v->kept.buckets));
		index_init(&v->kept.wait_ends, v->kept.buckets, WAIT_END_BUCKETS);
	}
	k->about = request;
	index_link(&v->kept.wait_ends, &k->by_wait, wait_hash(type, request, thread, wait));
}

bool kept_has_wait_end(const struct vnode *v, uint16_t type, uint64_t request, uint64_t thread,
		       uint32_t wait)
{
	return index_find(&v->kept.wait_ends, wait_hash(type, request, thread, wait), NULL);
}

uint32_t kept_from(const struct vnode *v, uint64_t index)
{
	uint32_t lo = 0, hi = v->kept.n, mid;

	while (lo < hi) {
		mid = (lo + hi) / 2;
		if (v->kept.v[mid].index < index)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

struct kept *kept_find(struct vnode *v, uint64_t index)
{
	uint32_t at = kept_from(v, index);

	return at < v->kept.n && v->kept.v[at].index == index ? &v->kept.v[at] : NULL;
}

struct bytes kept_message(const struct vnode *v, const struct kept *k)
{
	return bytes_of(v->kept.bytes + k->at, k->len);
}

static void follow(struct vnode *v, uint64_t index)
{
	v->kept.wait_ends = (struct index){ .n = 0 };
	v->host.fed = 0;
	v->base.index = index;
	v->base.scheduler = v->about.scheduler;
	v->base.policy = v->about.policy;
	v->rules.base_fresh = v->about.fresh_entropy;
	memcpy(v->base.path, v->about.path, sizeof(v->base.path));
	v->host.running = 0;
	v->calls.ended = 0;
	v->final.at = 0;
	v->final.open_at = 0;
}

void kept_clear(struct vnode *v, uint64_t index)
{
	v->kept.n = 0;
	v->kept.bytes_n = 0;
	v->kept.unanswered = 0;
	v->hot.waiting = 0;
	v->hot.part_maker = 0;
	v->pieces.upload = (struct vupload){ .id = 0 };
	v->pieces.carried = 0;
	final_host_ends(v);
	follow(v, index);
}

void kept_settle(struct vnode *v, uint64_t index)
{
	hot_keep_pending(v);
	follow(v, index);
}
