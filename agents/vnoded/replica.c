// SPDX-License-Identifier: GPL-2.0-or-later
/* A replica: its log, its container and its host, tied together. */
#include "vnoded.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/daemon/log.h>
#include <grid/desired/desired.h>
#include <vnode/container/revision.h>
#include <vnode/order/replay.h>
#include <vnoded/service/files.h>
#include <vnoded/service/service.h>

#include "restored_placement.h"

#define SPEC_RETRY_NS (100 * ENV_MS)
#define ENTRY_MAX     (WIRE_VH_ARGS_MAX + 4096)

/* An entry of the container on its way; nobody waits for it. */
struct proposal {
	struct order_op op;
	struct cds_list_head node;
};

static struct env *env_of(const struct replica *r)
{
	return env_uv_env(r->d->agent.env);
}

static size_t memory_size(const struct vnoded *d)
{
	return (vnode_arena_size(vnoded_scale(&d->config)) + 4095) & ~(size_t)4095;
}

/* --- what the container asks for -------------------------------------------------------- */

static void proposed(struct order_op *op, enum order_status status, uint64_t index,
		     struct bytes reply)
{
	struct proposal *p = op->ctx;

	cds_list_del(&p->node);
	free(p);
}

bool replica_propose(struct replica *r, struct bytes entry, enum order_room room)
{
	struct order_request q = { .data = entry, .room = room };
	struct proposal *p;

	/* A diverged replica applies nothing, so it would repeat its proposals forever. */
	if (r->role != ORDER_LEADER || vnode_diverged(r->core))
		return false;
	p = calloc(1, sizeof(*p));
	if (!p)
		return false;
	p->op.done = proposed;
	p->op.ctx = p;
	if (order_propose(r->group, &q, &p->op) != ORDER_OK) {
		free(p);
		return false;
	}
	cds_list_add_tail(&p->node, &r->proposals);
	return true;
}

static bool op_propose(void *ctx, struct bytes entry)
{
	struct wire_header h;
	bool skip = !wire_header_decode(entry, &h) && h.type == WIRE_VN_SKIP;

	return replica_propose(ctx, entry, skip ? ORDER_ROOM_LAST : ORDER_ROOM_INNER);
}

static bool op_roomy(void *ctx)
{
	struct replica *r = ctx;

	return order_roomy(r->group);
}

/* A long reply follows its message, and is too long to be remembered. */
static void reply_in_session(struct replica *r, const struct vnode_answer *a)
{
	size_t tail = a->data.len > WIRE_VH_REPLY_MAX ? a->data.len : 0;
	struct wire_vn_reply m = { .result = a->result,
				   .error = a->error,
				   .data = bytes_of(a->data.data, a->data.len - tail) };
	static uint8_t room[ENTRY_MAX];
	uint8_t *memory = tail ? malloc(sizeof(room) + tail) : room;
	struct buf b = buf_of(memory, sizeof(room) + tail);

	xassert(memory && !wire_vn_reply_encode(&m, &b) && !buf_append(&b, a->data.data, tail));
	order_reply(r->group, a->session, a->seq, buf_bytes(&b));
	if (tail)
		free(memory);
}

static void op_answer(void *ctx, const struct vnode_answer *a)
{
	struct replica *r = ctx;

	if (a->early)
		replied_early(&r->replied, a->index);
	if (a->session)
		reply_in_session(r, a);
	else
		call_replied(r->d, a);
}

static void op_call(void *ctx, const struct vnode_call *c)
{
	struct replica *r = ctx;

	nested_begin(r->d, r->id, c);
}

static bool op_read_get(void *ctx, uint64_t ticket, struct vnode_query *query)
{
	struct replica *r = ctx;

	return call_read_get(r->d, ticket, query);
}

static void op_read_done(void *ctx, const struct vnode_answer *a)
{
	struct replica *r = ctx;

	call_read_done(r->d, a);
}

static void op_resume(void *ctx)
{
	struct replica *r = ctx;

	env_timer_set(env_of(r), &r->resume, 0);
}

static void op_unfit(void *ctx)
{
	struct replica *r = ctx;

	if (order_transfer(r->group, 0) == ORDER_OK && !r->unfit) {
		log_say(ENV_WARN, "%s: the service does not run here; transferring the leadership",
			replica_name(r));
		r->unfit = true;
	}
	/* Since op_rebuild() it has accepted no call but one to resume. */
	if (!vnode_diverged(r->core))
		calls_lost(r->d, r->id);
}

