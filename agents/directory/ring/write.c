// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Transactions that change records in the key store. Each one writes the head of its namespace,
 * which numbers the changes and counts the records. So that the changes of one node do not
 * conflict there, they queue, and those that are waiting share the next transaction.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>

/* Bytes that a key in an index is longer than the key of its record, at most. */
#define INDEX_EXTRA 220

_Static_assert((WRITE_STEPS + 1) * WRITE_BATCH + 1 <= TXN_SMALL_KEYS,
	       "a batch fits in a transaction");

static void attempt(void *ctx);

void write_schedule(struct directory *d)
{
	if (!cds_list_empty(&d->writes))
		env_timer_set(d->env, &d->writes_timer, 0);
}

static void attempt_stop(struct dir_writer *w)
{
	if (w->reading)
		dht_op_stop(w->d->cfg.dht, &w->read);
	if (w->txn)
		txn_abort(w->txn);
	w->reading = false;
	w->committing = false;
	w->txn = NULL;
	txn_retry_cancel(&w->retry);
}

/* A failure applies to all changes; otherwise each keeps its own status. */
void writer_end(struct dir_writer *w, int status)
{
	struct dir_task *ended[WRITE_BATCH];
	uint32_t n = 0;

	attempt_stop(w);
	for (uint32_t i = 0; i < w->n; i++) {
		struct dir_write *m = w->member[i];

		if (!m)
			continue;
		if (m->remote) {
			writer_respond(w, m, status);
			continue;
		}
		m->status = status ? status : m->status;
		if (!--m->task->ring.writes_left)
			ended[n++] = m->task;
		m->task = NULL;
	}
	w->n = 0;
	for (uint32_t i = 0; i < n; i++) {
		ended[i]->ring.writes_n = 0;
		ended[i]->ring.written(ended[i]);
	}
	write_schedule(w->d);
}

/* Nothing was written. The time limits of the tasks bound the attempts. */
void writer_retry(struct dir_writer *w)
{
	uint32_t n = 0;

	attempt_stop(w);
	for (uint32_t i = 0; i < w->n; i++) {
		if (w->member[i])
			w->member[n++] = w->member[i];
	}
	w->n = n;
	if (n)
		txn_retry_lost(&w->retry, attempt);
	else
		write_schedule(w->d);
}

static void contended(struct dir_writer *w)
{
	forward_contended(txns_forwarder(w->d->cfg.txns), FORWARD_DIRECTORY, w->read.key);
}

static void failed(struct dir_writer *w, int status)
{
	w->d->count.conflicts += status == -ECANCELED;
	if (status == -ECANCELED)
		contended(w);
	if (status == -ECANCELED || status == -ENOBUFS || status == -EBUSY)
		writer_retry(w);
	else
		writer_end(w, status);
}

static void committed(struct txn_commit *commit)
{
	struct dir_writer *w = commit->ctx;

	w->txn = NULL;
	if (commit->status) {
		failed(w, commit->status);
		return;
	}
	w->d->count.commits++;
	if (w->logged)
		changes_announce(w->d, bytes_str(w->space.name), w->watcher, w->watchers_n);
	writer_end(w, 0);
}

static void write_head(struct dir_writer *w)
{
	struct bytes key = w->read.key;
	struct buf b = buf_of(buf_reserve(&w->mem, WIRE_DIR_HEAD_SIZE_MAX), WIRE_DIR_HEAD_SIZE_MAX);

	w->head.watchers = (struct wire_dir_watcher_list){ .v = w->watcher, .n = w->watchers_n };
	xassert(b.data && !wire_dir_head_encode(&w->head, &b));
	writer_step(w, TXN_EXPECT, key, bytes_of(NULL, 0));
	writer_step(w, TXN_WRITE, key, buf_bytes(&b));
}

