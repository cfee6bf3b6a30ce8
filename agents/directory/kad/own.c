// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Puts the records of this node into buckets: each into its part of the namespace, and a copy into
 * each index. An operation only changes this local state and then waits. The holders follow even
 * if the client goes away, so an index is not left half changed.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/user.h>

#define BUCKETS_SPARE (DIR_PARTS_MAX * 4)
/* Records whose attributes directory_own_attributes() merges. */
#define MERGED_MAX    128
/* Added to the root of an index: the buckets of entries, and of tombstones, that are descending. */
#define DESCENDING    1
#define SWEEPING      2

/* A record with its proof and expiry, ready to be stored in buckets. */
struct version {
	struct table_share *share;
	struct wire_dir_held held;
	uint64_t id;
	uint64_t number;
	uint64_t until_ns;
	bool gone;
	uint8_t data[TABLE_DATA_MAX];
};

static uint32_t buckets_max(uint32_t records_max)
{
	return records_max / 4 + BUCKETS_SPARE;
}

size_t own_arena_size(uint32_t records_max)
{
	return table_arena_size(records_max) +
	       buckets_max(records_max) * (sizeof(struct own_bucket) + 16);
}

void own_wake(struct directory *d)
{
	env_timer_set(d->env, &d->own.timer, 0);
}

/* --- waiting operations ---------------------------------------------------------------- */

static struct dir_task *task_of(struct directory *d, uint64_t id)
{
	for (struct dir_task *t = d->task; t < d->task + DIRECTORY_OPS_MAX; t++) {
		if (t->op && t->change.waits && t->change.id == id)
			return t;
	}
	return NULL;
}

static void fail_task(struct directory *d, uint64_t id, int status)
{
	struct dir_task *t = task_of(d, id);

	if (t && !t->change.status)
		t->change.status = status;
}

void own_settled(struct own_bucket *b, struct table_entry *e, bool refused)
{
	uint32_t holders = bucket_count(e->acked & bucket_holders(b, false));
	struct dir_task *t = task_of(b->d, e->by_id.minor);
	struct table *table = &b->d->own.table;

	e->pending = false;
	if (t && t->change.pending && e->stamp >= t->change.stamp)
		t->change.pending--;
	if (t && !b->index)
		t->op->holders = holders;
	if (!holders)
		fail_task(b->d, e->by_id.minor, refused ? -EDQUOT : -EHOSTUNREACH);
	if (refused && e->first && e->awaited) {
		(void)saved_write(b->d, e->by_id.minor, bytes_of(nullptr, 0));
		table_del(table, e);
	} else if (e->gone) {
		table_bury(table, e);
	}
}

static void end_tasks(struct directory *d)
{
	for (struct dir_task *t = d->task; t < d->task + DIRECTORY_OPS_MAX; t++) {
		bool waits = t->op && t->change.waits && t->change.pending;

		if (!t->op || !t->change.waits || t->change.saved > d->saved.synced)
			continue;
		for (uint32_t i = 0; i < t->space.index_n && !waits; i++) {
			uint64_t root = pht_root(&t->space, i);

			waits = table_find(&d->own.table, root + DESCENDING, t->change.id) ||
				table_find(&d->own.table, root + SWEEPING, t->change.id);
		}
		/* The record has expired, or was refused. */
		if (!table_find(&d->own.table, t->change.part, t->change.id)) {
			if (waits && t->op->kind == DIRECTORY_PROVIDE)
				fail_task(d, t->change.id, -EHOSTUNREACH);
		} else if (waits) {
			continue;
		}
		d->count.over_quota += t->change.status == -EDQUOT;
		task_end(t, t->change.status);
	}
}

/* --- entries --------------------------------------------------------------------------- */

static struct table_entry *put(struct directory *d, uint64_t bucket, const struct version *v)
{
	struct table_entry *e =
		table_put(&d->own.table, v->share, bucket, v->id, &v->held, v->until_ns);

