// SPDX-License-Identifier: GPL-2.0-or-later
/* The directory in libxos. */
#include <errno.h>
#include <stdio.h>

#include <common/wire/generated/dctl.h>

#include "xos_impl.h"

_Static_assert(XOS_DIR_ATTRS_MAX == WIRE_DCTL_ATTRS_MAX &&
		       XOS_DIR_CURSOR_MAX > WIRE_DCTL_CURSOR_MAX,
	       "what the agent may send fits");

/* Bytes of all texts of a record, with their NULs. */
#define TEXTS_MAX 8192

/* --- changes ---------------------------------------------------------------------------- */

struct change_op {
	struct xos_op op;
	struct xos_dir_options *options;
};

static int change_item(void *ctx, uint16_t type, struct bytes msg)
{
	const struct change_op *c = ctx;
	struct wire_dctl_provided m;

	if (type != WIRE_DCTL_PROVIDED || wire_dctl_provided_decode(msg, &m))
		return -EPROTO;
	if (c->options && m.has_version)
		c->options->version = m.version;
	return 0;
}

static int change_begin(struct xos *x, struct wire_dctl_update *m, struct xos_dir_options *o,
			xos_done_fn done, void *ctx)
{
	struct buf b = buf_of(x->request, sizeof(x->request));
	struct change_op *c;

	if (o && (o->flags & ~(XOS_DIR_PERMANENT | XOS_DIR_OWNED | XOS_DIR_IF_VERSION)))
		return -EINVAL;
	c = xos_op_new(sizeof(*c), change_item, done, ctx);
	if (!c)
		return -ENOMEM;
	c->options = o;
	m->seq = client_next_seq(&x->client);
	if (o) {
		m->ttl_ms = o->ttl_ms;
		m->has_ttl_ms = o->ttl_ms != 0;
		m->permanent = o->flags & XOS_DIR_PERMANENT;
		m->owned = o->flags & XOS_DIR_OWNED;
		m->owner = bytes_str(o->owner ? o->owner : "");
		m->has_owner = o->owner != NULL;
		m->if_version = o->version;
		m->has_if_version = o->flags & XOS_DIR_IF_VERSION;
	}
	return xos_op_begin(x, &c->op, wire_dctl_update_encode(m, &b), &b);
}

int xos_dir_provide_async(struct xos *x, const char *space, const void *key, size_t key_len,
			  const struct xos_dir_attr *attrs, size_t n,
			  struct xos_dir_options *options, xos_done_fn done, void *ctx)
{
	struct wire_ctl_shown v[XOS_DIR_ATTRS_MAX];
	struct wire_dctl_update m = { .space = bytes_str(space),
				      .key = bytes_of(key, key_len),
				      .attrs = { .v = v, .n = (uint32_t)n } };

	if (n > XOS_DIR_ATTRS_MAX)
		return -EMSGSIZE;
	for (size_t i = 0; i < n; i++)
		v[i] = (struct wire_ctl_shown){ .name = bytes_str(attrs[i].name),
						.value = bytes_str(attrs[i].value) };
	return change_begin(x, &m, options, done, ctx);
}

int xos_dir_withdraw_async(struct xos *x, const char *space, const void *key, size_t key_len,
			   struct xos_dir_options *options, xos_done_fn done, void *ctx)
{
	struct wire_dctl_update m = { .space = bytes_str(space),
				      .key = bytes_of(key, key_len),
				      .withdraw = true };

	return change_begin(x, &m, options, done, ctx);
}

int xos_dir_provide(struct xos *x, const char *space, const void *key, size_t key_len,
		    const struct xos_dir_attr *attrs, size_t n, struct xos_dir_options *options)
{
	struct xos_waited w = { 0 };
	int err = xos_dir_provide_async(x, space, key, key_len, attrs, n, options, xos_waited_done,
					&w);

	return xos_wait(x, err, &w);
}

int xos_dir_withdraw(struct xos *x, const char *space, const void *key, size_t key_len,
		     struct xos_dir_options *options)
{
	struct xos_waited w = { 0 };
	int err = xos_dir_withdraw_async(x, space, key, key_len, options, xos_waited_done, &w);

	return xos_wait(x, err, &w);
}

/* --- queries and watches ---------------------------------------------------------------- */

/* Where the results of a read go, and who learns of its end. */
struct reader {
	xos_dir_record_fn record;
	void *record_ctx;
	struct xos_dir_answer *answer;
	xos_done_fn done;
	void *ctx;
};

