// SPDX-License-Identifier: GPL-2.0-or-later
#include "vnode_impl.h"

#include <common/base/crc32c.h>

/* How long requests are held back so that a snapshot can be made. */
#define DRAIN_NS (200 * ENV_MS)

/* --- creation ------------------------------------------------------------------------ */

static size_t align(size_t n)
{
	return (n + 15) & ~(size_t)15;
}

size_t vnode_arena_size(uint32_t scale)
{
	return align(sizeof(struct vnode)) +
	       align(scale * VNODE_ENTRIES_MAX * sizeof(struct kept)) +
	       align(scale * VNODE_BYTES_MAX) + VNODE_WAITS_MAX * align(sizeof(struct vwait)) +
	       reads_size() + calls_size() + called_size() + compare_size() + VNODE_HELD_MAX +
	       WIRE_VH_LONG_REPLY_MAX + 64;
}

struct vnode *vnode_create(struct arena *arena, uint32_t scale, struct env *env,
			   const struct vnode_ops *ops, void *ctx, const char *folder,
			   uint64_t group)
{
	struct vnode *v = arena_alloc(arena, sizeof(*v));

	v->env = env;
	v->ops = ops;
	v->ctx = ctx;
	v->folder = folder;
	v->group = group;
	xassert(scale && scale <= VNODE_SCALE_MAX);
	v->kept.scale = scale;
	v->kept.v = arena_alloc(arena, scale * VNODE_ENTRIES_MAX * sizeof(*v->kept.v));
	v->kept.bytes = arena_alloc(arena, scale * VNODE_BYTES_MAX);
	pool_init(&v->wait_pool, arena, sizeof(struct vwait), VNODE_WAITS_MAX);
	CDS_INIT_LIST_HEAD(&v->waits);
	reads_start(v, arena);
	calls_start(v, arena);
	called_start(v, arena);
	compare_start(v, arena);
	final_start(v, arena);
	pieces_start(v, arena);
	audit_start(v);
	hot_start(v);
	limits_start(v);
	return v;
}

void vnode_stop(struct vnode *v)
{
	host_stop(v);
	env_timer_cancel(v->env, &v->tick.timer);
	env_timer_cancel(v->env, &v->host.lead_timer);
	env_timer_cancel(v->env, &v->fault.again);
	env_timer_cancel(v->env, &v->snapshot.timer);
	env_timer_cancel(v->env, &v->final.tell_timer);
	env_timer_cancel(v->env, &v->final.peek_timer);
}

static void text_copy(char *to, size_t size, struct bytes from)
{
	size_t n = from.len < size ? from.len : size - 1;

	if (n)
		memcpy(to, from.data, n);
	to[n] = '\0';
}

void vnode_about_read(const struct wire_vn_about *from, struct vnode_about *to)
{
	text_copy(to->name, sizeof(to->name), from->name);
	text_copy(to->path, sizeof(to->path), from->path);
	text_copy(to->config, sizeof(to->config), from->config);
	to->policy = from->policy;
	to->scheduler = from->scheduler < VSCHED_COUNT ? from->scheduler : VSCHED_SEQ;
	to->time_max_ms = from->time_max_ms;
	to->memory_max = from->memory_max;
	to->fresh_entropy = from->fresh_entropy;
	to->entropy_undecided = from->entropy_undecided;
}

void vnode_about_write(const struct vnode_about *from, struct wire_vn_about *to)
{
	*to = (struct wire_vn_about){
		.name = bytes_str(from->name),
		.path = bytes_str(from->path),
		.config = bytes_str(from->config),
		.policy = from->policy,
		.scheduler = from->scheduler,
		.time_max_ms = from->time_max_ms,
		.memory_max = from->memory_max,
		.fresh_entropy = from->fresh_entropy,
		.entropy_undecided = from->entropy_undecided,
	};
}

/* --- answers --------------------------------------------------------------------------- */

void unblock(struct vnode *v)
{
	if (!v->blocked)
		return;
	v->blocked = false;
	v->ops->resume(v->ctx);
}

uint64_t vnode_answer_hash(const struct vnode_answer *a)
{
	return vsched_mix(crc32c(0, a->data.data, a->data.len),
			  (uint64_t)a->result << 32 | a->error);
}