	if (!e) {
		d->count.held_refused++;
		fail_task(d, v->id, -ENOBUFS);
		return NULL;
	}
	e->version = v->number;
	e->gone = v->gone;
	e->acked = 0;
	e->retried = false;
	return e;
}

/* Store a version in a bucket; the operation on its record waits for that. */
static struct table_entry *publish(struct own_bucket *b, const struct version *v)
{
	const struct table_entry *old = table_find(&b->d->own.table, b->by_id.major, v->id);
	struct dir_task *t = task_of(b->d, v->id);
	bool counted = t && old && old->pending && old->stamp >= t->change.stamp;
	struct table_entry *e = put(b->d, b->by_id.major, v);

	if (!e)
		return NULL;
	bucket_dirty(b, e);
	if (t && !counted)
		t->change.pending++;
	return e;
}

static void version_of(struct directory *d, const struct table_entry *e, struct version *v)
{
	v->share = &d->own.table.share[e->share];
	v->held = table_read(e, 0, v->data);
	v->id = e->by_id.minor;
	v->number = e->version;
	v->until_ns = table_until(e);
	v->gone = e->gone;
}

/* Encode and, if the namespace wants it, sign a record. */
static int make_version(struct directory *d, const struct dir_space *s, struct wire_dir_record *m,
			const struct attr_set *attrs, struct version *v)
{
	struct buf record = buf_of(v->data, DIR_RECORD_MAX);
	struct buf proof = buf_of(v->data + DIR_RECORD_MAX, WIRE_DIR_PROOF_MAX);

	attr_set_init(&d->shown);
	if (dir_record_encode(m, m->gone ? &d->shown : attrs, &record))
		return -EMSGSIZE;
	if (s->is_signed && (!d->cfg.sign || d->cfg.sign(d->cfg.ctx, buf_bytes(&record), &proof)))
		return -ENOKEY;
	v->held =
		(struct wire_dir_held){ .record = buf_bytes(&record), .proof = buf_bytes(&proof) };
	v->id = dir_record_id(m);
	v->number = m->version;
	v->gone = m->gone;
	v->share = table_share(&d->own.table, m->space, env_now(d->env), true);
	return v->share ? 0 : -ENOBUFS;
}

/* --- indexes --------------------------------------------------------------------------- */

/* The depth of this node's live entry on the path of a key; -1 if there is none. */
static int depth_of(const struct directory *d, uint64_t root, struct pht_key key)
{
	for (uint32_t depth = 0; depth <= PHT_DEPTH; depth++) {
		uint64_t bucket = pht_bucket(root, key, depth);
		const struct table_entry *e = table_find(&d->own.table, bucket, key.id);

		if (e && !e->gone)
			return (int)depth;
		if (!bucket_find(d, bucket))
			break;
	}
	return -1;
}

/* Keep the mark for a child for as long as @below needs it. Return: false while it is being sent. */
static bool mark(struct own_bucket *b, uint32_t digit, const struct table_entry *below)
{
	struct directory *d = b->d;
	const struct table_entry *e = table_find(&d->own.table, b->by_id.major, digit);
	uint64_t now = env_now(d->env), max = now + DIR_TTL_MAX_MS * ENV_MS;
	struct wire_dir_record m;
	struct version v, copy;
	struct buf record = buf_of(v.data, DIR_RECORD_MAX);

	if (e && table_until(e) >= table_until(below))
		return !e->pending;
	version_of(d, below, &copy);
	xassert(!wire_dir_record_decode(copy.held.record, &m));
	m = (struct wire_dir_record){ .space = m.space,
				      .provider = m.provider,
				      .ttl_ms = DIR_TTL_MAX_MS };
	xassert(!wire_dir_record_encode(&m, &record));
	v.share = copy.share;
	v.held = (struct wire_dir_held){ .record = buf_bytes(&record) };
	v.id = digit;
	v.number = 0;
	v.gone = false;
	/* Twice as long, so that most later entries find it in place. */
	v.until_ns = 2 * copy.until_ns - now < max ? 2 * copy.until_ns - now : max;
	if (publish(b, &v))
		return false;
	fail_task(d, copy.id, -ENOBUFS);
	return true;
}

