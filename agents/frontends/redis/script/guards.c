// SPDX-License-Identifier: GPL-2.0-or-later
/* Checks of arguments that crash Lua 5.1 and its bit library, which trust their scripts. */
#include <limits.h>
#include <string.h>

#include <frontends/redis/script/script.h>

/* Lua's matcher recurses for each quantifier of a pattern, and does not check its stack. */
#define QUANTIFIERS_MAX 5000

static void check_pattern(lua_State *lua)
{
	size_t len = 0, quantifiers = 0;
	const char *pattern = lua_tolstring(lua, 2, &len);

	for (size_t i = 0; i < len && len > QUANTIFIERS_MAX; i++)
		quantifiers += pattern[i] && strchr("?*+-", pattern[i]);
	if (quantifiers > QUANTIFIERS_MAX)
		luaL_error(lua, "pattern too complex: more than %d quantifiers", QUANTIFIERS_MAX);
}

/* With its fourth argument, string.find takes the pattern literally. */
static void check_find(lua_State *lua)
{
	if (!lua_toboolean(lua, 4))
		check_pattern(lua);
}

/* unpack computes the number of its results in an int. */
static void check_unpack(lua_State *lua)
{
	int64_t first, last;

	luaL_checktype(lua, 1, LUA_TTABLE);
	first = luaL_optint(lua, 2, 1);
	last = luaL_optint(lua, 3, (int)lua_objlen(lua, 1));
	if (last - first >= INT_MAX)
		luaL_error(lua, "too many results to unpack");
}

/* bit.tohex negates its number of digits, which it takes modulo 2^32. It prints at most eight. */
static void check_tohex(lua_State *lua)
{
	lua_Number digits = lua_tonumber(lua, 2);

	if (digits >= -8 && digits <= 8)
		return;
	lua_pushinteger(lua, digits < 0 ? -8 : 8);
	lua_replace(lua, 2);
}

static const struct guard_entry {
	const char *library;
	const char *name;
	void (*check)(lua_State *lua);
} guards[] = {
	{ "string", "find", check_find },      { "string", "match", check_pattern },
	{ "string", "gmatch", check_pattern }, { "string", "gfind", check_pattern },
	{ "string", "gsub", check_pattern },   { "_G", "unpack", check_unpack },
	{ "bit", "tohex", check_tohex },
};

/* The upvalues are the library's function, which has none itself, and the index of its guard. */
static int call_guarded(lua_State *lua)
{
	guards[lua_tointeger(lua, lua_upvalueindex(2))].check(lua);
	return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

void guards_install(lua_State *lua, const char *library)
{
	for (size_t i = 0; i < sizeof(guards) / sizeof(*guards); i++) {
		if (strcmp(guards[i].library, library) != 0)
			continue;
		lua_getfield(lua, -1, guards[i].name);
		if (lua_iscfunction(lua, -1)) {
			lua_pushinteger(lua, (lua_Integer)i);
			lua_pushcclosure(lua, call_guarded, 2);
		}
		lua_setfield(lua, -2, guards[i].name);
	}
}
