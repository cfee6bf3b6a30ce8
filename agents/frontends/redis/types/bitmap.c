// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands on the bits of strings. Bit 0 is the most significant bit of the first byte. */
#include <frontends/redis/types/types.h>

#define BITS_MAX   (8 * REDIS_PROTOCOL_STRING_MAX)
#define BAD_OFFSET "ERR bit offset is not an integer or out of range"

static bool bit_get(struct bytes s, uint64_t at)
{
	return at / 8 < s.len && s.data[at / 8] >> (7 - at % 8) & 1;
}

static uint64_t bits_get(struct bytes s, uint64_t at, unsigned int width)
{
	uint64_t value = 0;

	while (width--)
		value = value << 1 | bit_get(s, at++);
	return value;
}

static void bits_set(uint8_t *data, uint64_t at, unsigned int width, uint64_t value)
{
	for (; width--; at++) {
		uint8_t mask = 0x80 >> at % 8;

		data[at / 8] = value >> width & 1 ? data[at / 8] | mask : data[at / 8] & ~mask;
	}
}

/* With a @width, "#n" means the n-th field of that width. */
static enum call_result offset_parse(struct call *c, struct bytes arg, unsigned int width,
				     uint64_t *at)
{
	bool fields = width && arg.len && arg.data[0] == '#';
	int64_t n = 0, unit = fields ? width : 1;
	enum call_result res =
		arg_between(c, bytes_from(arg, fields), 0, (BITS_MAX - 1) / unit, &n, BAD_OFFSET);

	*at = (uint64_t)n * (uint64_t)unit;
	return res;
}

static enum call_result cmd_getbit(struct call *c)
{
	struct redis_value v;
	struct bytes part;
	uint64_t at;
	enum call_result res = offset_parse(c, c->argv[2], 0, &at);

	res = res ?: string_stat(c, c->argv[1], &v);
	res = res ?: string_part(c, c->argv[1], &v, at / 8, 1, &part);
	return res ?: reply_int(c, bit_get(part, at % 8));
}

static enum call_result cmd_setbit(struct call *c)
{
	struct redis_value v;
	uint8_t *data = NULL;
	int64_t bit = 0;
	uint64_t at;
	enum call_result res = offset_parse(c, c->argv[2], 0, &at);
	bool old;

	res = res   ?:
		      arg_between(c, c->argv[3], 0, 1, &bit,
				  "ERR bit is not an integer or out of range");
	res = res ?: string_load(c, c->argv[1], &v);
	if (res)
		return res;
	old = bit_get(v.str, at);
	if (old == bit && at / 8 < v.str.len)
		return reply_int(c, old);
	res = string_edit(c, c->argv[1], &v, at / 8 + 1, &data);
	if (res)
		return res;
	bits_set(data, at, 1, (uint64_t)bit);
	return string_save(c, c->argv[1], &v, "setbit") ?: reply_int(c, old);
}

/* Resolve [START [END [BYTE|BIT]]] from argument @at on to the bits [*@from, *@to). */
static enum call_result range_parse(struct call *c, uint32_t at, size_t len, bool counting,
				    uint64_t *from, uint64_t *to)
{
	enum call_result res = CALL_DONE;
	int64_t start = 0, stop = -1;
	uint64_t unit = 8, n;

	if (c->argc > at + 3 || (counting && c->argc == at + 1))
		return call_syntax(c);
	if (c->argc > at)
		res = arg_int(c, c->argv[at], &start);
	if (!res && c->argc > at + 1 && counting)
		res = arg_int(c, c->argv[at + 1], &stop);
	*from = *to = 0;
	if (res || (counting && start < 0 && start > stop))
		return res;
	if (c->argc > at + 2 && arg_is(c->argv[at + 2], "bit"))
		unit = 1;
	else if (c->argc > at + 2 && !arg_is(c->argv[at + 2], "byte"))
		return call_syntax(c);
	if (c->argc > at + 1)
		res = arg_int(c, c->argv[at + 1], &stop);
	n = string_range(start, stop, len * 8 / unit, from);
	*from *= unit;
	*to = *from + n * unit;
	return res;
}

static enum call_result cmd_bitcount(struct call *c)
{
	uint64_t at = 0, to = 0, word;
	struct redis_value v;
	struct bytes part;
	int64_t n = 0;
	enum call_result res = (c->argc > 2 ? string_stat : string_load)(c, c->argv[1], &v);

