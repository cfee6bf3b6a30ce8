// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Another file of the service, by a vn-switch. When all before it has ended the
 * host writes its state, as for a snapshot, and a host that runs the other file
 * begins with it. That is no snapshot of the log: a host that begins anew does
 * what is between that and the switch with the old file, as the others did.
 */
#include "vnode_impl.h"

void upgrade_begin(struct vnode *v, uint64_t index)
{
	v->host = VNODE_HOST_CHANGING;
	v->ops->carry_begin(v->ctx);
	HOST_SEND(v, vh_snapshot, .index = index);
}

/* The file of the service after the host's latest switch, which need not name one. */
static struct bytes host_file(const struct vnode *v)
{
	struct bytes file = bytes_str(v->base_path);
	struct wire_vn_switch m;

	for (uint32_t i = 0; i < v->kept_n && v->kept[i].index <= v->host_switch; i++) {
		if (v->kept[i].type == WIRE_VN_SWITCH &&
		    !wire_vn_switch_decode(kept_message(v, &v->kept[i]), &m) && m.has_path)
			file = m.path;
	}
	return file;
}

/* All of it is there; the old host is of no use any more. */
static void upgrade_end(struct vnode *v)
{
	bool old = MUTANT(vnode_upgrade_from_snapshot);
	char file[WIRE_VH_PATH_MAX + 1] = "";
	struct bytes name = host_file(v);

	memcpy(file, name.data, name.len);
	v->ops->host_end(v->ctx);
	decisions_forget(v);
	host_load(v, file, old ? v->ops->image_read : v->ops->carry_read);
}

void upgrade_take(struct vnode *v, const struct wire_vh_chunk *m)
{
	struct buf b = buf_of(v->room, sizeof(v->room));

	xassert(!wire_vh_chunk_encode(m, &b));
	v->ops->carry_write(v->ctx, buf_bytes(&b));
	if (m->last)
		upgrade_end(v);
}

/* --- the same again, with another file ------------------------------------------------------ */

static bool repeatable(const struct vnode *v, const struct kept *k)
{
	struct wire_vn_switch m;

	if (k->type != WIRE_VN_SWITCH)
		return true;
	xassert(!wire_vn_switch_decode(kept_message(v, k), &m));
	return !m.has_path && m.policy != WIRE_VN_POLICY_HOT;
}

/* The state at the last snapshot of @from, and the other file from there on. */
static bool repeat_begin(const struct vnode *from, struct vnode *to, const char *file)
{
	struct wire_vn_switch change = { .scheduler = from->base_scheduler,
					 .policy = from->base_policy,
					 .path = bytes_str(file),
					 .has_path = true };
	struct vnode_about about = from->about;
	struct wire_vn_spec spec = { .has_secret = false };
	struct buf b = buf_of(to->room, sizeof(to->room));

	to->secret = from->secret;
	to->rules = from->rules;
	if (from->base) {
		vnode_restored(to, from->base);
	} else {
		about.scheduler = from->base_scheduler;
		about.policy = from->base_policy;
		vnode_about_write(&about, &spec.about);
		xassert(!wire_vn_spec_encode(&spec, &b));
		vnode_apply(to, &(struct vnode_entry){ .data = buf_bytes(&b) });
	}
	b.len = 0;
	xassert(!wire_vn_switch_encode(&change, &b));
	return vnode_apply(to, &(struct vnode_entry){ .index = from->base, .data = buf_bytes(&b) });
}

static bool repeat_skip(const struct vnode *from, struct vnode *to, const struct kept *k)
{
	struct wire_vn_skip m = { .index = k->index, .cut = k->cut };
	struct buf b = buf_of(to->room, sizeof(to->room));

	xassert(!wire_vn_skip_encode(&m, &b));
	return vnode_apply(to, &(struct vnode_entry){ .index = from->applied,
						      .time_ns = from->applied_ns,
						      .data = buf_bytes(&b) });
}

int vnode_repeat(struct vnode *from, struct vnode *to, const char *file, vnode_answered_fn answered,
		 void *ctx)
{
	bool good;

	if (from->base_policy == WIRE_VN_POLICY_HOT || from->about.policy == WIRE_VN_POLICY_HOT)
		return -EOPNOTSUPP;
	/* The snapshot carries the start of an upload. */
	if (from->pieces.carried)
		return -EAGAIN;
	good = repeat_begin(from, to, file);
	for (uint32_t i = 0; good && i < from->kept_n; i++) {
		const struct kept *k = &from->kept[i];

		good = repeatable(from, k) &&
		       vnode_apply(to, &(struct vnode_entry){ .index = k->index,
							      .time_ns = k->time_ns,
							      .session = k->session,
							      .seq = k->seq,
							      .data = kept_message(from, k) });
	}
	for (uint32_t i = 0; good && i < from->kept_n; i++) {
		const struct kept *k = &from->kept[i];

		if (k->skipped)
			good = repeat_skip(from, to, k);
		else if (k->type == WIRE_VN_REQUEST)
			answered(ctx, k->index, k->hash);
	}
	return good ? 0 : -EAGAIN;
}