/* All reads, or all writes, have ended. */
static void advance(struct dir_writer *w)
{
	bool any = false;

	if (!w->error && !w->writing) {
		w->writing = true;
		for (uint32_t i = 0; i < w->n; i++) {
			w->member[i]->status = apply_change(w, i);
			any |= !w->member[i]->status || w->member[i]->remote;
		}
		if (!any) {
			writer_end(w, 0);
			return;
		}
		write_head(w);
		writer_receipts(w);
		if (w->pending)
			return;
	}
	if (w->error) {
		failed(w, w->error);
		return;
	}
	w->commit = (struct txn_commit){ .done = committed, .ctx = w };
	w->committing = true;
	xassert(!txn_commit(w->txn, &w->commit));
}

static void part_done(struct dir_writer *w, int status)
{
	if (status && status != -ENOENT && !w->error)
		w->error = status;
	if (!--w->pending)
		advance(w);
}

static struct bytes keep(struct dir_writer *w, struct bytes data)
{
	uint8_t *at = w->mem.data + w->mem.len;

	xassert(!buf_append(&w->mem, data.data, data.len));
	return bytes_of(at, data.len);
}

/* Beyond a full page there may be more, until the expired ones are removed. */
static bool any_record_live(const struct directory *d, const struct txn_step *range)
{
	struct wire_dir_record m;
	struct dht_item item;

	for (size_t pos = 0; txn_step_item(range, &pos, &item);) {
		if (!wire_dir_record_decode(item.value, &m) && ring_dir_left(d, &m))
			return true;
	}
	return range->more && range->count;
}

static void step_done(struct txn_step *step)
{
	struct dir_writer *w = step->ctx;

	/* A longer value is not a record, and is replaced like one that cannot be decoded. */
	if (step->kind == TXN_READ && !step->status && step->result.len <= DIR_RECORD_MAX)
		step->value = keep(w, step->result);
	if (step->kind == TXN_RANGE && !step->status)
		step->number = any_record_live(w->d, step);
	part_done(w, step->status);
}

struct txn_step *writer_do(struct dir_writer *w, const struct txn_step *step)
{
	struct txn_step *s = &w->step[w->steps_n++];
	int err;

	xassert(w->steps_n <= sizeof(w->step) / sizeof(*w->step));
	*s = *step;
	s->done = step_done;
	s->ctx = w;
	err = txn_do(w->txn, s);
	w->pending += !err;
	w->error = w->error ? w->error : err;
	return s;
}

struct txn_step *writer_step(struct dir_writer *w, enum txn_kind kind, struct bytes key,
			     struct bytes value)
{
	struct txn_step s = { .kind = kind, .key = keep(w, key), .value = value };

	if (kind == TXN_EXPECT)
		s.version = w->read.version;
	return writer_do(w, &s);
}

static void head_read(struct dht_op *op)
{
	struct dir_writer *w = op->ctx;
	uint64_t now = txn_now(w->d->cfg.txns);
	struct wire_dir_watcher watcher;
	size_t pos = 0;

	w->reading = false;
	if (!op->status && op->version.counter > w->retry.age)
		contended(w);
	/* Positions start at the time, so a namespace that is created again does not reuse them. */
	if (op->status || wire_dir_head_decode(op->value, &w->head))
		w->head = (struct wire_dir_head){ .first = now, .last = now };
	w->watchers_n = 0;
	while (wire_dir_watcher_list_next(&w->head.watchers, &pos, &watcher)) {
		if (watcher.until > now)
			w->watcher[w->watchers_n++] = watcher;
	}
	part_done(w, op->status);
}

static bool if_absent(const struct dir_write *m)
{
	return m->kind == WRITE_RECORD && m->request.record.len && m->request.has_if_version &&
	       !m->request.if_version;
}

/* The start that the records of all providers share. The provider's identity follows it. */
static struct bytes shared_key(const struct dir_write *m)
{
	return bytes_of(m->key, m->key_len > XOS_ID_LEN ? m->key_len - XOS_ID_LEN : m->key_len);
}

