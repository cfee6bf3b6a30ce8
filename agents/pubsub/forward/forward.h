/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Forwarding for contended topics and consumer groups (kv/runner/forward/forward.h). */
#ifndef _XOS_PUBSUB_FORWARD_H
#define _XOS_PUBSUB_FORWARD_H

#include <pubsub/group.h>
#include <pubsub/outbox.h>

/* How long a delegate waits for the origins of a commit. Those that just missed the next would wait for two. */
static inline uint64_t delegate_linger_ns(const struct pubsub *p, uint64_t began_ns)
{
	return min_u64(env_now(p->home.env) - began_ns, FORWARD_LINGER_MAX_NS);
}

static inline struct forwarder *forwarder_of(const struct pubsub *p)
{
	return txns_forwarder(p->home.txns);
}

/* publications.c */
/* See struct change.prepare. */
bool outbox_prepare(struct change *c, uint64_t *until);
bool outbox_serve(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations);
/* Give the waiting jobs of other nodes their outboxes. */
void outbox_remotes_assign(struct pubsub *p);
/* Number their messages. Return: the steps for the receipts that were added at @step. */
uint32_t outbox_remotes_number(struct outbox *o, struct txn_step *step);
/* Put their messages for a topic into @v. Return: how many. */
uint32_t outbox_remotes_messages(struct outbox *o, const struct part *t, struct bytes *v);
void outbox_remotes_end(struct outbox *o, int status);

/* consume.c */
/* Return: true if the calls of the round were sent to the delegate of @key. */
bool group_forward(struct group_round *r, struct bytes key, forward_result_fn done);
/* Return: 0, or -ETIMEDOUT if they are malformed. */
[[nodiscard]] int group_results_decode(struct group_round *r, struct bytes results);
bool group_serve(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations);
/* Select the jobs of other nodes for a round. Return: false if its leader gets no memory. */
bool group_remotes_begin(struct group_round *r);
/* As group_take(). */
bool group_remote_take(struct group_call *c, const struct group_message *v);
/* Return: the steps that were added at @step. */
uint32_t group_receipts(struct group_round *r, struct txn_step *step);
/* The run that has those steps has ended. */
void group_remotes_committed(struct group_round *r);

#endif
