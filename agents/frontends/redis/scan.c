// SPDX-License-Identifier: GPL-2.0-or-later
/* Walks over the keys, and the removal of elements whose key is gone. */
#include <frontends/redis/types/types.h>

#include <common/base/glob.h>
#include <common/base/rng.h>
#include <overlay/ring/members/members.h>

/* Keys among which RANDOMKEY chooses. */
#define RANDOM_PAGE	128
/* Pause between two looks for collections without key, and as much again at most, drawn. */
#define GARBAGE_LOOK_NS (30 * ENV_SEC)
/* All nodes scan the same range. The pause grows by that time for this many of them. */
#define GARBAGE_LOOKERS 16

/* --- SCAN ------------------------------------------------------------------------- */

/**
 * struct scan - what SCAN was told
 * @match: pattern; no data: all
 * @type: type; REDIS_NONE: all, UINT32_MAX: none
 * @count: keys to look at
 */
struct scan {
	struct bytes match;
	uint32_t type;
	uint32_t count;
};

static uint32_t type_of(struct bytes name)
{
	for (uint32_t t = REDIS_STRING; t <= REDIS_STREAM; t++) {
		if (arg_is(name, redis_type_name(t)))
			return t;
	}
	return UINT32_MAX;
}

static enum call_result scan_options(struct call *c, struct scan *scan)
{
	int64_t n;

	*scan = (struct scan){ .count = SCAN_COUNT };
	for (uint32_t i = 2; i < c->argc; i += 2) {
		if (i + 1 == c->argc)
			return call_syntax(c);
		if (arg_is(c->argv[i], "match")) {
			scan->match = c->argv[i + 1];
		} else if (arg_is(c->argv[i], "type")) {
			scan->type = type_of(c->argv[i + 1]);
		} else if (arg_is(c->argv[i], "count")) {
			if (!resp_number(c->argv[i + 1], &n))
				return call_not_integer(c);
			if (n < 1)
				return call_syntax(c);
			scan->count = n < DHT_PAGE_ITEMS_MAX ? (uint32_t)n : DHT_PAGE_ITEMS_MAX;
		} else {
			return call_syntax(c);
		}
	}
	return CALL_DONE;
}

/* What a cursor has of a stored key. */
static struct bytes position_of(const struct call *c, struct bytes stored)
{
	return bytes_from(stored, db_start(c->db).len);
}

/* The client's name of an item, after names_fetch(). It has no data unless the scan shows the key. */
static struct bytes scan_shows(struct call *c, const struct scan *scan, const struct dht_item *item)
{
	struct redis_value v;
	struct bytes key;
	uint8_t db;

	redis_value_decode(item->value, &v);
	if ((scan->type && scan->type != v.type) || flush_hides(c->r, c->db, &item->version))
		return NO_BYTES;
	if (stored_key_name(c, item->key, &db, &key))
		return NO_BYTES;
	/* Nobody sees the reply to a client that is gone. */
	if (!key.data || (c->cmd->client && !client_may(c->cmd->client, ACL_READ, key)) ||
	    (scan->match.data && !resp_glob(scan->match, key)) || work_expired(c->work, &v))
		return NO_BYTES;
	return key;
}

/* Read the keys from @position on that begin with the literal start of the pattern. */
static enum call_result scan_read(struct call *c, const struct scan *scan, struct bytes position,
				  struct span **out)
{
	uint8_t buf[DHT_KEY_MAX];
	struct bytes from = c->db ? db_bound(c->db, position, buf) : position;
	enum call_result res = flush_refresh(c);
	struct db_range range;

	db_prefix_range(c->db, glob_start(scan->match), &range);
	if (bytes_cmp(from, range.from) < 0)
		from = range.from;
	if (bytes_cmp(from, range.to) > 0)
		from = range.to;
	c->work->class.expected += scan->count;
	return both(res, work_list(c->work, from, range.to, scan->count, out));
}

/* Request the whole names of the abbreviated keys of a span. */
static enum call_result names_fetch(struct call *c, const struct span *s)
{
	enum call_result res = CALL_DONE;
	struct span_walk walk = { 0 };
	struct dht_item item;
	struct bytes name;
	uint8_t db;

