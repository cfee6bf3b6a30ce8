// SPDX-License-Identifier: GPL-2.0-or-later
/* CONFIG: the parameters of Redis that programs ask for. xosd.conf has the real configuration. */
#include <frontends/redis/admin/admin.h>

#include <inttypes.h>
#include <stdio.h>

#include <common/base/glob.h>
#include <frontends/redis/stream/stream.h>

#define VALUE_TEXT_MAX 24
#define NOTIFY_NAME    "notify-keyspace-events"

/**
 * enum parameter_kind - where a value comes from
 * @FIXED: describes XOS; it can be set only to that value
 * @ENCODING: chooses one of Redis's encodings in memory. No reply depends on it in Redis either,
 *	so any number is accepted, and has no effect
 * @CLIENTS: the limit of clients
 * @MAXMEMORY: the setting redis.maxmemory
 * @POLICY: the setting redis.maxmemory-policy
 * @BLOCK: the unit of approximate trimming on this node, until it restarts
 * @BUSY: milliseconds of a script after which this node replies BUSY, until it restarts
 * @SLOW_TIME: microseconds from which this node logs a command, until it restarts
 * @SLOW_LEN: entries of that log, until it restarts
 * @NOTIFY: notify-keyspace-events
 */
enum parameter_kind {
	FIXED,
	ENCODING,
	CLIENTS,
	MAXMEMORY,
	POLICY,
	BLOCK,
	BUSY,
	SLOW_TIME,
	SLOW_LEN,
	NOTIFY
};

static const struct parameter {
	const char *name;
	enum parameter_kind kind;
	const char *value;
} parameters[] = {
	{ "save", FIXED, "" },
	{ "appendonly", FIXED, "yes" },
	{ "appendfsync", FIXED, "always" },
	{ "databases", FIXED, "16" },
	{ "maxmemory", MAXMEMORY, NULL },
	{ "maxmemory-policy", POLICY, NULL },
	{ "timeout", FIXED, "0" },
	{ "cluster-enabled", FIXED, "no" },
	{ "proto-max-bulk-len", FIXED, "16777216" },
	{ "maxclients", CLIENTS, NULL },
	{ "busy-reply-threshold", BUSY, NULL },
	{ "lua-time-limit", BUSY, NULL },
	{ "slowlog-log-slower-than", SLOW_TIME, NULL },
	{ "slowlog-max-len", SLOW_LEN, NULL },
	{ "maxmemory-samples", ENCODING, "10" },
	{ NOTIFY_NAME, NOTIFY, NULL },
	{ "hash-max-listpack-entries", ENCODING, "128" },
	{ "hash-max-listpack-value", ENCODING, "64" },
	{ "hash-max-ziplist-entries", ENCODING, "128" },
	{ "hash-max-ziplist-value", ENCODING, "64" },
	{ "list-compress-depth", ENCODING, "0" },
	{ "list-max-listpack-size", ENCODING, "-2" },
	{ "list-max-ziplist-size", ENCODING, "-2" },
	{ "set-max-intset-entries", ENCODING, "512" },
	{ "zset-max-listpack-entries", ENCODING, "128" },
	{ "zset-max-listpack-value", ENCODING, "64" },
	{ "zset-max-ziplist-entries", ENCODING, "128" },
	{ "zset-max-ziplist-value", ENCODING, "64" },
	{ "stream-node-max-bytes", ENCODING, "4096" },
	{ "stream-node-max-entries", BLOCK, NULL },
	{ "hll-sparse-max-bytes", ENCODING, "3000" },
};
#define PARAMETERS (sizeof(parameters) / sizeof(*parameters))

static bool is_requested(const struct call *c, const struct parameter *p)
{
	for (uint32_t i = 2; i < c->argc; i++) {
		if (arg_is(c->argv[i], p->name) || resp_glob(c->argv[i], bytes_str(p->name)))
			return true;
	}
	return false;
}

static enum call_result value_reply(struct call *c, const struct parameter *p)
{
	char text[VALUE_TEXT_MAX];
	uint32_t flags;

