// SPDX-License-Identifier: GPL-2.0-or-later
/* What a node does when a peer has seen a later state of its store. */
#include <overlay/ring/witness/witness_priv.h>

/* Peers forget the earlier state when they see a new store, so the loss is submitted first. */
void witness_rollback_record(struct witness *w)
{
	if (w->rollback != ROLLBACK_FOUND || w->phase != WITNESS_RUNNING)
		return;
	ring_save_misc(w->ring);
	if (w->ring->misc_dirty)
		return;
	w->rollback = ROLLBACK_RECORDED;
	w->self.disk = env_random(w->env);
	w->self.nonce = env_random(w->env) | 1;
	w->advance = true;
	ring_progress_begin(&w->ring->link->progress, true);
}

void witness_rollback_begin(struct witness *w)
{
	env_log(w->env, ENV_WARN, ENV_SUB_OVERLAY,
		"the data directory has gone back in time, as after a restored snapshot or a lost write; its replicas do not count until they have been copied again");
	w->rollback = ROLLBACK_FOUND;
	w->count.rollbacks++;
	ring_loss_rollback(w->ring);
	witness_rollback_record(w);
}

/*
 * The administrator decides about a copy on another machine, whose original may still exist, and
 * about one that no majority can repair. Return: true if the node has been stopped for that.
 */
bool witness_rollback_refused(struct witness *w)
{
	const struct ring_hard *h = &w->ring->hard;

	if (w->cfg.accept_copy && w->rollback != ROLLBACK_RECORDED)
		return false;
	if (w->was.port && !xos_addr_eq(&w->was, &w->self.place.addr))
		witness_stop(w, WITNESS_STALE, &(struct witness_place){ .addr = w->was });
	else if (h->has_arc && h->replicas < 3)
		witness_stop(w, WITNESS_STALE, &w->self.place);
	return w->phase == WITNESS_STALE;
}

/*
 * A node that may have served has requests in flight that rest on its outdated records, and after a
 * rollback of its memory it repeats random numbers. Its process must end.
 */
void witness_rolled_back(struct witness *w)
{
	bool running = w->phase == WITNESS_RUNNING;

	if (w->rollback == ROLLBACK_FOUND || w->phase > WITNESS_RUNNING ||
	    (running && witness_rollback_refused(w)))
		return;
	if (running && (w->ring->lease.was_leased || !w->ring->hard.has_arc))
		witness_stop(w, WITNESS_ROLLED_BACK, &w->self.place);
	else
		witness_rollback_begin(w);
}

void witness_stamp_check(struct witness *w, const struct env_peer *from, enum env_channel channel,
			 struct wire_header *h)
{
	if (!ring_link_stamp_take(w->ring->link, from, channel, h))
		witness_rolled_back(w);
}
