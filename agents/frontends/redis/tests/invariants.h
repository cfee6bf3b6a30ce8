/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of Redis clients and their transactions. They hold between events. */
#ifndef _XOS_REDIS_TESTS_INVARIANTS_H
#define _XOS_REDIS_TESTS_INVARIANTS_H

#include <frontends/redis/cache/tests/invariants.h>
#include <frontends/redis/redis_priv.h>

static inline uint32_t redis_list_length(const struct cds_list_head *list)
{
	uint32_t n = 0;

	for (const struct cds_list_head *at = list->next; at != list; at = at->next)
		n++;
	return n;
}

/* Commands start in order, and the counters that hold back the next one match those that run. */
static inline void redis_check_order(const struct redis_client *c)
{
	uint32_t running = 0, posting = 0, barriers = 0;
	const struct cmd *cmd, *next = NULL;

	cds_list_for_each_entry(cmd, &c->cmds, node) {
		xassert(!cmd->block == (cmd != c->blocked_cmd));
		if (cmd->state == CMD_NEW)
			next = next ?: cmd;
		if (cmd->state != CMD_RUNNING)
			continue;
		xassert(!next && !barriers);
		running += !(cmd->def->flags & CMD_LOCAL);
		posting += cmd->def->flags & CMD_LOCAL && cmd->def->flags & CMD_BEHIND;
		barriers += !!(cmd->def->flags & CMD_BARRIER);
	}
	xassert(next == c->next && running == c->running && posting == c->posting);
	xassert(barriers == c->barrier && !(running && posting));
	xassert(!c->blocked_cmd || c->blocked_cmd->state == CMD_RUNNING);
}

/* The oldest reply waits only for the socket. */
static inline void redis_check_client(const struct redis_client *c)
{
	const struct cmd *cmd;
	size_t held = 0;

	xassert(!c->batch && !c->pumping && !c->feeding);
	cds_list_for_each_entry(cmd, &c->cmds, node) {
		xassert(cmd->client == c);
		xassert(&cmd->node != c->cmds.next || cmd->state != CMD_READY || c->paused);
		held += cmd->held;
	}
	xassert(held == c->held && redis_list_length(&c->cmds) == c->cmds_n);
	xassert(redis_list_length(&c->multi) == c->multi_n && !c->multi_n == !c->multi_bytes);
	xassert(c->in_multi || (!c->multi_n && !c->multi_bad));
	redis_check_order(c);
}

static inline uint32_t redis_work_checks(const struct work *w)
{
	uint32_t n = 0;

	for (const struct cds_hlist_node *node = w->reads.checks.next; node; node = node->next)
		n++;
	return n;
}

/* A transaction has reads or a commit only in the states that wait for them. Return: its range reads. */
static inline uint32_t redis_check_work(const struct work *w)
{
	uint32_t items = 0, ranges = 0;
	const struct span *s;

	for (uint32_t i = 0; i < w->items_n; i++)
		items += w->item[i]->reading;
	cds_list_for_each_entry(s, &w->set.spans, node)
		ranges += s->reading;
	xassert(items + ranges + redis_work_checks(w) == w->reads.pending &&
		w->reads.pending <= WORK_WINDOW);
	xassert(!w->reads.pending || w->state == WORK_READING || w->state == WORK_VALIDATING);
	xassert(!w->commit.txn || w->state == WORK_COMMITTING);
	for (uint32_t i = 0; i < w->batch.cmds_all; i++) {
		const struct cmd *cmd = w->cmd[i];

		xassert(!block_idle(cmd) && (!cmd->client || cmd->state == CMD_RUNNING));
	}
	return ranges;
}

/* The node's limits count exactly what its clients and transactions hold. */
static inline void redis_check(struct redis *r)
{
	uint32_t reads = 0, ranges = 0, sliced = 0;
	size_t held = 0, multi_bytes = 0;
	const struct redis_client *c;
	const struct work *w;

	cds_list_for_each_entry(c, &r->clients, node) {
		redis_check_client(c);
		held += c->held;
		multi_bytes += c->multi_bytes;
	}
	xassert(redis_list_length(&r->clients) == r->clients_n);
	xassert(held == r->held && multi_bytes == r->multi_bytes);
	cds_list_for_each_entry(w, &r->works, node) {
		ranges += redis_check_work(w);
		reads += w->reads.pending - redis_work_checks(w);
		sliced += w->slices != NULL;
	}
	xassert(redis_list_length(&r->works) == r->works_n && sliced == r->sliced_n);
	xassert(reads == r->reads && ranges == r->ranges);
	xassert(redis_list_length(&r->blocks.all) == r->blocks.by_key.n);
	xassert(!r->blocks.by_key.n || env_timer_armed(&r->blocks.renew));
	xassert(cds_list_empty(&r->blocks.touched) || env_timer_armed(&r->blocks.serve));
	cache_check(r);
}

#endif