	if (p->kind == NOTIFY) {
		if (notify_setting_get(c, &flags))
			return CALL_WAIT;
		notify_format(flags, text);
	} else if (p->kind == CLIENTS) {
		snprintf(text, sizeof(text), "%u", c->r->config.limits.clients_max);
	} else if (p->kind == MAXMEMORY) {
		snprintf(text, sizeof(text), "%" PRIu64, c->r->maxmemory);
	} else if (p->kind == POLICY) {
		snprintf(text, sizeof(text), "%s", c->r->policy->name);
	} else if (p->kind == BLOCK) {
		snprintf(text, sizeof(text), "%" PRIu64, stream_block(c->r));
	} else if (p->kind == BUSY) {
		snprintf(text, sizeof(text), "%" PRIu64, c->r->busy_reply_ms);
	} else if (p->kind == SLOW_TIME) {
		snprintf(text, sizeof(text), "%" PRId64, c->r->slowlog.slower_than_us);
	} else if (p->kind == SLOW_LEN) {
		snprintf(text, sizeof(text), "%" PRIu64, c->r->slowlog.max_len);
	}
	resp_text(c->reply, p->value ? p->value : text);
	return CALL_DONE;
}

static enum call_result config_get(struct call *c)
{
	size_t n = 0;

	for (size_t i = 0; i < PARAMETERS; i++)
		n += is_requested(c, &parameters[i]);
	resp_map(c->reply, n);
	for (size_t i = 0; i < PARAMETERS; i++) {
		if (!is_requested(c, &parameters[i]))
			continue;
		resp_text(c->reply, parameters[i].name);
		if (value_reply(c, &parameters[i]))
			return CALL_WAIT;
	}
	return CALL_DONE;
}

/* A number with an optional unit: k is 1000 and kb is 1024. */
static bool size_parse(struct bytes text, int64_t *out)
{
	static const struct {
		const char *name;
		int64_t factor;
	} units[] = { { "", 1 },	{ "b", 1 },	   { "k", 1000 },	{ "kb", 1 << 10 },
		      { "m", 1000000 }, { "mb", 1 << 20 }, { "g", 1000000000 }, { "gb", 1 << 30 } };
	size_t digits = 0;

	while (digits < text.len && text.data[digits] <= '9')
		digits++;
	for (size_t i = 0; i < sizeof(units) / sizeof(*units); i++) {
		if (arg_is(bytes_of(text.data + digits, text.len - digits), units[i].name))
			return resp_number(bytes_of(text.data, digits), out) &&
			       !__builtin_mul_overflow(*out, units[i].factor, out);
	}
	return false;
}

static enum call_result set_invalid(struct call *c, const struct parameter *p, const char *why)
{
	resp_error(c->reply, "ERR CONFIG SET failed (possibly related to argument '%s') - %s",
		   p->name, why);
	return CALL_FAILED;
}

/* A value as parsed; the kind of its parameter says which member. */
struct setting {
	int64_t number;
	uint32_t flags;
	const struct evict_policy *policy;
};

/* Return: why the value is not valid, or NULL. */
static const char *setting_parse(enum parameter_kind kind, struct bytes value, struct setting *s)
{
	switch (kind) {
	case ENCODING:
		return size_parse(value, &s->number) ?
			       NULL :
			       "argument couldn't be parsed into an integer";
	case BLOCK:
	case BUSY:
		return resp_number(value, &s->number) && s->number >= 0 && s->number <= INT32_MAX ?
			       NULL :
			       "argument must be between 0 and 2147483647 inclusive";
	case SLOW_TIME:
		return resp_number(value, &s->number) && s->number >= -1 ?
			       NULL :
			       "argument must be -1 or a number of microseconds";
	case SLOW_LEN:
		return resp_number(value, &s->number) && s->number >= 0 &&
				       s->number <= SLOWLOG_LEN_MAX ?
			       NULL :
			       "argument must be between 0 and 100000 inclusive";
	case MAXMEMORY:
		return size_parse(value, &s->number) && s->number >= 0 ?
			       NULL :
			       "argument must be a memory value";
	case POLICY:
		s->policy = evict_policy_find(value);
		return s->policy ? NULL :
				   "argument must be noeviction, volatile-ttl, or allkeys- or "
				   "volatile- followed by lru, lfu or random";
	case NOTIFY:
		return notify_parse(value, &s->flags) ?
			       NULL :
			       "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
	default:
		return NULL;
	}
}

