// SPDX-License-Identifier: GPL-2.0-or-later
/* Operations, from their begin to their end. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

struct dir_task *task_new(struct directory *d, struct directory_op *op)
{
	struct dir_task *t = &d->task[DIRECTORY_OPS_MAX];

	/* The last one is the directory's own. */
	for (uint32_t i = 0; i < DIRECTORY_OPS_MAX && op != &d->clean_op; i++) {
		t = &d->task[i];
		if (!t->op)
			break;
	}
	if (t->op)
		return NULL;
	t->op = op;
	t->waits = false;
	t->cleaning = op == &d->clean_op;
	t->missing = false;
	t->ended = false;
	t->parts_next = 0;
	t->again = false;
	t->looks_n = 0;
	t->ring.retried = false;
	t->ring.writes_n = 0;
	t->ring.pages = 0;
	t->record_len = 0;
	t->after.len = 0;
	t->last.len = 0;
	t->stopped = false;
	t->crowded = false;
	t->query.deadline_ms = 0;
	t->progress_ns = env_now(d->env);
	t->notes = (struct query_notes){ .v = { 0 } };
	t->uncollected = 0;
	op->warnings[0] = 0;
	op->cursor[0] = 0;
	op->plan[0] = 0;
	op->count = 0;
	op->more = false;
	op->state = t;
	return t;
}

/* Nothing is under way for it any more. */
static void task_stop(struct dir_task *t)
{
	for (uint32_t i = 0; i < t->looks_n; i++)
		kad_look_stop(t->look[i]);
	t->looks_n = 0;
	t->waits = false;
	ring_dir_stop(t);
	own_forget_task(t->d, t);
	env_timer_cancel(t->d->env, &t->timer);
}

static void task_free(struct dir_task *t)
{
	dir_map_clear(&t->found);
	t->op->state = NULL;
	t->op = NULL;
}

/* Nobody is told from inside of what led to the end. */
static void finish(struct dir_task *t)
{
	struct directory_op *op = t->op;

	if (!op->status && op->kind == DIRECTORY_QUERY && !t->cleaning)
		answer_give(t);
	task_free(t);
	if (op->done)
		op->done(op);
}

static void task_fire(void *ctx)
{
	struct dir_task *t = ctx;

	if (t->ended) {
		finish(t);
		return;
	}
	/* The time is over: a query gives what it has. */
	t->missing = true;
	task_end(t, t->op->kind == DIRECTORY_QUERY ? 0 : -ETIMEDOUT);
}

void task_end(struct dir_task *t, int status)
{
	xassert(t->op && !t->ended);
	task_stop(t);
	t->op->status = status;
	t->ended = true;
	env_timer_set(t->d->env, &t->timer, 0);
}

bool task_progress(struct dir_task *t)
{
	uint64_t now = env_now(t->d->env);

	if (now - t->progress_ns < ENV_SEC || (!t->op->progress && !t->cleaning))
		return true;
	t->progress_ns = now;
	if (!t->query.deadline_ms)
		env_timer_set(t->d->env, &t->timer, DIRECTORY_OP_NS);
	if (!t->op->progress || t->op->progress(t->op))
		return true;
	task_end(t, -ECANCELED);
	return false;
}

static bool is_found(const struct dir_task *t, uint64_t id)
{
	const struct dir_piece *p = dir_map_from(&t->found, id);

	return p && p->id == id;
}

void task_found(struct dir_task *t, const struct wire_dir_held *held)
{
	uint64_t until = env_now(t->d->env) + held->left_ms * ENV_MS;
	struct wire_dir_record m;

	if (wire_dir_record_decode(held->record, &m)) {
		t->d->count.malformed++;
		return;
	}
	if (t->again && !is_found(t, dir_record_id(&m)))
		return;
	if ((t->found.n >= 2 * t->d->cfg.page_max && !is_found(t, dir_record_id(&m))) ||
	    dir_map_put(&t->found, &m, held->record, until) < 0) {
		t->d->count.crowded++;
		t->missing = true;
	}
}

/* --- queries of the overlay ------------------------------------------------------------ */

static void look_parts(struct dir_task *t);
static void withdraw_found(struct dir_task *t);

/* A withdrawal looks for its record, as a query by key does. */
static bool by_key(const struct dir_task *t)
{
	return t->op->by_key || t->op->kind == DIRECTORY_WITHDRAW;
}

static void look_held(struct kad_look *look, const struct env_peer *from,
		      const struct wire_dir_held *held)
{
	task_found(look->ctx, held);
}

/* As many of the nearest nodes were silent as hold a record: some may be known to nobody else. */
static bool look_missed(const struct dir_task *t, const struct kad_look *look)
{
	uint32_t silent = 0;

	for (uint32_t i = 0; i < look->n && i < KAD_K; i++)
		silent += look->cand[i].state == KAD_FAILED;
	return silent >= t->space.replicas;
}

