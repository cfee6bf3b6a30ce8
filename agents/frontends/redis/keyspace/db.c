// SPDX-License-Identifier: GPL-2.0-or-later
/* Numbered databases, and the commands on whole databases. */
#include <frontends/redis/call.h>

/* Keys that FLUSHDB deletes in one transaction, which every release takes. A collection takes two items. */
#define FLUSH_KEYS (TXN_SMALL_KEYS / 4)

static enum call_result db_out_of_range(struct call *c)
{
	return call_error(c, "ERR DB index is out of range");
}

static enum call_result cmd_select(struct call *c)
{
	int64_t n;

	if (!resp_number(c->argv[1], &n))
		return call_not_integer(c);
	if (n < 0 || n >= REDIS_DATABASES)
		return db_out_of_range(c);
	c->db = (uint8_t)n;
	if (!c->nested)
		c->cmd->client->db = c->db;
	resp_simple(c->reply, "OK");
	return CALL_DONE;
}

/* A rule for the empty prefix covers every key. */
static enum call_result may_write_all(struct call *c)
{
	return call_may(c, ACL_WRITE, bytes_str(""));
}

static enum call_result flush_key(struct call *c, struct bytes stored)
{
	struct redis_value v;

	return stored_key_stat(c, stored, &v) ?: stored_key_remove(c, stored, &v);
}

/* Inside a transaction all keys at once; otherwise one page, and the command runs again. */
static enum call_result flush_range(struct call *c, struct bytes from, struct bytes to)
{
	enum call_result res, wait = CALL_DONE;
	bool strict = work_strict(c->work);
	struct span_walk walk = { 0 };
	struct bytes next = { 0 };
	struct dht_item item;
	size_t bytes = 0;
	struct span *s;

	from = c->work->position.len ? c->work->position : from;
	res = strict ? work_list(c->work, from, to, 0, &s) :
		       delete_step_list(c->work, from, to, FLUSH_KEYS, &s);
	while (!res && !c->work->status && work_range_next(c->work, s, &walk, &item)) {
		if (!strict && !delete_fits(c->r, &bytes, item.len)) {
			next = item.key;
			break;
		}
		res = flush_key(c, item.key);
		if (res == CALL_WAIT) {
			wait = res;
			res = CALL_DONE;
		}
	}
	if (res || wait)
		return res ? res : wait;
	if (next.len || s->more)
		work_continue(c->work, next.len ? next : s->resume);
	return CALL_DONE;
}

/* ASYNC is as SYNC: the other interfaces would see, and update, the keys that are not yet deleted. */
static enum call_result flush(struct call *c, uint8_t first, uint8_t last)
{
	enum call_result res;

	if (c->argc > 2 ||
	    (c->argc == 2 && !arg_is(c->argv[1], "async") && !arg_is(c->argv[1], "sync")))
		return call_syntax(c);
	res = may_write_all(c) ?: flush_range(c, db_start(first), db_end(last));
	if (!res)
		resp_simple(c->reply, "OK");
	return res;
}

static enum call_result cmd_flushdb(struct call *c)
{
	return flush(c, c->db, c->db);
}

static enum call_result cmd_flushall(struct call *c)
{
	return flush(c, 0, REDIS_DATABASES - 1);
}

/* A key on its way to the other database. */
struct moved {
	struct moved *next;
	struct bytes key;
	struct redis_value value;
};

/* Take all keys out of @c's database. Elements are stored by id, so they stay where they are. */
static enum call_result swap_take(struct call *c, const struct span *s, struct moved **list)
{
	const struct redis_value without_elements = { .type = REDIS_STRING };
	enum call_result wait = CALL_DONE, res;
	struct span_walk walk = { 0 };
	struct work *w = c->work;
	struct dht_item item;
	uint8_t db;

	while (!w->status && work_range_next(w, s, &walk, &item)) {
		struct moved *m = work_mem(w, &w->pass, sizeof(*m));

		if (!m)
			return CALL_WAIT;
		res = stored_key_name(c, item.key, &db, &m->key);
		if (!res && !m->key.data)
			continue;
		if (!res)
			res = key_load(c, m->key, &m->value);
		if (!res && m->value.type) {
			res = stored_key_remove(c, item.key, &without_elements);
			m->next = *list;
			*list = m;
		}
		if (res == CALL_FAILED)
			return res;
		wait = res ? res : wait;
	}
	return wait;
}

static enum call_result swap_put(struct call *c, const struct moved *m)
{
	enum call_result res = CALL_DONE;

	for (; m && !res; m = m->next) {
		res = key_check(c, m->key);
		if (!res)
			res = key_store(c, m->key, &m->value);
	}
	return res;
}

static enum call_result swap(struct call side[static 2])
{
	struct moved *list[2] = { NULL, NULL };
	enum call_result res = CALL_DONE;
	struct span *s[2];

	for (int i = 0; i < 2; i++) {
		if (work_list(side->work, db_start(side[i].db), db_end(side[i].db),
			      TXN_KEYS_MAX / 2, &s[i]))
			res = CALL_WAIT;
	}
	if (!res && (s[0]->more || s[1]->more))
		return call_refuse(side, "ERR these databases are too large for SWAPDB, which "
					 "moves their keys in one transaction");
	for (int i = 0; i < 2 && !res; i++)
		res = swap_take(&side[i], s[i], &list[i]);
	for (int i = 0; i < 2 && !res; i++)
		res = swap_put(&side[!i], list[i]);
	return res;
}

static enum call_result cmd_swapdb(struct call *c)
{
	struct call side[2] = { *c, *c };
	enum call_result res;
	int64_t n[2];

	if (!resp_number(c->argv[1], &n[0]))
		return call_error(c, "ERR invalid first DB index");
	if (!resp_number(c->argv[2], &n[1]))
		return call_error(c, "ERR invalid second DB index");
	for (int i = 0; i < 2; i++) {
		if (n[i] < 0 || n[i] >= REDIS_DATABASES)
			return db_out_of_range(c);
		side[i].db = (uint8_t)n[i];
	}
	res = may_write_all(c);
	if (!res && n[0] != n[1])
		res = swap(side);
	if (!res)
		resp_simple(c->reply, "OK");
	return res;
}

static const struct command commands[] = {
	COMMAND(select, 2, CMD_LOCAL, 0, 0, 0),
	COMMAND(flushdb, -1, CMD_WRITE | CMD_BARRIER | CMD_LOOSE, 0, 0, 0),
	COMMAND(flushall, -1, CMD_WRITE | CMD_BARRIER | CMD_LOOSE, 0, 0, 0),
	COMMAND(swapdb, 3, CMD_WRITE | CMD_BARRIER, 0, 0, 0),
};
COMMAND_GROUP(db, commands);