static void op_rebuild(void *ctx)
{
	struct replica *r = ctx;

	order_rebuild(r->group);
	calls_lost(r->d, r->id);
}

static bool op_rebuild_cancel(void *ctx)
{
	struct replica *r = ctx;

	return order_rebuild_cancel(r->group);
}

bool replica_current(const struct replica *r)
{
	return replica_applied(r) >= r->inherited;
}

static bool op_current(void *ctx)
{
	return replica_current(ctx);
}

static bool op_peek(void *ctx, uint64_t index, struct bytes *data)
{
	struct replica *r = ctx;

	return order_peek(r->group, index, data);
}

static bool op_usage(void *ctx, uint32_t tid, struct vnode_usage *out)
{
	struct replica *r = ctx;

	return usage_read(r->host.process.pid, (pid_t)tid, out);
}

static const char *op_blocked_in(void *ctx, uint32_t tid)
{
	struct replica *r = ctx;

	return blocked_call(r->host.process.pid, (pid_t)tid);
}

static uint64_t op_time(void *ctx)
{
	struct replica *r = ctx;

	return r->group ? order_time(r->group) : 0;
}

static void op_host_begin(void *ctx)
{
	struct replica *r = ctx;

	hostio_begin(&r->host);
}

/* Clients are answered by the leader's host: for that of a follower only reads may wait. */
static bool in_no_hurry(const struct replica *r, struct bytes msg)
{
	struct wire_header h;

	return r->role != ORDER_LEADER && !vnode_reads_wait(r->core) &&
	       !wire_header_decode(msg, &h) && h.type == WIRE_VH_REQUEST;
}

static void op_host_send(void *ctx, struct bytes msg)
{
	struct replica *r = ctx;

	if (in_no_hurry(r, msg))
		hostio_send_late(&r->host, msg);
	else
		hostio_send(&r->host, msg);
}

static void op_host_end(void *ctx)
{
	struct replica *r = ctx;

	hostio_end(&r->host);
}

static const struct progress *op_progress(void *ctx)
{
	struct replica *r = ctx;

	return r->host.process.progress;
}

static const char *op_directory(void *ctx, const char *file)
{
	struct replica *r = ctx;

	files_request(r, file);
	return files_directory(r->d, bytes_str(file));
}

static const char *op_last_words(void *ctx)
{
	const struct hostio *h = &((struct replica *)ctx)->host;

	return h->err == -ENOENT ? "xos-vnhost is missing; check [vnode] host in vnoded.conf" :
				   h->output.last_words;
}

static struct bytes op_image_read(void *ctx, uint64_t *pos)
{
	struct replica *r = ctx;

	return image_message(&r->image, pos);
}

/* An I/O error; a full disk is handled by image.c. The other replicas continue without this one. */
static void image_failed(struct replica *r, int err)
{
	log_say(ENV_ERR, "%s: %s", r->image.path, strerror(-err));
	image_end(&r->image, false);
	image_end(&r->carried, false);
	vnoded_disk_failed(r->d);
}

static bool op_image_begin(void *ctx)
{
	struct replica *r = ctx;

	if (r->exporting || image_begin(&r->image))
		return false;
	if (order_snapshot_begin(r->group) == ORDER_OK) {
		trial_snapshot_begins(r);
		return true;
	}
	image_end(&r->image, false);
	return false;
}

static void op_image_write(void *ctx, struct bytes msg)
{
	struct replica *r = ctx;
	int err = r->d->disk_failed ? 0 : image_write(&r->image, msg);

	trial_snapshot_piece(r, msg);
	if (err)
		image_failed(r, err);
}

/* Hand the file to the log, as fast as it takes it. */
static void export(struct replica *r)
{
	uint8_t bytes[16384];
	size_t n, taken = 0;

	while (r->exporting) {
		n = image_bytes(&r->image, r->export_pos, bytes, sizeof(bytes));
		if (!n) {
			r->exporting = false;
			order_snapshot_end(r->group);
			return;
		}
		switch (order_snapshot_write(r->group, bytes_of(bytes, n), &taken)) {
		case ORDER_OK:
			r->export_pos += n;
			break;
		case ORDER_BUSY:
			r->export_pos += taken;
			return;
		default:
			r->exporting = false;
		}
	}
}

