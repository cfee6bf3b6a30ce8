// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A script that goes on without a reply finds its further keys only if it does not fail on the substitute. In
 * a loop, the previous reply to the same call usually has the right form. The run is discarded in any case.
 */
#include <frontends/redis/script/script.h>

/* Most scripts need no more passes, and do not pay for this. */
#define PASSES_MIN 2
#define SITES	   64
#define REPLY_MAX  (64 * 1024UL)

/* The last reply to a command at a line of the script. */
struct prediction {
	const struct command *def;
	int line;
	size_t cap;
	uint8_t *reply;
};

/* Return: the entry for the running call, or NULL. */
static struct prediction *site_find(lua_State *lua, const struct command *def)
{
	struct script_run *run = &vm_of(lua)->run;
	struct work *w = run->call->work;
	lua_Debug frame = { .currentline = 0 };

	if (!def || w->replay.passes < PASSES_MIN || w->replay.no_predictions)
		return NULL;
	if (!run->predictions) {
		run->predictions = work_mem(w, &w->pass, SITES * sizeof(*run->predictions));
		if (!run->predictions)
			return NULL;
		memset(run->predictions, 0, SITES * sizeof(*run->predictions));
	}
	/* The caller may be pcall(), which has no line. */
	for (int level = 1; frame.currentline <= 0 && lua_getstack(lua, level, &frame); level++)
		lua_getinfo(lua, "l", &frame);
	for (unsigned int i = 0; i < SITES; i++) {
		struct prediction *p =
			&run->predictions[((unsigned int)frame.currentline + i) % SITES];

		if (!p->def)
			*p = (struct prediction){ .def = def, .line = frame.currentline };
		if (p->def == def && p->line == frame.currentline)
			return p;
	}
	return NULL;
}

void predict_learn(lua_State *lua, const struct command *def)
{
	struct script_vm *vm = vm_of(lua);
	struct work *w = vm->run.call->work;
	struct prediction *p;

	if (vm->reply.len > REPLY_MAX || vm->reply.data[0] == '-')
		return;
	vm_enter(vm);
	p = site_find(lua, def);
	if (p && p->cap < vm->reply.len) {
		p->cap = 2 * vm->reply.len;
		p->reply = work_mem(w, &w->pass, p->cap);
	}
	if (p && p->reply)
		memcpy(p->reply, vm->reply.data, vm->reply.len);
	vm_leave(vm);
}

void predict_push(lua_State *lua, const struct command *def)
{
	struct script_vm *vm = vm_of(lua);
	const struct prediction *p;

	vm_enter(vm);
	p = site_find(lua, def);
	vm_leave(vm);
	if (!p || !p->reply) {
		lua_pushboolean(lua, 0);
		return;
	}
	vm->run.call->work->replay.predicted = true;
	vm_charge(vm, (uint64_t)(convert_reply(lua, p->reply) - p->reply));
}