static struct txn_step *read_rivals(struct dir_writer *w, const struct dir_write *m)
{
	struct txn_step range = { .kind = TXN_RANGE, .key = keep(w, shared_key(m)) };
	uint8_t last[XOS_ID_LEN + 1];

	memset(last, 0xff, sizeof(last));
	range.to = keep(w, shared_key(m));
	range.to.len += keep(w, bytes_of(last, sizeof(last))).len;
	return writer_do(w, &range);
}

static void read_records(struct dir_writer *w)
{
	uint8_t key[RING_DIR_KEY_MAX];

	for (uint32_t i = 0; i < w->n; i++) {
		const struct dir_write *m = w->member[i];
		struct bytes record_key = bytes_of(m->key, m->key_len), none = { 0 };
		uint16_t len = m->due_ms ? dir_index_expiry(&w->space, m->due_ms, record_key, key) :
					   0;

		w->record[i] = m->key_len ? writer_step(w, TXN_READ, record_key, none) : NULL;
		w->due[i] = len ? writer_step(w, TXN_READ, bytes_of(key, len), none) : NULL;
		w->rivals[i] = if_absent(m) ? read_rivals(w, m) : NULL;
	}
}

static void attempt(void *ctx)
{
	struct dir_writer *w = ctx;
	struct txn_options options = { 0 };
	uint8_t key[RING_DIR_KEY_MAX];
	struct bytes head = bytes_of(key, dir_index_head(&w->space, key));
	int err;

	writer_remotes_check(w, &options.until);
	if (!w->n) {
		write_schedule(w->d);
		return;
	}
	if (writer_forward(w, head))
		return;
	w->retry.own = options.until;
	err = txn_retry_begin(&w->retry, w->d->cfg.txns, &options, &w->txn, attempt);
	if (err == -EINPROGRESS)
		return;
	w->mem = buf_of(w->bytes, sizeof(w->bytes));
	w->steps_n = 0;
	w->error = 0;
	w->writing = false;
	w->logged = false;
	/* With an age, the read waits in the queue of the key for writers of other nodes. */
	w->read = (struct dht_op){ .done = head_read,
				   .ctx = w,
				   .kind = DHT_GET,
				   .key = keep(w, head),
				   .age = w->retry.age };
	err = err ? err : dht_op_start(w->d->cfg.dht, &w->read);
	if (err) {
		failed(w, err);
		return;
	}
	w->reading = true;
	w->pending = 1;
	read_records(w);
}

static bool same_space(const struct dir_space *a, const struct dir_space *b)
{
	return !strcmp(a->name, b->name);
}

/* May a change share the transaction? Its steps must fit, and depend on no other change. */
static bool fits(const struct dir_writer *w, const struct dir_write *m)
{
	size_t bytes = RING_DIR_KEY_MAX;

	for (uint32_t i = 0; i <= w->n; i++) {
		const struct dir_write *o = i < w->n ? w->member[i] : m;

		if (o != m && m->key_len &&
		    bytes_eq(bytes_of(o->key, o->key_len), bytes_of(m->key, m->key_len)))
			return false;
		if (o != m && (if_absent(o) || if_absent(m)) &&
		    bytes_eq(shared_key(o), shared_key(m)))
			return false;
		bytes += (size_t)WRITE_STEPS * (o->key_len + 64u) +
			 (size_t)2 * w->space.index_n * INDEX_EXTRA;
	}
	return bytes <= TXN_SMALL_KEY_BYTES;
}

static const struct dir_space *space_of(const struct dir_write *m)
{
	return m->remote ? &m->remote->space : &m->task->space;
}

/* Nodes learn of a new definition at different times. */
static bool same_definition(const struct dir_space *a, const struct dir_space *b)
{
	bool same = a->quota == b->quota && a->index_n == b->index_n;

	for (uint32_t i = 0; same && i < a->index_n; i++)
		same = !strcmp(a->index[i], b->index[i]);
	return same;
}

