// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands on strings. */
#include <frontends/redis/types/types.h>

#include <math.h>

enum call_result string_load(struct call *c, struct bytes key, struct redis_value *v)
{
	return key_load(c, key, v) ?: key_check_type(c, v, REDIS_STRING);
}

enum call_result string_stat(struct call *c, struct bytes key, struct redis_value *v)
{
	return key_stat(c, key, v) ?: key_check_type(c, v, REDIS_STRING);
}

enum call_result string_save(struct call *c, struct bytes key, struct redis_value *v,
			     const char *event)
{
	enum call_result res;

	v->type = REDIS_STRING;
	res = key_store(c, key, v);
	call_notify(c, NOTIFY_STRING, event, key);
	return res;
}

static enum call_result reply_string(struct call *c, const struct redis_value *v)
{
	return v->type == REDIS_STRING ? reply_bulk(c, v->str) : reply_null(c);
}

static enum call_result cmd_get(struct call *c)
{
	struct redis_value v;

	return string_load(c, c->argv[1], &v) ?: reply_string(c, &v);
}

/* What SET and GETEX do with the expiry time. The options exclude each other. */
enum lifetime { EX, PX, EXAT, PXAT, KEEPTTL, PERSIST, NO_OPTION };

/**
 * struct set_options - what SET was told besides key and value
 * @nx: only when the key does not exist
 * @xx: only when it does
 * @get: reply with the old value
 * @lifetime: option about the expiry time
 * @time: its argument
 */
struct set_options {
	bool nx;
	bool xx;
	bool get;
	enum lifetime lifetime;
	struct bytes time;
};

static enum call_result options_parse(struct call *c, bool set, struct set_options *o)
{
	static const char *const names[] = {
		"ex", "px", "exat", "pxat", "keepttl", "persist", NULL
	};

	*o = (struct set_options){ .lifetime = NO_OPTION };
	for (uint32_t i = set ? 3 : 2; i < c->argc; i++) {
		struct bytes a = c->argv[i];
		int which = arg_choice(a, names);

		if (set && arg_is(a, "nx") && !o->xx) {
			o->nx = true;
		} else if (set && arg_is(a, "xx") && !o->nx) {
			o->xx = true;
		} else if (set && arg_is(a, "get")) {
			o->get = true;
		} else if (which < 0 || which == (set ? PERSIST : KEEPTTL) ||
			   (o->lifetime != NO_OPTION && (int)o->lifetime != which) ||
			   (which <= PXAT && ++i == c->argc)) {
			return call_syntax(c);
		} else {
			o->lifetime = which;
			o->time = c->argv[i];
		}
	}
	return CALL_DONE;
}

static enum call_result options_expiry(struct call *c, const struct set_options *o, uint64_t *at)
{
	*at = 0;
	if (o->lifetime > PXAT)
		return CALL_DONE;
	return arg_expiry(c, o->time, o->lifetime == EX || o->lifetime == EXAT, o->lifetime >= EXAT,
			  at);
}

/* Set a string; *old is what was there, *set whether it was. */
static enum call_result set_value(struct call *c, struct bytes key, struct bytes value,
				  const struct set_options *o, struct redis_value *old, bool *set)
{
	struct redis_value v = { .str = value };
	enum call_result res = options_expiry(c, o, &v.expire_ms);

	if (o->get)
		res = res ?: string_load(c, key, old);
	else if (o->nx || o->xx || o->lifetime == KEEPTTL)
		res = res ?: key_stat(c, key, old);
	else
		res = res ?: key_load_to_replace(c, key, old);
	if (!res && o->get && !(c->cmd->def->flags & CMD_GETS))
		c->work->effects.lookups[old->type != REDIS_NONE]++;
	*set = !res && !(old->type ? o->nx : o->xx);
	if (!*set)
		return res;
	if (o->lifetime == KEEPTTL)
		v.expire_ms = old->expire_ms;
	/* What a collection leaves behind. */
	if (old->type > REDIS_STRING)
		res = key_remove(c, key, old);
	res = res ?: string_save(c, key, &v, "set");
	if (o->lifetime <= PXAT)
		call_notify(c, NOTIFY_GENERIC, "expire", key);
	return res;
}

static enum call_result set_and_reply(struct call *c, struct bytes value,
				      const struct set_options *o)
{
	struct redis_value old;
	bool set;
	enum call_result res = set_value(c, c->argv[1], value, o, &old, &set);

	if (res || o->get)
		return res ?: reply_string(c, &old);
	return set ? reply_ok(c) : reply_null(c);
}

static enum call_result cmd_set(struct call *c)
{
	struct set_options o;

