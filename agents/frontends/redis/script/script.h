/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Lua scripts. A script is a command handler: it may run several times, and only the last run
 * counts (../call.h, ../sched/replay.h).
 *
 * Scripts run on the event loop and share one interpreter, except for long ones (slices.c).
 * A script that exceeds a limit is left with longjmp(), possibly from a signal handler, and the
 * interpreter is discarded block by block.
 * Code that uses any other state therefore runs between vm_enter() and vm_leave().
 */
#ifndef _XOS_REDIS_SCRIPT_SCRIPT_H
#define _XOS_REDIS_SCRIPT_SCRIPT_H

#include <lauxlib.h>
#include <lua.h>
#include <setjmp.h>
#include <signal.h>

#include <common/base/bounds.h>
#include <frontends/redis/call.h>

#define SCRIPT_SHA_LEN	  40
/* CPU time after which the scripts of a transaction start again in slices, and that of a slice. */
#define SCRIPT_DIRECT_NS  (50 * ENV_MS)
#define SCRIPT_SLICE_NS	  (2 * ENV_MS)
/* CPU time of a slice that cannot end because it is in a library function; well below a lease. */
#define SCRIPT_STALL_NS	  (150 * ENV_MS)
/* A script whose recent runs took longer starts in CLASS_MEDIUM, or in slices. One tick adds 1 ms. */
#define SCRIPT_SMALL_NS	  (2 * ENV_MS)
#define SCRIPT_LONG_NS	  (16 * ENV_MS)
#define SCRIPT_MEMORY_MAX (128UL << 20)
#define SCRIPT_SOURCE_MAX (1024 * 1024UL)
/* Scripts in the cache of one node, and their bytes. */
#define SCRIPT_CACHE_MAX  512
#define SCRIPT_CACHE_SIZE (16UL << 20)
/* Nesting of tables in replies and in encoded values. */
#define SCRIPT_DEPTH_MAX  1000

/* Estimated CPU time. It makes the limit deterministic, and covers code that is not interrupted. */
#define COST_INSTRUCTION_NS 4
#define COST_VALUE_NS	    50
#define COST_BYTE_NS	    4
#define COST_CALL_NS	    500

/**
 * struct script - a script in the cache
 * @node: in struct script_vm.cache, most recently used first
 * @index: in struct script_vm.by_sha
 * @sha: SHA-1 of the source, in lower case
 * @cost_ns: moving average of the CPU time of its runs
 * @len: bytes of @source
 * @source: the text
 */
struct script {
	struct cds_list_head node;
	struct index_node index;
	char sha[SCRIPT_SHA_LEN + 1];
	uint64_t cost_ns;
	uint64_t sent_epoch; /* forward_epoch() when the source was last forwarded */
	size_t len;
	char source[] counted_by(len);
};

/**
 * struct script_run - one run of a script
 * @call: the command
 * @script: what runs
 * @keys: number of KEYS; they start at argument 3, and ARGV follows
 * @compile_only: do not run it
 * @read_only: it may not call commands that write
 * @proto: protocol version of the replies that it gets (redis.setresp)
 * @waits: calls whose reply is not known yet. The run goes on only to find further reads
 * @failed: the reply is an error
 * @cost_ns: estimated CPU time since its start or its last pause
 * @paused_ns: CPU time up to its last pause
 * @limit_ns: limit of that time
 * @lookahead_ns: @cost_ns at which a run with @waits ends
 * @predictions: see predict.c; in the memory of the pass
 * @random: state of math.random
 * @line: line of the last error
 */
struct script_run {
	struct call *call;
	struct script *script;
	uint32_t keys;
	bool compile_only;
	bool read_only;
	uint8_t proto;
	uint32_t waits;
	bool failed;
	uint64_t cost_ns;
	uint64_t paused_ns;
	uint64_t limit_ns;
	uint64_t lookahead_ns;
	struct prediction *predictions;
	uint64_t random;
	int line;
};

