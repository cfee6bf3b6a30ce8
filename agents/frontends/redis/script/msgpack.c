// SPDX-License-Identifier: GPL-2.0-or-later
/* The library "cmsgpack": Lua values as MessagePack, with libmpack's tokens. */
#include <mpack.h>
/* mpack.h defines it as unsigned int, which would hide the keyword of C23. */
#undef bool
#include <string.h>

#include <frontends/redis/script/script.h>

/* As in Redis, tables that are nested deeper are packed as nil. */
#define PACK_DEPTH_MAX 16
#define FIRST_CAPACITY 256
#define FIXINT_MIN     (-32)
#define TYPE_INT8      0xd0
#define TRUNCATED      "Missing bytes in input."

/* A buffer that is userdata in a slot of the stack, so that an error leaks nothing. */
struct packer {
	lua_State *lua;
	int slot;
	char *data;
	size_t len;
	size_t capacity;
};

struct unpacker {
	lua_State *lua;
	const char *at;
	size_t left;
};

static char *reserve(struct packer *p, size_t len)
{
	char *data;

	if (p->capacity - p->len < len) {
		p->capacity = 2 * (p->len + len);
		data = lua_newuserdata(p->lua, p->capacity);
		p->data = memcpy(data, p->data, p->len);
		lua_replace(p->lua, p->slot);
	}
	return p->data + p->len;
}

static void put_token(struct packer *p, mpack_token_t token)
{
	size_t left = MPACK_MAX_TOKEN_LEN;
	char *at = reserve(p, left);
	mpack_tokbuf_t state;

	mpack_tokbuf_init(&state);
	mpack_write(&state, &at, &left, &token);
	p->len += MPACK_MAX_TOKEN_LEN - left;
}

/* libmpack 1.0.5 chooses too few bytes for some negative integers, such as -129. */
static void put_negative(struct packer *p, int64_t n)
{
	size_t order = n >= INT8_MIN ? 0 : n >= INT16_MIN ? 1 : n >= INT32_MIN ? 2 : 3;
	size_t size = (size_t)1 << order;
	uint8_t *at = (uint8_t *)reserve(p, 1 + size);

	if (n < FIXINT_MIN)
		*at++ = (uint8_t)(TYPE_INT8 + order);
	for (size_t i = 0; i < size; i++)
		at[i] = (uint8_t)((uint64_t)n >> 8 * (size - 1 - i));
	p->len += size + (n < FIXINT_MIN);
}

static void put_number(struct packer *p, lua_Number n)
{
	if (n < -0x1p63 || !(n < 0x1p63) || n != (lua_Number)(int64_t)n)
		put_token(p, mpack_pack_float_fast(n));
	else if (n < 0)
		put_negative(p, (int64_t)n);
	else
		put_token(p, mpack_pack_uint((uint64_t)n));
}

static void pack_value(struct packer *p, int depth);

static void pack_table(struct packer *p, int depth)
{
	lua_State *lua = p->lua;
	size_t length = lua_objlen(lua, -1), n = 0;
	bool array = true;

	for (lua_pushnil(lua); lua_next(lua, -2); lua_pop(lua, 1), n++) {
		lua_Number key = lua_type(lua, -2) == LUA_TNUMBER ? lua_tonumber(lua, -2) : 0;

		array &= key >= 1 && key <= (lua_Number)length && key == (int)key;
	}
	if (array && n == length) {
		put_token(p, mpack_pack_array((mpack_uint32_t)n));
		for (int i = 1; i <= (int)n; i++) {
			lua_rawgeti(lua, -1, i);
			pack_value(p, depth + 1);
		}
		return;
	}
	put_token(p, mpack_pack_map((mpack_uint32_t)n));
	for (lua_pushnil(lua); lua_next(lua, -2);) {
		lua_pushvalue(lua, -2);
		pack_value(p, depth + 1);
		pack_value(p, depth + 1);
	}
}

/* Pops the value. */
static void pack_value(struct packer *p, int depth)
{
	lua_State *lua = p->lua;
	int type = lua_type(lua, -1);
	const char *text;
	size_t len;

	vm_charge(vm_of(lua), COST_VALUE_NS);
	luaL_checkstack(lua, 5, "cmsgpack.pack");
	if (type == LUA_TSTRING) {
		text = lua_tolstring(lua, -1, &len);
		put_token(p, mpack_pack_str((mpack_uint32_t)len));
		memcpy(reserve(p, len), text, len);
		p->len += len;
	} else if (type == LUA_TNUMBER) {
		put_number(p, lua_tonumber(lua, -1));
	} else if (type == LUA_TBOOLEAN) {
		put_token(p, mpack_pack_boolean((unsigned int)lua_toboolean(lua, -1)));
	} else if (type == LUA_TTABLE && depth < PACK_DEPTH_MAX) {
		pack_table(p, depth);
	} else {
		put_token(p, mpack_pack_nil());
	}
	lua_pop(lua, 1);
}