/* Add a change, or all changes of the forwarded job that it starts. Return: false if they do not fit. */
static bool members_add(struct dir_writer *w, struct dir_write *m)
{
	uint32_t before = w->n, n = m->remote ? m->remote->n : 1;

	if (before + n > WRITE_BATCH || !same_definition(&w->space, space_of(m)))
		return false;
	for (uint32_t i = 0; i < n; i++) {
		if (before && !fits(w, m + i)) {
			w->n = before;
			return false;
		}
		w->member[w->n++] = m + i;
	}
	return true;
}

/* A free writer, unless one is already busy with this namespace. */
static struct dir_writer *writer_for(struct directory *d, const struct dir_space *s)
{
	struct dir_writer *vacant = NULL;

	for (struct dir_writer *w = d->writer; w < d->writer + WRITERS; w++) {
		if (w->n && same_space(&w->space, s))
			return NULL;
		vacant = w->n ? vacant : w;
	}
	return vacant;
}

static bool start_writer(struct directory *d)
{
	struct dir_writer *w = NULL;
	struct dir_write *m, *next;

	cds_list_for_each_entry_safe(m, next, &d->writes, node) {
		if (!w) {
			w = writer_for(d, space_of(m));
			if (!w)
				continue;
			w->space = *space_of(m);
		}
		if (!same_space(&w->space, space_of(m)))
			continue;
		/* A node has one job in flight, so a shorter job of another node may pass it. */
		if (members_add(w, m))
			cds_list_del_init(&m->node);
		else if (!m->remote)
			break;
	}
	if (!w)
		return false;
	w->d = d;
	/* There are few writers, and the deadlines of their tasks are fixed. */
	w->retry = (struct txn_retry){ .urgent = true };
	txn_retry_init(&w->retry, d->env, w);
	txn_retry_start(&w->retry, 0);
	attempt(w);
	return true;
}

static void start_writers(void *ctx)
{
	for (uint32_t i = 0; i < WRITERS && start_writer(ctx); i++)
		continue;
}

void write_init(struct directory *d)
{
	CDS_INIT_LIST_HEAD(&d->writes);
	d->writes_timer = (struct env_timer){ .fire = start_writers, .ctx = d };
	if (d->cfg.txns)
		forward_register(txns_forwarder(d->cfg.txns), FORWARD_DIRECTORY, writer_serve, d);
}

struct dir_write *write_add(struct dir_task *t, enum write_kind kind)
{
	struct dir_write *m = &t->ring.write[t->ring.writes_n++];

	xassert(t->ring.writes_n <= WRITE_BATCH);
	*m = (struct dir_write){ .kind = kind };
	return m;
}

void write_start(struct dir_task *t, void (*then)(struct dir_task *t))
{
	struct dir_ring *r = &t->ring;

	r->written = then;
	r->writes_left = r->writes_n;
	for (uint32_t i = 0; i < r->writes_n; i++) {
		r->write[i].task = t;
		cds_list_add_tail(&r->write[i].node, &t->d->writes);
	}
	write_schedule(t->d);
}

void write_stop(struct dir_task *t)
{
	if (!t->ring.writes_left)
		return;
	for (struct dir_writer *w = t->d->writer; w < t->d->writer + WRITERS; w++) {
		bool member = false;

		for (uint32_t i = 0; i < w->n; i++) {
			if (!w->member[i] || w->member[i]->task != t)
				continue;
			w->member[i] = NULL;
			member = true;
		}
		if (member && !w->committing)
			writer_retry(w);
	}
	for (uint32_t i = 0; i < t->ring.writes_n; i++) {
		if (t->ring.write[i].task)
			cds_list_del(&t->ring.write[i].node);
		t->ring.write[i].task = NULL;
	}
	t->ring.writes_left = 0;
}