	while (work_range_next(c->work, s, &walk, &item))
		res = both(res, stored_key_name(c, item.key, &db, &name));
	return res;
}

/* Each key is judged once, because permissions may change while the command pauses. */
static enum call_result scan_reply(struct call *c, const struct scan *scan, const struct span *s)
{
	struct span_walk walk = { 0 };
	struct entries shown = { 0 };
	struct dht_item item;

	if (names_fetch(c, s))
		return CALL_WAIT;
	while (work_range_next(c->work, s, &walk, &item)) {
		struct bytes key = scan_shows(c, scan, &item);

		if (!work_spend(c->work, EFFORT_ENTRY) ||
		    (key.data && entries_add(c, &shown, key, NO_BYTES)))
			return CALL_WAIT;
	}
	resp_array(c->reply, shown.n);
	for (size_t i = 0; i < shown.n; i++)
		reply_bulk(c, shown.at[i].key);
	return CALL_DONE;
}

enum call_result cmd_scan(struct call *c)
{
	char text[CURSOR_TEXT_MAX] = "0";
	struct bytes from;
	struct scan scan;
	struct span *s;
	enum call_result res = cursor_find(c, c->argv[1], &from);

	if (!res)
		res = scan_options(c, &scan);
	if (res)
		return res;
	scan.count = (uint32_t)scan_count(scan.count, from);
	res = scan_read(c, &scan, from, &s);
	if (!res && s->more && bytes_cmp(s->resume, s->to) < 0)
		res = cursor_make(c, position_of(c, s->resume), text);
	if (res)
		return res;
	resp_array(c->reply, 2);
	resp_text(c->reply, text);
	return scan_reply(c, &scan, s);
}

static bool keys_match(const struct cmd *cmd, struct bytes stored)
{
	struct bytes key;
	uint8_t db;

	return db_key_split(stored, &db, &key) &&
	       (name_is_abbreviated(key) || resp_glob(cmd->argv[1], key));
}

enum call_result cmd_keys(struct call *c)
{
	const struct scan scan = { .match = c->argv[1] };
	struct span *s = NULL;

	if (key_check(c, scan.match))
		return CALL_FAILED;
	if (scan_read(c, &scan, bytes_of(NULL, 0), &s)) {
		/* A transaction validates the other keys too. */
		if (s && !work_strict(c->work))
			s->filter = keys_match;
		return CALL_WAIT;
	}
	return scan_reply(c, &scan, s);
}

/* Choose one of the visible keys of a span. Return: false if it has none. */
static bool random_of(struct call *c, const struct span *s, struct rng *rng, struct bytes *key)
{
	static const struct scan all;
	struct span_walk walk = { 0 };
	struct dht_item item;
	uint64_t n = 0;

	while (work_range_next(c->work, s, &walk, &item)) {
		struct bytes name = scan_shows(c, &all, &item);

		if (name.data && rng_next(rng) % ++n == 0)
			*key = name;
	}
	return n;
}

/*
 * Keys are in order, not in buckets. In a database of more than one page, the choice is among the
 * keys after a random variation of one of the first keys, which is not uniform.
 */
enum call_result cmd_randomkey(struct call *c)
{
	struct scan page = { .count = RANDOM_PAGE };
	struct bytes key = { 0 }, from = { 0 };
	uint8_t probe[DHT_KEY_MAX];
	struct span *s;
	struct rng rng;

	rng_seed(&rng, c->work->attempt.id_base[0] + c->work->exec.ids++);
	do {
		if (scan_read(c, &page, from, &s) || names_fetch(c, s))
			return CALL_WAIT;
		from = s->more ? position_of(c, s->resume) : from;
		/* Many keys are invisible after a flush. */
		page.count += page.count < TXN_KEYS_MAX ? page.count : 0;
	} while (!random_of(c, s, &rng, &key) && s->more);
	if (s->more && key.len) {
		size_t len = rng_next(&rng) % min_u64(key.len, NAME_HEAD_LEN);

		page.count = RANDOM_PAGE;
		memcpy(probe, key.data, len + 1);
		probe[len] += (uint8_t)(rng_next(&rng) % 16);
		if (scan_read(c, &page, bytes_of(probe, len + 1), &s) || names_fetch(c, s))
			return CALL_WAIT;
		random_of(c, s, &rng, &key);
	}
	if (key.data)
		resp_bulk(c->reply, key);
	else
		resp_null(c->reply);
	return CALL_DONE;
}