	if (!res && v.type)
		res = range_parse(c, 2, v.str.len, true, &at, &to);
	res = res ?: string_part(c, c->argv[1], &v, at / 8, (to + 7) / 8 - at / 8, &part);
	if (res)
		return res;
	work_spend(c->work, part.len);
	to -= at - at % 8;
	for (at %= 8; at < to;) {
		if (at % 8 || to - at < 64) {
			n += bit_get(part, at++);
			continue;
		}
		memcpy(&word, part.data + at / 8, sizeof(word));
		n += __builtin_popcountll(word);
		at += 64;
	}
	return reply_int(c, n);
}

static enum call_result cmd_bitpos(struct call *c)
{
	uint64_t at = 0, to = 0;
	struct redis_value v;
	int64_t bit;
	enum call_result res = arg_int(c, c->argv[2], &bit);

	if (res || (bit != 0 && bit != 1))
		return res ?: call_error(c, "ERR The bit argument must be 1 or 0.");
	res = string_load(c, c->argv[1], &v);
	if (res || !v.type)
		return res ?: reply_int(c, -bit);
	res = range_parse(c, 3, v.str.len, false, &at, &to);
	if (res || at == to)
		return res ?: reply_int(c, -1);
	while (at < to && bit_get(v.str, at) != bit)
		at += at % 8 == 0 && v.str.data[at / 8] == (bit ? 0 : 0xff) ? 8 : 1;
	work_spend(c->work, at / 8);
	/* Without an end, the string counts as padded with zeros. */
	return reply_int(c, at < to || (!bit && c->argc < 5) ? (int64_t)at : -1);
}

enum bitop { AND, OR, XOR, NOT };

static void bitop_apply(enum bitop op, uint8_t *to, size_t len, struct bytes s)
{
	for (size_t i = 0; i < s.len; i++) {
		uint8_t byte = s.data[i];

		to[i] = op == AND ? to[i] & byte : op == OR ? to[i] | byte : to[i] ^ byte;
	}
	if (op == AND)
		memset(to + s.len, 0, len - s.len);
}

static enum call_result cmd_bitop(struct call *c)
{
	static const char *const names[] = { "and", "or", "xor", "not", NULL };
	int op = arg_choice(c->argv[1], names);
	enum call_result res;
	struct redis_value v;
	size_t len = 0;
	uint8_t *data;

	if (op < 0)
		return call_syntax(c);
	if (op == NOT && c->argc != 4)
		return call_error(c, "ERR BITOP NOT must be called with a single source key.");
	res = keys_fetch(c, 2, c->argc - 2, 1);
	for (uint32_t i = 3; i < c->argc && !res; i++) {
		res = string_load(c, c->argv[i], &v);
		len = v.str.len > len ? v.str.len : len;
	}
	if (res || !len)
		return res ?: key_drop(c, c->argv[2], "del") ?: reply_int(c, 0);
	data = call_alloc(c, 1, len);
	if (!data)
		return CALL_WAIT;
	memset(data, op == AND || op == NOT ? 0xff : 0, len);
	for (uint32_t i = 3; i < c->argc && !res; i++) {
		res = string_load(c, c->argv[i], &v);
		work_spend(c->work, len);
		bitop_apply(op, data, len, v.str);
	}
	res = res ?: key_set_string(c, c->argv[2], bytes_of(data, len));
	call_notify(c, NOTIFY_STRING, "set", c->argv[2]);
	return res ?: reply_int(c, (int64_t)len);
}

enum field_action { FIELD_GET, FIELD_SET, FIELD_INCRBY, FIELD_OVERFLOW };
enum overflow { WRAP, SATURATE, FAIL };

/* One operation of BITFIELD. */
struct field {
	enum field_action action;
	enum overflow overflow;
	bool is_signed;
	unsigned int width;
	uint64_t at;
	int64_t operand;
};

static enum call_result field_parse(struct call *c, const struct bytes *argv, struct field *f)
{
	uint8_t sign = argv[0].len ? argv[0].data[0] : 0;
	enum call_result res;
	int64_t width;

	f->is_signed = sign == 'i';
	if ((sign != 'i' && sign != 'u') || !resp_number(bytes_from(argv[0], 1), &width) ||
	    width < 1 || width > 63 + f->is_signed)
		return call_error(c, "ERR Invalid bitfield type. Use something like i16 u8. Note "
				     "that u64 is not supported but i64 is.");
	f->width = (unsigned int)width;
	res = offset_parse(c, argv[1], f->width, &f->at);
	return res ?: f->action == FIELD_GET ? CALL_DONE : arg_int(c, argv[2], &f->operand);
}

static enum call_result fields_parse(struct call *c, struct field *fields, size_t *n)
{
	static const char *const actions[] = { "get", "set", "incrby", "overflow", NULL };
	static const char *const overflows[] = { "wrap", "sat", "fail", NULL };
	static const uint32_t operands[] = { 2, 3, 3, 1 };
	enum call_result res = CALL_DONE;
	int overflow = WRAP, action;

