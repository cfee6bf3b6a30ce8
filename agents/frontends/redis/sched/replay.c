// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/redis_priv.h>

/* Passes that need no budget: even independent commands read a header, then a page of each level. */
#define FREE_PASSES   8
/* The budget: for an attempt, for each of its commands, and for each value used (a wait costs more). */
#define BASE_NS	      (16 * ENV_MS)
#define COMMAND_NS    (2 * ENV_MS)
#define VALUE_NS      25000ULL
/* Cost of a read that shares its round trip. */
#define REQUEST_NS    4000
/* Repeated passes must leave a script most of its time limit. */
#define SCRIPT_MAX_NS (SCRIPT_TOTAL_MS * ENV_MS / 5)

void replay_charge(struct work *w)
{
	w->replay.spent_ns += w->exec.effort + w->exec.script_ns;
	w->replay.script_ns += w->exec.script_ns;
}

static bool may_run_again(const struct work *w)
{
	const struct work_replay *p = &w->replay;

	if (w->r->config.limits.always_wait || p->script_ns > SCRIPT_MAX_NS)
		return false;
	return p->passes < FREE_PASSES ||
	       p->spent_ns < BASE_NS + w->cmds_n * COMMAND_NS + p->used * VALUE_NS;
}

/* A pass that is going to be discarded has nothing to wait for. */
static bool may_wait(const struct work *w)
{
	return w->exec.may_wait && w->r->config.fibers && !w->exec.missed && !w->wait && !w->status;
}

bool replay_await(struct work *w, struct item *item)
{
	/* The command calls this again when it may pause. */
	if (w->exec.pinned)
		return false;
	if (!may_wait(w) || may_run_again(w)) {
		w->replay.spent_ns += REQUEST_NS;
		w->exec.missed = true;
		return false;
	}
	if (!w->slices) {
		w->status = WORK_NEEDS_SLICES;
		return false;
	}
	w->r->counters.read_waits++;
	w->replay.awaited = item;
	w->replay.paused = true;
	slices_yield(w);
	w->replay.paused = false;
	return true;
}