static void op_image_end(void *ctx, bool good)
{
	struct replica *r = ctx;

	good = good && !r->d->disk_failed;
	image_end(&r->image, good);
	trial_snapshot_ends(r);
	if (!good) {
		order_snapshot_cancel(r->group);
		return;
	}
	r->exporting = true;
	r->export_pos = 0;
	export(r);
}

static void op_carry_begin(void *ctx)
{
	struct replica *r = ctx;
	int err = image_begin(&r->carried);

	if (err)
		image_failed(r, err);
}

static void op_carry_write(void *ctx, struct bytes msg)
{
	struct replica *r = ctx;
	int err = r->d->disk_failed ? 0 : image_write(&r->carried, msg);

	if (err)
		image_failed(r, err);
}

static struct bytes op_carry_read(void *ctx, uint64_t *pos)
{
	struct replica *r = ctx;

	image_end(&r->carried, true);
	return image_message(&r->carried, pos);
}

static const struct vnode_ops core_ops = {
	.propose = op_propose,
	.roomy = op_roomy,
	.answer = op_answer,
	.call = op_call,
	.read_get = op_read_get,
	.read_done = op_read_done,
	.resume = op_resume,
	.unfit = op_unfit,
	.rebuild = op_rebuild,
	.rebuild_cancel = op_rebuild_cancel,
	.current = op_current,
	.peek = op_peek,
	.usage = op_usage,
	.blocked_in = op_blocked_in,
	.time = op_time,
	.host_begin = op_host_begin,
	.host_send = op_host_send,
	.host_end = op_host_end,
	.progress = op_progress,
	.directory = op_directory,
	.last_words = op_last_words,
	.image_read = op_image_read,
	.image_begin = op_image_begin,
	.image_write = op_image_write,
	.image_end = op_image_end,
	.carry_begin = op_carry_begin,
	.carry_write = op_carry_write,
	.carry_read = op_carry_read,
};

/* --- what the log says ------------------------------------------------------------------ */

static bool on_apply(void *ctx, const struct order_entry *e)
{
	struct replica *r = ctx;
	struct vnode_entry v = {
		.index = e->index,
		.time_ns = e->time_ns,
		.session = e->session,
		.seq = e->seq,
		.mine = r->role == ORDER_LEADER && e->term == r->term,
		.unreplied = replied_never(&r->replied, e->term, e->index),
		.data = e->data,
	};

	if (r->program)
		return volume_apply(program_volume(r->program), e);
	if (!vnode_about(r->core) && program_recognize(e->data))
		return program_open(r, e->data);
	return vnode_apply(r->core, &v);
}

static void on_restore_begin(void *ctx, uint64_t index)
{
	struct replica *r = ctx;
	int err;

	r->exporting = false;
	r->restore_index = index;
	r->restore_begun = false;
	if (r->program)
		return;
	vnode_forget(r->core);
	calls_lost(r->d, r->id);
	err = image_begin(&r->image);
	if (err)
		image_failed(r, err);
}

static bool on_restore_data(void *ctx, struct bytes data)
{
	struct replica *r = ctx;
	int err;

	if (!r->restore_begun && program_recognize(data))
		return program_restore(r, data);
	r->restore_begun = true;
	err = r->d->disk_failed ? 0 : image_write(&r->image, data);
	if (err)
		image_failed(r, err);
	return true;
}

static void on_restore_end(void *ctx)
{
	struct replica *r = ctx;

	if (r->d->disk_failed || r->program)
		return;
	image_end(&r->image, true);
	vnode_restored(r->core, r->restore_index);
}

/* Until the log says what the virtual node is, its leader tries to have it said. */
static void say_about(void *ctx)
{
	uint8_t secret[WIRE_VH_SECRET_LEN];
	struct wire_vn_spec m = { .secret = bytes_of(secret, sizeof(secret)),
				  .has_secret = true,
				  .has_revision3_since = true,
				  .has_revision4_since = true };
	static uint8_t room[ENTRY_MAX];
	struct buf b = buf_of(room, sizeof(room));
	struct replica *r = ctx;

	if (vnode_about(r->core))
		r->founding = 0;
	if (!r->founding || r->role != ORDER_LEADER)
		return;
	m.has_revision5_since = r->founding >= REVISION_KEYS;
	vnode_about_write(&r->about, &m.about);
	vnode_secret_draw(env_of(r), secret);
	xassert(!wire_vn_spec_encode(&m, &b));
	op_propose(r, buf_bytes(&b));
	env_timer_set(env_of(r), &r->spec, SPEC_RETRY_NS);
}