static struct own_bucket *child_of(const struct own_bucket *root, struct pht_key key,
				   uint32_t depth)
{
	struct trie_key place;

	pht_place(pht_bucket(root->by_id.major, key, depth), &place);
	return bucket_get(root->d, &place, true, &root->policy);
}

/* Move an entry to the first bucket with space. Return: false if it has to wait on the way. */
static bool descend(struct own_bucket *root, const struct table_entry *e)
{
	const struct pht_key key = { e->code, e->by_id.minor };
	struct directory *d = root->d;
	int home = depth_of(d, root->by_id.major, key);
	struct own_bucket *b = root, *child;
	struct version v;

	for (int depth = 0; depth != home && depth < PHT_DEPTH; depth++, b = child) {
		if (!b->looked_ns)
			return false;
		if (home < 0 && b->load < d->cfg.bucket_max)
			break;
		child = child_of(root, key, (uint32_t)depth + 1);
		if (!child)
			break;
		if (!mark(b, pht_digit(key, (uint32_t)depth), e))
			return false;
	}
	b->load += home < 0;
	version_of(d, e, &v);
	publish(b, &v);
	return true;
}

/* The depth of an entry from before a restart is not known: leave a tombstone at each one. */
static bool sweep(struct own_bucket *root, struct table_entry *e)
{
	const struct pht_key key = { e->code, e->by_id.minor };
	struct version v;

	version_of(root->d, e, &v);
	for (;; e->depth++) {
		struct own_bucket *b = child_of(root, key, e->depth);

		if (!b)
			return true;
		if (!b->looked_ns)
			return false;
		if (!table_find(&root->d->own.table, b->by_id.major, v.id))
			publish(b, &v);
		if (e->depth == PHT_DEPTH || !(b->children >> pht_digit(key, e->depth) & 1))
			return true;
	}
}

static void descend_all(struct directory *d)
{
	struct table *table = &d->own.table;
	struct table_entry *e, *next;

	cds_list_for_each_entry_safe(e, next, &d->own.descending, link) {
		const struct table_entry *record = table_find(table, e->primary, e->by_id.minor);
		struct own_bucket *root =
			bucket_find(d, e->by_id.major - (e->gone ? SWEEPING : DESCENDING));

		/* A new record may yet be refused. */
		if (!e->gone && record && record->first && record->pending)
			continue;
		if (e->gone ? sweep(root, e) : !record || descend(root, e))
			table_del(table, e);
	}
}

static void start_descent(struct directory *d, const struct own_bucket *part, uint64_t root,
			  uint64_t code, const struct version *v)
{
	struct table_entry *e = NULL;
	struct trie_key place;

	pht_place(root, &place);
	if (bucket_get(d, &place, true, &part->policy))
		e = put(d, root + (v->gone ? SWEEPING : DESCENDING), v);
	if (!e) {
		fail_task(d, v->id, -ENOBUFS);
		return;
	}
	e->primary = part->by_id.major;
	e->code = code;
	e->depth = 0;
	cds_list_add_tail(&e->link, &d->own.descending);
	own_wake(d);
}

/* The codes of a record in the indexes. Return: one bit for each index that contains it. */
static uint32_t codes_of(struct directory *d, const struct dir_space *s, struct bytes record,
			 uint64_t codes[DIR_INDEX_MAX])
{
	struct wire_dir_record m;
	uint32_t mask = 0;

	if (!record.len || wire_dir_record_decode(record, &m) || m.gone)
		return 0;
	dir_record_attrs(&m, &d->set);
	for (uint32_t i = 0; i < s->index_n; i++)
		mask |= (uint32_t)pht_code(s, i, &m, &d->set, &codes[i]) << i;
	return mask;
}

