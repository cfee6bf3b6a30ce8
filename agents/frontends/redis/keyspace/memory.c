// SPDX-License-Identifier: GPL-2.0-or-later
/* MEMORY USAGE: the bytes of a key's items in one replica, without the store's overhead. */
#include <frontends/redis/call.h>

/* Elements that are read unless SAMPLES says otherwise. */
#define SAMPLES_DEFAULT 128

static enum call_result elements_size(struct call *c, const struct redis_value *v, uint64_t samples,
				      uint64_t *bytes)
{
	struct span_walk walk = { 0 };
	struct dht_item item;
	struct span *s;
	uint64_t n = 0;

	/* A stream's items are pages of different sizes, and its length does not count them. */
	if (v->type == REDIS_STREAM || samples >= v->count || samples > UINT32_MAX)
		samples = 0;
	if (elem_page(c, v, bytes_of(NULL, 0), bytes_of(NULL, 0), (uint32_t)samples, false, &s))
		return CALL_WAIT;
	for (; work_range_next(c->work, s, &walk, &item); n++)
		*bytes += item.key.len + item.len;
	/* A sorted set stores each member by name and by score. */
	if (s->more && n)
		*bytes = *bytes / n * v->count * (v->type == REDIS_ZSET ? 2 : 1);
	return CALL_DONE;
}

enum call_result cmd_memory(struct call *c)
{
	int64_t samples = SAMPLES_DEFAULT;
	struct redis_value v;
	enum call_result res;
	uint64_t bytes = 0;

	if (!arg_is(c->argv[1], "usage") || c->argc < 3)
		return call_subcommand(c, "MEMORY");
	for (uint32_t i = 3; i < c->argc; i += 2) {
		if (!arg_is(c->argv[i], "samples") || i + 1 == c->argc)
			return call_syntax(c);
		if (!resp_number(c->argv[i + 1], &samples))
			return call_not_integer(c);
		if (samples < 0)
			return call_syntax(c);
	}
	res = key_stat(c, c->argv[2], &v);
	if (!res && redis_has_elements(&v))
		res = elements_size(c, &v, (uint64_t)samples, &bytes);
	if (res)
		return res;
	bytes += c->argv[2].len + item_len(key_item(c, c->argv[2]));
	if (v.type)
		resp_int(c->reply, (int64_t)bytes);
	else
		resp_null(c->reply);
	return CALL_DONE;
}
