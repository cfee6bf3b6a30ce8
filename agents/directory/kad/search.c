// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Queries with backend kad. A query reads buckets one after the other: the parts of the namespace,
 * or the buckets of an index that overlap its plan. It reads a bucket in windows of record
 * numbers. Each holder returns a page; the window ends where the shortest page does, and of the
 * copies of a record in it the newest counts. So memory does not depend on the number of records.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/be.h>

/* A cursor is the stage, the depth, the prefix and the number of a record. */
#define POS_LEN 26

static void read_window(struct dir_task *t);

/* A change looks for its record, as a query by key does. */
static bool by_key(const struct dir_task *t)
{
	return t->op->by_key || t->op->kind != DIRECTORY_QUERY;
}

static bool uses_index(const struct dir_task *t)
{
	return t->plan.n != 0;
}

/* A change soon after a start cannot rely on the routing table to lead to its record. */
static bool is_early_change(const struct dir_task *t)
{
	return t->op->kind != DIRECTORY_QUERY && env_now(t->d->env) < t->d->joined_ns;
}

/* --- replies --------------------------------------------------------------------------- */

/* A holder could also replay an old record; its signature covers when it expires. */
static bool is_authentic(struct dir_task *t, const struct wire_dir_record *m,
			 const struct wire_dir_held *held)
{
	struct directory *d = t->d;

	return d->cfg.verify &&
	       !d->cfg.verify(d->cfg.ctx, &m->provider, held->record, held->proof) &&
	       dir_record_end_ms(m) + DHT_AHEAD_US / 1000 > task_now_us(d) / 1000;
}

static void shorten(struct dir_search *s, uint64_t end)
{
	if (!s->end || end < s->end)
		s->end = end;
}

static void take_copy(struct dir_task *t, const struct wire_dir_held *held)
{
	struct dir_search *s = &t->search;
	struct directory *d = t->d;
	struct wire_dir_record m;
	struct dir_piece *p;
	uint64_t id;

	if (wire_dir_record_decode(held->record, &m) ||
	    !bytes_eq(m.space, bytes_str(t->space.name)) ||
	    (by_key(t) && !bytes_eq(m.key, t->op->key))) {
		d->count.malformed++;
		return;
	}
	if (m.version < names_cutoff(d, m.space))
		return;
	id = dir_record_id(&m);
	p = dir_map_find(&s->window, id);
	if (id < s->from || (s->end && id >= s->end) || (s->checking && !p))
		return;
	if (t->space.is_signed && !(p && bytes_eq(bytes_of(p->record, p->len), held->record)) &&
	    !is_authentic(t, &m, held)) {
		d->count.forged++;
		t->missing = true;
		return;
	}
	if (!p && s->window.n == d->cfg.page_max) {
		uint64_t last = dir_map_last(&s->window);

		shorten(s, id > last ? id : last);
		if (id > last)
			return;
		dir_map_del(&s->window, last);
	}
	p = dir_map_put(&s->window, id, &m, held->record, env_now(d->env) + held->left_ms * ENV_MS);
	if (p && held->has_copies)
		p->copies = held->copies;
	if (held->copies > s->copies)
		s->copies = held->copies;
}

static void take_reply(struct dir_task *t, const struct wire_dir_answer *m)
{
	struct dir_search *s = &t->search;
	struct wire_dir_held held;
	size_t pos = 0;

	if (m->has_next && s->checking && m->next > s->check_from)
		s->check_end = !s->check_end || m->next < s->check_end ? m->next : s->check_end;
	else if (m->has_next && !s->checking && m->next > s->from)
		shorten(s, m->next);
	s->children[s->depth] |= m->children;
	s->overflows += m->overflow;
	while (wire_dir_held_list_next(&m->held, &pos, &held))
		take_copy(t, &held);
}

static void look_reply(struct kad_look *look, const struct wire_dir_answer *m)
{
	struct dir_task *t = look->ctx;

	notes_decode(&t->notes, m->notes);
	take_reply(t, m);
	look->enough = t->space.first && t->op->by_key && t->search.window.n;
}

/* --- buckets --------------------------------------------------------------------------- */

static struct bytes last_key(struct dir_task *t)
{
	return answer_last_key(t, t->search.taken);
}