struct read_op {
	struct xos_op op;
	struct xos *x;
	struct reader to;
	bool watch;
	int stopped;
};

static void copy_text(char *out, size_t size, struct bytes text)
{
	(void)snprintf(out, size, "%.*s", (int)text.len, text.len ? (const char *)text.data : "");
}

static int deliver(struct read_op *r, const struct xos_dir_record *record)
{
	r->stopped = r->to.record ? r->to.record(r->to.record_ctx, record) : 0;
	return r->stopped ? -ECANCELED : 0;
}

static enum xos_dir_event event_of(struct bytes name)
{
	return bytes_eq(name, bytes_str("create"))  ? XOS_DIR_CREATE :
	       bytes_eq(name, bytes_str("change"))  ? XOS_DIR_CHANGE :
	       bytes_eq(name, bytes_str("destroy")) ? XOS_DIR_DESTROY :
						      XOS_DIR_EXISTS;
}

static int take_record(struct read_op *r, struct bytes msg)
{
	struct xos_dir_attr attrs[XOS_DIR_ATTRS_MAX];
	struct xos_dir_record record = { .attrs = attrs, .warnings = "" };
	uint8_t texts[TEXTS_MAX];
	struct buf mem = buf_of(texts, sizeof(texts));
	struct wire_ctl_shown a;
	struct wire_dctl_item m;
	size_t pos = 0;

	if (wire_dctl_item_decode(msg, &m))
		return -EPROTO;
	record.event = event_of(m.event);
	record.key = text_in(&mem, m.key);
	record.key_len = m.key.len;
	memcpy(record.provider, m.provider.b, sizeof(record.provider));
	record.owner = text_in(&mem, m.owner);
	record.version = m.version;
	record.left_ms = m.left_ms;
	record.permanent = m.permanent;
	record.position = m.position;
	while (record.attrs_n < XOS_DIR_ATTRS_MAX && wire_ctl_shown_list_next(&m.attrs, &pos, &a)) {
		attrs[record.attrs_n].name = text_in(&mem, a.name);
		attrs[record.attrs_n++].value = text_in(&mem, a.value);
	}
	return deliver(r, &record);
}

static int take_progress(struct read_op *r, struct bytes msg)
{
	char warnings[XOS_DIR_TEXT_MAX];
	struct xos_dir_record event = { .key = "", .owner = "", .warnings = warnings };
	struct wire_dctl_progress m;

	if (wire_dctl_progress_decode(msg, &m))
		return -EPROTO;
	event.event = m.synced ? XOS_DIR_SYNCED : XOS_DIR_PROGRESS;
	event.position = m.position;
	copy_text(warnings, sizeof(warnings), m.warnings);
	return r->watch ? deliver(r, &event) : 0;
}

static int read_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct read_op *r = ctx;
	struct xos_dir_answer *a = r->to.answer;
	struct wire_dctl_summary m;

	if (type == WIRE_DCTL_ITEM)
		return take_record(r, msg);
	if (type == WIRE_DCTL_PROGRESS)
		return take_progress(r, msg);
	if (type != WIRE_DCTL_SUMMARY || wire_dctl_summary_decode(msg, &m))
		return -EPROTO;
	if (!a)
		return 0;
	a->partial = bytes_eq(m.outcome, bytes_str("partial"));
	a->found = m.found;
	copy_text(a->cursor, sizeof(a->cursor), m.cursor);
	copy_text(a->warnings, sizeof(a->warnings), m.warnings);
	copy_text(a->plan, sizeof(a->plan), m.plan);
	return 0;
}

static void ignore(void *ctx, int err)
{
}

/* If this fails, the watch ends with the connection, and its events are dropped until then. */
static void unwatch(struct xos *x, uint32_t watch)
{
	const struct wire_dctl_unwatch m = { .seq = client_next_seq(&x->client), .watch = watch };
	struct xos_op *op = xos_op_new(sizeof(*op), NULL, ignore, NULL);
	struct buf b = buf_of(x->request, sizeof(x->request));

	if (op)
		(void)xos_op_begin(x, op, wire_dctl_unwatch_encode(&m, &b), &b);
}

static int read_verdict(const struct xos_op *op, int err)
{
	const struct read_op *r = (const struct read_op *)op;

	if (r->watch && r->stopped)
		unwatch(r->x, op->req.seq);
	return r->stopped ? r->stopped : err;
}

