/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A counting semaphore for the event loop. Claims are granted in the order in which they were made.
 * A claim above the limit is granted when nothing else is in use.
 */
#ifndef _XOS_ENV_BUDGET_H
#define _XOS_ENV_BUDGET_H

#include <common/base/list.h>
#include <common/env/env.h>

/* It may be freed when it has no claims. */
struct budget {
	struct env *env;
	size_t limit;
	size_t used;
	uint64_t *waits;
	struct cds_list_head waiting;
	struct env_timer timer;
};

/**
 * struct budget_claim - a part of a budget; the caller sets the first two fields and zeroes the rest
 * @granted: called from the event loop when the claim has stopped waiting
 * @ctx: its argument
 * @budget: NULL unless the claim is waiting or granted
 * @amount: its size
 * @waits: it is waiting
 * @node: in the list of those that are
 */
struct budget_claim {
	void (*granted)(void *ctx);
	void *ctx;
	struct budget *budget;
	size_t amount;
	bool waits;
	struct cds_list_head node;
};

/* @waits counts the claims that had to wait. */
void budget_init(struct budget *b, struct env *env, size_t limit, uint64_t *waits);

/* Would a claim be granted at once? */
bool budget_available(const struct budget *b, size_t amount);

/* Return: true if it is granted at once; @c->granted is not called then. */
bool budget_take(struct budget *b, struct budget_claim *c, size_t amount);

/* Pass a granted claim, if @from has one, to another owner. */
void budget_move(struct budget_claim *to, struct budget_claim *from);

/* End a claim that is waiting or granted. Does nothing otherwise. */
void budget_return(struct budget_claim *c);

#endif