static bool overlaps(struct dir_task *t, struct pht_key prefix, uint32_t depth)
{
	if (t->search.ordered && !pht_in_page(answer_first_key(t), last_key(t),
					      t->query.order->descending, prefix, depth))
		return false;
	return pht_overlaps(&t->space, &t->query, &t->plan, t->search.stage, prefix, depth);
}

/* Go to the first part or index from @stage on that the query needs; false if there is none. */
static bool enter_stage(struct dir_task *t, uint32_t stage)
{
	struct dir_search *s = &t->search;

	s->depth = 0;
	s->prefix = (struct pht_key){ 0, 0 };
	for (s->stage = stage; s->stage < (uses_index(t) ? t->space.index_n : t->space.parts);
	     s->stage++) {
		if (uses_index(t) ?
			    overlaps(t, s->prefix, 0) :
			    !by_key(t) || s->stage == dir_key_hash(t->op->key) % t->space.parts)
			return true;
	}
	return false;
}

/* The next bucket in preorder; false if there is none. */
static bool next_bucket(struct dir_task *t)
{
	struct dir_search *s = &t->search;
	uint32_t flip = s->ordered && t->query.order->descending ? PHT_FANOUT - 1 : 0;

	for (uint32_t digit = 0; uses_index(t); digit++) {
		if (digit < PHT_FANOUT && s->depth < PHT_DEPTH) {
			struct pht_key child = pht_child(s->prefix, s->depth, digit ^ flip);

			if (!(s->children[s->depth] >> (digit ^ flip) & 1) ||
			    !overlaps(t, child, s->depth + 1))
				continue;
			s->prefix = child;
			s->depth++;
			return true;
		}
		if (!s->depth)
			break;
		digit = pht_digit(s->prefix, --s->depth) ^ flip;
	}
	/* Records without the attribute sort last, so a full page does not need them. */
	if (s->unindexed && uses_index(t) && !last_key(t).len) {
		t->plan.n = 0;
		return enter_stage(t, 0);
	}
	return enter_stage(t, s->stage + 1);
}

/* After a cursor, the buckets above its own are read again for their marks only. */
static void enter_bucket(struct dir_task *t)
{
	struct dir_search *s = &t->search;

	s->children[s->depth] = 0;
	s->near_n = 0;
	s->from = 0;
	if (s->resuming) {
		s->resuming = s->depth < t->after.pos[1];
		s->from = s->resuming ? UINT64_MAX : be64_load(t->after.pos + 18);
		s->from += s->from != UINT64_MAX;
	}
	read_window(t);
}

static void change_found(struct dir_task *t)
{
	int err = -ESRCH;

	if (t->search.found_foreign)
		err = -EPERM;
	else if (t->search.unverified && !t->search.found_own && t->op->user.len)
		err = -EHOSTUNREACH;
	else if (t->op->kind == DIRECTORY_PROVIDE || t->search.found_own || t->missing)
		err = own_change(t);
	if (err)
		task_end(t, err);
}

static void window_done(struct dir_task *t)
{
	struct dir_search *s = &t->search;

	if (!task_progress(t))
		return;
	if (!t->stopped && s->end) {
		s->from = s->end;
		read_window(t);
	} else if (s->resuming) {
		s->depth++;
		enter_bucket(t);
	} else if (!t->stopped && next_bucket(t)) {
		enter_bucket(t);
	} else if (t->op->kind != DIRECTORY_QUERY) {
		change_found(t);
	} else {
		t->stopped |= s->ordered && uses_index(t) && last_key(t).len;
		task_end(t, 0);
	}
}

/* --- windows --------------------------------------------------------------------------- */

static struct dir_piece *piece_from(const struct dir_search *s, uint64_t id)
{
	struct dir_piece *p = dir_map_from(&s->window, id);

	return p && (!s->end || p->id < s->end) ? p : NULL;
}

static struct dir_piece *piece_after(const struct dir_search *s, const struct dir_piece *p)
{
	return p->id + 1 ? piece_from(s, p->id + 1) : NULL;
}