static void look_done(struct kad_look *look)
{
	struct dir_task *t = look->ctx;
	uint32_t i = 0;

	while (t->look[i] != look)
		xassert(++i < t->looks_n);
	t->look[i] = t->look[--t->looks_n];
	t->missing |= look_missed(t, look) && !(look->first && look->found);
	notes_join(&t->notes, &look->notes);
	/* A holder of an older version may have filtered out records that match. */
	t->missing |= notes_legacy(&t->notes) && t->op->kind == DIRECTORY_QUERY &&
		      (t->query.needs & QUERY_NEEDS_SYNTAX);
	t->op->asked += look->asked;
	t->op->hops = look->hops > t->op->hops ? look->hops : t->op->hops;
	look_parts(t);
}

static bool found_here(void *ctx, const struct dir_piece *p, uint32_t left_ms)
{
	const struct wire_dir_held held = { .left_ms = left_ms,
					    .record = bytes_of(p->record, p->len) };

	task_found(ctx, &held);
	return true;
}

/* What this node itself holds of a part; then the others are asked. */
static bool look_part(struct dir_task *t, uint8_t part)
{
	struct kad_want want = { .space = bytes_str(t->space.name),
				 .part = part,
				 .parts = t->space.parts,
				 .key = t->op->key,
				 .by_key = by_key(t),
				 .text = t->again ? bytes_of(NULL, 0) : t->text };
	struct kad_look *look;
	struct trie_key place;

	dir_place(want.space, part, &place);
	look = kad_look_new(&t->d->kad, &place);
	if (!look)
		return false;
	t->d->query = t->query;
	held_each(t->d, &want, 0, &t->notes, found_here, t);
	look->want = want;
	look->first = t->space.first && t->op->by_key;
	look->held = look_held;
	look->done = look_done;
	look->ctx = t;
	t->look[t->looks_n++] = look;
	kad_look_start(look);
	return true;
}

/*
 * Who holds a record gives it when it matches. Who missed its last change gives what it was before,
 * while the others, for whom it does not match any more, say nothing.
 */
static bool in_doubt(const struct dir_task *t, uint32_t part)
{
	uint32_t nodes = t->d->kad.trie.n + 1u;
	uint32_t holders = t->space.replicas < nodes ? t->space.replicas : nodes;
	uint64_t next = 0;

	for (struct dir_piece *p = dir_map_from(&t->found, 0); p;
	     p = next ? dir_map_from(&t->found, next) : NULL) {
		if (!p->gone && p->key_hash % t->space.parts == part && 2 * p->seen <= holders)
			return true;
		next = p->id + 1;
	}
	return false;
}

static bool is_wanted(const struct dir_task *t, uint32_t part)
{
	if (by_key(t) && part != dir_key_hash(t->op->key) % t->space.parts)
		return false;
	return !t->again || in_doubt(t, part);
}

/* Some parts at a time; all lookups may be taken by others for a moment. */
static void look_parts(struct dir_task *t)
{
	bool first = t->space.first && t->op->by_key;

	while (t->parts_next < t->space.parts && t->looks_n < TASK_LOOKS) {
		if (!is_wanted(t, t->parts_next)) {
			t->parts_next++;
			continue;
		}
		if (!look_part(t, (uint8_t)t->parts_next)) {
			t->missing = true;
			break;
		}
		t->parts_next++;
	}
	if (t->looks_n)
		return;
	if (t->op->kind == DIRECTORY_WITHDRAW) {
		withdraw_found(t);
		return;
	}
	if (t->again || first || !t->query.root) {
		task_end(t, 0);
		return;
	}
	t->again = true;
	t->parts_next = 0;
	look_parts(t);
}

/* --- records of this node ---------------------------------------------------------------- */

uint64_t task_stamp(struct directory *d)
{
	uint64_t now = d->cfg.txns ? txn_now(d->cfg.txns) : env_wall(d->env) / 1000;

	/* A stamp from before the clock was corrected must not hold later ones in the future. */
	if (d->last_stamp > now + DHT_AHEAD_US)
		d->last_stamp = 0;
	d->last_stamp = now > d->last_stamp ? now : d->last_stamp + 1;
	return d->last_stamp;
}

struct wire_dir_record task_record(struct dir_task *t, uint64_t version)
{
	const struct directory_op *op = t->op;
	bool gone = op->kind == DIRECTORY_WITHDRAW;
	struct wire_dir_record m = { .space = bytes_str(t->space.name),
				     .key = op->key,
				     .provider = t->d->kad.self.id,
				     .version = version,
				     .ttl_ms = op->ttl_ms ? op->ttl_ms : t->space.ttl_ms,
				     .gone = gone,
				     .owner = op->owner,
				     .has_owner = op->owner.len != 0,
				     .counted = t->space.backend == DIR_RING };

	if (op->owner.len)
		m.provider = dir_owner_id(op->owner);
	if (gone || op->permanent)
		m.ttl_ms = DIR_TTL_MAX_MS;
	if (op->permanent) {
		m.version = DIR_FOREVER;
		m.written = version;
		m.has_written = true;
	}
	return m;
}

