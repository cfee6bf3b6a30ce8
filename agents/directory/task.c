// SPDX-License-Identifier: GPL-2.0-or-later
/* Operations, from their begin to their end. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <common/base/user.h>

#define RETRY_NS (10 * ENV_MS)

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
	t->d = d;
	t->op = op;
	t->timer.ctx = t;
	t->found.pool = t->search.window.pool = &d->found_pool;
	t->ranked = false;
	t->waits = false;
	t->cleaning = op == &d->clean_op;
	t->missing = false;
	t->ended = false;
	t->ring.retried = false;
	t->ring.writes_n = 0;
	t->ring.pages = 0;
	t->record_len = 0;
	t->after.len = 0;
	t->after.checked = false;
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
	search_stop(t);
	t->waits = false;
	ring_dir_stop(t);
	t->change.waits = false;
	env_timer_cancel(t->d->env, &t->timer);
	env_timer_cancel(t->d->env, &t->retry);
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

void task_retry(struct dir_task *t, void (*fn)(void *ctx))
{
	t->retry = (struct env_timer){ .fire = fn, .ctx = t };
	env_timer_set(t->d->env, &t->retry, RETRY_NS / 2 + env_random_below(t->d->env, RETRY_NS));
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

/* --- records of this node ---------------------------------------------------------------- */

uint64_t task_now_us(const struct directory *d)
{
	return d->cfg.txns ? txn_now(d->cfg.txns) : env_wall(d->env) / 1000;
}

uint64_t task_stamp(struct directory *d)
{
	uint64_t now = task_now_us(d);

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
				     .author = op->user.len ? op->user : bytes_str(USER_ROOT),
				     .has_author = !op->owner.len,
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

bool dir_may_replace(struct directory *d, struct bytes user, const struct wire_dir_record *m)
{
	if (!user.len || !m->has_author || bytes_eq(m->author, user) || MUTANT(dir_any_author))
		return true;
	d->count.denied++;
	return false;
}

/* Records on the ring expire by the time of the node that writes or reads them. */
static int time_status(const struct dir_task *t)
{
	int err = t->d->cfg.txns ? txn_time_status(t->d->cfg.txns) : 0;

	if (err != -EAGAIN)
		return err;
	return t->space.backend == DIR_KAD ? 0 : -EHOSTUNREACH;
}

/* The holders may have a record that this node has not saved, such as one from release 0.4.0. */
static bool must_look(const struct dir_task *t)
{
	return (t->op->kind == DIRECTORY_WITHDRAW || t->op->user.len) && !own_is_live(t);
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
	if (write && op->read_only && !t->space.writers[0]) {
		t->d->count.denied++;
		return -EROFS;
	}
	if (t->space.backend != DIR_RING &&
	    (op->kind == DIRECTORY_CHANGES || op->owner.len || op->permanent || op->conditional))
		return -EOPNOTSUPP;
	return time_status(t);
}

static void kad_start(void *ctx)
{
	struct dir_task *t = ctx;
	int err = 0;

	if (saved_is_restoring(t->d))
		task_retry(t, kad_start);
	else if (t->op->kind == DIRECTORY_QUERY || must_look(t))
		search_start(t);
	else
		err = own_change(t);
	if (err)
		task_end(t, err);
}

void task_ready(struct dir_task *t, int status)
{
	const struct dir_space *s = dir_spaces_find(&t->d->names.all, t->op->space);
	enum directory_kind kind = t->op->kind;
	int err;

	/* With a status, "nodes" has its default readers and writers, which may not be in force. */
	if (!s || (status && t->op->user.len)) {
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
	else
		kad_start(t);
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
