// SPDX-License-Identifier: GPL-2.0-or-later
#include "where_join.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/size.h>
#include <select/lang/eval.h>
#include <select/routing/rank.h>

/* A static attribute of a machine. */
struct value {
	struct value *next;
	struct bytes name;
	char text[];
};

/* Of a candidate: its static attributes, and how its best matching record ranks and is shown. */
struct machine {
	struct value *values;
	bool matches;
	char *shown;
	struct found_extra extra;
};

/**
 * struct join - a join in progress
 * @w: of the caller
 * @q: the second step
 * @names: the attributes that it names
 * @names_n: how many
 * @at: the one that is being fetched
 * @any: a candidate has one of them
 * @dynamic: the machines supply all attributes, so each is evaluated once and without records
 * @partial: a machine or a record may be missing
 * @error: a record could not be evaluated or ranked; @w->error explains it
 * @scanning: @scan is running, else @select
 * @select: fetches an attribute
 * @scan: reads a page of records
 * @cursor: where the page begins
 * @notes: for warnings
 * @set: the attributes of the current record and its machine
 * @m: one for each candidate
 */
struct join {
	struct where_join *w;
	struct query q;
	struct bytes names[QUERY_NODES_MAX + QUERY_SHOW_MAX + 2];
	uint32_t names_n;
	uint32_t at;
	bool any;
	bool dynamic;
	bool partial;
	int error;
	bool scanning;
	struct select_op select;
	struct directory_op scan;
	char cursor[DIRECTORY_CURSOR_MAX];
	struct query_notes notes;
	struct attr_set set;
	struct machine m[];
};

static int by_identity(const void *id, const void *c)
{
	return xos_id_cmp(id, &((const struct candidate *)c)->peer.id);
}

struct candidate *candidate_find(struct candidate *v, uint32_t n, const struct xos_id *id)
{
	return n ? bsearch(id, v, n, sizeof(*v), by_identity) : NULL;
}

static struct machine *machine_of(struct join *j, const struct xos_id *id)
{
	const struct candidate *c = candidate_find(j->w->v, j->w->n, id);

	return c ? &j->m[c - j->w->v] : NULL;
}

static void join_free(struct where_join *w)
{
	for (struct machine *m = w->state->m; m < w->state->m + w->n; m++) {
		for (struct value *v = m->values, *next; v; v = next) {
			next = v->next;
			free(v);
		}
		free(m->shown);
	}
	free(w->state);
	w->state = NULL;
}

static int fail(struct join *j, int status, const char *text)
{
	snprintf(j->w->error, sizeof(j->w->error), "where: %s", text);
	j->error = status;
	return status;
}

static void join_end(struct join *j, int status)
{
	struct directory_op *op = j->w->op;

	join_free(j->w);
	op->status = status;
	op->done(op);
}

void where_join_stop(struct where_join *w)
{
	if (!w->state)
		return;
	if (w->state->scanning)
		directory_cancel(w->all->directory, &w->state->scan);
	else
		select_cancel(w->all->select, &w->state->select);
	join_free(w);
}

/* --- the result -------------------------------------------------------------------------- */

static void give(struct join *j, const struct found *f)
{
	const char *text = f->extra->show;

	attr_set_init(&j->set);
	for (uint32_t i = 0; i < j->q.show_n; i++, text += strlen(text) + 1) {
		const struct attr a = { .name = query_word(&j->q, &j->q.show[i]),
					.type = ATTR_STRING,
					.text = bytes_str(text) };

		if (*text)
			attr_set_put(&j->set, &a);
	}
	j->w->found(j->w->op, candidate_find(j->w->v, j->w->n, &f->peer.id), &j->set);
}

/* The matching machines as rank.h wants them. */
static struct found_list list_of(struct join *j, struct found_piece *pieces)
{
	struct found_list l = { .first = pieces };

	for (uint32_t i = 0; i < j->w->n; i++) {
		struct found_piece *p = &pieces[l.n / FOUND_PIECE];

		if (!j->m[i].matches)
			continue;
		if (l.last && l.last != p)
			l.last->next = p;
		l.last = p;
		p->v[p->n++] = (struct found){ .peer = j->w->v[i].peer, .extra = &j->m[i].extra };
		l.count = ++l.n;
	}
	return l;
}