	return options_parse(c, true, &o) ?: set_and_reply(c, c->argv[2], &o);
}

static enum call_result cmd_setnx(struct call *c)
{
	const struct set_options o = { .nx = true, .lifetime = NO_OPTION };
	struct redis_value old;
	bool set;

	return set_value(c, c->argv[1], c->argv[2], &o, &old, &set) ?: reply_int(c, set);
}

static enum call_result cmd_setex(struct call *c)
{
	const struct set_options o = { .lifetime = EX, .time = c->argv[2] };

	return set_and_reply(c, c->argv[3], &o);
}

static enum call_result cmd_psetex(struct call *c)
{
	const struct set_options o = { .lifetime = PX, .time = c->argv[2] };

	return set_and_reply(c, c->argv[3], &o);
}

static enum call_result cmd_getset(struct call *c)
{
	const struct set_options o = { .get = true, .lifetime = NO_OPTION };

	return set_and_reply(c, c->argv[2], &o);
}

static enum call_result cmd_getdel(struct call *c)
{
	struct redis_value v;

	return string_load(c, c->argv[1], &v)	      ?:
		       key_drop(c, c->argv[1], "del") ?:
							reply_string(c, &v);
}

static enum call_result cmd_getex(struct call *c)
{
	struct set_options o;
	struct redis_value v;
	uint64_t at;
	enum call_result res = options_parse(c, false, &o) ?: string_load(c, c->argv[1], &v);

	if (res || !v.type)
		return res ?: reply_null(c);
	res = options_expiry(c, &o, &at);
	if (!res && at)
		res = key_expire(c, c->argv[1], &v, (int64_t)at);
	else if (o.lifetime == PERSIST)
		res = key_persist(c, c->argv[1], &v);
	return res ?: reply_string(c, &v);
}

static enum call_result cmd_mget(struct call *c)
{
	enum call_result res = CALL_DONE;
	struct redis_value v;

	resp_array(c->reply, c->argc - 1);
	for (uint32_t i = 1; i < c->argc; i++)
		res = both(res, key_load(c, c->argv[i], &v) ?: reply_string(c, &v));
	return res;
}

static enum call_result set_many(struct call *c, bool nx)
{
	const struct set_options o = { .lifetime = NO_OPTION };
	enum call_result res = CALL_DONE;
	struct redis_value old;
	bool set;

	if (c->argc % 2 == 0)
		return call_arguments(c);
	for (uint32_t i = 1; i < c->argc; i += 2)
		res = both(res, (nx ? key_stat : key_load_to_replace)(c, c->argv[i], &old));
	for (uint32_t i = 1; i < c->argc && nx && !res; i += 2) {
		res = key_stat(c, c->argv[i], &old);
		if (!res && old.type)
			return reply_int(c, 0);
	}
	for (uint32_t i = 1; i < c->argc && !res; i += 2)
		res = set_value(c, c->argv[i], c->argv[i + 1], &o, &old, &set);
	return res ?: nx ? reply_int(c, 1) : reply_ok(c);
}

static enum call_result cmd_mset(struct call *c)
{
	return set_many(c, false);
}

static enum call_result cmd_msetnx(struct call *c)
{
	return set_many(c, true);
}

static enum call_result cmd_strlen(struct call *c)
{
	struct redis_value v;

	return string_stat(c, c->argv[1], &v) ?: reply_int(c, (int64_t)v.str.len);
}

static enum call_result overwrite(struct call *c, struct redis_value *v, uint64_t at,
				  struct bytes with, const char *event)
{
	uint8_t *data = NULL;
	enum call_result res = string_edit(c, c->argv[1], v, at + with.len, &data);

	if (res)
		return res;
	bytes_put(data + at, with);
	return string_save(c, c->argv[1], v, event) ?: reply_int(c, (int64_t)v->str.len);
}

static enum call_result cmd_append(struct call *c)
{
	struct redis_value v;

	return string_load(c, c->argv[1], &v) ?: overwrite(c, &v, v.str.len, c->argv[2], "append");
}

static enum call_result cmd_setrange(struct call *c)
{
	struct redis_value v;
	int64_t at;
	enum call_result res = arg_int(c, c->argv[2], &at);

	if (res || at < 0)
		return res ?: call_error(c, "ERR offset is out of range");
	res = string_load(c, c->argv[1], &v);
	if (res || !c->argv[3].len)
		return res ?: reply_int(c, (int64_t)v.str.len);
	return overwrite(c, &v, (uint64_t)at, c->argv[3], "setrange");
}

