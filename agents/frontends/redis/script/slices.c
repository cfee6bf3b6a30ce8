// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Long scripts. When the scripts of a transaction exceed SCRIPT_DIRECT_NS, its passes run again in
 * slices, with the event loop in between. Such a transaction has a stack and an interpreter of its
 * own. Nothing that it writes is visible before its commit, so it can always be stopped.
 */
#include <frontends/redis/fiber.h>
#include <frontends/redis/script/script.h>

/* Transactions of a node that run in slices at once. */
#define SLICED_MAX 4

#define TOO_LONG "ERR the script exceeded its limit of 5 seconds of CPU time; nothing was changed"
#define KILLED	 "ERR Script killed by user with SCRIPT KILL; nothing was changed"

/**
 * struct slices - a transaction that runs in slices
 * @fiber: runs its commands
 * @vm: its interpreter
 * @used_ns: CPU time of its scripts in all passes
 * @stop: why it must end, as an error reply; or NULL
 */
struct slices {
	struct fiber *fiber;
	struct script_vm *vm;
	uint64_t used_ns;
	const char *stop;
};

bool slices_begin(struct work *w, void (*commands)(void *work))
{
	struct redis *r = w->r;
	struct slices *s = r->sliced_n < SLICED_MAX ? calloc(1, sizeof(*s)) : NULL;

	if (s) {
		r->sliced_n++;
		w->slices = s;
		s->fiber = r->config.fibers->create(commands, w);
		s->vm = vm_new(r);
		s->used_ns = w->script_ns;
	}
	if (s && s->fiber && s->vm) {
		r->counters.scripts_sliced++;
		return true;
	}
	r->counters.scripts_waited++;
	slices_end(w);
	return false;
}

void slices_end(struct work *w)
{
	struct slices *s = w->slices;

	if (!s)
		return;
	w->r->config.fibers->destroy(s->fiber);
	vm_free(s->vm);
	free(s);
	w->slices = NULL;
	w->r->sliced_n--;
}

bool slices_run(struct work *w)
{
	struct slices *s = w->slices;
	bool ended = w->r->config.fibers->run(s->fiber);

	s->used_ns += w->script_ns;
	w->script_ns = 0;
	if (s->used_ns >= SCRIPT_TOTAL_MS * ENV_MS && !s->stop)
		s->stop = TOO_LONG;
	return ended;
}

struct script_vm *slices_vm(const struct work *w)
{
	return w->slices->vm;
}

const char *slices_pause(struct work *w)
{
	if (!w->slices->stop)
		w->r->config.fibers->pause(w->slices->fiber);
	return w->slices->stop;
}

bool slices_kill(struct redis *r)
{
	bool any = false;
	struct work *w;

	cds_list_for_each_entry(w, &r->works, node) {
		if (w->slices && !w->slices->stop) {
			w->slices->stop = KILLED;
			any = true;
		}
	}
	return any;
}

bool slices_busy(const struct redis *r)
{
	const struct work *w;

	if (!r->sliced_n || !r->busy_reply_ms || r->busy_reply_ms >= SCRIPT_TOTAL_MS)
		return false;
	cds_list_for_each_entry(w, &r->works, node) {
		if (w->slices && !w->slices->stop &&
		    w->slices->used_ns >= r->busy_reply_ms * ENV_MS)
			return true;
	}
	return false;
}
