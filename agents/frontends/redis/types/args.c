// SPDX-License-Identifier: GPL-2.0-or-later
/* Numbers in arguments and replies, with Redis's syntax and error texts. */
#include <frontends/redis/types/types.h>

#include <math.h>
#include <stdio.h>

#define NOT_FLOAT "ERR value is not a valid float"

enum call_result arg_int(struct call *c, struct bytes arg, int64_t *out)
{
	return resp_number(arg, out) ? CALL_DONE : call_not_integer(c);
}

enum call_result arg_between(struct call *c, struct bytes arg, int64_t min, int64_t max,
			     int64_t *out, const char *error)
{
	if (!resp_number(arg, out))
		return error ? call_error(c, error) : call_not_integer(c);
	if (*out >= min && *out <= max)
		return CALL_DONE;
	if (error)
		return call_error(c, error);
	return call_errorf(c, "ERR value is out of range, value must between %lld and %lld",
			   (long long)min, (long long)max);
}

enum call_result arg_count(struct call *c, struct bytes arg, int64_t *out, const char *error)
{
	return arg_between(c, arg, 0, INT64_MAX, out,
			   error ?: "ERR value is out of range, must be positive");
}

int arg_choice(struct bytes arg, const char *const *words)
{
	for (int i = 0; words[i]; i++) {
		if (arg_is(arg, words[i]))
			return i;
	}
	return -1;
}

static bool terminate(struct bytes text, char out[static FLOAT_TEXT_MAX])
{
	if (text.len >= FLOAT_TEXT_MAX)
		return false;
	*bytes_put((uint8_t *)out, text) = 0;
	return true;
}

/* Control characters include all the white space that strtod() would skip. */
static bool starts_number(struct bytes text)
{
	return text.len && text.data[0] > ' ';
}

bool double_parse_loose(struct bytes text, double *out)
{
	char copy[FLOAT_TEXT_MAX], *end;

	if (!terminate(text, copy))
		return false;
	errno = 0;
	*out = strtod(copy, &end);
	return end == copy + text.len && !isnan(*out);
}

bool double_parse(struct bytes text, double *out)
{
	return starts_number(text) && double_parse_loose(text, out) &&
	       !(errno == ERANGE && (isinf(*out) || *out == 0));
}

enum call_result arg_double(struct call *c, struct bytes arg, double *out, const char *error)
{
	return double_parse(arg, out) ? CALL_DONE : call_error(c, error ?: NOT_FLOAT);
}

enum call_result arg_long_double(struct call *c, struct bytes arg, long double *out,
				 const char *error)
{
	char copy[FLOAT_TEXT_MAX], *end;

	*out = 0;
	if (!starts_number(arg) || !terminate(arg, copy))
		return call_error(c, error ?: NOT_FLOAT);
	errno = 0;
	*out = strtold(copy, &end);
	if (end != copy + arg.len || isnan(*out) || (errno == ERANGE && (isinf(*out) || *out == 0)))
		return call_error(c, error ?: NOT_FLOAT);
	return CALL_DONE;
}

enum call_result arg_timeout(struct call *c, struct bytes arg, bool seconds, uint64_t *ms)
{
	enum call_result res;
	long double time;
	int64_t n = 0;

	if (seconds) {
		res = arg_long_double(c, arg, &time, "ERR timeout is not a float or out of range");
	} else {
		res = arg_between(c, arg, INT64_MIN, INT64_MAX, &n,
				  "ERR timeout is not an integer or out of range");
		time = (long double)n;
	}
	if (res)
		return res;
	if (seconds)
		time = ceill(time * 1000);
	if (time < 0)
		return call_error(c, "ERR timeout is negative");
	if (time > (long double)(INT64_MAX - (int64_t)c->work->now_ms))
		return call_error(c, "ERR timeout is out of range");
	*ms = (uint64_t)time;
	return CALL_DONE;
}

struct bytes int_text(char text[static INT_TEXT_MAX], int64_t n)
{
	return bytes_of(text, (size_t)snprintf(text, INT_TEXT_MAX, "%lld", (long long)n));
}

const char *double_text(char text[static DOUBLE_TEXT_MAX], double n)
{
	/* Most scores are integers, which are much cheaper to print. */
	if (n != 0 && fabs(n) < 0x1p53 && n == (double)(int64_t)n)
		int_text(text, (int64_t)n);
	else
		snprintf(text, DOUBLE_TEXT_MAX, "%.17g", n);
	return text;
}

