// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Reads of the change log. The log alone says what has changed; a notification only saves a
 * watcher the wait for its next read.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <select/lang/eval.h>

#define PAGE_ITEMS 256
/* A sweep repeats this much of the one before, for records whose commit took long. */
#define OVERLAP_MS 10000

static void read_head(struct dir_task *t);

static bool matches(struct dir_task *t, struct bytes record, struct wire_dir_record *m)
{
	if (!record.len || wire_dir_record_decode(record, m))
		return false;
	if (record_matches(&t->query, m, &t->d->set))
		return true;
	t->op->ambiguous |= query_undecided(&t->query, t->query.root, &t->d->set);
	return false;
}

static void report(struct dir_task *t, const struct wire_dir_change *c)
{
	struct directory_item item = { .position = t->op->position };
	struct wire_dir_record before, after;
	bool was = matches(t, c->before, &before), is = matches(t, c->after, &after);

	if ((!was && !is) || t->op->ambiguous)
		return;
	item.event = !is ? DIRECTORY_DESTROY : was ? DIRECTORY_CHANGE : DIRECTORY_CREATE;
	item.left_ms = is ? ring_dir_left(t->d, &after) : 0;
	t->op->count++;
	answer_item(t, is ? &after : &before, item);
}

static void log_read(struct dht_op *op)
{
	struct dir_task *t = ring_dir_reader(op);
	uint8_t key[RING_DIR_KEY_MAX];
	struct wire_dir_change c;
	struct dht_item item;
	size_t pos = 0;

	if (!t)
		return;
	while (dht_op_item(op, &pos, &item)) {
		uint16_t len = dir_index_log(&t->space, t->op->position + 1, key);

		if (!bytes_eq(item.key, bytes_of(key, len)) ||
		    wire_dir_change_decode(item.value, &c)) {
			task_end(t, -ESTALE);
			return;
		}
		t->op->position++;
		report(t, &c);
		if (t->op->ambiguous) {
			task_end(t, 0);
			return;
		}
	}
	t->op->more = t->op->position < t->ring.last;
	task_end(t, t->op->more && !op->more ? -ESTALE : 0);
}

/* Does this node need a registration, and can it get one? */
static bool must_register(struct dir_task *t, const struct wire_dir_head *head)
{
	uint64_t now = txn_now(t->d->cfg.txns);
	struct wire_dir_watcher w;
	uint32_t others = 0;
	size_t pos = 0;

	while (wire_dir_watcher_list_next(&head->watchers, &pos, &w)) {
		if (xos_id_eq(&w.node.id, &t->d->kad.self.id))
			return w.until < now + WATCH_RENEW_US;
		others += w.until > now;
	}
	t->d->count.watchers_refused += others == WIRE_DIR_WATCHERS_MAX && !t->op->resume;
	return others < WIRE_DIR_WATCHERS_MAX;
}

static void head_read(struct dht_op *op)
{
	struct dir_task *t = ring_dir_reader(op);
	struct wire_dir_head head;
	struct dir_range *range;

	if (!t)
		return;
	if (op->status || wire_dir_head_decode(op->value, &head))
		head = (struct wire_dir_head){ .last = 0 };
	if (!t->ring.retried && must_register(t, &head)) {
		t->ring.retried = true;
		write_add(t, WRITE_WATCH);
		write_start(t, read_head);
		return;
	}
	if (!t->op->resume)
		t->op->position = head.last;
	if (!head.last) {
		task_end(t, -EAGAIN);
	} else if (t->op->position < head.first || t->op->position > head.last) {
		task_end(t, -ESTALE);
	} else if (t->op->position == head.last) {
		task_end(t, 0);
	} else {
		range = &t->ring.range;
		t->ring.last = head.last;
		range->from_len = dir_index_log(&t->space, t->op->position + 1, range->from);
		range->to_len = dir_index_log(&t->space, head.last + 1, range->to);
		ring_dir_read(t, PAGE_ITEMS, log_read);
	}
}

static void read_head(struct dir_task *t)
{
	t->ring.range.from_len = dir_index_head(&t->space, t->ring.range.from);
	ring_dir_read(t, 0, head_read);
}

static void swept(struct dir_task *t)
{
	t->op->swept_ms = t->ring.last > OVERLAP_MS ? t->ring.last - OVERLAP_MS : 0;
	read_head(t);
}

void changes_start(struct dir_task *t)
{
	const struct query *q = &t->query;

	/* Whether a record is in such a result depends on the other records. */
	if (q->mode != QUERY_FIND || q->limit || q->min || q->spread.len || q->same.len)
		task_end(t, -EOPNOTSUPP);
	else if (t->op->sweep)
		clean_sweep(t, t->op->swept_ms, swept);
	else
		read_head(t);
}

static void notify(struct directory *d, struct bytes space)
{
	if (d->on_change)
		d->on_change(d->on_change_ctx, space);
}

void changes_announce(struct directory *d, struct bytes space, const struct wire_dir_watcher *v,
		      uint32_t n)
{
	const struct wire_dir_notify m = { .space = space };
	struct buf b = buf_of(d->out, sizeof(d->out));

	xassert(!wire_dir_notify_encode(&m, &b));
	for (uint32_t i = 0; i < n; i++) {
		const struct env_peer peer = { .id = v[i].node.id, .addr = v[i].node.addr };

		if (!xos_id_eq(&peer.id, &d->kad.self.id))
			(void)env_send_peer(d->env, &peer, ENV_DGRAM, buf_bytes(&b));
	}
	notify(d, space);
}

void changes_recv(struct directory *d, struct bytes msg)
{
	struct wire_dir_notify m;

	if (wire_dir_notify_decode(msg, &m))
		d->count.malformed++;
	else
		notify(d, m.space);
}

void directory_on_change(struct directory *d, void (*fn)(void *ctx, struct bytes space), void *ctx)
{
	d->on_change = fn;
	d->on_change_ctx = ctx;
}