/* The reply is written when the client may not read all of this. */
static bool range_denied(struct call *c, struct bytes from, struct bytes to)
{
	if (!c->cmd->client || client_may_range(c->cmd->client, from, to))
		return false;
	client_denied(c->cmd->client, c->cmd->def->name);
	call_refuse(c, "NOPERM this user has no permissions to access all of the keys");
	return true;
}

/* A span has only the start of a large value. If that has changed since, the command starts again. */
static enum call_result value_whole(struct call *c, struct dht_item *found)
{
	struct item *item;

	if (work_get(c->work, found->key, &item))
		return CALL_WAIT;
	if (dht_version_cmp(&item->version, &found->version)) {
		c->work->status = -ECANCELED;
		return CALL_WAIT;
	}
	found->value = item->now;
	return CALL_DONE;
}

/* Is a key stored where its name sorts? In database 0, the empty key and DHT_RESERVED are not. */
static bool in_order(const struct call *c, struct bytes stored, struct bytes *key)
{
	uint8_t buf[DHT_KEY_MAX], db;

	return db_key_split(stored, &db, key) && bytes_eq(db_bound(c->db, *key, buf), stored);
}

static enum call_result range_reply(struct call *c, const struct span *s)
{
	const struct scan strings = { .type = REDIS_STRING };
	enum call_result res = CALL_DONE;
	struct span_walk walk = { 0 };
	struct entries e = { 0 };
	struct redis_value v;
	struct dht_item item;
	struct bytes key;

	while (work_range_next(c->work, s, &walk, &item)) {
		struct bytes name = scan_shows(c, &strings, &item);

		if (!name.data || !in_order(c, item.key, &key))
			continue;
		if (item.len > item.value.len)
			res = both(res, value_whole(c, &item));
		redis_value_decode(item.value, &v);
		res = both(res, entries_add(c, &e, name, v.str));
	}
	if (res)
		return res;
	resp_array(c->reply, 2);
	if (s->more)
		resp_bulk(c->reply, in_order(c, s->resume, &key) ? key : bytes_str(DB_PREFIX));
	else
		resp_null(c->reply);
	resp_map(c->reply, e.n);
	for (size_t i = 0; i < e.n; i++) {
		resp_bulk(c->reply, e.at[i].key);
		resp_bulk(c->reply, e.at[i].value);
	}
	return CALL_DONE;
}

/* XOS.RANGE FROM TO [COUNT N]: strings with their values, in order, and where to go on. */
enum call_result cmd_range(struct call *c)
{
	struct bytes from = c->argv[1], to = c->argv[2];
	uint8_t low[DHT_KEY_MAX], high[DHT_KEY_MAX];
	enum call_result res;
	int64_t count = 100;
	struct span *s;

	if (c->argc != 3 && (c->argc != 5 || !arg_is(c->argv[3], "count")))
		return call_syntax(c);
	if (c->argc == 5 && (!resp_number(c->argv[4], &count) || count < 1))
		return call_not_integer(c);
	if (count > DHT_PAGE_ITEMS_MAX)
		return call_refuse(c, "ERR value is not an integer or out of range");
	if (from.len > DHT_KEY_MAX || to.len > DHT_KEY_MAX)
		return call_refuse(c, "ERR a bound of the range is longer than 1024 bytes");
	if (to.len && bytes_cmp(from, to) > 0)
		return call_error(c, "ERR the range ends before it begins");
	if (range_denied(c, from, to.len ? to : db_end(0)))
		return CALL_FAILED;
	c->work->class.expected += (uint64_t)count;
	res = work_range(c->work, db_bound(c->db, from, low),
			 to.len ? db_bound(c->db, to, high) : db_end(c->db), (uint32_t)count, &s);
	res = both(res, flush_refresh(c));
	return res ?: names_fetch(c, s) ?: range_reply(c, s);
}