void answer(struct vnode *v, struct kept *k, uint32_t result, uint32_t error, struct bytes data)
{
	struct vnode_answer a = {
		.index = k->index,
		.session = k->session,
		.seq = k->seq,
		.ticket = k->ticket,
		.result = result,
		.error = error,
		.data = data,
		.early = result == WIRE_VN_RESULT_OK && !k->final && !k->hot,
	};

	if (k->answered)
		return;
	k->answered = true;
	k->hash = vnode_answer_hash(&a);
	v->kept.unanswered--;
	v->hot.waiting -= k->hot;
	v->stats.answered++;
	called_answered(v, &a);
	v->ops->answer(v->ctx, &a);
}

/* --- entries --------------------------------------------------------------------------- */

static bool held_up(struct vnode *v, const struct vnode_entry *e, uint16_t type)
{
	/* under hot a snapshot needs no end of requests: they stand in it */
	bool drains = v->snapshot.drain_until_ns && v->about.policy != WIRE_VN_POLICY_HOT;

	if (v->snapshot.imaging || (type == WIRE_VN_REQUEST && drains)) {
		v->blocked = true;
		final_drain(v);
		return true;
	}
	if (kept_room(v, e->data.len))
		return false;
	v->stats.full++;
	v->blocked = true;
	v->snapshot.drain_again_ns = 0;
	vnode_snapshot_wanted(v);
	return true;
}

static void apply_spec(struct vnode *v, const struct wire_vn_spec *m)
{
	if (v->known)
		return;
	vnode_about_read(&m->about, &v->about);
	rules_load(v, m);
	v->base.scheduler = v->about.scheduler;
	v->base.policy = v->about.policy;
	memcpy(v->base.path, v->about.path, sizeof(v->base.path));
	v->known = true;
	host_update(v);
}

static void apply_request(struct vnode *v, const struct vnode_entry *e,
			  const struct wire_vn_request *m)
{
	uint64_t back = call_back_of(v, &m->callers);
	struct kept *k;

	if (!called_new(v, e->index, m))
		return;
	k = kept_add(v, e, WIRE_VN_REQUEST);
	k->ticket = m->ticket;
	k->about = back;
	pieces_claim(v, k, m);
	k->owned = e->mine;
	k->withheld = !e->mine && e->unreplied;
	/* a call-back belongs to the policy of the request that waits for it */
	k->hot = v->about.policy == WIRE_VN_POLICY_HOT && !back;
	v->hot.waiting += k->hot;
	v->kept.unanswered++;
	v->stats.requests++;
}

