// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Long passes. When the scripts of a transaction exceed SCRIPT_DIRECT_NS, or its commands DIRECT_SLICES, its
 * passes run again in slices, with the event loop in between. Such a transaction has a stack and an
 * interpreter of its own. Nothing that it writes is visible before its commit, so it can always be stopped.
 * Commands pause in work_spend(), which the functions that they use for items and memory call, and in
 * replay_await().
 */
#include <frontends/redis/fiber.h>
#include <frontends/redis/script/script.h>

/* A pass starts again in slices when its commands have taken the time of so many. */
#define DIRECT_SLICES 16

#define TOO_LONG "ERR the script exceeded its limit of 5 seconds of CPU time; nothing was changed"
#define KILLED	 "ERR Script killed by user with SCRIPT KILL; nothing was changed"

/**
 * struct slices - a transaction that runs in slices
 * @fiber: runs its commands
 * @vm: its interpreter
 * @used_ns: CPU time of its scripts in all passes
 * @stop: why it must end, as an error reply; or NULL
 * @committing: its last pass needed no further reads, so it is too late to stop it
 */
struct slices {
	struct fiber *fiber;
	struct script_vm *vm;
	uint64_t used_ns;
	const char *stop;
	bool committing;
};

int slices_begin(struct work *w, void (*commands)(void *work))
{
	struct redis *r = w->r;
	struct slices *s = w->slices ?: calloc(1, sizeof(*s));

	if (!s)
		return -ENOMEM;
	if (!w->slices) {
		r->sliced_n++;
		r->counters.scripts_sliced++;
		w->slices = s;
		s->used_ns = w->exec.script_ns;
	}
	s->fiber = s->fiber ?: r->config.fibers->create(commands, w);
	s->vm = s->vm ?: vm_new(r);
	return s->fiber && s->vm ? 0 : -ENOMEM;
}

void slices_abandon(struct work *w)
{
	struct slices *s = w->slices;

	w->r->config.fibers->destroy(s->fiber);
	vm_free(s->vm);
	s->fiber = NULL;
	s->vm = NULL;
	w->exec.nested = NULL;
	w->replay.paused = false;
}

void slices_end(struct work *w)
{
	struct slices *s = w->slices;

	if (!s)
		return;
	slices_abandon(w);
	free(s);
	w->slices = NULL;
	w->r->sliced_n--;
}

bool slices_run(struct work *w)
{
	struct slices *s = w->slices;
	bool ended = w->r->config.fibers->run(s->fiber);

	replay_charge(w);
	s->used_ns += w->exec.script_ns;
	w->exec.script_ns = 0;
	w->exec.effort = 0;
	if (s->used_ns >= SCRIPT_TOTAL_MS * ENV_MS && !s->stop)
		s->stop = TOO_LONG;
	/* A pass may be so short that the script never pauses. */
	if (ended && s->stop && !w->refusal)
		w->refusal = s->stop;
	s->committing = ended && !w->wait;
	return ended;
}

struct script_vm *slices_vm(const struct work *w)
{
	return w->slices->vm;
}

const char *slices_pause(struct work *w)
{
	w->r->config.fibers->pause(w->slices->fiber);
	/* The client may have disconnected meanwhile. */
	if (w->exec.nested)
		w->exec.nested->client = w->cmd[w->at]->client;
	return w->slices->stop;
}

void slices_yield(struct work *w)
{
	if (!vm_pause(w->slices->vm))
		slices_pause(w);
}

bool work_spend(struct work *w, uint64_t ns)
{
	uint64_t slice_ns = w->r->config.limits.slice_ns;

	w->exec.effort += ns;
	if (w->exec.effort > CLASS_SMALL_EFFORT && !w->status && !w->exec.pinned &&
	    !class_allows_effort(w))
		w->status = WORK_NEEDS_CLASS;
	if (w->exec.effort < slice_ns || w->status || w->exec.pinned || !w->r->config.fibers)
		return !w->status;
	if (!w->slices && w->exec.effort >= DIRECT_SLICES * slice_ns)
		w->status = WORK_NEEDS_SLICES;
	else if (w->slices)
		slices_yield(w);
	return !w->status;
}

bool slices_continue(struct work *w)
{
	return !w->status && !(w->slices && w->slices->stop);
}

static bool is_running(const struct work *w)
{
	return w->slices && w->slices->used_ns && !w->slices->stop && !w->slices->committing;
}

bool slices_kill(struct redis *r)
{
	bool any = false;
	struct work *w;

	cds_list_for_each_entry(w, &r->works, node) {
		if (is_running(w)) {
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
		if (is_running(w) && w->slices->used_ns >= r->busy_reply_ms * ENV_MS)
			return true;
	}
	return false;
}
