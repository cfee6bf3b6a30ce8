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
	host_set_state(v, VNODE_HOST_CHANGING);
	v->ops->carry_begin(v->ctx);
	HOST_SEND(v, vh_snapshot, .index = index);
}

/* The switch that names the file in force at @index, or NULL for the file of the snapshot. */
static struct kept *file_at(const struct vnode *v, uint64_t index, struct bytes *file)
{
	struct kept *found = NULL;
	struct wire_vn_switch m;

	*file = bytes_str(v->base.path);
	for (struct kept *k = v->kept.v; k < v->kept.v + v->kept.n && k->index <= index; k++) {
		if (k->type == WIRE_VN_SWITCH && !k->skipped &&
		    !wire_vn_switch_decode(kept_message(v, k), &m) && m.has_path) {
			*file = m.path;
			found = k;
		}
	}
	return found;
}

/* The file of the service after the host's latest switch, which need not name one. */
static struct bytes host_file(const struct vnode *v)
{
	struct bytes file;

	file_at(v, v->host.switch_index, &file);
	return file;
}

bool upgrade_in_host(const struct vnode *v)
{
	return !bytes_eq(host_file(v), bytes_str(v->base.path));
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

const char *vnode_snapshot_file(const struct vnode *v)
{
	return v->base.path;
}

bool vnode_runs_file(const struct vnode *v, struct bytes file)
{
	if (!v->known || !bytes_eq(file, bytes_str(v->about.path)))
		return false;
	if (v->host.state == VNODE_HOST_NONE)
		return bytes_eq(file, bytes_str(v->base.path));
	return v->host.state == VNODE_HOST_READY && bytes_eq(file, host_file(v));
}

/* --- a file that does not run --------------------------------------------------------------- */

/* A callback of an earlier request passes the switch. */
static bool runs_after(const struct kept *k, const struct kept *change)
{
	return k->type == WIRE_VN_REQUEST && !k->skipped && (!k->about || k->about > change->index);
}

/*
 * The old file will execute the requests after the switch, so no client may have a reply of the new
 * one, now or later. That is the condition for skipping a request (final.c).
 */
static void propose_cancel(struct vnode *v, struct kept *change)
{
	for (const struct kept *k = change; k < v->kept.v + v->kept.n; k++) {
		if (runs_after(k, change) && !skippable(k) && !MUTANT(vnode_cancel_acknowledged))
			return;
	}
	if (!PROPOSE(v, vn_skip, .index = change->index, .checked = true))
		return;
	for (struct kept *k = change; k < v->kept.v + v->kept.n; k++)
		k->withheld |= runs_after(k, change);
	v->fault.awaits_skip = change->index;
	host_set_state(v, VNODE_HOST_NONE);
}

void upgrade_recover(struct vnode *v)
{
	struct bytes file;
	struct kept *change = file_at(v, v->host.switch_index, &file);

	if (!v->known || v->diverged || v->fault.rebuilding || v->ops->trial)
		return;
	if (change && leads_current(v))
		propose_cancel(v, change);
	/* The group has left that file behind, so the leader's snapshot does not need it. */
	else if (!v->leader && !bytes_eq(file, bytes_str(v->about.path)))
		service_rebuild(v, BROKEN_NS);
}

static void path_set(char *to, struct bytes file)
{
	memcpy(to, file.data, file.len);
	to[file.len] = '\0';
}

void upgrade_cancel(struct vnode *v, struct kept *k)
{
	struct bytes file;

	k->skipped = true;
	file_at(v, v->applied, &file);
	path_set(v->about.path, file);
	complain(v, "%s: the upgrade at log index %llu is rolled back; continuing with %s",
		 v->about.name, (unsigned long long)k->index, v->about.path);
	fault_clear(v);
	if (v->fault.rebuilding)
		return;
	env_timer_cancel(v->env, &v->fault.again);
	host_stop(v);
}

void vnode_load(const struct vnode *from, struct vnode *to, const char *file)
{
	to->secret = from->secret;
	to->rules = from->rules;
	to->about = from->about;
	path_set(to->about.path, bytes_str(file));
	to->known = to->snapshot.catch_up = true;
	to->applied = from->base.index;
	kept_clear(to, from->base.index);
	host_update(to);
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

bool vnode_repeatable(const struct vnode *v)
{
	/* The snapshot may carry the start of an upload. */
	bool good = v->base.policy != WIRE_VN_POLICY_HOT && !v->pieces.carried;

	for (uint32_t i = 0; good && i < v->kept.n; i++)
		good = repeatable(v, &v->kept.v[i]);
	return good;
}

/* The state at the last snapshot of @from, and the other file from there on. */
static bool repeat_begin(const struct vnode *from, struct vnode *to, const char *file)
{
	struct wire_vn_switch change = { .scheduler = from->base.scheduler,
					 .policy = from->base.policy,
					 .path = bytes_str(file),
					 .has_path = true };
	struct vnode_about about = from->about;
	struct wire_vn_spec spec = { .has_secret = false };
	struct buf b = buf_of(to->room, sizeof(to->room));

	to->secret = from->secret;
	to->rules = from->rules;
	if (from->base.index) {
		vnode_restored(to, from->base.index);
	} else {
		about.scheduler = from->base.scheduler;
		about.policy = from->base.policy;
		vnode_about_write(&about, &spec.about);
		xassert(!wire_vn_spec_encode(&spec, &b));
		vnode_apply(to, &(struct vnode_entry){ .data = buf_bytes(&b) });
	}
	b.len = 0;
	xassert(!wire_vn_switch_encode(&change, &b));
	return vnode_apply(to, &(struct vnode_entry){ .index = from->base.index,
						      .data = buf_bytes(&b) });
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

	if (from->about.policy == WIRE_VN_POLICY_HOT)
		return -EOPNOTSUPP;
	if (!vnode_repeatable(from))
		return -EAGAIN;
	good = repeat_begin(from, to, file);
	for (uint32_t i = 0; good && i < from->kept.n; i++) {
		const struct kept *k = &from->kept.v[i];

		good = vnode_apply(to, &(struct vnode_entry){ .index = k->index,
							      .time_ns = k->time_ns,
							      .session = k->session,
							      .seq = k->seq,
							      .data = kept_message(from, k) });
	}
	for (uint32_t i = 0; good && i < from->kept.n; i++) {
		const struct kept *k = &from->kept.v[i];

		if (k->skipped)
			good = repeat_skip(from, to, k);
		else if (k->type == WIRE_VN_REQUEST)
			answered(ctx, k->index, k->hash);
	}
	return good ? 0 : -EAGAIN;
}
