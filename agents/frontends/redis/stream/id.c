// SPDX-License-Identifier: GPL-2.0-or-later
/* The IDs of stream entries in arguments and replies. */
#include <frontends/redis/stream/stream.h>

#include <stdio.h>

static bool half_parse(struct bytes text, uint64_t *n)
{
	if (text.len > 1 && text.data[0] == '+')
		text = bytes_from(text, 1);
	*n = 0;
	for (size_t i = 0; i < text.len; i++) {
		unsigned int digit = text.data[i] - (unsigned int)'0';

		if (digit > 9 || __builtin_mul_overflow(*n, 10, n) ||
		    __builtin_add_overflow(*n, digit, n))
			return false;
	}
	return text.len;
}

bool id_parse(struct bytes text, uint64_t seq, stream_id *id)
{
	const uint8_t *dash = text.len ? memchr(text.data, '-', text.len) : NULL;
	size_t len = dash ? (size_t)(dash - text.data) : text.len;
	uint64_t ms;

	*id = 0;
	if (!half_parse(bytes_of(text.data, len), &ms) ||
	    (dash && !half_parse(bytes_from(text, len + 1), &seq)))
		return false;
	*id = id_make(ms, seq);
	return true;
}

enum call_result call_bad_id(struct call *c)
{
	return call_error(c, "ERR Invalid stream ID specified as stream command argument");
}

enum call_result arg_id(struct call *c, struct bytes arg, stream_id *id)
{
	return id_parse(arg, 0, id) ? CALL_DONE : call_bad_id(c);
}

enum call_result arg_id_or_edge(struct call *c, struct bytes arg, uint64_t seq, stream_id *id)
{
	if (!arg_is(arg, "-") && !arg_is(arg, "+"))
		return id_parse(arg, seq, id) ? CALL_DONE : call_bad_id(c);
	*id = arg_is(arg, "+") ? ID_MAX : 0;
	return CALL_DONE;
}

enum call_result arg_id_bound(struct call *c, struct bytes arg, bool end, stream_id *id)
{
	uint64_t seq = end ? UINT64_MAX : 0;

	if (arg.len < 2 || arg.data[0] != '(')
		return arg_id_or_edge(c, arg, seq, id);
	if (!id_parse(bytes_from(arg, 1), seq, id))
		return call_bad_id(c);
	if (*id == (end ? 0 : ID_MAX))
		return call_errorf(c, "ERR invalid %s ID for the interval", end ? "end" : "start");
	*id = end ? *id - 1 : *id + 1;
	return CALL_DONE;
}

struct bytes id_text(char text[static ID_TEXT_MAX], stream_id id)
{
	snprintf(text, ID_TEXT_MAX, "%llu-%llu", (unsigned long long)(id >> 64),
		 (unsigned long long)id);
	return bytes_str(text);
}

enum call_result reply_id(struct call *c, stream_id id)
{
	char text[ID_TEXT_MAX];

	return reply_bulk(c, id_text(text, id));
}