uint64_t string_range(int64_t start, int64_t stop, uint64_t len, uint64_t *first)
{
	return index_range(start, stop < -(int64_t)len ? 0 : stop, len, first);
}

static enum call_result cmd_getrange(struct call *c)
{
	int64_t start = 0, stop = 0;
	struct redis_value v;
	struct bytes part;
	uint64_t first, n;
	enum call_result res = arg_int(c, c->argv[2], &start) ?: arg_int(c, c->argv[3], &stop);

	res = res ?: string_stat(c, c->argv[1], &v);
	if (res || (start < 0 && start > stop))
		return res ?: reply_bulk(c, NO_BYTES);
	n = string_range(start, stop, v.str.len, &first);
	return string_part(c, c->argv[1], &v, first, n, &part) ?: reply_bulk(c, part);
}

static enum call_result cmd_substr(struct call *c)
{
	return cmd_getrange(c);
}

static enum call_result add(struct call *c, int64_t by)
{
	struct redis_value v;
	enum call_result res = string_load(c, c->argv[1], &v);
	char text[INT_TEXT_MAX];
	int64_t n = 0;

	if (!res && v.type)
		res = arg_int(c, v.str, &n);
	if (res)
		return res;
	if (__builtin_add_overflow(n, by, &n))
		return call_error(c, "ERR increment or decrement would overflow");
	v.str = int_text(text, n);
	return string_save(c, c->argv[1], &v, "incrby") ?: reply_int(c, n);
}

static enum call_result cmd_incr(struct call *c)
{
	return add(c, 1);
}

static enum call_result cmd_decr(struct call *c)
{
	return add(c, -1);
}

static enum call_result cmd_incrby(struct call *c)
{
	int64_t by;

	return resp_number(c->argv[2], &by) ? add(c, by) : call_not_integer(c);
}

static enum call_result cmd_decrby(struct call *c)
{
	int64_t by;

	if (!resp_number(c->argv[2], &by))
		return call_not_integer(c);
	if (by == INT64_MIN)
		return call_error(c, "ERR decrement would overflow");
	return add(c, -by);
}

static enum call_result cmd_incrbyfloat(struct call *c)
{
	char text[FLOAT_TEXT_MAX];
	long double n = 0, by = 0;
	struct redis_value v;
	enum call_result res = string_load(c, c->argv[1], &v);

	if (!res && v.type)
		res = arg_long_double(c, v.str, &n, NULL);
	res = res ?: arg_long_double(c, c->argv[2], &by, NULL);
	if (res)
		return res;
	if (!isfinite(n + by))
		return call_error(c, "ERR increment would produce NaN or Infinity");
	v.str = float_text(text, n + by);
	return string_save(c, c->argv[1], &v, "incrbyfloat") ?: reply_bulk(c, v.str);
}

static const struct command commands[] = {
	COMMAND(get, 2, 0, 1, 1, 1),
	COMMAND(set, -3, CMD_GROWS | CMD_REPLACES, 1, 1, 1),
	COMMAND(setnx, 3, CMD_GROWS, 1, 1, 1),
	COMMAND(setex, 4, CMD_GROWS | CMD_REPLACES, 1, 1, 1),
	COMMAND(psetex, 4, CMD_GROWS | CMD_REPLACES, 1, 1, 1),
	COMMAND(getset, 3, CMD_GROWS | CMD_GETS, 1, 1, 1),
	COMMAND(getdel, 2, CMD_WRITE | CMD_GETS, 1, 1, 1),
	COMMAND(getex, -2, CMD_WRITE | CMD_GETS, 1, 1, 1),
	COMMAND(mget, -2, 0, 1, -1, 1),
	COMMAND(mset, -3, CMD_GROWS | CMD_REPLACES, 1, -1, 2),
	COMMAND(msetnx, -3, CMD_GROWS, 1, -1, 2),
	COMMAND(strlen, 2, 0, 1, 1, 1),
	COMMAND(append, 3, CMD_GROWS, 1, 1, 1),
	COMMAND(setrange, 4, CMD_GROWS, 1, 1, 1),
	COMMAND(getrange, 4, 0, 1, 1, 1),
	COMMAND(substr, 4, 0, 1, 1, 1),
	COMMAND(incr, 2, CMD_GROWS, 1, 1, 1),
	COMMAND(decr, 2, CMD_GROWS, 1, 1, 1),
	COMMAND(incrby, 3, CMD_GROWS, 1, 1, 1),
	COMMAND(decrby, 3, CMD_GROWS, 1, 1, 1),
	COMMAND(incrbyfloat, 3, CMD_GROWS, 1, 1, 1),
};
COMMAND_GROUP(string, commands);