/* The tombstone for the index entries of all versions before @v. */
static int make_tombstone(struct directory *d, const struct dir_space *s, const struct version *v,
			  uint64_t until_ns, struct version *out)
{
	struct wire_dir_record m;

	xassert(!wire_dir_record_decode(v->held.record, &m));
	m.version--;
	m.gone = true;
	m.ttl_ms = DIR_TTL_MAX_MS;
	out->until_ns = until_ns;
	return make_version(d, s, &m, NULL, out);
}

static void reindex(const struct dir_space *s, const struct own_bucket *part, struct bytes old,
		    const struct version *new)
{
	struct directory *d = part->d;
	uint64_t was[DIR_INDEX_MAX] = { 0 }, is[DIR_INDEX_MAX] = { 0 };
	uint32_t had = codes_of(d, s, old, was);
	uint32_t has = codes_of(d, s, new->held.record, is);
	struct version tombstone;

	tombstone.gone = false;
	for (uint32_t i = 0; i < s->index_n; i++) {
		const struct pht_key from = { was[i], new->id }, to = { is[i], new->id };
		uint64_t root = pht_root(s, i);
		struct table_entry *e = table_find(&d->own.table, root + DESCENDING, new->id);
		int depth = had >> i & 1 ? depth_of(d, root, from) : -1;
		uint64_t bucket = depth < 0 ? 0 : pht_bucket(root, from, (uint32_t)depth);

		if (e)
			table_del(&d->own.table, e);
		if (bucket && !(has >> i & 1 && bucket == pht_bucket(root, to, (uint32_t)depth))) {
			e = table_find(&d->own.table, bucket, new->id);
			if (tombstone.gone || !make_tombstone(d, s, new, 0, &tombstone)) {
				tombstone.until_ns = table_until(e);
				publish(bucket_find(d, bucket), &tombstone);
			}
		}
		if (has >> i & 1)
			start_descent(d, part, root, is[i], new);
	}
}

void own_superseded(struct directory *d, const struct table_entry *e, struct bytes previous)
{
	uint64_t codes[DIR_INDEX_MAX], until_ns;
	struct version current, tombstone;
	const struct dir_space *s;
	struct wire_dir_record m;
	uint32_t had;

	if (wire_dir_record_decode(previous, &m) || dir_record_id(&m) != e->by_id.minor ||
	    m.ttl_ms > DIR_TTL_MAX_MS)
		return;
	s = dir_spaces_find(&d->names.all, m.space);
	had = s ? codes_of(d, s, previous, codes) : 0;
	until_ns = env_now(d->env) + m.ttl_ms * ENV_MS;
	version_of(d, e, &current);
	if (!had || make_tombstone(d, s, &current, until_ns, &tombstone))
		return;
	for (uint32_t i = 0; i < s->index_n; i++) {
		if (had >> i & 1)
			start_descent(d, bucket_find(d, e->by_id.major), pht_root(s, i), codes[i],
				      &tombstone);
	}
}

/* --- records --------------------------------------------------------------------------- */

static struct table_entry *record_of(const struct dir_task *t, struct trie_key *place)
{
	const struct wire_dir_record m = { .space = bytes_str(t->space.name),
					   .key = t->op->key,
					   .provider = t->d->kad.self.id };

	dir_place(m.space, (uint8_t)(dir_key_hash(m.key) % t->space.parts), place);
	return table_find(&t->d->own.table, place->w[0], dir_record_id(&m));
}

bool own_is_live(const struct dir_task *t)
{
	struct trie_key place;
	const struct table_entry *e = record_of(t, &place);

	return e && !e->gone && table_until(e) > env_now(t->d->env);
}

static bool may_replace(struct dir_task *t)
{
	struct wire_dir_record m;
	struct trie_key place;
	struct version v;

	if (!t->op->user.len || !own_is_live(t))
		return true;
	version_of(t->d, record_of(t, &place), &v);
	return !wire_dir_record_decode(v.held.record, &m) && dir_may_replace(t->d, t->op->user, &m);
}

