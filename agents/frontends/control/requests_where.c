// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Selection in two steps: machines answer for themselves by what hardly changes, then the
 * directory says of those what changes. The clauses of the second step (order, limit, spread)
 * hold for what both steps leave.
 *
 * A machine is the source of its own records in the namespace "nodes", so there both steps are
 * one query that each machine evaluates over its static and dynamic attributes.
 */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <directory/directory.h>
#include <select/routing/rank.h>

#include "nodes_check.h"
#include "where_join.h"

struct where_request {
	struct request req;
	struct select_op select;
	struct directory_op op;
	struct where_join join;
	struct nodes_check check;
	struct bytes query;
	bool looking;
	uint8_t faults;
	uint8_t refused;
	uint32_t where_at;
	struct bytes joined;
	uint8_t joined_text[WHERE_TEXT_MAX];
	char user[DIR_USER_MAX + 1];
	struct candidate *v;
	uint32_t n;
	uint32_t room;
	uint32_t given;
	uint8_t msg[];
};

static void free_candidates(struct where_request *w)
{
	while (w->n)
		free(w->v[--w->n].show);
	free(w->v);
	w->v = NULL;
}

static void cancel_where(struct request *req)
{
	struct where_request *w = (struct where_request *)req;

	nodes_check_stop(&w->check);
	if (w->join.state)
		where_join_stop(&w->join);
	else if (w->looking)
		directory_cancel(req->all->directory, &w->op);
	else
		select_cancel(req->all->select, &w->select);
	free_candidates(w);
}

static void where_end(struct where_request *w, int status, const char *text)
{
	free_candidates(w);
	request_end_query(&w->req, w->faults & w->refused, status, text);
}

static int by_identity(const void *a, const void *b)
{
	return xos_id_cmp(&((const struct candidate *)a)->peer.id,
			  &((const struct candidate *)b)->peer.id);
}

static void machine_found(struct select_op *op, const struct found *f)
{
	struct where_request *w = op->ctx;
	struct candidate *c;

	if (w->n == w->room) {
		uint32_t room = w->room ? 2 * w->room : 64;
		struct candidate *v = reallocarray(w->v, room, sizeof(*v));

		/* As if its record had not been found. */
		if (!v)
			return;
		w->v = v;
		w->room = room;
	}
	c = &w->v[w->n++];
	*c = (struct candidate){ .peer = f->peer };
	memcpy(c->name, f->name, sizeof(c->name));
	if (f->extra && f->extra->show_len) {
		c->show_len = f->extra->show_len;
		c->show = malloc(c->show_len);
		xassert(c->show);
		memcpy(c->show, f->extra->show, c->show_len);
	}
}

static bool wanted(struct directory_op *op, const struct xos_id *provider)
{
	struct where_request *w = op->ctx;

	return candidate_find(w->v, w->n, provider) != NULL;
}

/* What the machine shows of itself, then what the directory does, as far as there is room. */
static void say_machine(struct directory_op *op, struct candidate *c, const struct attr_set *more)
{
	struct wire_ctl_shown shown[QUERY_SHOW_MAX];
	char text[QUERY_SHOW_MAX][DIR_VALUE_MAX + 1];
	struct where_request *w = op->ctx;
	const char *value = c->show ?: "", *end = value + c->show_len;
	uint32_t n = 0;

	if (c->given)
		return;
	c->given = true;
	w->given++;
	for (; n < w->select.show_n; n++) {
		size_t len = strnlen(value, (size_t)(end - value));

		shown[n] = (struct wire_ctl_shown){ .name = bytes_str(w->select.show[n]),
						    .value = bytes_of(value, len) };
		value += value + len < end ? len + 1 : len;
	}
	for (uint32_t i = 0; more && i < more->n && n < QUERY_SHOW_MAX; i++, n++) {
		struct attr a;

		attr_set_at(more, i, &a);
		shown[n].name = a.name;
		shown[n].value =
			a.text.len ? a.text :
				     bytes_of(text[n], attr_format(&a, text[n], sizeof(text[n])));
	}
	REQUEST_SAY(&w->req, ctl_select_item, .id = c->peer.id, .addr = c->peer.addr,
		    .machine = bytes_str(c->name), .shown = { .v = shown, .n = n });
}

static void record_found(struct directory_op *op, const struct directory_item *item)
{
	struct where_request *w = op->ctx;

	say_machine(op, candidate_find(w->v, w->n, &item->provider),
		    op->shows ? item->attrs : NULL);
}

/* The warnings of both steps. */
static struct bytes warnings_of(struct where_request *w, char out[2 * NOTES_TEXT_MAX])
{
	char *rest = w->op.warnings, *line;

	request_select_warnings(w->req.all, &w->select, w->query, out);
	while ((line = strsep(&rest, "\n")) && *line)
		snprintf(out + strlen(out), 2 * NOTES_TEXT_MAX - strlen(out), "where: %s\n", line);
	return bytes_str(out);
}