void count_page(struct work *w, const struct span *s)
{
	struct span_walk walk = { 0 };
	struct redis_value v;
	struct dht_item item;
	struct bytes key;
	uint8_t db;

	while (work_range_next(w, s, &walk, &item)) {
		if (!db_key_split(item.key, &db, &key) || flush_hides(w->r, db, &item.version))
			continue;
		redis_value_decode(item.value, &v);
		w->scan.counts[db].keys++;
		w->scan.counts[db].expires += v.expire_ms != 0;
		if (v.expire_ms > w->now_ms)
			w->scan.counts[db].ttl_ms += (double)(v.expire_ms - w->now_ms);
	}
}

/*
 * Inside a transaction all pages stay, so that the commit can validate them, and each pass counts
 * from the start. Otherwise a page is freed once it is counted.
 */
enum call_result keys_count(struct call *c, uint8_t first, uint8_t last,
			    const struct db_count **count)
{
	const size_t size = REDIS_DATABASES * sizeof(**count);
	struct work *w = c->work;
	bool strict = work_strict(w);
	struct cmd *cmd = c->cmd;
	struct span *s;

	if (flush_refresh(c))
		return CALL_WAIT;
	if (strict || !w->scan.counts) {
		w->scan.counts = w->scan.counts ? w->scan.counts : work_mem(w, &w->keep, size);
		if (!w->scan.counts)
			return CALL_WAIT;
		memset(w->scan.counts, 0, size);
		cmd->resume = db_start(first);
	}
	*count = w->scan.counts;
	while (!work_list(w, cmd->resume, db_end(last), strict ? 0 : DHT_PAGE_ITEMS_MAX, &s)) {
		count_page(w, s);
		if (!s->more)
			return CALL_DONE;
		memcpy(cmd->resume_room, s->resume.data, s->resume.len);
		cmd->resume = bytes_of(cmd->resume_room, s->resume.len);
		work_forget(w, s);
	}
	return CALL_WAIT;
}

enum call_result cmd_dbsize(struct call *c)
{
	const struct db_count *count = NULL;
	enum call_result res;
	uint64_t keys = 0;

	if (range_denied(c, db_start(0), db_end(0)))
		return CALL_FAILED;
	res = db_size(c, &keys);
	if (res == CALL_WAIT || (res && keys_count(c, c->db, c->db, &count)))
		return CALL_WAIT;
	resp_int(c->reply, (int64_t)(res ? count[c->db].keys : keys));
	return CALL_DONE;
}

/* --- elements whose key is gone --------------------------------------------------- */

static void collect_next(struct redis *r);

/*
 * Remove some elements of a collection, and when none is left the mark that
 * they had to go. The id is argument 1.
 */
enum call_result cmd_collect(struct call *c)
{
	uint8_t mark[REDIS_ELEM_PREFIX] = { REDIS_HIDDEN, REDIS_GARBAGE };
	struct redis_value v = { .type = REDIS_HASH };
	uint8_t from[REDIS_ELEM_PREFIX] = { REDIS_HIDDEN, REDIS_ELEM }, to[REDIS_ELEM_PREFIX];
	struct work *w = c->work;
	struct item *marked;
	size_t bytes = 0;
	bool more;
	struct span *s;

	memcpy(v.id.b, c->argv[1].data, REDIS_ID_LEN);
	memcpy(mark + 2, v.id.b, REDIS_ID_LEN);
	memcpy(from + 2, v.id.b, REDIS_ID_LEN);
	memcpy(to, from, sizeof(to));
	for (size_t i = sizeof(to); i-- > 1;) {
		if (++to[i])
			break;
	}
	if (delete_step_list(w, bytes_of(from, sizeof(from)), bytes_of(to, sizeof(to)),
			     GARBAGE_ITEMS, &s) ||
	    work_get(w, bytes_of(mark, sizeof(mark)), &marked))
		return CALL_WAIT;
	/* Another node has finished the job. A restore may have used the id again since. */
	if (!marked->exists) {
		resp_int(c->reply, 0);
		return CALL_DONE;
	}
	c->cmd->sum = deletes_fitting(s, &bytes);
	for (uint32_t i = 0; i < c->cmd->sum; i++) {
		if (work_del(w, s->items[i].key))
			return CALL_WAIT;
	}
	more = s->more || c->cmd->sum < s->n;
	if (!more && work_del(w, bytes_of(mark, sizeof(mark))))
		return CALL_WAIT;
	resp_int(c->reply, more);
	return CALL_DONE;
}