void own_example(struct dir_task *t)
{
	struct trie_key place;
	struct version v;

	for (uint8_t part = 0; part < t->space.parts && !t->record_len; part++) {
		const struct table_entry *e;

		dir_place(bytes_str(t->space.name), part, &place);
		e = table_from(&t->d->own.table, place.w[0], 0);
		if (!e || e->gone)
			continue;
		version_of(t->d, e, &v);
		t->record_len = e->len;
		memcpy(t->record, v.data, e->len);
	}
}

static bool add_attributes(struct directory *d, const struct table_entry *e, struct bytes except,
			   bool admin, struct attr_set *set)
{
	struct wire_dir_record m;
	struct attr a, known;
	struct version v;

	version_of(d, e, &v);
	xassert(!wire_dir_record_decode(v.held.record, &m));
	if (bytes_eq(m.author, bytes_str(USER_ROOT)) != admin || bytes_eq(m.key, except))
		return false;
	dir_record_attrs(&m, &d->set);
	for (uint32_t i = 0; i < d->set.n; i++) {
		attr_set_at(&d->set, i, &a);
		if (!attr_set_get(set, a.name, &known))
			(void)attr_set_put(set, &a);
	}
	return true;
}

/* Merge the records of administrators, or those of other users. */
static void merge_records(struct directory *d, struct bytes space, struct bytes except, bool admin,
			  struct attr_set *set)
{
	const struct dir_space *s = dir_spaces_find(&d->names.all, space);
	const struct table *table = &d->own.table;
	uint32_t left = MERGED_MAX;
	struct trie_key place;

	for (uint8_t part = 0; s && part < s->parts; part++) {
		dir_place(space, part, &place);
		for (const struct table_entry *e = table_from(table, place.w[0], 0); e && left;
		     e = table_next(table, e)) {
			if (e->gone || table_until(e) <= env_now(d->env))
				continue;
			left -= add_attributes(d, e, except, admin, set);
		}
	}
}

/* The first value of an attribute counts, so no user can override an administrator's. */
void directory_own_attributes(struct directory *d, struct bytes space, struct bytes except,
			      struct attr_set *set)
{
	merge_records(d, space, except, true, set);
	merge_records(d, space, except, false, set);
}

/* Return: 0 if there is space for one more record. */
static int admit(struct dir_task *t, const struct version *v)
{
	struct table *table = &t->d->own.table;

	if (!v->gone && t->space.quota && v->share->records >= t->space.quota) {
		t->d->count.over_quota++;
		return -EDQUOT;
	}
	if (!v->gone && v->share->records >= table->records_max)
		return -ENOBUFS;
	return table_admits(table, v->share) ? 0 : -ENOBUFS;
}

static struct own_bucket *part_of(struct directory *d, const struct dir_space *s,
				  const struct trie_key *place, uint32_t ttl_ms)
{
	struct own_policy p = { .replicas = s->replicas,
				.loss_ppb = s->loss_ppb,
				.quota = s->quota,
				.period_ns = ttl_ms * ENV_MS / 3 };

	if (p.period_ns > d->cfg.republish_ns)
		p.period_ns = d->cfg.republish_ns;
	return bucket_get(d, place, false, &p);
}

static int save(const struct dir_task *t, const struct version *v)
{
	if (t->op->unattended)
		return 0;
	return saved_write(t->d, v->id, v->gone ? bytes_of(nullptr, 0) : v->held.record);
}

