// SPDX-License-Identifier: GPL-2.0-or-later
/* The library "redis" of scripts. */
#include <stdio.h>
#include <string.h>

#include <frontends/redis/script/script.h>

/*
 * A script goes on after a call whose reply is not known yet, with a predicted one, to find further
 * keys for the same round trip: for this many calls, and LOOKAHEAD_GROWTH more for each value that it
 * has used. It gets LOOKAHEAD_NS of CPU time for each of these calls.
 */
#define LOOKAHEAD_CALLS	 1024
#define LOOKAHEAD_GROWTH 3
#define LOOKAHEAD_NS	 2000
#define ARGS_ON_STACK	 16
#define VERSION_NUMBER	 0x07000f

static int fail(lua_State *lua, bool raise, const char *text)
{
	lua_pushstring(lua, text);
	convert_wrap(lua, "err");
	return raise ? lua_error(lua) : 1;
}

/* Return: false if an argument is neither a string nor a number. */
static bool arguments_get(lua_State *lua, struct bytes *argv, int argc)
{
	for (int i = 1; i <= argc; i++) {
		char number[32];

		/* Lua itself would round to 14 digits. */
		if (lua_type(lua, i) == LUA_TNUMBER) {
			vm_enter(vm_of(lua));
			snprintf(number, sizeof(number), "%.17g", lua_tonumber(lua, i));
			vm_leave(vm_of(lua));
			lua_pushstring(lua, number);
			lua_replace(lua, i);
		}
		if (lua_type(lua, i) != LUA_TSTRING)
			return false;
		argv[i - 1].data = (const uint8_t *)lua_tolstring(lua, i, &argv[i - 1].len);
	}
	return true;
}

static uint64_t lookahead_calls(const struct work *w)
{
	return LOOKAHEAD_CALLS +
	       (w->replay.no_predictions ? 0 : (uint64_t)LOOKAHEAD_GROWTH * w->replay.used);
}

static enum call_result call_run(struct script_vm *vm, uint32_t argc, const struct bytes *argv)
{
	enum call_result res;
	size_t bytes = 0;

	vm->reply.len = 0;
	vm->reply.full = false;
	vm->reply.proto = vm->run.proto;
	vm_enter(vm);
	res = call_nested(vm->run.call, argc, argv, &vm->reply);
	if (res == CALL_WAIT && !vm->run.waits++)
		vm->run.lookahead_ns =
			vm->run.cost_ns + LOOKAHEAD_NS * lookahead_calls(vm->run.call->work);
	else if (res != CALL_WAIT && vm->reply.full)
		call_refuse(vm->run.call, "ERR a reply is too large for the script");
	vm_leave(vm);
	for (uint32_t i = 0; i < argc; i++)
		bytes += argv[i].len;
	vm_charge(vm, COST_CALL_NS + bytes + vm->reply.len);
	vm_yield(vm);
	return res;
}

static int call_command(lua_State *lua, bool raise)
{
	struct script_vm *vm = vm_of(lua);
	struct script_run *run = &vm->run;
	const struct work *w = run->call->work;
	struct bytes few[ARGS_ON_STACK], *argv = few;
	const struct command *def;
	int argc = lua_gettop(lua);

	if (!argc)
		return fail(lua, raise,
			    "ERR Please specify at least one argument for this redis lib call");
	if (argc > ARGS_ON_STACK)
		argv = lua_newuserdata(lua, (size_t)argc * sizeof(*argv));
	if (!arguments_get(lua, argv, argc))
		return fail(lua, raise,
			    "ERR Lua redis lib command arguments must be strings or integers");
	def = command_find((uint32_t)argc, argv);
	if (def && def->flags & CMD_WRITE && run->read_only)
		return fail(lua, raise,
			    "ERR Write commands are not allowed from read-only scripts.");
	/* A scan is too expensive for a branch that the script may not take. */
	if (run->waits > lookahead_calls(w) || (run->waits && def && def->flags & CMD_LOOSE))
		return fail(lua, true, "ERR waiting for a read");
	if (call_run(vm, (uint32_t)argc, argv) == CALL_WAIT && !w->status) {
		lua_settop(lua, 0);
		predict_push(lua, def);
		return 1;
	}
	if (w->refusal || w->status)
		return fail(lua, true, "ERR the transaction is aborted");
	/* The arguments may fill the stack. */
	lua_settop(lua, 0);
	predict_learn(lua, def);
	convert_reply(lua, vm->reply.data);
	return raise && vm->reply.data[0] == '-' ? lua_error(lua) : 1;
}