	for (uint32_t i = 2; i < c->argc && !res; i += 1 + operands[action]) {
		action = arg_choice(c->argv[i], actions);
		if (action < 0 || i + operands[action] >= c->argc)
			return call_syntax(c);
		if (action == FIELD_OVERFLOW) {
			overflow = arg_choice(c->argv[i + 1], overflows);
			if (overflow < 0)
				return call_error(c, "ERR Invalid OVERFLOW type specified");
			continue;
		}
		fields[*n] = (struct field){ .action = action, .overflow = overflow };
		res = field_parse(c, &c->argv[i + 1], &fields[(*n)++]);
	}
	return res;
}

static int64_t field_get(const struct field *f, struct bytes s)
{
	uint64_t value = bits_get(s, f->at, f->width), sign;

	xassert(f->width >= 1 && f->width <= 64);
	sign = UINT64_C(1) << (f->width - 1);
	return (int64_t)(f->is_signed ? (value ^ sign) - sign : value);
}

/* Apply an operation that writes, and reply. Return: whether it changed the field. */
static bool field_write(struct call *c, const struct field *f, struct bytes s, uint8_t *data)
{
	__int128 max = ((__int128)1 << (f->width - f->is_signed)) - 1;
	__int128 min = f->is_signed ? -max - 1 : 0, value = f->operand;
	int64_t old = field_get(f, s);

	if (f->action == FIELD_INCRBY)
		value += old;
	else if (!f->is_signed)
		value = (uint64_t)f->operand;
	if ((value < min || value > max) && f->overflow == FAIL) {
		resp_null(c->reply);
		return false;
	}
	if (f->overflow == SATURATE)
		value = value < min ? min : value > max ? max : value;
	bits_set(data, f->at, f->width, (uint64_t)value);
	resp_int(c->reply, f->action == FIELD_SET ? old : field_get(f, s));
	return field_get(f, s) != old;
}

/* All operations are GET. */
static enum call_result fields_read(struct call *c, struct field *fields, size_t n)
{
	struct redis_value v;
	struct bytes part;
	enum call_result res = string_stat(c, c->argv[1], &v);

	if (res)
		return res;
	resp_array(c->reply, n);
	for (struct field *f = fields; f < fields + n; f++) {
		uint64_t first = f->at / 8;

		f->at %= 8;
		res = both(res, string_part(c, c->argv[1], &v, first, (f->at + f->width + 7) / 8,
					    &part));
		resp_int(c->reply, field_get(f, part));
	}
	return res;
}

static enum call_result bitfield(struct call *c, bool may_write)
{
	struct field *fields = call_alloc(c, c->argc / 3, sizeof(*fields));
	enum call_result res;
	struct redis_value v;
	uint8_t *data = NULL;
	size_t n = 0, len = 0;
	bool changed;

	res = fields ? fields_parse(c, fields, &n) : CALL_WAIT;
	for (size_t i = 0; i < n && !res; i++) {
		size_t end = (fields[i].at + fields[i].width + 7) / 8;

		if (fields[i].action != FIELD_GET && end > len)
			len = end;
	}
	if (!len)
		return res ?: fields_read(c, fields, n);
	if (!may_write)
		return call_error(c, "ERR BITFIELD_RO only supports the GET subcommand");
	res = string_load(c, c->argv[1], &v);
	changed = len > v.str.len;
	res = res ?: string_edit(c, c->argv[1], &v, len, &data);
	if (res)
		return res;
	resp_array(c->reply, n);
	for (size_t i = 0; i < n; i++) {
		if (fields[i].action == FIELD_GET)
			resp_int(c->reply, field_get(&fields[i], v.str));
		else
			changed |= field_write(c, &fields[i], v.str, data);
	}
	return changed ? string_save(c, c->argv[1], &v, "setbit") : CALL_DONE;
}

static enum call_result cmd_bitfield(struct call *c)
{
	return bitfield(c, true);
}

static enum call_result cmd_bitfield_ro(struct call *c)
{
	return bitfield(c, false);
}

static const struct command commands[] = {
	COMMAND(getbit, 3, 0, 1, 1, 1),
	COMMAND(setbit, 4, CMD_GROWS, 1, 1, 1),
	COMMAND(bitcount, -2, 0, 1, 1, 1),
	COMMAND(bitpos, -3, 0, 1, 1, 1),
	COMMAND(bitop, -4, CMD_GROWS | CMD_TO_FIRST, 2, -1, 1),
	COMMAND(bitfield, -2, CMD_GROWS, 1, 1, 1),
	COMMAND(bitfield_ro, -2, 0, 1, 1, 1),
};
COMMAND_GROUP(bitmap, commands);
