// SPDX-License-Identifier: GPL-2.0-or-later
/* The number of keys in a database, from the counts that the replicas maintain. */
#include <frontends/redis/call.h>

#include <frontends/redis/keyspace/keyspace.h>
#include <kv/gc/gc.h>

static void size_counted(struct gc_count *count)
{
	work_pass(count->ctx);
}

enum call_result db_size(struct call *c, uint64_t *keys)
{
	struct work *w = c->work;

	/* Inside a transaction the commit must validate what was counted. */
	if (!c->r->config.gc || work_strict(w))
		return CALL_FAILED;
	if (flush_refresh(c))
		return CALL_WAIT;
	/* The replicas count flushed keys too. */
	if (c->r->flush.pending & 1U << c->db)
		return CALL_FAILED;
	if (w->scan.size_count) {
		*keys = w->scan.size_count->keys;
		return w->scan.size_count->status ? CALL_FAILED : CALL_DONE;
	}
	w->scan.size_count = work_mem(w, &w->keep, sizeof(*w->scan.size_count));
	if (!w->scan.size_count)
		return CALL_WAIT;
	*w->scan.size_count = (struct gc_count){
		.done = size_counted, .ctx = w, .from = db_start(c->db), .to = db_end(c->db)
	};
	work_enter(w, WORK_COUNTING);
	gc_count_start(c->r->config.gc, w->scan.size_count);
	return CALL_WAIT;
}

void db_size_stop(struct work *w)
{
	if (w->state == WORK_COUNTING)
		gc_count_stop(w->r->config.gc, w->scan.size_count);
	w->scan.size_count = NULL;
}