/* Find marks that were left behind, by this node or another one. */
enum call_result cmd_garbage(struct call *c)
{
	static const uint8_t from[] = { REDIS_HIDDEN, REDIS_GARBAGE },
			     to[] = { REDIS_HIDDEN, REDIS_GARBAGE + 1 };
	struct redis_id id;
	struct span *s;

	if (work_list(c->work, bytes_of(from, 2), bytes_of(to, 2), GARBAGE_MAX, &s))
		return CALL_WAIT;
	for (uint32_t i = 0; i < s->n; i++) {
		if (s->items[i].key.len != REDIS_ELEM_PREFIX)
			continue;
		memcpy(id.b, s->items[i].key.data + 2, REDIS_ID_LEN);
		garbage_add(c->r, &id);
	}
	resp_int(c->reply, s->n);
	return CALL_DONE;
}

bool own_command(struct redis *r, const struct command *def, const struct redis_id *id)
{
	const struct resp_arg args[2] = { { 0, 0 }, { 0, REDIS_ID_LEN } };
	struct cmd *cmd = cmd_new(r, 2, args, id->b);

	if (!cmd)
		return false;
	cmd->def = def;
	cmd->state = CMD_RUNNING;
	work_submit(cmd);
	return true;
}

static void collect_next(struct redis *r)
{
	if (r->collecting || !r->garbage_n)
		return;
	/* It may have ended already when the call is back, and the next one be under way. */
	r->collecting = true;
	if (!own_command(r, &command_collect, &r->garbage[r->garbage_n - 1]))
		r->collecting = false;
}

void garbage_add(struct redis *r, const struct redis_id *id)
{
	for (uint32_t i = 0; i < r->garbage_n; i++) {
		if (!memcmp(&r->garbage[i], id, sizeof(*id)))
			return;
	}
	/* What does not fit is found again on the grid. */
	if (r->garbage_n == GARBAGE_MAX)
		return;
	r->garbage[r->garbage_n++] = *id;
	/* The one at the end is under way: it stays there. */
	if (r->collecting) {
		r->garbage[r->garbage_n - 1] = r->garbage[r->garbage_n - 2];
		r->garbage[r->garbage_n - 2] = *id;
	}
	collect_next(r);
}

/* A command of the node has ended. */
void garbage_done(struct cmd *cmd)
{
	struct redis *r = cmd->r;

	expire_done(cmd);
	sweeper_done(cmd);
	flush_done(cmd);
	census_done(cmd);
	evict_done(cmd);
	export_done(cmd);
	if (cmd->def != &command_collect)
		return;
	r->collecting = false;
	r->counters.collected += cmd->sum;
	r->collect_more = bytes_eq(bytes_of(cmd->reply.data, cmd->reply.len), bytes_str(":1\r\n"));
	/* All gone, or it failed and is found again later. */
	if (!r->collect_more)
		r->garbage_n--;
	collect_next(r);
}

static void garbage_look(void *ctx)
{
	static const struct redis_id none;
	struct redis *r = ctx;

	garbage_start(r);
	own_command(r, &command_garbage, &none);
}

void garbage_start(struct redis *r)
{
	uint32_t members = r->config.ring ? members_count(r->config.ring) : 0;
	uint64_t period_ns = GARBAGE_LOOK_NS * (1 + members / GARBAGE_LOOKERS);
	struct env *env = r->config.env;

	r->garbage_timer = (struct env_timer){ .fire = garbage_look, .ctx = r };
	env_timer_set(env, &r->garbage_timer, GARBAGE_LOOK_NS + env_random_below(env, period_ns));
}