/* A record in several indexes of the plan counts in that of the first range with it. */
static bool counts_here(struct dir_task *t, const struct wire_dir_record *m)
{
	uint32_t range;
	uint64_t code;

	if (!uses_index(t) && !t->search.unindexed)
		return true;
	dir_record_attrs(m, &t->d->set);
	if (!uses_index(t))
		return !pht_code(&t->space, (uint32_t)answer_order_index(t), m, &t->d->set, &code);
	range = dir_plan_find(&t->space, &t->query, &t->plan, m, &t->d->set);
	return range != UINT32_MAX &&
	       t->plan.term[range / DIR_RANGE_KINDS].index == t->search.stage;
}

static void take_window(struct dir_task *t)
{
	struct dir_search *s = &t->search;
	uint64_t now = env_now(t->d->env);
	uint8_t pos[POS_LEN] = { (uint8_t)s->stage, (uint8_t)s->depth };

	be64_store(pos + 2, s->prefix.code);
	be64_store(pos + 10, s->prefix.id);
	for (struct dir_piece *p = piece_from(s, 0); p && !t->stopped; p = piece_after(s, p)) {
		struct wire_dir_held held = { .record = bytes_of(p->record, p->len) };
		struct wire_dir_record m;

		if (p->gone)
			continue;
		xassert(!wire_dir_record_decode(held.record, &m));
		if (t->op->kind != DIRECTORY_QUERY && xos_id_eq(&m.provider, &t->d->kad.self.id)) {
			s->found_own = true;
			s->found_foreign = !dir_may_replace(t->d, t->op->user, &m);
		}
		held.left_ms = p->until_ns > now ? (uint32_t)((p->until_ns - now) / ENV_MS) : 0;
		be64_store(pos + 18, p->id);
		s->taken++;
		if (t->op->kind == DIRECTORY_QUERY && counts_here(t, &m))
			answer_take(t, &m, &held, bytes_of(pos, sizeof(pos)));
	}
	dir_map_clear(&s->window);
	window_done(t);
}

static uint32_t holders_of(const struct dir_task *t, uint32_t copies)
{
	uint32_t nodes = t->d->kad.trie.n + 1u;

	if (!copies)
		copies = t->space.loss_ppb ? CHURN_REPLICAS_MIN : t->space.replicas;
	return copies < nodes ? copies : nodes;
}

/*
 * A holder that missed the last change of a record returns the old version if that matches, while
 * the others return nothing. So a match from at most half of the holders is read again without
 * the condition. Return: the first such record from @id on.
 */
static const struct dir_piece *in_doubt(const struct dir_task *t, uint64_t id)
{
	const struct dir_search *s = &t->search;

	if (!t->query.root || t->op->kind != DIRECTORY_QUERY || (t->space.first && t->op->by_key))
		return NULL;
	for (const struct dir_piece *p = piece_from(s, id); p; p = piece_after(s, p)) {
		if (!p->gone && 2 * p->seen <= holders_of(t, p->copies))
			return p;
	}
	return NULL;
}

static void remember_silent(struct dir_search *s, const struct env_peer *peer)
{
	for (uint32_t i = 0; i < s->silent_n && i < KAD_K; i++) {
		if (xos_id_eq(&s->silent[i].id, &peer->id))
			return;
	}
	s->silent[s->silent_n++ % KAD_K] = *peer;
}

/* If as many of the nearest nodes are silent or full as hold a record, one may be missing. */
static void judge(struct dir_task *t, const struct kad_look *look)
{
	struct dir_search *s = &t->search;
	uint32_t replicas = t->space.loss_ppb ? DIR_REPLICAS_MAX : t->space.replicas;
	uint32_t silent = 0;

	s->near_n = 0;
	for (uint32_t i = 0; i < look->n; i++) {
		const struct kad_cand *c = &look->cand[i];

		silent += c->state == KAD_FAILED && i < KAD_K;
		/* The other holders may have restarted too, so this one may have the only copy. */
		s->unverified |= c->state == KAD_FAILED && i < replicas && is_early_change(t);
		if (c->state == KAD_FAILED)
			remember_silent(s, &c->peer);
		else if (c->state == KAD_DONE && s->near_n < KAD_K)
			s->near[s->near_n++] = c->peer;
	}
	if (!look->enough &&
	    silent + s->overflows >= holders_of(t, t->space.loss_ppb ? s->copies : 0))
		t->missing = true;
	t->op->asked += look->asked;
	t->op->hops = look->hops > t->op->hops ? look->hops : t->op->hops;
}