static int choose(struct join *j)
{
	struct found_piece *pieces = calloc(j->w->n / FOUND_PIECE + 1, sizeof(*pieces));
	struct found **ranked = calloc(j->w->n + 1, sizeof(struct found *));
	struct directory_op *op = j->w->op;
	int err = pieces && ranked ? 0 : -ENOMEM;

	if (!err) {
		struct found_list l = list_of(j, pieces);
		struct rank r;

		rank_of_query(&j->q, &r);
		r.limit = j->q.limit ? j->q.limit : j->w->n;
		op->count = rank_choose(&r, &l, ranked, j->w->n);
		op->matched = l.count;
		op->outcome = op->count == j->q.limit && op->count < l.count ? DIRECTORY_LIMIT :
									       DIRECTORY_COMPLETE;
		if (j->partial)
			op->outcome = DIRECTORY_PARTIAL;
		err = j->q.mode == QUERY_FIND ? rank_check(&r, ranked, op->count, l.count) : 0;
		if (err)
			fail(j, err, rank_error(err));
		else if (op->count < j->q.min)
			err = -ENOENT;
	}
	for (uint32_t i = 0; !err && j->q.mode == QUERY_FIND && i < op->count; i++)
		give(j, ranked[i]);
	free(pieces);
	free(ranked);
	return err;
}

/* --- the records ------------------------------------------------------------------------- */

/* What @j->set has already takes precedence. A machine shows its values without their type. */
static void merge(struct join *j, const struct machine *m)
{
	struct attr a, own;

	for (const struct value *v = m->values; v; v = v->next) {
		if (attr_set_get(&j->set, v->name, &own))
			continue;
		a = (struct attr){ .name = v->name,
				   .type = ATTR_VERSION,
				   .text = bytes_str(v->text) };
		if (((attr_set_get(select_attributes(j->w->all->select), v->name, &own) &&
		      own.type == ATTR_VERSION) ||
		     !attr_parse(v->name, bytes_str(v->text), &a)) &&
		    attr_set_put(&j->set, &a))
			fail(j, -E2BIG,
			     "the attributes of a machine are too long to be combined with records; test them before 'from'");
	}
}

static void evaluate(struct join *j, struct machine *m)
{
	struct found_extra e = { .home = NULL };
	const struct query *q = &j->q;
	char shown[FOUND_SHOW_MAX];

	merge(j, m);
	notes_take(&j->notes, q, &j->set);
	if (query_eval(q, &j->set) != TRI_TRUE || !rank_group(q, &j->set, &q->spread, &e.spread) ||
	    !rank_group(q, &j->set, &q->same, &e.same))
		return;
	rank_place(q, &j->set, env_random(env_uv_env(j->w->all->env)), &e);
	if (m->matches && q->show_n && rank_undecided(&e, &m->extra))
		fail(j, -EDOM, rank_error(-EDOM));
	if (m->matches &&
	    bytes_cmp(bytes_of(m->extra.key, m->extra.key_len), bytes_of(e.key, e.key_len)) <= 0)
		return;
	rank_show(q, &j->set, &e, shown);
	free(m->shown);
	m->shown = malloc(e.show_len + 1U);
	xassert(m->shown);
	e.show = memcpy(m->shown, shown, e.show_len);
	m->matches = true;
	m->extra = e;
}

static void conclude(struct join *j)
{
	struct notes_context c = { .text = j->w->op->text,
				   .noun = j->dynamic ? "machine" : "record or machine",
				   .known = &j->set,
				   .exhaustive = !j->partial };

	notes_format(&j->notes, &j->q, &c, j->w->op->warnings);
	j->w->op->ambiguous = notes_ambiguous(&j->notes);
	join_end(j, j->error ?: choose(j));
}

static void evaluate_machines(struct join *j)
{
	for (struct machine *m = j->m; m < j->m + j->w->n; m++) {
		attr_set_init(&j->set);
		evaluate(j, m);
	}
	conclude(j);
}

static void record_found(struct directory_op *op, const struct directory_item *item)
{
	struct attr key = { .name = bytes_str("key"), .type = ATTR_STRING, .text = item->key }, own;
	struct join *j = op->ctx;
	struct machine *m = machine_of(j, &item->provider);

	if (!m)
		return;
	j->set = *item->attrs;
	if (!attr_set_get(&j->set, key.name, &own))
		attr_set_put(&j->set, &key);
	evaluate(j, m);
}

static void read_page(struct join *j);

static void page_read(struct directory_op *op)
{
	struct join *j = op->ctx;

	j->partial = j->partial || op->outcome == DIRECTORY_PARTIAL;
	if (j->error || op->status) {
		join_end(j, j->error ?: op->status);
	} else if (*op->cursor) {
		memcpy(j->cursor, op->cursor, sizeof(j->cursor));
		read_page(j);
	} else {
		conclude(j);
	}
}