/* Does the host here do requests also when another replica leads? */
static bool works(const struct replica *r)
{
	const struct vnode_about *a = vnode_about(r->core);

	return a && a->policy != WIRE_VN_POLICY_WARM && a->policy != WIRE_VN_POLICY_COLD;
}

static void leadership_begins(struct replica *r, uint64_t term)
{
	struct order_info info;

	/* A new group of one replica elects it before order_group_create() returns. */
	r->inherited = 0;
	if (r->group) {
		order_group_info(r->group, &info);
		r->inherited = info.last;
	}
	replied_leads(&r->replied, term);
	revision_lead(r);
}

static void on_role(void *ctx, enum order_role role, uint64_t term, uint64_t leader)
{
	struct replica *r = ctx;
	bool led = r->role == ORDER_LEADER;

	if (role == ORDER_LEADER && (!led || term != r->term))
		leadership_begins(r, term);
	r->role = role;
	r->term = term;
	vnode_role(r->core, role == ORDER_LEADER);
	if (r->program)
		volume_role_changed(program_volume(r->program));
	if (led && role != ORDER_LEADER && !works(r))
		calls_lost(r->d, r->id);
	if (leader)
		calls_again(r->d, r->id);
	if (role == ORDER_LEADER && r->founding)
		env_timer_set(env_of(r), &r->spec, 0);
}

static void on_snapshot_wanted(void *ctx, uint64_t applied)
{
	struct replica *r = ctx;

	if (r->program) {
		volume_checkpoint(program_volume(r->program));
		return;
	}
	/* It is busy, and writes its memory from one end to the other. An idle one needs few pages. */
	if (!vnode_stats(r->core)->snapshots)
		madvise(r->memory, memory_size(r->d), MADV_HUGEPAGE);
	vnode_snapshot_wanted(r->core);
}

static void on_snapshot_room(void *ctx)
{
	export(ctx);
}

static const struct order_service service = {
	.apply = on_apply,
	.restore_begin = on_restore_begin,
	.restore_data = on_restore_data,
	.restore_end = on_restore_end,
	.role = on_role,
	.members = program_members_changed,
	.snapshot_wanted = on_snapshot_wanted,
	.snapshot_room = on_snapshot_room,
	.installable = program_installable,
};

/* --- what the host says ----------------------------------------------------------------- */

static bool host_message(void *ctx, const struct wire_header *h)
{
	struct replica *r = ctx;

	r->unfit = r->unfit && h->type != WIRE_VH_READY;
	return vnode_host_message(r->core, h);
}

static const char *host_name(void *ctx)
{
	return replica_name(ctx);
}

static void host_taken(void *ctx)
{
	vnode_host_room(((struct replica *)ctx)->core);
}

static void host_gone(void *ctx)
{
	struct replica *r = ctx;

	vnode_host_gone(r->core);
}

/* --- life ------------------------------------------------------------------------------- */

static void resume(void *ctx)
{
	struct replica *r = ctx;

	order_resume(r->group);
}

/* Mapped, not allocated: most of it is never touched. */
static struct replica *replica_new(struct vnoded *d, uint64_t id)
{
	struct replica *r = calloc(1, sizeof(*r));
	struct arena arena;

