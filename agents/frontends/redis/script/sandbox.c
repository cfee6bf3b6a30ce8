// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What a script can reach. Each run gets its own table of globals. The libraries behind it are
 * read-only, so that no script can change what another user's script does.
 */
#include <lua.h>
#include <lua-bitop.h>
#include <lualib.h>
#include <string.h>

#include <frontends/redis/script/script.h>

#define GLOBALS_META "globals-meta"
#define GLOBALS	     "globals"

/* Of Lua's base library; the others reach files, or the environment of shared functions. */
static const char *const base_allowed[] = {
	"assert",   "error",	"gcinfo", "getmetatable", "ipairs", "next",
	"pairs",    "rawequal", "rawget", "rawset",	  "select", "setmetatable",
	"tonumber", "tostring", "type",	  "unpack",	  "xpcall", "_VERSION",
};

static int refuse_change(lua_State *lua)
{
	return luaL_error(lua, "Attempt to modify a readonly table");
}

static int refuse_missing(lua_State *lua)
{
	const char *name = lua_tostring(lua, 2);

	return luaL_error(lua, "Script attempted to access nonexistent global variable '%s'",
			  name ? name : "?");
}

/* Replace the table on top of the stack with a metatable that reads from it and writes nothing. */
static void make_read_only_meta(lua_State *lua)
{
	lua_createtable(lua, 0, 3);
	lua_insert(lua, -2);
	lua_setfield(lua, -2, "__index");
	lua_pushcfunction(lua, refuse_change);
	lua_setfield(lua, -2, "__newindex");
	lua_pushboolean(lua, 0);
	lua_setfield(lua, -2, "__metatable");
}

/* Pop a library into the table below it. As userdata, it is safe from rawset() and table.insert(). */
static void add_library(lua_State *lua, const char *name)
{
	make_read_only_meta(lua);
	lua_newuserdata(lua, 0);
	lua_insert(lua, -2);
	lua_setmetatable(lua, -2);
	lua_setfield(lua, -2, name);
}

int sandbox_load(lua_State *lua, const char *text, size_t len, const char *name)
{
	if (len && *text == LUA_SIGNATURE[0]) {
		lua_pushliteral(lua, "attempt to load a binary chunk");
		return LUA_ERRSYNTAX;
	}
	return luaL_loadbuffer(lua, text, len, name);
}

static int safe_loadstring(lua_State *lua)
{
	size_t len;
	const char *text = luaL_checklstring(lua, 1, &len);

	if (sandbox_load(lua, text, len, luaL_optstring(lua, 2, text))) {
		lua_pushnil(lua);
		lua_insert(lua, -2);
		return 2;
	}
	lua_getfield(lua, LUA_REGISTRYINDEX, GLOBALS);
	lua_setfenv(lua, -2);
	return 1;
}

/* As in Redis, the error of redis.call() is returned as a string. */
static int safe_pcall(lua_State *lua)
{
	int err;

	luaL_checkany(lua, 1);
	err = lua_pcall(lua, lua_gettop(lua) - 1, LUA_MULTRET, 0);
	luaL_checkstack(lua, 3, "pcall");
	if (err && lua_istable(lua, 1) && convert_field(lua, 1, "err") == LUA_TSTRING)
		lua_replace(lua, 1);
	if (err)
		lua_settop(lua, 1);
	lua_pushboolean(lua, !err);
	lua_insert(lua, 1);
	return lua_gettop(lua);
}

/* The collector's settings are shared, so only "count" and "collect" have an effect. */
static int safe_collectgarbage(lua_State *lua)
{
	const char *what = luaL_optstring(lua, 1, "collect");

	if (!strcmp(what, "collect"))
		lua_gc(lua, LUA_GCCOLLECT, 0);
	lua_pushinteger(lua, strcmp(what, "count") != 0 ? 0 : lua_gc(lua, LUA_GCCOUNT, 0));
	return 1;
}