static void read_page(struct join *j)
{
	struct query_error why;

	j->scanning = true;
	j->scan = (struct directory_op){ .found = record_found,
					 .done = page_read,
					 .ctx = j,
					 .kind = DIRECTORY_QUERY,
					 .space = j->w->op->space,
					 .text = bytes_str(""),
					 .user = j->w->op->user,
					 .after = bytes_str(j->cursor) };
	if (directory_start(j->w->all->directory, &j->scan, &why))
		join_end(j, -EBUSY);
}

/* --- the static attributes ---------------------------------------------------------------- */

static void value_found(struct select_op *op, const struct found *f)
{
	struct join *j = op->ctx;
	struct machine *m = f->extra ? machine_of(j, &f->peer.id) : NULL;
	struct value *v = m ? calloc(1, struct_size(v, text, f->extra->show_len + 1U)) : NULL;
	struct bytes name = j->names[j->at];

	j->partial = j->partial || (m && !v);
	if (!v)
		return;
	memcpy(v->text, f->extra->show, f->extra->show_len - (f->extra->show_len != 0));
	v->name = name;
	v->next = m->values;
	m->values = v;
	j->any = true;
}

static void fetch_next(struct join *j);

static void values_done(struct select_op *op)
{
	struct join *j = op->ctx;

	j->partial = j->partial || op->outcome == SELECT_PARTIAL;
	j->at++;
	if (rank_error(op->status))
		join_end(
			j,
			fail(j, op->status,
			     "an attribute of a machine is too long for a node of release 0.4.0 to combine it with records; test it before 'from'"));
	else
		fetch_next(j);
}

static void fetch_next(struct join *j)
{
	char text[QUERY_TEXT_MAX + 2 * ATTR_NAME_MAX + 32];
	struct bytes name = j->names[j->at], expr = j->w->first;
	struct where_join *w = j->w;
	struct query_error why;
	struct query first;

	if (j->at == j->names_n && j->dynamic) {
		evaluate_machines(j);
		return;
	}
	if (j->at == j->names_n && j->any) {
		read_page(j);
		return;
	}
	if (j->at == j->names_n) {
		join_free(w);
		w->needless(w->op);
		return;
	}
	/* The first expression only narrows the search, and a "where" cannot stand in parentheses. */
	if (query_parse(expr, &first, &why) || !first.root || first.dynamic)
		expr = bytes_str("true");
	else if (first.clauses)
		expr.len = first.clauses - 1U;
	snprintf(text, sizeof(text), "(%.*s) %s has %.*s show %.*s", (int)expr.len,
		 (const char *)expr.data, j->dynamic ? "where" : "and", (int)name.len,
		 (const char *)name.data, (int)name.len, (const char *)name.data);
	j->select = (struct select_op){ .found = value_found, .done = values_done, .ctx = j };
	if (!select_start(w->all->select, &j->select, bytes_str(text), &why))
		return;
	strcpy(w->error, "the node has too many queries in flight, or the query is too long");
	join_end(j, -ENOBUFS);
}

static void add_name(struct join *j, struct bytes name)
{
	for (uint32_t i = 0; i < j->names_n; i++) {
		if (bytes_eq(j->names[i], name))
			return;
	}
	if (name.len)
		j->names[j->names_n++] = name;
}

static void collect_names(struct join *j)
{
	const struct query *q = &j->q;

	for (const struct query_node *n = q->node + 1; n < q->node + q->nodes; n++) {
		if ((n->kind >= QUERY_HAS && n->kind <= QUERY_WORDS) || n->kind == QUERY_ATTR)
			add_name(j, query_text(q, n));
	}
	for (uint32_t i = 0; i < q->show_n; i++)
		add_name(j, query_word(q, &q->show[i]));
	add_name(j, query_word(q, &q->spread));
	add_name(j, query_word(q, &q->same));
}

void where_join_start(struct where_join *w)
{
	struct join *j = calloc(1, struct_size(j, m, w->n));
	struct query_error why;

	if (!j) {
		w->op->status = -ENOMEM;
		w->op->done(w->op);
		return;
	}
	w->state = j;
	j->w = w;
	/* The directory explains what is wrong with any other query. */
	if (w->n && !query_parse(w->op->text, &j->q, &why) && j->q.mode != QUERY_EXPLAIN &&
	    !j->q.claim && !j->q.with_n && !j->q.fresh_ms && !j->q.cursor_len) {
		j->dynamic = bytes_eq(w->op->space, bytes_str(DIR_NODES));
		collect_names(j);
	}
	fetch_next(j);
}