	xassert(r);
	r->memory = mmap(NULL, memory_size(d), PROT_READ | PROT_WRITE,
			 MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (r->memory == MAP_FAILED) {
		free(r);
		return NULL;
	}
	arena_init(&arena, r->memory, memory_size(d));
	r->d = d;
	r->id = id;
	r->host.env = d->agent.env;
	r->host.keeper = &d->keeper;
	r->host.process.fd = -1;
	r->host.message = host_message;
	r->host.taken = host_taken;
	r->host.gone = host_gone;
	r->host.name = host_name;
	r->host.ctx = r;
	r->resume.fire = resume;
	r->resume.ctx = r;
	r->spec.fire = say_about;
	r->spec.ctx = r;
	CDS_INIT_LIST_HEAD(&r->proposals);
	replied_open(&r->replied, d->config.agent.run_dir, id);
	image_init(&r->image, d->config.agent.data_dir, id);
	image_init(&r->carried, d->config.agent.data_dir, id);
	r->core = vnode_create(&arena, vnoded_scale(&d->config), env_of(r), &core_ops, r,
			       d->config.services, id);
	cds_list_add_tail(&r->node, &d->replicas);
	return r;
}

static void replica_free(struct replica *r)
{
	change_abandon(r);
	upgrade_abandon(r);
	drain_forget(r);
	trial_abandon(r);
	removal_abandon(r);
	vnode_stop(r->core);
	env_timer_cancel(env_of(r), &r->resume);
	env_timer_cancel(env_of(r), &r->spec);
	retry_stop(&r->revision.retry);
	replied_close(&r->replied);
	hostio_end(&r->host);
	image_exit(&r->image);
	image_exit(&r->carried);
	munmap(r->memory, memory_size(r->d));
	cds_list_del(&r->node);
	free(r);
}

int replica_open(struct vnoded *d, uint64_t id)
{
	struct replica *r = replica_new(d, id);
	enum order_status s;

	if (!r)
		return -ENOMEM;
	restored_placement_load(r);
	s = order_group_open(d->order, id, &service, r, &r->group);
	if (s == ORDER_OK)
		return 0;
	log_say(ENV_ERR,
		"group %016llx: its snapshot is damaged or missing; to delete the replica: xosctl vnode delete %016llx here",
		(unsigned long long)id, (unsigned long long)id);
	r->group = NULL;
	replica_free(r);
	return -EIO;
}

int replica_found(struct vnoded *d, uint64_t id, uint64_t tag, const struct order_members *members,
		  const struct wire_vn_about *about, uint32_t revision)
{
	struct replica *r = replica_by_id(d, id);
	enum order_status s;

	if (r)
		return 0;
	if (desired_retiring(d->agent.desired))
		return -ESHUTDOWN;
	r = replica_new(d, id);
	if (!r)
		return -ENOMEM;
	vnode_about_read(about, &r->about);
	r->founding = (uint32_t)max_u64(revision, REVISION_SQLITE);
	s = order_group_create(d->order, id, tag, members, &service, r, &r->group);
	if (s == ORDER_OK)
		return 0;
	log_say(ENV_ERR, "group %016llx: %s", (unsigned long long)id, order_status_name(s));
	replica_free(r);
	return s == ORDER_BUSY ? -ENOSPC : -EINVAL;
}

int replica_join(struct vnoded *d, uint64_t id, uint64_t tag, struct bytes name)
{
	struct replica *r = replica_new(d, id);
	enum order_status s;

	if (!r)
		return -ENOMEM;
	memcpy(r->about.name, name.data, name.len);
	s = order_group_join(d->order, id, tag, &service, r, &r->group);
	if (s == ORDER_OK)
		return 0;
	log_say(ENV_ERR, "group %016llx: %s", (unsigned long long)id, order_status_name(s));
	replica_free(r);
	return s == ORDER_BUSY ? -ENOSPC : -EINVAL;
}

int replica_restore(struct vnoded *d, uint64_t id, struct bytes name,
		    const struct order_backup *from)
{
	const struct env_peer *here = env_uv_self(d->agent.env);
	struct order_member self = { .id = d->agent.id, .addr = here->addr };
	struct replica *r = replica_new(d, id);
	enum order_status s;

	if (!r)
		return -ENOMEM;
	memcpy(r->about.name, name.data, name.len);
	self.tag = env_random(env_of(r)) | 1;
	s = order_group_restore(d->order, id, &self, from, &service, r, &r->group);
	if (s == ORDER_OK)
		return 0;
	log_say(ENV_ERR, "group %016llx: %s", (unsigned long long)id, order_status_name(s));
	replica_free(r);
	return s == ORDER_BUSY ? -ENOSPC : -EINVAL;
}

void replica_close(struct replica *r, bool forget)
{
	order_cancel(&r->health.read);
	change_abandon(r);
	vnode_stop(r->core);
	calls_end(r->d, r->id);
	program_close(r, forget);
	if (r->grid.restored.replicas && (forget || !r->grid.unregistered))
		restored_placement_remove(r->d, r->id);
	if (forget) {
		monitor_deleted(r);
		replied_delete(r->d->config.agent.run_dir, r->id);
		order_group_delete(r->group);
	} else {
		order_group_close(r->group);
	}
	replica_free(r);
}
