// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands on the expiry times of keys. */
#include <frontends/redis/types/types.h>

enum condition { IF_NX = 1, IF_XX = 2, IF_GT = 4, IF_LT = 8 };

static enum call_result time_parse(struct call *c, struct bytes arg, bool seconds, bool absolute,
				   int64_t min, int64_t *at)
{
	enum call_result res = arg_int(c, arg, at);

	if (!res && (*at < min || __builtin_mul_overflow(*at, seconds ? 1000 : 1, at) ||
		     __builtin_add_overflow(*at, absolute ? 0 : (int64_t)c->work->now_ms, at)))
		return call_errorf(c, "ERR invalid expire time in '%s' command", c->cmd->def->name);
	return res;
}

enum call_result arg_expiry(struct call *c, struct bytes arg, bool seconds, bool absolute,
			    uint64_t *out)
{
	int64_t at = 0;
	enum call_result res = time_parse(c, arg, seconds, absolute, 1, &at);

	*out = (uint64_t)at;
	return res;
}

enum call_result key_expire(struct call *c, struct bytes key, struct redis_value *v, int64_t at)
{
	bool over = at <= (int64_t)c->work->now_ms;

	call_notify(c, NOTIFY_GENERIC, over ? "del" : "expire", key);
	if (over)
		return key_remove(c, key, v);
	v->expire_ms = (uint64_t)at;
	return key_store(c, key, v);
}

enum call_result key_persist(struct call *c, struct bytes key, struct redis_value *v)
{
	if (!v->expire_ms)
		return CALL_DONE;
	v->expire_ms = 0;
	call_notify(c, NOTIFY_GENERIC, "persist", key);
	return key_store(c, key, v);
}

static enum call_result conditions_parse(struct call *c, unsigned int *out)
{
	static const char *const names[] = { "nx", "xx", "gt", "lt", NULL };

	for (uint32_t i = 3; i < c->argc; i++) {
		int which = arg_choice(c->argv[i], names);

		if (which < 0)
			return call_errorf(c, "ERR Unsupported option %.*s", ARG_TEXT(c->argv[i]));
		*out |= 1U << which;
	}
	if (*out & IF_NX && *out != IF_NX)
		return call_error(c, "ERR NX and XX, GT or LT options at the same time are not "
				     "compatible");
	if (*out & IF_GT && *out & IF_LT)
		return call_error(c, "ERR GT and LT options at the same time are not compatible");
	return CALL_DONE;
}

/* A key without an expiry time counts as expiring later than any other. */
static bool conditions_hold(unsigned int conditions, int64_t old, int64_t at)
{
	if (!old)
		return !(conditions & (IF_XX | IF_GT));
	return !(conditions & IF_NX) && !(conditions & IF_GT && at <= old) &&
	       !(conditions & IF_LT && at >= old);
}

static enum call_result expire(struct call *c, bool seconds, bool absolute)
{
	unsigned int conditions = 0;
	struct redis_value v;
	int64_t at = 0;
	enum call_result res = conditions_parse(c, &conditions);

	res = res ?: time_parse(c, c->argv[2], seconds, absolute, INT64_MIN, &at);
	res = res ?: key_load(c, c->argv[1], &v);
	if (res || !v.type || !conditions_hold(conditions, (int64_t)v.expire_ms, at))
		return res ?: reply_int(c, 0);
	return key_expire(c, c->argv[1], &v, at) ?: reply_int(c, 1);
}

static enum call_result ttl(struct call *c, bool seconds, bool absolute)
{
	struct redis_value v;
	enum call_result res = key_stat(c, c->argv[1], &v);
	uint64_t ms = v.expire_ms - (absolute ? 0 : c->work->now_ms);

	if (res || !v.expire_ms)
		return res ?: reply_int(c, v.type ? -1 : -2);
	return reply_int(c, (int64_t)(seconds ? (ms + 500) / 1000 : ms));
}

#define HANDLER(name, family, seconds, absolute)           \
	static enum call_result cmd_##name(struct call *c) \
	{                                                  \
		return family(c, seconds, absolute);       \
	}

HANDLER(expire, expire, true, false)
HANDLER(pexpire, expire, false, false)
HANDLER(expireat, expire, true, true)
HANDLER(pexpireat, expire, false, true)
HANDLER(ttl, ttl, true, false)
HANDLER(pttl, ttl, false, false)
HANDLER(expiretime, ttl, true, true)
HANDLER(pexpiretime, ttl, false, true)

static enum call_result cmd_persist(struct call *c)
{
	struct redis_value v;
	enum call_result res = key_load(c, c->argv[1], &v);
	bool had = v.expire_ms;

	return res ?: key_persist(c, c->argv[1], &v) ?: reply_int(c, had);
}

static const struct command commands[] = {
	COMMAND(expire, -3, CMD_WRITE, 1, 1, 1),    COMMAND(pexpire, -3, CMD_WRITE, 1, 1, 1),
	COMMAND(expireat, -3, CMD_WRITE, 1, 1, 1),  COMMAND(pexpireat, -3, CMD_WRITE, 1, 1, 1),
	COMMAND(ttl, 2, CMD_PEEKS, 1, 1, 1),	    COMMAND(pttl, 2, CMD_PEEKS, 1, 1, 1),
	COMMAND(expiretime, 2, CMD_PEEKS, 1, 1, 1), COMMAND(pexpiretime, 2, CMD_PEEKS, 1, 1, 1),
	COMMAND(persist, 2, CMD_WRITE, 1, 1, 1),
};
COMMAND_GROUP(expire, commands);
