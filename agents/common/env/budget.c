// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/budget.h>

#include <common/base/assert.h>

static bool fits(const struct budget *b, size_t amount)
{
	return !b->used || b->used + amount <= b->limit;
}

static void grant_waiting(void *ctx)
{
	struct budget *b = ctx;

	while (!cds_list_empty(&b->waiting)) {
		struct budget_claim *c =
			cds_list_first_entry(&b->waiting, struct budget_claim, node);

		if (!fits(b, c->amount))
			return;
		cds_list_del(&c->node);
		c->waits = false;
		b->used += c->amount;
		c->granted(c->ctx);
	}
}

void budget_init(struct budget *b, struct env *env, size_t limit, uint64_t *waits)
{
	*b = (struct budget){ .env = env, .limit = limit, .waits = waits };
	b->timer = (struct env_timer){ .fire = grant_waiting, .ctx = b };
	CDS_INIT_LIST_HEAD(&b->waiting);
}

bool budget_available(const struct budget *b, size_t amount)
{
	return b->waiting.next == &b->waiting && fits(b, amount);
}

bool budget_take(struct budget *b, struct budget_claim *c, size_t amount)
{
	xassert(!c->budget);
	c->budget = b;
	c->amount = amount;
	c->waits = !budget_available(b, amount);
	if (c->waits) {
		cds_list_add_tail(&c->node, &b->waiting);
		(*b->waits)++;
	} else {
		b->used += amount;
	}
	return !c->waits;
}

void budget_move(struct budget_claim *to, struct budget_claim *from)
{
	xassert(!to->budget && !from->waits);
	to->budget = from->budget;
	to->amount = from->amount;
	from->budget = NULL;
}

void budget_return(struct budget_claim *c)
{
	struct budget *b = c->budget;

	if (!b)
		return;
	if (c->waits)
		cds_list_del(&c->node);
	else
		b->used -= c->amount;
	c->budget = NULL;
	c->waits = false;
	if (cds_list_empty(&b->waiting))
		env_timer_cancel(b->env, &b->timer);
	else if (!env_timer_armed(&b->timer))
		env_timer_set(b->env, &b->timer, 0);
}
