// SPDX-License-Identifier: GPL-2.0-or-later
/* Replies of commands as Lua values and back, by the rules of the Redis manual's "Lua API". */
#include <stdio.h>
#include <string.h>

#include <frontends/redis/script/script.h>

/* Stack slots that one level of nesting needs. */
#define LEVEL_SLOTS 6

void convert_wrap(lua_State *lua, const char *field)
{
	lua_createtable(lua, 0, 1);
	lua_insert(lua, -2);
	lua_setfield(lua, -2, field);
}

static const uint8_t *push_aggregate(lua_State *lua, uint8_t kind, const uint8_t *at, int64_t n)
{
	lua_createtable(lua, kind == '*' ? (int)n : 0, 0);
	for (int i = 1; i <= n; i++) {
		if (kind == '*')
			lua_pushinteger(lua, i);
		else
			at = convert_reply(lua, at);
		if (kind == '~')
			lua_pushboolean(lua, 1);
		else
			at = convert_reply(lua, at);
		lua_rawset(lua, -3);
		vm_charge(vm_of(lua), COST_VALUE_NS);
		vm_yield(vm_of(lua));
	}
	if (kind != '*')
		convert_wrap(lua, kind == '%' ? "map" : "set");
	return at;
}

/* The reply comes from a handler of this program, so it is well-formed. */
const uint8_t *convert_reply(lua_State *lua, const uint8_t *at)
{
	uint8_t kind = *at++;
	struct bytes line = bytes_of(at, 0);
	int64_t n = 0;

	luaL_checkstack(lua, LEVEL_SLOTS, "reply");
	while (at[line.len] != '\r')
		line.len++;
	at += line.len + 2;
	if (kind == '+' || kind == '-' || kind == ',') {
		lua_pushlstring(lua, (const char *)line.data, line.len);
		if (kind == ',') {
			lua_pushnumber(lua, lua_tonumber(lua, -1));
			lua_remove(lua, -2);
		}
		convert_wrap(lua, kind == '+' ? "ok" : kind == '-' ? "err" : "double");
	} else if (!resp_number(line, &n)) {
		lua_pushnil(lua);
	} else if (kind == ':') {
		lua_pushnumber(lua, (lua_Number)n);
	} else if (n < 0) {
		lua_pushboolean(lua, 0);
	} else if (kind == '$') {
		lua_pushlstring(lua, (const char *)at, (size_t)n);
		at += n + 2;
	} else {
		at = push_aggregate(lua, kind, at, n);
	}
	return at;
}

int convert_field(lua_State *lua, int index, const char *name)
{
	lua_pushstring(lua, name);
	lua_rawget(lua, index < 0 ? index - 1 : index);
	return lua_type(lua, -1);
}

/* Push a field of the table on top of the stack, if it has this type. */
static bool field_is(lua_State *lua, const char *name, int type)
{
	if (convert_field(lua, -1, name) == type)
		return true;
	lua_pop(lua, 1);
	return false;
}

static void write_pairs(lua_State *lua, struct resp_reply *reply, bool values, int depth)
{
	size_t n = 0;

	for (lua_pushnil(lua); lua_next(lua, -2); lua_pop(lua, 1))
		n++;
	if (values)
		resp_map(reply, n);
	else
		resp_set(reply, n);
	for (lua_pushnil(lua); lua_next(lua, -2);) {
		lua_pushvalue(lua, -2);
		convert_value(lua, reply, depth + 1);
		if (values)
			convert_value(lua, reply, depth + 1);
		else
			lua_pop(lua, 1);
	}
}

/* An array ends at its first nil. */
static void write_array(lua_State *lua, struct resp_reply *reply, int depth)
{
	int n = 0;

	for (lua_rawgeti(lua, -1, 1); !lua_isnil(lua, -1); lua_rawgeti(lua, -1, ++n + 1))
		lua_pop(lua, 1);
	lua_pop(lua, 1);
	resp_array(reply, (size_t)n);
	for (int i = 1; i <= n; i++) {
		lua_rawgeti(lua, -1, i);
		convert_value(lua, reply, depth + 1);
		/* A table that contains itself stays within one slice, and is stopped there. */
		if (depth)
			continue;
		vm_leave(vm_of(lua));
		vm_yield(vm_of(lua));
		vm_enter(vm_of(lua));
	}
}

static void write_status(lua_State *lua, struct resp_reply *reply)
{
	luaL_gsub(lua, lua_tostring(lua, -1), "\r", " ");
	resp_simple(reply, luaL_gsub(lua, lua_tostring(lua, -1), "\n", " "));
	lua_pop(lua, 2);
}

static void write_table(lua_State *lua, struct resp_reply *reply, int depth)
{
	char number[32];

	if (field_is(lua, "err", LUA_TSTRING)) {
		const char *text = lua_tostring(lua, -1);

		resp_error(reply, "%s", text + (*text == '-'));
	} else if (field_is(lua, "ok", LUA_TSTRING)) {
		write_status(lua, reply);
	} else if (field_is(lua, "double", LUA_TNUMBER)) {
		snprintf(number, sizeof(number), "%.17g", lua_tonumber(lua, -1));
		resp_double(reply, number);
	} else if (field_is(lua, "big_number", LUA_TSTRING)) {
		resp_text(reply, lua_tostring(lua, -1));
	} else if (field_is(lua, "verbatim_string", LUA_TTABLE)) {
		convert_field(lua, -1, "string");
		convert_value(lua, reply, depth + 1);
	} else if (field_is(lua, "map", LUA_TTABLE)) {
		write_pairs(lua, reply, true, depth);
	} else if (field_is(lua, "set", LUA_TTABLE)) {
		write_pairs(lua, reply, false, depth);
	} else {
		write_array(lua, reply, depth);
		return;
	}
	lua_pop(lua, 1);
}

void convert_value(lua_State *lua, struct resp_reply *reply, int depth)
{
	int type = lua_type(lua, -1);
	struct bytes text;
	lua_Number n;

	vm_charge(vm_of(lua), COST_VALUE_NS);
	if (depth > SCRIPT_DEPTH_MAX || !lua_checkstack(lua, LEVEL_SLOTS)) {
		resp_error(reply, "ERR reached lua stack limit");
	} else if (type == LUA_TSTRING) {
		text.data = (const uint8_t *)lua_tolstring(lua, -1, &text.len);
		vm_charge(vm_of(lua), text.len);
		resp_bulk(reply, text);
	} else if (type == LUA_TNUMBER) {
		n = lua_tonumber(lua, -1);
		resp_int(reply, n >= -0x1p63 && n < 0x1p63 ? (int64_t)n : INT64_MIN);
	} else if (type == LUA_TBOOLEAN && vm_of(lua)->run.proto == 3) {
		resp_bool(reply, lua_toboolean(lua, -1));
	} else if (type == LUA_TBOOLEAN && lua_toboolean(lua, -1)) {
		resp_int(reply, 1);
	} else if (type == LUA_TTABLE) {
		write_table(lua, reply, depth);
	} else {
		resp_null(reply);
	}
	lua_pop(lua, 1);
}