/* The entry is kept with the values that it leaves unchanged, which the host needs too. */
static void apply_switch(struct vnode *v, const struct vnode_entry *e, struct wire_vn_switch *m)
{
	uint8_t memory[WIRE_VN_SWITCH_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct vnode_entry complete = *e;

	m->policy = m->keeps_policy ? v->about.policy : m->policy;
	m->scheduler = m->keeps_scheduler ? v->about.scheduler : m->scheduler;
	m->keeps_policy = m->keeps_scheduler = false;
	if (m->scheduler >= VSCHED_COUNT || m->policy > WIRE_VN_POLICY_HOT ||
	    vnode_switch_obstacle(v, m))
		return;
	xassert(!wire_vn_switch_encode(m, &b));
	complete.data = buf_bytes(&b);
	kept_add(v, &complete, WIRE_VN_SWITCH);
	v->about.scheduler = m->scheduler;
	v->about.policy = m->policy;
	if (m->has_fresh_entropy) {
		v->about.fresh_entropy = m->fresh_entropy;
		v->about.entropy_undecided = false;
	}
	if (m->has_path)
		text_copy(v->about.path, sizeof(v->about.path), m->path);
	v->stats.switches++;
	host_update(v);
}

static void apply_decisions(struct vnode *v, const struct vnode_entry *e,
			    const struct wire_vn_decisions *m)
{
	struct kept *k = kept_add(v, e, WIRE_VN_DECISIONS);

	k->about = m->since;
	if (e->mine && v->decisions.lost) {
		v->decisions.lost--;
		return;
	}
	if (!e->mine) {
		/* this leader went ahead of what the one before it had decided */
		host_follow(v);
		host_update(v);
		return;
	}
	if (!v->host.decides)
		return;
	/* they are this very host's: it has acted by them already */
	k->sent = true;
	decisions_applied(v, m->mutexes.n);
}

static void apply_noop(struct vnode *v, const struct vnode_entry *e, const struct wire_vn_noop *m)
{
	struct kept *k = kept_add(v, e, WIRE_VN_NOOP);

	k->about = m->since;
	k->repeats = vnode_revision(v) >= REVISION_SQLITE;
}

static void apply(struct vnode *v, const struct vnode_entry *e, const struct wire_header *h)
{
	union {
		struct wire_vn_spec spec;
		struct wire_vn_request request;
		struct wire_vn_wake wake;
		struct wire_vn_decisions decisions;
		struct wire_vn_noop noop;
		struct wire_vn_skip skip;
		struct wire_vn_switch change;
		struct wire_vn_done done;
		struct wire_vn_update update;
		struct wire_vn_return back;
		struct wire_vn_secret secret;
		struct wire_vn_revise revise;
		struct wire_vn_piece piece;
		struct wire_vn_state state;
	} m;

	if (h->type == WIRE_VN_REQUEST && !wire_vn_request_body_decode(h, &m.request))
		apply_request(v, e, &m.request);
	else if (h->type == WIRE_VN_WAKE && !wire_vn_wake_body_decode(h, &m.wake))
		kept_add_wait_end(v, e, h->type, m.wake.index, m.wake.thread, m.wake.wait);
	else if (h->type == WIRE_VN_RETURN && !wire_vn_return_body_decode(h, &m.back))
		apply_return(v, e, &m.back);
	else if (h->type == WIRE_VN_DECISIONS && !wire_vn_decisions_body_decode(h, &m.decisions))
		apply_decisions(v, e, &m.decisions);
	else if (h->type == WIRE_VN_NOOP && !wire_vn_noop_body_decode(h, &m.noop))
		apply_noop(v, e, &m.noop);
	else if (h->type == WIRE_VN_UPDATE && !wire_vn_update_body_decode(h, &m.update))
		hot_apply(v, e, &m.update);
	else if (h->type == WIRE_VN_SKIP && !wire_vn_skip_body_decode(h, &m.skip))
		apply_skip(v, &m.skip);
	else if (h->type == WIRE_VN_SWITCH && !wire_vn_switch_body_decode(h, &m.change))
		apply_switch(v, e, &m.change);
	else if (h->type == WIRE_VN_DONE && !wire_vn_done_body_decode(h, &m.done))
		final_apply(v, &m.done);
	else if (h->type == WIRE_VN_SECRET && !wire_vn_secret_body_decode(h, &m.secret))
		secret_set(v, m.secret.secret, e->index);
	else if (h->type == WIRE_VN_REVISE && !wire_vn_revise_body_decode(h, &m.revise))
		rules_revise(v, m.revise.revision, e->index);
	else if (h->type == WIRE_VN_SPEC && !wire_vn_spec_body_decode(h, &m.spec))
		apply_spec(v, &m.spec);
	else if (h->type == WIRE_VN_PIECE && !wire_vn_piece_body_decode(h, &m.piece))
		piece_apply(v, e, &m.piece);
	else if (h->type == WIRE_VN_STATE && !wire_vn_state_body_decode(h, &m.state))
		audit_told(v, &m.state);
	else if (h->type == WIRE_VN_AUDIT)
		audit_apply(v, e);
	else if (h->type == WIRE_VN_RESUME)
		verify_accept(v, e->index);
}

static bool take(struct vnode *v, const struct vnode_entry *e)
{
	struct wire_header h;

	if (wire_header_decode(e->data, &h))
		return true;
	if (held_up(v, e, h.type))
		return false;
	v->stats.applied++;
	v->applied = e->index;
	v->applied_ns = e->time_ns;
	pieces_expire(v, e);
	audit_entry(v, h.type);
	apply(v, e, &h);
	if (v->about.policy == WIRE_VN_POLICY_HOT &&
	    v->kept.bytes_n - v->pieces.carried > VNODE_PENDING_MAX / 2)
		vnode_snapshot_wanted(v);
	feed(v);
	return true;
}

bool vnode_apply(struct vnode *v, const struct vnode_entry *e)
{
	bool taken;

	v->applying = true;
	taken = take(v, e);
	v->applying = false;
	return taken;
}

/* --- snapshots ------------------------------------------------------------------------- */

/* Is the state of the host what the log says up to here? */
static bool stands_still(const struct vnode *v)
{
	bool runs = v->host.running || v->kept.unanswered > v->hot.waiting;

	return (!runs || MUTANT(vnode_snapshot_with_threads)) && v->hot.stage == HOT_IDLE &&
	       !v->hot.part_maker && fed_all(v, v->applied) && !v->reads.out;
}

void try_snapshot(struct vnode *v)
{
	struct wire_vn_spec m = { .has_secret = false };
	struct buf b;

	if (!v->snapshot.wanted || v->snapshot.imaging || v->host.state != VNODE_HOST_READY ||
	    v->fault.awaits_skip || !stands_still(v) || verify_pending(v))
		return;
	/* the log counts an entry when vnode_apply() has returned; the snapshot would be one of before */
	if (v->applying) {
		env_timer_set(v->env, &v->snapshot.timer, 0);
		return;
	}
	if (!v->ops->image_begin(v->ctx)) {
		v->snapshot.wanted = false;
		v->snapshot.drain_until_ns = 0;
		/* without room for what comes next check_drain() tries again */
		if (kept_room(v, sizeof(v->room)))
			unblock(v);
		return;
	}
	v->snapshot.imaging = true;
	vnode_about_write(&v->about, &m.about);
	rules_save(v, &m);
	b = buf_of(v->room, sizeof(v->room));
	xassert(!wire_vn_spec_encode(&m, &b));
	v->ops->image_write(v->ctx, buf_bytes(&b));
	hot_write_pending(v);
	called_save(v);
	HOST_SEND(v, vh_snapshot, .index = v->applied);
}

static void take_chunk(struct vnode *v, const struct wire_vh_chunk *m)
{
	struct buf b = buf_of(v->room, sizeof(v->room));
	bool keep = v->snapshot.keep;

	if (v->host.state == VNODE_HOST_CHANGING)
		upgrade_take(v, m);
	if (!v->snapshot.imaging)
		return;
	xassert(!wire_vh_chunk_encode(m, &b));
	v->ops->image_write(v->ctx, buf_bytes(&b));
	if (!m->last)
		return;
	v->snapshot.imaging = false;
	v->snapshot.wanted = false;
	v->snapshot.drain_until_ns = 0;
	v->snapshot.catch_up = false;
	if (keep) {
		v->stats.snapshots++;
		kept_settle(v, v->applied);
	}
	v->ops->image_end(v->ctx, keep);
	unblock(v);
	host_update(v);
}

static void want_state(struct vnode *v, bool keep)
{
	v->snapshot.keep = keep || (v->snapshot.wanted && v->snapshot.keep);
	if (v->snapshot.wanted || !v->known || env_now(v->env) < v->snapshot.drain_again_ns)
		return;
	v->snapshot.wanted = true;
	v->snapshot.drain_until_ns = env_now(v->env) + DRAIN_NS;
	v->snapshot.catch_up = true;
	host_update(v);
	try_snapshot(v);
}

void vnode_snapshot_wanted(struct vnode *v)
{
	want_state(v, true);
}

void vnode_state_wanted(struct vnode *v)
{
	want_state(v, false);
}

void vnode_forget(struct vnode *v)
{
	if (!MUTANT(vnode_transfer_keeps_host))
		host_stop(v);
	v->known = false;
	verify_forget(v);
	v->snapshot.wanted = false;
	v->snapshot.drain_until_ns = 0;
	v->fault.awaits_skip = 0;
	v->secret.known = false;
	v->rules.revision = 0;
	v->fault.rebuilding = false;
	env_timer_cancel(v->env, &v->fault.again);
	fault_clear(v);
	audit_forget(v);
	kept_clear(v, 0);
	called_clear(v);
}

/* What others called, behind the requests without an outcome. */
static void read_called(struct vnode *v)
{
	struct wire_header h;
	uint64_t pos = 0;
	struct bytes msg;

	called_clear(v);
	while ((msg = v->ops->image_read(v->ctx, &pos)).len && !wire_header_decode(msg, &h) &&
	       h.type != WIRE_VH_CHUNK)
		called_load(v, &h);
}

void vnode_restored(struct vnode *v, uint64_t index)
{
	struct wire_vn_spec m;
	uint64_t pos = 0;

	if (wire_vn_spec_decode(v->ops->image_read(v->ctx, &pos), &m)) {
		text_copy(v->failure, sizeof(v->failure), bytes_str("the snapshot is damaged"));
		host_set_state(v, VNODE_HOST_BROKEN);
		return;
	}
	vnode_about_read(&m.about, &v->about);
	rules_load(v, &m);
	v->known = true;
	v->applied = index;
	kept_clear(v, index);
	final_role(v);
	compare_restored(v, index);
	hot_read_pending(v, pos);
	read_called(v);
	host_update(v);
}

/* --- the host -------------------------------------------------------------------------- */

static void take_reply(struct vnode *v, const struct wire_vh_reply *m)
{
	struct kept *k = kept_find(v, m->index);

	if (!k || !k->sent || k->ended || (m->data.len > WIRE_VH_REPLY_MAX && !k->http))
		return;
	if (!k->skipped)
		compare_mine(v, m);
	if (v->diverged)
		return;
	k->ended = true;
	v->host.running--;
	v->host.ended++;
	waits_of_request_end(v, m->index);
	calls_of_request_end(v, m->index);
	fault_request_ended(v, m->index);
	final_reply(v, k, m);
	if (!v->host.running || (v->host.full && v->host.running <= v->host.max / 2))
		feed(v);
	try_snapshot(v);
}

void failure_clean(struct vnode *v)
{
	for (char *c = v->failure; *c; c++) {
		if ((unsigned char)*c > '~')
			*c = '?';
	}
}

/* It is tried again now and then; the log hears of it once. */
void service_broken(struct vnode *v, struct bytes why)
{
	char before[VNODE_TEXT_MAX];

	memcpy(before, v->failure, sizeof(before));
	text_copy(v->failure, sizeof(v->failure), why);
	failure_clean(v);
	if (!v->fault.broken || strcmp(before, v->failure))
		complain(v, "%s: the service does not run: %s", v->about.name, v->failure);
	v->fault.broken = true;
	host_stop(v);
	host_set_state(v, VNODE_HOST_BROKEN);
	env_timer_set(v->env, &v->fault.again, BROKEN_NS);
}

void service_rebuild(struct vnode *v, uint64_t wait_ns)
{
	host_stop(v);
	host_set_state(v, VNODE_HOST_BROKEN);
	env_timer_set(v->env, &v->fault.again, wait_ns);
	v->fault.rebuilding = true;
	v->ops->rebuild(v->ctx);
	/* the log gives no snapshot while it waits for this replica */
	unblock(v);
}

static void take_ready(struct vnode *v, const struct wire_vh_ready *m)
{
	static const char choose_entropy[] =
		"it draws random bytes in start or restore; choose 'policy hot entropy fresh' if"
		" they seed a generator, or 'entropy fixed' if they may repeat";

	v->rules.start_draws = m->start_draws;
	if (rules_need_entropy(v)) {
		service_broken(v, bytes_str(choose_entropy));
		return;
	}
	host_set_state(v, VNODE_HOST_READY);
	v->fault.broken = v->fault.died_loading = false;
	reads_learn(v, m);
	v->rules.replies_vary = m->replies_vary;
	v->hot.applies = m->applies;
	feed(v);
}

static void take_starved(struct vnode *v, const struct wire_vh_starved *m)
{
	v->starved = m->missing < VSCHED_WORKERS_DEFAULT ? m->missing : VSCHED_WORKERS_DEFAULT;
	if (v->leader && PROPOSE(v, vn_noop, .since = v->host.switch_index, .count = v->starved))
		v->starved = 0;
}

bool vnode_host_message(struct vnode *v, const struct wire_header *h)
{
	union {
		struct wire_vh_ready ready;
		struct wire_vh_reply reply;
		struct wire_vh_result result;
		struct wire_vh_chunk chunk;
		struct wire_vh_wait wait;
		struct wire_vh_failed failed;
		struct wire_vh_starved starved;
		struct wire_vh_decisions decisions;
		struct wire_vh_ended ended;
		struct wire_vh_update update;
		struct wire_vh_call call;
		struct wire_vh_piece piece;
		struct wire_vh_state state;
	} m;

	if (h->type == WIRE_VH_READY && !wire_vh_ready_body_decode(h, &m.ready)) {
		take_ready(v, &m.ready);
	} else if (h->type == WIRE_VH_RESULT && !wire_vh_result_body_decode(h, &m.result)) {
		m.result.data = pieces_reply(v, m.result.data);
		reads_take_result(v, &m.result);
	} else if (h->type == WIRE_VH_REPLY && !wire_vh_reply_body_decode(h, &m.reply)) {
		m.reply.data = pieces_reply(v, m.reply.data);
		take_reply(v, &m.reply);
	} else if (h->type == WIRE_VH_ENDED && !wire_vh_ended_body_decode(h, &m.ended)) {
		hot_take_ended(v, &m.ended);
	} else if (h->type == WIRE_VH_UPDATE && !wire_vh_update_body_decode(h, &m.update)) {
		hot_take_update(v, &m.update);
	} else if (h->type == WIRE_VH_WAIT && !wire_vh_wait_body_decode(h, &m.wait)) {
		wait_begin(v, &m.wait);
	} else if (h->type == WIRE_VH_CALL && !wire_vh_call_body_decode(h, &m.call)) {
		call_take(v, &m.call);
	} else if (h->type == WIRE_VH_DECISIONS &&
		   !wire_vh_decisions_body_decode(h, &m.decisions)) {
		decisions_take(v, &m.decisions);
	} else if (h->type == WIRE_VH_STARVED && !wire_vh_starved_body_decode(h, &m.starved)) {
		take_starved(v, &m.starved);
	} else if (h->type == WIRE_VH_CHUNK && !wire_vh_chunk_body_decode(h, &m.chunk)) {
		take_chunk(v, &m.chunk);
	} else if (h->type == WIRE_VH_FAILED && !wire_vh_failed_body_decode(h, &m.failed)) {
		service_broken(v, m.failed.text);
	} else if (h->type == WIRE_VH_PIECE && !wire_vh_piece_body_decode(h, &m.piece)) {
		return piece_take(v, &m.piece);
	} else if (h->type == WIRE_VH_STATE && !wire_vh_state_body_decode(h, &m.state)) {
		audit_hashed(v, &m.state);
	} else {
		return false;
	}
	return true;
}

/* --- the rest -------------------------------------------------------------------------- */

void vnode_role(struct vnode *v, bool leader)
{
	bool lost = v->leader && !leader;

	if (v->leader == leader)
		return;
	v->leader = leader;
	/* nobody ended waits while nobody led */
	overdue_restart(v, 0);
	final_role(v);
	waits_role(v);
	audit_role(v);
	/* whoever leads next hears from its host which ones wait */
	calls_clear(v);
	if (!lost) {
		host_update(v);
		return;
	}
	v->fault.awaits_skip = 0;
	host_follow(v);
	v->decisions.lost = 0;
	host_update(v);
}

bool vnode_admit(struct vnode *v)
{
	/* requests without an outcome are kept beyond snapshots, beside all that the log holds */
	bool room = v->about.policy != WIRE_VN_POLICY_HOT ||
		    v->kept.bytes_n - v->pieces.upload.size < VNODE_PENDING_MAX;

	if (v->kept.unanswered < VNODE_RUNNING_MAX && room)
		return true;
	v->stats.refused++;
	/* The last snapshot may have carried the pieces of a request that has an outcome by now. */
	if (!room && !v->hot.waiting)
		vnode_snapshot_wanted(v);
	return false;
}

const struct vnode_about *vnode_about(const struct vnode *v)
{
	return v->known ? &v->about : NULL;
}

const struct vnode_stats *vnode_stats(const struct vnode *v)
{
	return &v->stats;
}

enum vnode_host vnode_host_state(const struct vnode *v)
{
	return v->host.state;
}

const char *vnode_failure(const struct vnode *v)
{
	return v->failure;
}

bool vnode_out_of_service(const struct vnode *v)
{
	/* A cold or warm follower does not try again, so it would never clear the flag. */
	return v->host.state == VNODE_HOST_BROKEN || (v->fault.unresolved && feeding(v));
}

uint32_t vnode_running(const struct vnode *v)
{
	return v->host.running;
}

const char *vnode_host_name(enum vnode_host host)
{
	static const char *const names[] = { "none", "starting", "ready", "changing", "broken" };

	return names[host];
}

const char *vnode_policy_name(uint32_t policy)
{
	static const char *const names[] = { "active",	    "warm", "cold",
					     "semi-active", "hot",  "program" };

	return policy <= WIRE_VN_POLICY_PROGRAM ? names[policy] : "unknown";
}