/* SplitMix64, in place of the C library's generator, which the whole process shares. */
static double next_random(struct script_run *run)
{
	uint64_t z = run->random += 0x9e3779b97f4a7c15ULL;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9ULL;
	z = (z ^ z >> 27) * 0x94d049bb133111ebULL;
	return (double)((z ^ z >> 31) >> 11) * 0x1p-53;
}

static int math_random(lua_State *lua)
{
	double r = next_random(&vm_of(lua)->run), low, high;
	int n = lua_gettop(lua);

	if (n > 2)
		return luaL_error(lua, "wrong number of arguments");
	if (n) {
		low = n == 2 ? luaL_checkint(lua, 1) : 1;
		high = luaL_checkint(lua, n);
		luaL_argcheck(lua, low <= high, n, "interval is empty");
		r = low + (double)(uint64_t)(r * (high - low + 1));
	}
	lua_pushnumber(lua, r);
	return 1;
}

static int math_randomseed(lua_State *lua)
{
	vm_of(lua)->run.random = (uint64_t)luaL_checkinteger(lua, 1);
	return 0;
}

static void open_standard(lua_State *lua, lua_CFunction open, const char *name)
{
	lua_pushcfunction(lua, open);
	lua_pushstring(lua, name);
	lua_call(lua, 1, 0);
	lua_getglobal(lua, name);
	guards_install(lua, name);
}

static void add_libraries(lua_State *lua)
{
	static const luaL_Reg math[] = { { "random", math_random },
					 { "randomseed", math_randomseed },
					 { NULL, NULL } };

	lua_getglobal(lua, LUA_COLIBNAME);
	add_library(lua, LUA_COLIBNAME);
	open_standard(lua, luaopen_table, LUA_TABLIBNAME);
	add_library(lua, LUA_TABLIBNAME);
	open_standard(lua, luaopen_string, LUA_STRLIBNAME);
	add_library(lua, LUA_STRLIBNAME);
	open_standard(lua, luaopen_math, LUA_MATHLIBNAME);
	luaL_register(lua, NULL, math);
	add_library(lua, LUA_MATHLIBNAME);
	open_standard(lua, luaopen_bit, "bit");
	add_library(lua, "bit");
	api_open(lua);
	add_library(lua, "redis");
	json_open(lua);
	add_library(lua, "cjson");
	msgpack_open(lua);
	add_library(lua, "cmsgpack");
	struct_open(lua);
	add_library(lua, "struct");
}

void sandbox_open(lua_State *lua)
{
	static const luaL_Reg replaced[] = { { "loadstring", safe_loadstring },
					     { "pcall", safe_pcall },
					     { "collectgarbage", safe_collectgarbage },
					     { NULL, NULL } };

	lua_pushcfunction(lua, luaopen_base);
	lua_call(lua, 0, 0);
	lua_newtable(lua);
	for (size_t i = 0; i < sizeof(base_allowed) / sizeof(*base_allowed); i++) {
		lua_getglobal(lua, base_allowed[i]);
		lua_setfield(lua, -2, base_allowed[i]);
	}
	luaL_register(lua, NULL, replaced);
	guards_install(lua, "_G");
	add_libraries(lua);

	lua_createtable(lua, 0, 1);
	lua_pushcfunction(lua, refuse_missing);
	lua_setfield(lua, -2, "__index");
	lua_setmetatable(lua, -2);
	make_read_only_meta(lua);
	lua_setfield(lua, LUA_REGISTRYINDEX, GLOBALS_META);

	/* The metatable of strings leads to the real string library. */
	lua_pushliteral(lua, "");
	lua_getmetatable(lua, -1);
	lua_pushboolean(lua, 0);
	lua_setfield(lua, -2, "__metatable");
	lua_pop(lua, 2);
}

void sandbox_push_globals(lua_State *lua)
{
	lua_createtable(lua, 0, 3);
	lua_pushvalue(lua, -1);
	lua_setfield(lua, -2, "_G");
	lua_getfield(lua, LUA_REGISTRYINDEX, GLOBALS_META);
	lua_setmetatable(lua, -2);
	lua_pushvalue(lua, -1);
	lua_setfield(lua, LUA_REGISTRYINDEX, GLOBALS);
}