static int api_call(lua_State *lua)
{
	return call_command(lua, true);
}

static int api_pcall(lua_State *lua)
{
	return call_command(lua, false);
}

static bool has_one_string(lua_State *lua)
{
	return lua_gettop(lua) == 1 && lua_type(lua, 1) == LUA_TSTRING;
}

static int api_error_reply(lua_State *lua)
{
	const char *text = lua_tostring(lua, 1);

	if (!has_one_string(lua))
		return fail(lua, false, "ERR wrong number or type of arguments");
	text += *text == '-';
	lua_pushfstring(lua, "%s%s", strchr(text, ' ') ? "" : "ERR ", text);
	convert_wrap(lua, "err");
	return 1;
}

static int api_status_reply(lua_State *lua)
{
	if (!has_one_string(lua))
		return fail(lua, false, "ERR wrong number or type of arguments");
	convert_wrap(lua, "ok");
	return 1;
}

static int api_sha1hex(lua_State *lua)
{
	char sha[SCRIPT_SHA_LEN + 1];
	const char *text;
	size_t len = 0;

	if (lua_gettop(lua) != 1)
		return fail(lua, true, "ERR wrong number of arguments");
	text = lua_tolstring(lua, 1, &len);
	script_sha(bytes_of(text ? text : "", len), sha);
	lua_pushstring(lua, sha);
	return 1;
}

static int api_setresp(lua_State *lua)
{
	lua_Integer version = lua_tointeger(lua, 1);

	if (lua_gettop(lua) != 1)
		return fail(lua, true, "ERR redis.setresp() requires one argument.");
	if (version != 2 && version != 3)
		return fail(lua, true, "ERR RESP version must be 2 or 3.");
	vm_of(lua)->run.proto = (uint8_t)version;
	return 0;
}

/* Always at the debug level: any user can run a script, and a script may run several times. */
static int api_log(lua_State *lua)
{
	struct script_vm *vm = vm_of(lua);
	const char *text = lua_tostring(lua, 2);

	if (lua_gettop(lua) < 2 || !lua_isnumber(lua, 1))
		return fail(lua, true, "ERR redis.log() requires a level and a message.");
	vm_enter(vm);
	if (text && !vm->run.waits)
		env_log(vm->r->config.env, ENV_DEBUG, ENV_SUB_CONTROL, "script %s: %.200s",
			vm->run.script->sha, text);
	vm_leave(vm);
	return 0;
}

/* The effects of a script are what is replicated, as in Redis 7. */
static int api_replicate_commands(lua_State *lua)
{
	lua_pushboolean(lua, 1);
	return 1;
}

/* All writes are replicated, whatever the script selects. */
static int api_set_repl(lua_State *lua)
{
	luaL_checkinteger(lua, 1);
	return 0;
}

void api_open(lua_State *lua)
{
	static const luaL_Reg functions[] = {
		{ "call", api_call },
		{ "pcall", api_pcall },
		{ "error_reply", api_error_reply },
		{ "status_reply", api_status_reply },
		{ "sha1hex", api_sha1hex },
		{ "setresp", api_setresp },
		{ "log", api_log },
		{ "replicate_commands", api_replicate_commands },
		{ "set_repl", api_set_repl },
		{ NULL, NULL },
	};
	static const struct {
		const char *name;
		int value;
	} constants[] = {
		{ "LOG_DEBUG", 0 },  { "LOG_VERBOSE", 1 },
		{ "LOG_NOTICE", 2 }, { "LOG_WARNING", 3 },
		{ "REPL_NONE", 0 },  { "REPL_AOF", 1 },
		{ "REPL_SLAVE", 2 }, { "REPL_REPLICA", 2 },
		{ "REPL_ALL", 3 },   { "REDIS_VERSION_NUM", VERSION_NUMBER },
	};

	lua_newtable(lua);
	luaL_register(lua, NULL, functions);
	for (size_t i = 0; i < sizeof(constants) / sizeof(*constants); i++) {
		lua_pushinteger(lua, constants[i].value);
		lua_setfield(lua, -2, constants[i].name);
	}
	lua_pushliteral(lua, REDIS_VERSION);
	lua_setfield(lua, -2, "REDIS_VERSION");
}
