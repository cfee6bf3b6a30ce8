/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A transaction that also publishes messages and acknowledges messages of consumer groups.
 * Its writes, publications and acknowledgements all take effect, or none does.
 */
#ifndef _XOS_PUBSUB_ATOMIC_H
#define _XOS_PUBSUB_ATOMIC_H

#include <pubsub/group.h>
#include <pubsub/staged.h>
#include <kv/runner/retry.h>

/* Publications and acknowledgements of one transaction. */
#define PUBSUB_ACTIONS_MAX 256

enum pubsub_verb { PUBSUB_PUBLISH, PUBSUB_ACK };

/**
 * struct pubsub_action - what a transaction does with a topic
 * @verb: what
 * @topic: topic
 * @data: the message to publish; else the name of the group
 * @number: the message to acknowledge; result of a publication
 * @user: who acknowledges
 * @status: result: -EALREADY if the message is not pending, PUBSUB_FOREIGN, PUBSUB_FULL,
 *	or -EINVAL or -EMSGSIZE for a bad field
 * @first: private: the first action on the same item; it keeps the item's key, version and value
 * @key: private
 * @version: private
 * @value: private
 * @staged: private
 */
struct pubsub_action {
	enum pubsub_verb verb;
	struct bytes topic;
	struct bytes data;
	uint64_t number;
	struct pubsub_user user;
	int status;
	struct pubsub_action *first;
	struct bytes key;
	struct dht_version version;
	struct bytes value;
	struct pubsub_staged staged;
};

/**
 * struct pubsub_txn - the transaction; in memory of the caller
 * @run: as for txn_run_start(), results included; it may have no steps
 * @actions: borrowed until @run->done. If one fails, that is the status of @run
 * @actions_n: 1 to PUBSUB_ACTIONS_MAX
 * @user: as in struct pubsub_staged
 * @large: messages may have up to PUBSUB_LARGE_MAX bytes
 * @mem: pubsub_txn_size() bytes, aligned as by malloc(), until @run->done
 * @priv: private; zero at first
 */
struct pubsub_txn {
	struct txn_run *run;
	struct pubsub_action *actions;
	uint32_t actions_n;
	uint32_t user;
	bool large;
	void *mem;
	struct {
		struct pubsub *p;
		struct txn_retry retry;
		struct budget_claim turn;
		uint64_t since_ns;
		struct txn_run run;
		struct group *group;
		struct buf mem;
		size_t kept;
		int doomed;
	} priv;
};

size_t pubsub_txn_size(const struct pubsub_txn *t);

/**
 * pubsub_txn_start() - run it
 * @p: topics
 * @t: transaction
 *
 * Return: 0 (then @t->run->done follows); -E2BIG for too many actions; -EINVAL or -EMSGSIZE
 * for a bad action; -EACCES if a step names one of the grid's own keys.
 */
int pubsub_txn_start(struct pubsub *p, struct pubsub_txn *t);

/* Abandon it; the outcome is unknown. Harmless if it was not started. */
void pubsub_txn_stop(struct pubsub_txn *t);

#endif