static int change(struct dir_task *t)
{
	struct directory *d = t->d;
	struct wire_dir_record m = task_record(t, task_stamp(d));
	struct buf b = buf_of(t->record, sizeof(t->record));

	attr_set_init(&d->set);
	if (dir_record_encode(&m, m.gone ? &d->set : t->op->attrs, &b))
		return -EMSGSIZE;
	t->op->version = m.version;
	return own_provide(d, t, &m, buf_bytes(&b));
}

/* Records on the ring expire by the time of the node that writes or reads them. */
static int time_status(const struct dir_task *t)
{
	int err = t->d->cfg.txns ? txn_time_status(t->d->cfg.txns) : 0;

	if (err != -EAGAIN)
		return err;
	return t->space.backend == DIR_KAD ? 0 : -EHOSTUNREACH;
}

static uint64_t own_id(const struct dir_task *t)
{
	const struct wire_dir_record m = { .space = bytes_str(t->space.name),
					   .key = t->op->key,
					   .provider = t->d->kad.self.id };

	return dir_record_id(&m);
}

/* After a restart, only the holders know which records this node provides. */
static bool must_look(const struct dir_task *t)
{
	return t->op->kind == DIRECTORY_WITHDRAW && t->space.backend == DIR_KAD &&
	       !own_is_live(t->d, own_id(t));
}

static void withdraw_found(struct dir_task *t)
{
	const struct dir_piece *p = dir_map_from(&t->found, own_id(t));
	bool exists = p && p->id == own_id(t) && !p->gone;
	int err = exists || t->missing ? change(t) : -ESRCH;

	if (err)
		task_end(t, err);
}

/* Return: 0, or why the namespace does not allow this operation. */
static int check_allowed(struct dir_task *t)
{
	const struct directory_op *op = t->op;
	bool write = op->kind == DIRECTORY_PROVIDE || op->kind == DIRECTORY_WITHDRAW;

	if (!dir_space_allows(&t->space, op->user, write)) {
		t->d->count.denied++;
		return -EACCES;
	}
	if (t->space.backend != DIR_RING &&
	    (op->kind == DIRECTORY_CHANGES || op->owner.len || op->permanent || op->conditional))
		return -EOPNOTSUPP;
	return time_status(t);
}

void task_ready(struct dir_task *t, int status)
{
	const struct dir_space *s = dir_spaces_find(&t->d->names.all, t->op->space);
	enum directory_kind kind = t->op->kind;
	int err;

	if (!s) {
		task_end(t, status ? status : -ENODEV);
		return;
	}
	t->space = *s;
	err = check_allowed(t);
	if (err) {
		task_end(t, err);
		return;
	}
	if (kind == DIRECTORY_QUERY)
		answer_begin(t);
	if (t->cleaning)
		clean_start(t);
	else if (kind == DIRECTORY_CHANGES)
		changes_start(t);
	else if (s->backend == DIR_RING && kind == DIRECTORY_QUERY)
		ring_dir_query(t);
	else if (s->backend == DIR_RING)
		ring_dir_change(t);
	else if (kind == DIRECTORY_QUERY || must_look(t))
		look_parts(t);
	else
		err = change(t);
	if (err)
		task_end(t, err);
}

/* --- clients ----------------------------------------------------------------------------- */

static int read_query(struct dir_task *t, struct query_error *err)
{
	static const char foreign[] = "this cursor is not from a result of the same query";
	struct bytes cursor = cursor_split(&t->text);
	int wrong = query_parse(t->text, &t->query, err);

	if (t->op->after.len)
		cursor = t->op->after;
	if (!wrong)
		wrong = answer_check(&t->query, err);
	if (!wrong && cursor.len && !cursor_decode(t, cursor)) {
		err->column = (uint32_t)t->text.len + 1;
		memcpy(err->text, foreign, sizeof(foreign));
		wrong = -EINVAL;
	}
	if (wrong)
		t->d->count.malformed++;
	else
		t->op->shows = t->query.show_n != 0;
	return wrong;
}

int directory_start(struct directory *d, struct directory_op *op, struct query_error *err)
{
	struct dir_task *t = task_new(d, op);
	uint64_t ns = DIRECTORY_OP_NS;

	d->count.ops++;
	if (!t) {
		d->count.refused++;
		return -ENOBUFS;
	}
	t->text = op->text;
	if ((op->kind == DIRECTORY_QUERY || op->kind == DIRECTORY_CHANGES) && read_query(t, err)) {
		task_free(t);
		return -EINVAL;
	}
	if (op->kind == DIRECTORY_QUERY && t->query.deadline_ms)
		ns = t->query.deadline_ms * ENV_MS;
	t->timer.fire = task_fire;
	env_timer_set(d->env, &t->timer, ns);
	names_want(d, t);
	return 0;
}

void directory_cancel(struct directory *d, struct directory_op *op)
{
	struct dir_task *t = op->state;

	if (!t || t->op != op)
		return;
	task_stop(t);
	task_free(t);
}