static void look_start(void *ctx);

static void look_done(struct kad_look *look)
{
	struct dir_task *t = look->ctx;
	struct dir_search *s = &t->search;
	const struct dir_piece *doubt = NULL;

	s->look = NULL;
	judge(t, look);
	if (!s->checking || s->check_end)
		doubt = in_doubt(t, s->checking ? s->check_end : 0);
	s->checking = doubt != NULL;
	if (!doubt) {
		take_window(t);
		return;
	}
	s->check_from = doubt->id;
	s->check_end = 0;
	look_start(t);
}

void search_add_members(const struct directory *d, struct kad_look *look)
{
	struct env_peer peer;
	uint32_t pos = 0;

	while (d->cfg.next_member && d->cfg.next_member(d->cfg.ctx, &pos, &peer))
		kad_look_add(look, &peer, 0);
}

static void look_start(void *ctx)
{
	struct dir_task *t = ctx;
	struct dir_search *s = &t->search;
	struct kad_want want = { .space = bytes_str(t->space.name),
				 .part = (uint8_t)s->stage,
				 .parts = t->space.parts,
				 .key = t->op->key,
				 .by_key = by_key(t),
				 .text = s->checking ? bytes_of(NULL, 0) : t->text,
				 .from = s->checking ? s->check_from : s->from };
	struct wire_dir_answer here = { .overflow = false };
	struct trie_key place;

	dir_place(want.space, want.part, &place);
	if (uses_index(t)) {
		want.bucket = pht_bucket(pht_root(&t->space, s->stage), s->prefix, s->depth);
		pht_place(want.bucket, &place);
	}
	s->look = kad_look_new(&t->d->kad, &place);
	if (!s->look) {
		task_retry(t, look_start);
		return;
	}
	s->overflows = 0;
	held_page(t->d, &want, &t->query, &here, &t->notes);
	if (want.bucket)
		held_describe(t->d, want.bucket, &here);
	take_reply(t, &here);
	/* Do not wait again for nodes that this query has found silent. */
	for (uint32_t i = 0; i < s->silent_n && i < KAD_K; i++)
		kad_look_skip(s->look, &s->silent[i]);
	for (uint32_t i = 0; i < s->near_n; i++)
		kad_look_add(s->look, &s->near[i], 0);
	if (is_early_change(t))
		search_add_members(t->d, s->look);
	s->look->want = want;
	s->look->reply = look_reply;
	s->look->done = look_done;
	s->look->ctx = t;
	kad_look_start(s->look);
}

static void read_window(struct dir_task *t)
{
	t->search.end = 0;
	t->search.checking = false;
	look_start(t);
}

/* Read the index of the sort attribute, unless a condition has a better one. */
static void use_order(struct dir_task *t)
{
	int index = answer_order_index(t);
	struct dir_search *s = &t->search;

	s->ordered = index >= 0 && t->query.mode == QUERY_FIND &&
		     dir_plan_uses_only(&t->plan, (uint32_t)index);
	s->unindexed = s->ordered && !t->plan.n;
	if (s->unindexed)
		t->plan.term[t->plan.n++] = (struct dir_term){ .index = (uint16_t)index };
}

void search_start(struct dir_task *t)
{
	struct dir_search *s = &t->search;

	s->silent_n = 0;
	s->copies = 0;
	s->taken = 0;
	s->ordered = s->unindexed = false;
	s->found_own = false;
	s->found_foreign = false;
	s->unverified = false;
	s->resuming = !t->ranked && t->after.len == POS_LEN && t->after.pos[1] <= PHT_DEPTH;
	t->plan.n = 0;
	if (!by_key(t)) {
		dir_plan_best(&t->space, &t->query, &t->plan);
		answer_explain(t);
		use_order(t);
	}
	if (!enter_stage(t, s->resuming ? t->after.pos[0] : 0)) {
		task_end(t, 0);
		return;
	}
	if (s->resuming)
		s->prefix = (struct pht_key){ be64_load(t->after.pos + 2),
					      be64_load(t->after.pos + 10) };
	enter_bucket(t);
}

void search_stop(struct dir_task *t)
{
	if (t->search.look)
		kad_look_stop(t->search.look);
	t->search.look = NULL;
	if (t->search.window.n)
		dir_map_clear(&t->search.window);
}