int own_change(struct dir_task *t)
{
	struct directory *d = t->d;
	uint64_t now = env_now(d->env);
	struct wire_dir_record m;
	struct version old, new;
	struct table_entry *e;
	struct trie_key place;
	struct own_bucket *b;
	bool first;
	int err;

	table_expire(&d->own.table, now);
	if (!may_replace(t))
		return -EPERM;
	/* The node that added the namespace may have a faster clock. */
	d->last_stamp = max_u64(d->last_stamp, names_cutoff(d, t->op->space));
	/* The version before this one is left for tombstones in indexes. */
	task_stamp(d);
	m = task_record(t, task_stamp(d));
	err = make_version(d, &t->space, &m, t->op->attrs, &new);
	if (!err && !own_is_live(t))
		err = admit(t, &new);
	e = record_of(t, &place);
	b = err ? NULL : part_of(d, &t->space, &place, m.ttl_ms);
	if (!b)
		return err ? err : -ENOBUFS;
	old.held.record.len = 0;
	old.id = new.id;
	old.gone = true;
	if (e)
		version_of(d, e, &old);
	first = !e || e->first;
	/* A withdrawal lasts as long as the record could have. */
	new.until_ns = !m.gone ? now + m.ttl_ms *ENV_MS :
		       e       ? old.until_ns :
				 now + t->space.ttl_ms *ENV_MS;
	err = save(t, &new);
	if (err)
		return err;
	if (task_of(d, new.id))
		task_end(task_of(d, new.id), -ECANCELED);
	t->change = (struct dir_change){ .waits = true,
					 .id = new.id,
					 .part = place.w[0],
					 .stamp = d->own.stamps + 1,
					 .saved = t->op->unattended ? 0 : d->saved.submitted };
	t->op->version = m.version;
	e = publish(b, &new);
	if (!e) {
		(void)save(t, &old);
		return -ENOBUFS;
	}
	e->first = first;
	e->awaited = !t->op->unattended;
	if (!m.gone)
		table_count(&d->own.table, e);
	reindex(&t->space, b, old.held.record, &new);
	return 0;
}

int own_restore(struct directory *d, struct wire_dir_record *m, uint64_t left_ms)
{
	const struct dir_space *s = dir_spaces_find(&d->names.all, m->space);
	struct table_entry *e;
	struct trie_key place;
	struct own_bucket *b;
	struct version v;
	int err;

	if (!s || s->backend != DIR_KAD)
		return -ENODEV;
	dir_place(m->space, (uint8_t)(dir_key_hash(m->key) % s->parts), &place);
	if (table_find(&d->own.table, place.w[0], dir_record_id(m)))
		return 0;
	/*
	 * Its index entries may get other buckets, so the former ones need tombstones, which take
	 * the version in between. A version of the present could supersede a later change.
	 */
	m->version += 2;
	dir_record_attrs(m, &d->set);
	err = make_version(d, s, m, &d->set, &v);
	if (err)
		return err;
	v.until_ns = env_now(d->env) + left_ms * ENV_MS;
	b = part_of(d, s, &place, m->ttl_ms);
	e = b ? publish(b, &v) : nullptr;
	if (!e)
		return -ENOBUFS;
	e->first = true;
	table_count(&d->own.table, e);
	reindex(s, b, bytes_of(nullptr, 0), &v);
	d->count.restored++;
	(void)saved_write(d, v.id, v.held.record);
	return 0;
}

bool own_is_idle(const struct directory *d)
{
	const struct own *own = &d->own;

	return !own->looks && !own->sends && own->ready.next == &own->ready &&
	       own->descending.next == &own->descending;
}

static void own_work(void *ctx)
{
	struct directory *d = ctx;
	uint64_t now = env_now(d->env), due;

	table_expire(&d->own.table, now);
	descend_all(d);
	send_work(d);
	due = bucket_work(d);
	end_tasks(d);
	if (due && !env_timer_armed(&d->own.timer))
		env_timer_set(d->env, &d->own.timer, due > now ? due - now : 0);
}

void own_init(struct directory *d, struct arena *arena)
{
	struct own *own = &d->own;

	table_init(&own->table, arena, d->cfg.own_max, &d->count.evicted);
	pool_init(&own->pool, arena, sizeof(struct own_bucket), buckets_max(d->cfg.own_max));
	CDS_INIT_LIST_HEAD(&own->ready);
	CDS_INIT_LIST_HEAD(&own->descending);
	own->timer = (struct env_timer){ .fire = own_work, .ctx = d };
}