/* Those that no stored data depends on need not wait for the commit. */
static enum call_result setting_apply(struct call *c, enum parameter_kind kind,
				      const struct setting *s)
{
	struct work *w = c->work;

	if (kind == NOTIFY)
		return notify_setting_set(c, s->flags);
	if (kind == BLOCK) {
		c->r->stream_block = (uint64_t)s->number;
	} else if (kind == BUSY) {
		c->r->busy_reply_ms = (uint64_t)s->number;
	} else if (kind == SLOW_TIME) {
		c->r->slowlog.slower_than_us = s->number;
	} else if (kind == SLOW_LEN) {
		c->r->slowlog.max_len = (uint64_t)s->number;
		slowlog_trim(c->r, c->r->slowlog.max_len);
	} else if (kind == MAXMEMORY) {
		w->effects.cache.has_maxmemory = true;
		w->effects.cache.maxmemory = (uint64_t)s->number;
	} else {
		w->effects.cache.policy = s->policy;
	}
	return CALL_DONE;
}

/* Without @apply the value is only checked. */
static enum call_result set_one(struct call *c, struct bytes name, struct bytes value, bool apply)
{
	const struct parameter *p = parameters;
	struct setting s = { 0 };
	const char *invalid;

	while (p < parameters + PARAMETERS && !arg_is(name, p->name))
		p++;
	if (p == parameters + PARAMETERS)
		return call_refuse(c, "ERR Unknown option or number of arguments for CONFIG SET");
	if (p->kind == CLIENTS || (p->kind == FIXED && !arg_is(value, p->value)))
		return call_refuse(c, "ERR CONFIG SET failed - XOS cannot change this parameter");
	invalid = setting_parse(p->kind, value, &s);
	if (invalid)
		return set_invalid(c, p, invalid);
	if (p->kind == FIXED || p->kind == ENCODING)
		return CALL_DONE;
	/* These affect the writes of all users. */
	return apply ? setting_apply(c, p->kind, &s) : call_may(c, ACL_WRITE, bytes_str(""));
}

static enum call_result config_set(struct call *c)
{
	enum call_result res = c->argc % 2 ? call_syntax(c) : CALL_DONE;

	for (int apply = 0; apply < 2; apply++) {
		for (uint32_t i = 2; i < c->argc && !res; i += 2)
			res = set_one(c, c->argv[i], c->argv[i + 1], apply);
	}
	return res ? res : admin_ok(c);
}

/* Only for INFO: the counters of xosctl and of the metrics never decrease. */
static enum call_result config_resetstat(struct call *c)
{
	enum call_result res = call_may(c, ACL_WRITE, bytes_str(""));

	if (res)
		return res;
	c->r->counters_reset = c->r->counters;
	memset(&c->r->stats, 0, sizeof(c->r->stats));
	return admin_ok(c);
}

static enum call_result cmd_config(struct call *c)
{
	static const struct subcommand table[] = {
		{ "get", config_get, -3, "GET <pattern> ..." },
		{ "set", config_set, -4, "SET <parameter> <value> ..." },
		{ "resetstat", config_resetstat, 2, "RESETSTAT" },
		{ 0 },
	};

	return subcommand_run(c, "CONFIG", table);
}

static const struct command commands[] = {
	COMMAND(config, -2, CMD_BARRIER | CMD_NOSCRIPT | CMD_SETTING, 0, 0, 0),
};
COMMAND_GROUP(config, commands);
