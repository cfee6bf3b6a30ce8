// SPDX-License-Identifier: GPL-2.0-or-later
/* The library "struct": Lua values as fixed binary layouts, with the format letters of Redis. */
#include <string.h>

#include <frontends/redis/script/script.h>

#define NATIVE_BIG	 (__BYTE_ORDER__ == __ORDER_BIG_ENDIAN__)
#define INTEGER_SIZE_MAX 32
#define TOO_SHORT	 "data string too short"

enum field_kind { FIELD_SIGNED, FIELD_UNSIGNED, FIELD_FLOAT, FIELD_CHARS, FIELD_STRING, FIELD_PAD };

/* The position in a format, and the field that was parsed last. */
struct format {
	lua_State *lua;
	const char *at;
	bool big;
	size_t align;
	enum field_kind kind;
	size_t size;
};

static struct format format_of(lua_State *lua)
{
	return (struct format){
		.lua = lua, .at = luaL_checkstring(lua, 1), .big = NATIVE_BIG, .align = 1
	};
}

static size_t take_number(struct format *f, size_t otherwise)
{
	size_t n = 0;

	if (*f->at < '0' || *f->at > '9')
		return otherwise;
	for (; *f->at >= '0' && *f->at <= '9'; f->at++) {
		n = 10 * n + (size_t)(*f->at - '0');
		if (n > INT32_MAX)
			luaL_error(f->lua, "integral size overflow");
	}
	return n;
}

static void take_field(struct format *f, char letter)
{
	static const struct {
		char letter;
		enum field_kind kind;
		size_t size;
	} fields[] = {
		{ 'b', FIELD_SIGNED, 1 },   { 'B', FIELD_UNSIGNED, 1 }, { 'h', FIELD_SIGNED, 2 },
		{ 'H', FIELD_UNSIGNED, 2 }, { 'i', FIELD_SIGNED, 4 },	{ 'I', FIELD_UNSIGNED, 4 },
		{ 'l', FIELD_SIGNED, 8 },   { 'L', FIELD_UNSIGNED, 8 }, { 'T', FIELD_UNSIGNED, 8 },
		{ 'f', FIELD_FLOAT, 4 },    { 'd', FIELD_FLOAT, 8 },	{ 'c', FIELD_CHARS, 1 },
		{ 's', FIELD_STRING, 0 },   { 'x', FIELD_PAD, 1 },
	};

	for (size_t i = 0; i < sizeof(fields) / sizeof(*fields); i++) {
		if (fields[i].letter != letter)
			continue;
		f->kind = fields[i].kind;
		f->size = strchr("iIc", letter) ? take_number(f, fields[i].size) : fields[i].size;
		if (f->kind != FIELD_CHARS && f->size > INTEGER_SIZE_MAX)
			luaL_error(f->lua, "integral size is larger than the limit of 32");
		return;
	}
	luaL_error(f->lua, "invalid format option '%c'", letter);
}

/* Return: false at the end of the format. */
static bool next_field(struct format *f)
{
	while (*f->at) {
		char letter = *f->at++;

		if (letter == '<' || letter == '>' || letter == '=') {
			f->big = letter == '=' ? NATIVE_BIG : letter == '>';
		} else if (letter == '!') {
			f->align = take_number(f, sizeof(double));
			if (!f->align || f->align & (f->align - 1))
				luaL_error(f->lua, "alignment is not a power of 2");
		} else if (letter != ' ') {
			take_field(f, letter);
			return true;
		}
	}
	return false;
}

static size_t padding(const struct format *f, size_t offset)
{
	size_t align = f->size < f->align ? f->size : f->align;

	return f->kind == FIELD_CHARS || !align ? 0 : -offset & (align - 1);
}

static uint64_t number_bits(const struct format *f, lua_Number n)
{
	float single = (float)n;
	uint32_t half;
	uint64_t bits;

	if (f->kind != FIELD_FLOAT && n < 0)
		return n >= -0x1p63 ? (uint64_t)(int64_t)n : UINT64_C(1) << 63;
	if (f->kind != FIELD_FLOAT)
		return n < 0x1p64 ? (uint64_t)n : 0;
	memcpy(&half, &single, sizeof(half));
	memcpy(&bits, &n, sizeof(bits));
	return f->size == sizeof(half) ? half : bits;
}

static void pack_number(const struct format *f, luaL_Buffer *out, lua_Number n)
{
	uint64_t bits = number_bits(f, n);

	for (size_t i = 0; i < f->size; i++) {
		size_t byte = f->big ? f->size - 1 - i : i;

		luaL_addchar(out, byte < sizeof(bits) ? bits >> 8 * byte : 0);
	}
}