static int read_begin(struct xos *x, struct reader to, bool watch, int unfit, const struct buf *b)
{
	struct read_op *r = xos_op_new(sizeof(*r), read_item, to.done, to.ctx);

	if (!r)
		return -ENOMEM;
	r->op.verdict = read_verdict;
	r->x = x;
	r->to = to;
	r->watch = watch;
	if (to.answer)
		*to.answer = (struct xos_dir_answer){ .found = 0 };
	return xos_op_begin(x, &r->op, unfit, b);
}

static int query_begin(struct xos *x, const char *space, const char *query, const char *cursor,
		       struct reader to)
{
	struct buf b = buf_of(x->request, sizeof(x->request));
	const struct wire_dctl_query m = { .seq = client_next_seq(&x->client),
					   .space = bytes_str(space),
					   .query = bytes_str(query),
					   .has_query = *query != 0,
					   .after = bytes_str(cursor ? cursor : ""),
					   .has_after = cursor && *cursor,
					   .progress = true,
					   .strict = true,
					   .partial = x->partial };

	/* The cursor may be that of the answer, which is cleared after this. */
	return read_begin(x, to, false, wire_dctl_query_encode(&m, &b), &b);
}

static int get_begin(struct xos *x, const char *space, struct bytes key, struct reader to)
{
	struct buf b = buf_of(x->request, sizeof(x->request));
	const struct wire_dctl_query m = { .seq = client_next_seq(&x->client),
					   .space = bytes_str(space),
					   .key = key,
					   .has_key = true,
					   .strict = true,
					   .partial = x->partial };

	return read_begin(x, to, false, wire_dctl_query_encode(&m, &b), &b);
}

static int watch_begin(struct xos *x, const char *space, const char *query, uint64_t position,
		       struct reader to)
{
	struct buf b = buf_of(x->request, sizeof(x->request));
	const struct wire_dctl_watch m = { .seq = client_next_seq(&x->client),
					   .space = bytes_str(space),
					   .query = bytes_str(query),
					   .has_query = *query != 0,
					   .after = position,
					   .has_after = position != 0 };

	return read_begin(x, to, true, wire_dctl_watch_encode(&m, &b), &b);
}

int xos_dir_query_async(struct xos *x, const char *space, const char *query, const char *cursor,
			xos_dir_record_fn record, struct xos_dir_answer *answer, xos_done_fn done,
			void *ctx)
{
	return query_begin(x, space, query, cursor,
			   (struct reader){ record, ctx, answer, done, ctx });
}

int xos_dir_query(struct xos *x, const char *space, const char *query, const char *cursor,
		  xos_dir_record_fn record, void *ctx, struct xos_dir_answer *answer)
{
	struct xos_waited w = { 0 };
	const struct reader to = { record, ctx, answer, xos_waited_done, &w };

	return xos_wait(x, query_begin(x, space, query, cursor, to), &w);
}

int xos_dir_get_async(struct xos *x, const char *space, const void *key, size_t key_len,
		      xos_dir_record_fn record, struct xos_dir_answer *answer, xos_done_fn done,
		      void *ctx)
{
	return get_begin(x, space, bytes_of(key, key_len),
			 (struct reader){ record, ctx, answer, done, ctx });
}

int xos_dir_get(struct xos *x, const char *space, const void *key, size_t key_len,
		xos_dir_record_fn record, void *ctx, struct xos_dir_answer *answer)
{
	struct xos_waited w = { 0 };
	const struct reader to = { record, ctx, answer, xos_waited_done, &w };

	return xos_wait(x, get_begin(x, space, bytes_of(key, key_len), to), &w);
}

int xos_dir_watch_async(struct xos *x, const char *space, const char *query, uint64_t position,
			xos_dir_record_fn record, xos_done_fn done, void *ctx)
{
	return watch_begin(x, space, query, position,
			   (struct reader){ record, ctx, NULL, done, ctx });
}

int xos_dir_watch(struct xos *x, const char *space, const char *query, uint64_t position,
		  xos_dir_record_fn record, void *ctx)
{
	struct xos_waited w = { 0 };
	const struct reader to = { record, ctx, NULL, xos_waited_done, &w };

	return xos_wait(x, watch_begin(x, space, query, position, to), &w);
}
