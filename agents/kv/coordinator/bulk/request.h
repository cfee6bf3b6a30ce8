/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The manager's side of bulk requests. */
#ifndef _XOS_KV_COORDINATOR_BULK_REQUEST_H
#define _XOS_KV_COORDINATOR_BULK_REQUEST_H

#include <kv/coordinator/bulk/bulk.h>

/* Transactions of one request. */
#define BULK_MEMBERS_MAX 64
/* Requests that one transaction is in at a time. */
#define BULK_SHARDS_MAX	 32
/* Longest wait for the answers. */
#define BULK_WAIT_NS	 (250 * ENV_MS)

/**
 * enum bulk_state - how far a request is
 * @BULK_FREE: unused
 * @BULK_OPEN: it takes further members
 * @BULK_ASKED: it awaits its answers
 * @BULK_ENDING: its members are being continued
 * @BULK_HELD: some members still need its answers, because they wait for other requests or for slots
 */
enum bulk_state { BULK_FREE, BULK_OPEN, BULK_ASKED, BULK_ENDING, BULK_HELD };

/* Open requests: for the votes of small transactions, for those of large ones, and all others. */
enum bulk_list { BULK_VOTES, BULK_BATCHES, BULK_DECISIONS, BULK_LISTS };

/**
 * struct bulk_member - the keys of one transaction in one request
 * @txn: the transaction; see bulk_member_txn()
 * @op: its number of the current phase
 * @bulk: the request
 * @next: the member for its next shard, or NULL
 * @shard: the keys are the parts that have this number
 * @done: all owners have done all of them, with epochs that agree
 * @first: position of their entries in the request
 * @keys: how many
 * @len: upper bound of the bytes of their entries
 */
struct bulk_member {
	struct txn *txn;
	uint64_t op;
	struct bulk_request *bulk;
	struct bulk_member *next;
	uint8_t shard;
	bool done;
	uint16_t first;
	uint16_t keys;
	uint32_t len;
};

struct bulk_owner {
	struct env_peer peer;
	uint64_t epoch;
	struct bulk_bits done;
};

/**
 * struct bulk_request - a request to all owners of some keys
 * @txns: transactions
 * @state: how far it is
 * @id: number in the messages; its low 16 bits are the index of the request
 * @what: enum wire_txn_bulk_what
 * @gathered: it was opened in BULK_VOTES
 * @thrifty: its members are thrifty transactions, and @asked are their voters
 * @late: enough owners have answered, and the time for the others is over
 * @node: in a list of open requests
 * @timer: ends the wait, or retries the single requests
 * @sent_ns: when it was sent
 * @slack_ns: time that the last owners get, besides what the others took
 * @entries: keys of all members
 * @len: upper bound of their bytes
 * @asked: a bit for each class whose owner gets it
 * @answered: a bit for each class
 * @clients: members that are the first one of their transaction
 * @member_n: members
 * @said: epochs of the answers, by class
 * @owner: owners, by class
 * @member: the transactions
 */
struct bulk_request {
	struct txns *txns;
	enum bulk_state state;
	uint64_t id;
	uint8_t what;
	bool gathered;
	bool thrifty;
	bool late;
	struct cds_list_head node;
	struct env_timer timer;
	uint64_t sent_ns;
	uint64_t slack_ns;
	uint32_t entries;
	size_t len;
	uint32_t asked;
	uint32_t answered;
	uint32_t clients;
	uint32_t member_n;
	struct ring_said said[RING_CLASSES_MAX];
	struct bulk_owner owner[RING_CLASSES_MAX];
	struct bulk_member member[BULK_MEMBERS_MAX];
};

/**
 * struct bulk_gather - the wait for further clients
 * @shared_until_ns: other managers count as busy until then
 * @rtt_ns: moving average of the time that a request takes
 * @waiting: transactions in requests that are not sent yet
 * @in_flight: those in requests that await their answers
 * @expected: clients that were answered and may be about to send their next transaction
 * @timer: sends the requests
 * @ends: it is about to
 */
struct bulk_gather {
	uint64_t shared_until_ns;
	uint64_t rtt_ns;
	uint32_t waiting;
	uint32_t in_flight;
	uint32_t expected;
	struct env_timer timer;
	bool ends;
};

/**
 * struct txn_bulks - all bulk requests of a node
 * @busy_until_ns: all transactions use them until then
 * @contended_until_ns: until then small ones do only if the node is busy
 * @refused_until_ns: no transaction does until then
 * @open: the requests in BULK_OPEN
 * @gather: decides when those of BULK_VOTES are sent
 * @soon: sends the others, in this iteration of the event loop
 * @entries: memory for the entries of a message
 * @free_n: requests in BULK_FREE
 * @n: requests
 * @bulk: requests
 */
struct txn_bulks {
	uint64_t busy_until_ns;
	uint64_t contended_until_ns;
	uint64_t refused_until_ns;
	struct cds_list_head open[BULK_LISTS];
	struct bulk_gather gather;
	struct env_timer soon;
	uint8_t *entries;
	uint32_t free_n;
	uint32_t n;
	struct bulk_request bulk[];
};

/**
 * struct bulk_shard - the keys of a transaction that have the same owners
 * @peer: the owners, by class; borrowed
 * @epoch: the epochs of their arcs
 * @asked: a bit for each class whose owner is to be asked
 * @thrifty: they are the voters of a thrifty transaction
 * @keys: how many
 * @len: upper bound of the bytes of their entries
 */
struct bulk_shard {
	const struct env_peer *peer[RING_CLASSES_MAX];
	uint64_t epoch[RING_CLASSES_MAX];
	uint32_t asked;
	bool thrifty;
	uint16_t keys;
	uint32_t len;
};

/* Return: NULL if the transaction has left the request, has ended, or is in another phase. */
static inline struct txn *bulk_member_txn(const struct bulk_member *m)
{
	return m->txn && m->txn->used && m->txn->op == m->op ? m->txn : NULL;
}

/* shard.c */
/* Number the shards in @txn->part. Return: how many there are, or 0 if bulk requests are of no use. */
uint32_t bulk_shards_find(struct txn *txn, struct bulk_shard shards[BULK_SHARDS_MAX]);

/* request.c */
/* Add a shard to an open request, or to a new one. A free request must exist. */
struct bulk_member *bulk_enter(struct txn *txn, uint8_t what, const struct bulk_shard *shard,
			       uint8_t number);
void bulk_send_all(struct cds_list_head *open);
/* Call this before any request for a vote, which must not overtake the decision that frees its key. */
void bulk_decisions_send(struct txns *t);
/* Return: false unless it was queued for the owners in all of @classes. */
bool bulk_transmit(const struct bulk_request *b, uint32_t classes, uint8_t what, bool lazy,
		   struct bytes entries);
/* Free the request if no member needs it. */
void bulk_release(struct bulk_request *b);

/* member.c */
/* The wait for the answers is over, or a held request is to be tried again. */
void bulk_end(struct bulk_request *b);

/* gather.c */
void bulk_gather_init(struct txn_bulks *all);
/* With this many clients, a request waits for more of them. */
uint32_t bulk_gather_clients(const struct txns *t);
/* A transaction has entered open requests for votes. */
void bulk_gather_add(struct txns *t, uint64_t now);
void bulk_gather_sent(const struct bulk_request *b);
void bulk_gather_answered(const struct bulk_request *b);

#endif