struct bytes float_text(char text[static FLOAT_TEXT_MAX], long double n)
{
	size_t len = (size_t)snprintf(text, FLOAT_TEXT_MAX, "%.17Lf", n);

	while (text[len - 1] == '0')
		len--;
	if (text[len - 1] == '.')
		len--;
	text[len] = 0;
	return bytes_str(strcmp(text, "-0") ? text : "0");
}

uint64_t index_range(int64_t start, int64_t stop, uint64_t count, uint64_t *first)
{
	int64_t n = (int64_t)count;

	start = start < 0 ? start + n : start;
	stop = stop < 0 ? stop + n : stop;
	start = start < 0 ? 0 : start;
	stop = stop >= n ? n - 1 : stop;
	*first = start > stop ? 0 : (uint64_t)start;
	return start > stop ? 0 : (uint64_t)(stop - start) + 1;
}

static uint32_t keys_counted(uint32_t argc, const struct bytes *argv, uint32_t at, uint32_t *first)
{
	int64_t n;

	*first = at + 1;
	if (at >= argc || !resp_number(argv[at], &n) || n < 0 || n > argc - at - 1)
		return 0;
	return (uint32_t)n;
}

uint32_t keys_counted_at_1(uint32_t argc, const struct bytes *argv, uint32_t *first)
{
	return keys_counted(argc, argv, 1, first);
}

uint32_t keys_counted_at_2(uint32_t argc, const struct bytes *argv, uint32_t *first)
{
	return keys_counted(argc, argv, 2, first);
}

enum call_result arg_multi_pop(struct call *c, uint32_t at, const char *one, const char *other,
			       struct multi_pop *out)
{
	int64_t keys;
	enum call_result res = arg_between(c, c->argv[at], 1, INT64_MAX, &keys,
					   "ERR numkeys should be greater than 0");

	if (res)
		return res;
	if (keys >= c->argc - at - 1)
		return call_syntax(c);
	*out = (struct multi_pop){ .first = at + 1, .keys = (uint32_t)keys, .count = 1 };
	at += out->keys + 1;
	out->second = arg_is(c->argv[at], other);
	if (!out->second && !arg_is(c->argv[at], one))
		return call_syntax(c);
	if (at + 2 < c->argc && arg_is(c->argv[at + 1], "count")) {
		at += 2;
		res = arg_between(c, c->argv[at], 1, INT64_MAX, &out->count,
				  "ERR count should be greater than 0");
	}
	return res ?: at + 1 < c->argc ? call_syntax(c) : CALL_DONE;
}

enum call_result reply_ok(struct call *c)
{
	resp_simple(c->reply, "OK");
	return CALL_DONE;
}

enum call_result reply_int(struct call *c, int64_t n)
{
	resp_int(c->reply, n);
	return CALL_DONE;
}

enum call_result reply_bulk(struct call *c, struct bytes s)
{
	if (work_spend(c->work, EFFORT_ENTRY + s.len))
		resp_bulk(c->reply, s);
	return CALL_DONE;
}

enum call_result reply_null(struct call *c)
{
	resp_null(c->reply);
	return CALL_DONE;
}

enum call_result reply_null_array(struct call *c)
{
	resp_null_array(c->reply);
	return CALL_DONE;
}

enum call_result reply_double(struct call *c, double n)
{
	char text[DOUBLE_TEXT_MAX];

	resp_double(c->reply, double_text(text, n));
	return CALL_DONE;
}

enum call_result reply_help(struct call *c, const char *const *lines)
{
	size_t n = 0;

	while (lines[n])
		n++;
	resp_array(c->reply, n);
	for (size_t i = 0; i < n; i++)
		resp_simple(c->reply, lines[i]);
	return CALL_DONE;
}

enum call_result call_no_key(struct call *c)
{
	return call_error(c, "ERR no such key");
}

enum call_result call_unknown_subcommand(struct call *c, const char *command)
{
	return call_errorf(c, "ERR unknown subcommand '%.*s'. Try %s HELP.", ARG_TEXT(c->argv[1]),
			   command);
}

enum call_result call_subcommand_arguments(struct call *c, const char *subcommand)
{
	return call_errorf(c, "ERR wrong number of arguments for '%s|%s' command",
			   c->cmd->def->name, subcommand);
}
