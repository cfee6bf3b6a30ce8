// SPDX-License-Identifier: GPL-2.0-or-later
/* From the records that were found to those that are given, in their order. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <select/lang/eval.h>

int answer_check(const struct query *q, struct query_error *err)
{
	static const char why[] = "records have no 'explain', 'with', 'claim', 'fresh' or 'after'";

	if (q->mode != QUERY_EXPLAIN && !q->with_n && !q->claim_ms && !q->fresh_ms &&
	    !q->cursor_len)
		return 0;
	err->column = q->clauses ? q->clauses : 1;
	memcpy(err->text, why, sizeof(why));
	return -EINVAL;
}

bool record_matches(const struct query *q, const struct wire_dir_record *m, struct attr_set *set)
{
	struct attr a = { .name = bytes_str("key"), .type = ATTR_STRING, .text = m->key }, own;

	dir_record_attrs(m, set);
	if (!attr_set_get(set, a.name, &own))
		(void)attr_set_put(set, &a);
	return query_eval(q, set) == TRI_TRUE;
}

/* With neither order nor limit they come in the order of their keys. */
static void put_key(struct directory *d, const struct query *q, const struct wire_dir_record *m,
		    struct found_extra *e)
{
	size_t len = m->key.len < FOUND_KEY_MAX ? m->key.len : FOUND_KEY_MAX;

	if (q->orders_n || q->prefers_n || q->limit) {
		e->key_len = (uint8_t)rank_key(q, &d->set, env_random(d->env), e->key);
		return;
	}
	e->key_len = (uint8_t)len;
	if (len)
		memcpy(e->key, m->key.data, len);
}

/* What matches becomes a list as rank.h wants it. */
static void list_found(struct dir_task *t, struct found_list *l)
{
	struct directory *d = t->d;
	uint64_t next = 0;

	for (struct dir_piece *p = dir_map_from(&t->found, 0); p;
	     p = next ? dir_map_from(&t->found, next) : NULL) {
		struct found_piece *piece = &d->piece[l->n / FOUND_PIECE];
		struct found *f = &piece->v[l->n % FOUND_PIECE];
		struct found_extra *e = &d->extra[l->n];
		struct wire_dir_record m;

		next = p->id + 1;
		*e = (struct found_extra){ .home = NULL };
		xassert(!wire_dir_record_decode(bytes_of(p->record, p->len), &m));
		if (p->gone || p->until_ns <= env_now(d->env) ||
		    (t->op->wanted && !t->op->wanted(t->op, &m.provider)) ||
		    !record_matches(&t->query, &m, &d->set) ||
		    !rank_group(&t->query, &d->set, &t->query.spread, &e->spread) ||
		    !rank_group(&t->query, &d->set, &t->query.same, &e->same))
			continue;
		put_key(d, &t->query, &m, e);
		if (l->n % FOUND_PIECE == 0) {
			*piece = (struct found_piece){ .n = 0 };
			if (l->last)
				l->last->next = piece;
			else
				l->first = piece;
			l->last = piece;
		}
		*f = (struct found){ .extra = e };
		be64_store(f->peer.id.b, p->id);
		piece->n++;
		l->n++;
	}
	l->count = l->n;
}

static void show(struct directory *d, const struct query *q)
{
	struct attr a;

	attr_set_init(&d->shown);
	for (uint32_t i = 0; i < q->show_n; i++) {
		if (attr_set_get(&d->set, query_word(q, &q->show[i]), &a))
			xassert(!attr_set_put(&d->shown, &a));
	}
}

static void give(struct dir_task *t, uint64_t id)
{
	const struct dir_piece *p = dir_map_from(&t->found, id);
	uint64_t now = env_now(t->d->env);
	struct directory *d = t->d;
	struct directory_item item;
	struct wire_dir_record m;

	xassert(p && p->id == id && !wire_dir_record_decode(bytes_of(p->record, p->len), &m));
	dir_record_attrs(&m, &d->set);
	if (t->query.show_n)
		show(d, &t->query);
	item = (struct directory_item){ .key = m.key,
					.provider = m.provider,
					.version = m.version,
					.attrs = t->query.show_n ? &d->shown : &d->set };
	if (p->until_ns > now)
		item.left_ms = (uint32_t)((p->until_ns - now) / ENV_MS);
	t->op->found(t->op, &item);
}

/* Keep only the records that can still be among the first "limit", and count the others. */
static void prune(struct dir_task *t)
{
	struct found_list l = { .n = 0 };
	struct rank r;
	uint32_t n;

	list_found(t, &l);
	rank_of_query(&t->query, &r);
	n = rank_choose(&r, &l, t->d->ranked, DIRECTORY_FOUND_MAX);
	t->uncollected += l.count - n;
	for (struct found_piece *p = l.first; p; p = p->next) {
		for (uint32_t i = 0; i < p->n; i++) {
			if (p->v[i].drop)
				dir_map_del(&t->found, be64_load(p->v[i].peer.id.b));
		}
	}
}

void answer_take(struct dir_task *t, const struct wire_dir_record *m,
		 const struct wire_dir_held *held)
{
	const struct query *q = &t->query;
	struct directory *d = t->d;
	bool matches = record_matches(q, m, &d->set);
	bool full = d->found_pool.used == d->found_pool.limit;

	notes_take(&t->notes, q, &d->set);
	/* The first record supplies the names that a warning may suggest. */
	if (!t->ring.old_len && held->record.len <= sizeof(t->ring.old)) {
		t->ring.old_len = (uint16_t)held->record.len;
		memcpy(t->ring.old, held->record.data, held->record.len);
	}
	if (!matches || (t->op->wanted && !t->op->wanted(t->op, &m->provider)))
		return;
	if (full && q->mode == QUERY_COUNT) {
		t->uncollected++;
		return;
	}
	if (full && q->limit && q->limit <= t->found.n / 2 && !q->same.len)
		prune(t);
	task_found(t, held);
}

static void warn(struct dir_task *t)
{
	const struct notes_context c = { .text = t->op->text,
					 .noun = "record",
					 .known = &t->d->set,
					 .exhaustive = !t->missing };
	struct wire_dir_record m;

	attr_set_init(&t->d->set);
	if (t->ring.old_len ? !wire_dir_record_decode(bytes_of(t->ring.old, t->ring.old_len), &m) :
			      own_example(t->d, t->op->space, &m))
		dir_record_attrs(&m, &t->d->set);
	notes_format(&t->notes, &t->query, &c, t->op->warnings);
}

void answer_give(struct dir_task *t)
{
	struct found_list l = { .n = 0 };
	struct directory_op *op = t->op;
	struct rank r;
	uint32_t n;

	warn(t);
	list_found(t, &l);
	rank_of_query(&t->query, &r);
	n = rank_choose(&r, &l, t->d->ranked, DIRECTORY_FOUND_MAX);
	l.count += t->uncollected;
	n = t->query.mode == QUERY_COUNT ? l.count : n;
	op->matched = l.count;
	op->outcome = t->missing  ? DIRECTORY_PARTIAL :
		      n < l.count ? DIRECTORY_LIMIT :
				    DIRECTORY_COMPLETE;
	if (n < t->query.min) {
		op->status = -ENOENT;
		return;
	}
	op->count = n;
	for (uint32_t i = 0; i < n && t->query.mode == QUERY_FIND; i++)
		give(t, be64_load(t->d->ranked[i]->peer.id.b));
}