static int msgpack_pack(lua_State *lua)
{
	struct packer p = { .lua = lua, .slot = lua_gettop(lua) + 1, .capacity = FIRST_CAPACITY };

	luaL_argcheck(lua, p.slot > 1, 1, "MessagePack pack needs input.");
	p.data = lua_newuserdata(lua, p.capacity);
	for (int i = 1; i < p.slot; i++) {
		lua_pushvalue(lua, i);
		pack_value(&p, 0);
	}
	lua_pushlstring(lua, p.data, p.len);
	return 1;
}

static void unpack_value(struct unpacker *u, int depth);

static void unpack_table(struct unpacker *u, mpack_token_t token, int depth)
{
	lua_newtable(u->lua);
	for (mpack_uint32_t i = 0; i < token.length; i++) {
		if (token.type == MPACK_TOKEN_MAP)
			unpack_value(u, depth + 1);
		else
			lua_pushnumber(u->lua, i + 1.0);
		unpack_value(u, depth + 1);
		lua_rawset(u->lua, -3);
	}
}

static mpack_token_t take_token(struct unpacker *u)
{
	mpack_token_t token = mpack_pack_nil();
	mpack_tokbuf_t state;
	int status;

	mpack_tokbuf_init(&state);
	status = u->left ? mpack_read(&state, &u->at, &u->left, &token) : MPACK_EOF;
	if (status == MPACK_EOF)
		luaL_error(u->lua, TRUNCATED);
	if (status != MPACK_OK || token.type == MPACK_TOKEN_EXT)
		luaL_error(u->lua, "Bad data format in input.");
	return token;
}

static void unpack_value(struct unpacker *u, int depth)
{
	mpack_token_t token = take_token(u);
	lua_State *lua = u->lua;

	if (depth > SCRIPT_DEPTH_MAX)
		luaL_error(lua, "the input is nested too deeply");
	luaL_checkstack(lua, 3, "too many values; use unpack_one or unpack_limit");
	switch (token.type) {
	case MPACK_TOKEN_BOOLEAN:
		lua_pushboolean(lua, mpack_unpack_boolean(token));
		break;
	case MPACK_TOKEN_UINT:
		lua_pushnumber(lua, (lua_Number)mpack_unpack_uint(token));
		break;
	case MPACK_TOKEN_SINT:
		lua_pushnumber(lua, (lua_Number)mpack_unpack_sint(token));
		break;
	case MPACK_TOKEN_FLOAT:
		lua_pushnumber(lua, mpack_unpack_float_fast(token));
		break;
	case MPACK_TOKEN_STR:
	case MPACK_TOKEN_BIN:
		if (token.length > u->left)
			luaL_error(lua, TRUNCATED);
		lua_pushlstring(lua, u->at, token.length);
		u->at += token.length;
		u->left -= token.length;
		break;
	case MPACK_TOKEN_ARRAY:
	case MPACK_TOKEN_MAP:
		unpack_table(u, token, depth);
		break;
	default:
		lua_pushnil(lua);
	}
}

static int msgpack_unpack(lua_State *lua)
{
	struct unpacker u = { .lua = lua };

	u.at = luaL_checklstring(lua, 1, &u.left);
	lua_settop(lua, 1);
	while (u.left)
		unpack_value(&u, 0);
	return lua_gettop(lua) - 1;
}

/* Returns the offset of the next value, or -1 at the end, and then the values. */
static int unpack_some(lua_State *lua, lua_Integer limit, lua_Integer offset)
{
	struct unpacker u = { .lua = lua };
	size_t len;

	u.at = luaL_checklstring(lua, 1, &len);
	if (limit < 0 || offset < 0 || (size_t)offset > len)
		return luaL_error(lua, "the limit or the offset is out of range");
	u.at += offset;
	u.left = len - (size_t)offset;
	lua_settop(lua, 2);
	for (; u.left && limit; limit--)
		unpack_value(&u, 0);
	lua_pushinteger(lua, u.left ? (lua_Integer)(len - u.left) : -1);
	lua_replace(lua, 2);
	return lua_gettop(lua) - 1;
}

static int msgpack_unpack_one(lua_State *lua)
{
	return unpack_some(lua, 1, luaL_optinteger(lua, 2, 0));
}

static int msgpack_unpack_limit(lua_State *lua)
{
	return unpack_some(lua, luaL_checkinteger(lua, 2), luaL_optinteger(lua, 3, 0));
}

void msgpack_open(lua_State *lua)
{
	static const luaL_Reg functions[] = { { "pack", msgpack_pack },
					      { "unpack", msgpack_unpack },
					      { "unpack_one", msgpack_unpack_one },
					      { "unpack_limit", msgpack_unpack_limit },
					      { NULL, NULL } };

	lua_newtable(lua);
	luaL_register(lua, NULL, functions);
}