/**
 * struct script_vm - the interpreter and the script cache of a node
 * @r: the node's Redis engine
 * @lua: the interpreter; NULL until it is needed
 * @blocks: its memory
 * @memory: bytes of @blocks
 * @tainted: a script has changed a setting, so the interpreter is discarded after the run
 * @run: the current run
 * @escape: where vm_abort() continues
 * @entered: depth of vm_enter()
 * @exceeded: the limit that the run has exceeded, as an error reply; or NULL
 * @sampled_ns: CPU time of the run, as the watchdog has sampled it
 * @reply: reply of the nested command
 * @cache: struct script
 * @by_sha: the same by hash
 * @cache_size: their bytes
 * @stale: scripts that have left the cache and are still compiled
 */
struct script_vm {
	struct redis *r;
	lua_State *lua;
	struct cds_list_head blocks;
	size_t memory;
	bool tainted;
	struct script_run run;
	jmp_buf escape;
	volatile sig_atomic_t entered;
	const char *volatile exceeded;
	volatile uint64_t sampled_ns;
	struct resp_reply reply;
	struct cds_list_head cache;
	struct index by_sha;
	size_t cache_size;
	uint32_t stale;
};

/* vm.c */
/* Return: the node's interpreter, or NULL without memory. */
struct script_vm *vm_get(struct redis *r);
struct script_vm *vm_new(struct redis *r);
void vm_free(struct script_vm *vm);
struct script_vm *vm_of(lua_State *lua);
/* Compile and run. Return: as a handler, but CALL_FAILED may follow writes, as in Redis. */
enum call_result vm_run(struct script_vm *vm, const struct script_run *run);
void vm_enter(struct script_vm *vm);
/* These three do not return if the script has exceeded a limit. */
void vm_leave(struct script_vm *vm);
void vm_charge(struct script_vm *vm, uint64_t ns);
/* Stop the script unless it may allocate @bytes more. */
void vm_need_memory(struct script_vm *vm, size_t bytes);
/* Let the event loop run if the script has used up its slice. */
void vm_yield(struct script_vm *vm);
/* End the slice now, even inside a command. Return: false if no script is running. */
bool vm_pause(struct script_vm *vm);

/* slices.c; see also ../work.h */
struct script_vm *slices_vm(const struct work *w);
/* End the current slice. Return: when the next one begins; an error reply if the script must stop. */
const char *slices_pause(struct work *w);
/* Stop all scripts that run in slices. Return: false if there are none. */
bool slices_kill(struct redis *r);

/* predict.c; both are called by redis.call() */
/* Keep struct script_vm.reply for later calls of @def from the same line. */
void predict_learn(lua_State *lua, const struct command *def);
/* Push a substitute for a reply that is not known yet: the one that was kept, or else false. */
void predict_push(lua_State *lua, const struct command *def);

/* cache.c */
void script_sha(struct bytes source, char sha[SCRIPT_SHA_LEN + 1]);
struct script *cache_find(struct script_vm *vm, const char *sha);
/* Return: the script, which is valid until the next call; NULL without memory. */
struct script *cache_add(struct script_vm *vm, struct bytes source);
void cache_remove(struct script_vm *vm, struct script *s);
void cache_clear(struct script_vm *vm);

/* sandbox.c */
void sandbox_open(lua_State *lua);
/* Push a new table of global variables. */
void sandbox_push_globals(lua_State *lua);
/* Load text, never bytecode. Return: as luaL_loadbuffer(). */
int sandbox_load(lua_State *lua, const char *text, size_t len, const char *name);

/* guards.c: wrap the functions of the library on top of the stack that need more checks */
void guards_install(lua_State *lua, const char *library);

/* Each of these pushes the table of a library. */
void api_open(lua_State *lua);
void json_open(lua_State *lua);
void msgpack_open(lua_State *lua);
void struct_open(lua_State *lua);

/* convert.c */
/* Push the reply that starts at @at. Return: the first byte after it. */
const uint8_t *convert_reply(lua_State *lua, const uint8_t *at);
/* Pop a value and write it as a reply; between vm_enter() and vm_leave(). */
void convert_value(lua_State *lua, struct resp_reply *reply, int depth);
/* Replace the value on top of the stack with a table that has it as @field. */
void convert_wrap(lua_State *lua, const char *field);
/* Push a field of the table at @index, without metamethods. Return: its type. */
int convert_field(lua_State *lua, int index, const char *name);

#endif