static void records_done(struct directory_op *op)
{
	struct where_request *w = op->ctx;
	bool partial = w->select.outcome == SELECT_PARTIAL || op->outcome == DIRECTORY_PARTIAL;
	char text[2 * NOTES_TEXT_MAX];
	struct bytes warnings = warnings_of(w, text);

	w->faults = query_faults(partial, notes_ambiguous(&w->select.notes) || op->ambiguous);
	/* "count" gives no machines. */
	if (!w->given && !op->status)
		w->given = op->count;
	if (!op->status || op->status == -ENOENT)
		REQUEST_SAY(&w->req, ctl_select_summary,
			    .outcome = bytes_str(partial ? "partial" :
							   request_dir_outcome(op->outcome)),
			    .found = w->given, .visited = w->select.visited, .has_visited = true,
			    .depth = w->select.depth, .has_depth = true,
			    .missing = w->select.missing, .has_missing = true,
			    .matched = op->matched, .has_matched = op->matched != w->given,
			    .warnings = warnings, .has_warnings = warnings.len != 0);
	where_end(w, op->status, *w->join.error ? w->join.error : request_dir_text(op->status));
}

/* Continue as one query. */
static void run_joined(struct where_request *w)
{
	budget_move(&w->req.all->admitted, &w->req.claim);
	request_select(w->req.all, w->req.client, w->req.seq,
		       &(struct select_args){ .text = w->joined,
					      .where_at = w->where_at,
					      .reader = &w->op.user,
					      .refused = w->refused });
	budget_return(&w->req.all->admitted);
	request_free(&w->req);
}

struct bytes request_where_text(const struct wire_dctl_select *m, uint8_t out[WHERE_TEXT_MAX])
{
	struct buf b = buf_of(out, WHERE_TEXT_MAX);

	buf_append(&b, m->query.data, m->query.len);
	buf_append(&b, " where ", strlen(" where "));
	buf_append(&b, m->where.data, m->where.len);
	return buf_bytes(&b);
}

/* Set @w->joined. Return: true if the steps can be one query. */
static bool join(struct where_request *w, const struct wire_dctl_select *m)
{
	struct bytes text = request_where_text(m, w->joined_text);
	struct query_error why;
	struct query q;

	for (size_t i = 0; i < text.len - m->where.len; i++)
		w->where_at += (text.data[i] & 0xc0) != 0x80;
	w->joined = text;
	if (!query_parse(text, &q, &why))
		return true;
	/* An invalid first step is started alone, which reports its error. Its clauses may be repeated in the second. */
	return !query_parse(m->query, &q, &why) && (q.mode != QUERY_FIND || !q.clauses);
}

static void query_records(struct directory_op *op)
{
	struct where_request *w = op->ctx;
	char text[QUERY_ERROR_MAX + 32];
	struct query_error why;
	int err;

	w->looking = true;
	err = directory_start(w->req.all->directory, op, &why);
	if (err == -EINVAL) {
		memcpy(text, "where: ", 7);
		query_error_format(&why, text + 7, sizeof(text) - 7);
		where_end(w, err, text);
	} else if (err) {
		where_end(w, err, "the directory has too many operations in flight");
	}
}

/* The second step. */
static void machines_done(struct select_op *op)
{
	struct where_request *w = op->ctx;

	if (op->status) {
		where_end(w, op->status,
			  rank_error(op->status) ?:
				  "fewer machines match, or are free, than are needed");
		return;
	}
	if (w->n)
		qsort(w->v, w->n, sizeof(*w->v), by_identity);
	w->join = (struct where_join){ .all = w->req.all,
				       .first = w->query,
				       .op = &w->op,
				       .v = w->v,
				       .n = w->n,
				       .found = say_machine,
				       .needless = query_records };
	where_join_start(&w->join);
}

/* The first step. */
static void query_machines(struct request *req)
{
	struct where_request *w = (struct where_request *)req;
	char text[QUERY_ERROR_MAX + 24];
	struct query_error why;
	int err;

	w->select = (struct select_op){ .found = machine_found, .done = machines_done, .ctx = w };
	err = select_start(req->all->select, &w->select, w->query, &why);
	if (err == -EINVAL) {
		query_error_format(&why, text, sizeof(text));
		where_end(w, err, text);
	} else if (err) {
		where_end(w, err, NULL);
	} else if (w->select.mode != QUERY_FIND || w->select.claims) {
		select_cancel(req->all->select, &w->select);
		where_end(
			w, -EINVAL,
			w->select.claims ?
				"'claim' does not go together with 'from'; provide the records in the namespace nodes, or claim the result with 'machine in (...)'" :
				"'count' and 'explain' must follow 'where'");
	}
}

void handle_dir_select(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_select m;
	struct where_request *w;

	if (wire_dctl_select_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	w = request_start(all, client, m.seq, sizeof(*w) + msg.len, cancel_where);
	if (!w)
		return;
	memcpy(w->msg, msg.data, msg.len);
	xassert(!wire_dctl_select_decode(bytes_of(w->msg, msg.len), &m));
	w->refused = FAULTS_REFUSED(&m);
	w->op = (struct directory_op){ .found = record_found,
				       .wanted = wanted,
				       .done = records_done,
				       .ctx = w,
				       .kind = DIRECTORY_QUERY,
				       .space = m.space,
				       .text = m.where };
	w->query = m.query;
	if (!request_dir_user(&w->req, m.user, w->user, &w->op))
		return;
	if (!bytes_eq(m.space, bytes_str(DIR_NODES)))
		nodes_check_query(&w->check, &w->req, m.query, w->op.user, query_machines);
	else if (join(w, &m))
		run_joined(w);
	else
		nodes_check_start(&w->check, &w->req, w->op.user, query_machines);
}