static void pack_text(struct format *f, luaL_Buffer *out, int arg)
{
	size_t len;
	const char *text = luaL_checklstring(f->lua, arg, &len);

	luaL_argcheck(f->lua, len >= f->size, arg, "string too short");
	if (!f->size)
		f->size = len + (f->kind == FIELD_STRING);
	luaL_addlstring(out, text, f->size);
}

static int struct_pack(lua_State *lua)
{
	struct format f = format_of(lua);
	size_t offset = 0;
	luaL_Buffer out;
	int arg = 2;

	/* A missing argument must not be taken from the buffer's slots. */
	lua_pushnil(lua);
	luaL_buffinit(lua, &out);
	for (; next_field(&f); offset += f.size) {
		for (size_t n = padding(&f, offset); n; n--, offset++)
			luaL_addchar(&out, 0);
		if (f.kind == FIELD_PAD)
			luaL_addchar(&out, 0);
		else if (f.kind == FIELD_CHARS || f.kind == FIELD_STRING)
			pack_text(&f, &out, arg++);
		else
			pack_number(&f, &out, luaL_checknumber(lua, arg++));
	}
	luaL_pushresult(&out);
	return 1;
}

static lua_Number unpack_number(const struct format *f, const uint8_t *data)
{
	uint64_t bits = 0;
	uint32_t half;
	double wide;
	float single;

	for (size_t i = 0; i < f->size; i++)
		bits = bits << 8 | data[f->big ? i : f->size - 1 - i];
	if (f->kind == FIELD_UNSIGNED || !f->size)
		return (lua_Number)bits;
	if (f->kind == FIELD_SIGNED && f->size < sizeof(bits) && bits >> (8 * f->size - 1))
		bits |= UINT64_MAX << 8 * f->size;
	if (f->kind == FIELD_SIGNED)
		return (lua_Number)(int64_t)bits;
	half = (uint32_t)bits;
	memcpy(&single, &half, sizeof(single));
	memcpy(&wide, &bits, sizeof(wide));
	return f->size == sizeof(single) ? single : wide;
}

/* "c0" takes its length from the value before it, and "s" ends at a zero byte. */
static void size_from_data(struct format *f, const char *data, size_t left)
{
	lua_State *lua = f->lua;
	const char *end;
	lua_Number n;

	if (f->kind == FIELD_STRING) {
		end = memchr(data, 0, left);
		if (!end)
			luaL_error(lua, "unfinished string in data");
		/* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): luaL_error() does not return */
		f->size = (size_t)(end - data) + 1;
	} else if (f->kind == FIELD_CHARS && !f->size) {
		if (lua_gettop(lua) == 2 || !lua_isnumber(lua, -1))
			luaL_error(lua, "format 'c0' needs a previous size");
		n = lua_tonumber(lua, -1);
		luaL_argcheck(lua, n >= 0 && n <= (lua_Number)left, 2, TOO_SHORT);
		f->size = (size_t)n;
		lua_pop(lua, 1);
	}
}

static int struct_unpack(lua_State *lua)
{
	struct format f = format_of(lua);
	lua_Integer first = luaL_optinteger(lua, 3, 1);
	size_t len, offset = (size_t)first - 1;
	const char *data = luaL_checklstring(lua, 2, &len);

	luaL_argcheck(lua, first >= 1, 3, "offset must be 1 or greater");
	lua_settop(lua, 2);
	for (; next_field(&f); offset += f.size) {
		offset += padding(&f, offset);
		luaL_argcheck(lua, offset <= len && f.size <= len - offset, 2, TOO_SHORT);
		size_from_data(&f, data + offset, len - offset);
		luaL_checkstack(lua, 2, "too many results");
		if (f.kind == FIELD_CHARS || f.kind == FIELD_STRING)
			lua_pushlstring(lua, data + offset, f.size - (f.kind == FIELD_STRING));
		else if (f.kind != FIELD_PAD)
			lua_pushnumber(lua, unpack_number(&f, (const uint8_t *)data + offset));
	}
	lua_pushinteger(lua, (lua_Integer)offset + 1);
	return lua_gettop(lua) - 2;
}

static int struct_size(lua_State *lua)
{
	struct format f = format_of(lua);
	size_t offset = 0;

	for (; next_field(&f); offset += f.size) {
		luaL_argcheck(lua, f.size || f.kind < FIELD_CHARS, 1, "a field has no fixed size");
		offset += padding(&f, offset);
	}
	lua_pushinteger(lua, (lua_Integer)offset);
	return 1;
}

void struct_open(lua_State *lua)
{
	static const luaL_Reg functions[] = { { "pack", struct_pack },
					      { "unpack", struct_unpack },
					      { "size", struct_size },
					      { NULL, NULL } };

	lua_newtable(lua);
	luaL_register(lua, NULL, functions);
}
