/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Private to call.c, call_large.c and call_remote.c. */
#ifndef _XOS_VNODED_CALL_IMPL_H
#define _XOS_VNODED_CALL_IMPL_H

#include "vnoded.h"

/* How often a call that got nowhere, or heard nothing, is tried again. */
#define RETRY_NS   (20 * ENV_MS)
#define AGAIN_NS   (500 * ENV_MS)
/* After this a call that found no leader is given up. */
#define GIVE_UP_NS (20 * ENV_SEC)

/**
 * struct call_large - long arguments or a long reply on their way
 * @bytes: counted in vnoded.call_bytes
 * @missing: bytes of the arguments that the peer has not sent yet
 * @term: in which the upload to the log began, 0 before
 * @upload: its identifier
 * @uploaded: bytes that have been appended
 * @answer: the long reply; its data is @reply
 * @reply: from the heap, or NULL
 * @have: bytes of it that are here; with all of them, the peer is fetching it
 * @progress_ns: when the transfer last advanced
 */
struct call_large {
	size_t bytes;
	size_t missing;
	uint64_t term;
	uint64_t upload;
	size_t uploaded;
	struct wire_vn_answer answer;
	uint8_t *reply;
	size_t have;
	uint64_t progress_ns;
};

/**
 * struct call - a call under way
 * @node: in the list of all
 * @by_ticket: in &vnoded.by_ticket
 * @by_peer_ticket: with @of_peer, in &vnoded.by_peer_ticket
 * @of_peer: another node has sent it
 * @d: daemon
 * @q: what is asked; borrows @memory
 * @ticket: its number here
 * @done: told of the end, NULL for a peer
 * @ctx: its argument
 * @client: who asked, when it was by the control socket
 * @seq: number of the client's request
 * @peer: the vnoded that asked
 * @peer_ticket: its number there
 * @op: at the log
 * @ordered: @op is under way
 * @maybe: an earlier try may be ordered, now or later
 * @lost: nobody here answers it any more
 * @first: last entry that was applied here when a call with a key began
 * @term: of a nested call: term in which it was ordered here, 0 before
 * @read_only: the operation changes nothing: to do it again harms nobody
 * @by_log: it was tried outside of the log
 * @sent_to: leader that it was sent on to
 * @sent: it was
 * @tries: how often, where the virtual node has no replica here
 * @started_ns: when it arrived
 * @since_ns: when it began
 * @timer: tries again
 * @relayed: the peer has no replica, so this vnoded forwards the call as for a client
 * @expires: @first is from a machine without a replica, which may have sent a copy elsewhere
 * @search_ns: when the present search for a replica began, 0 if there is none
 * @large: state of long arguments or a long reply
 * @memory: texts of @q
 */
struct call {
	struct cds_list_head node;
	struct index_node by_ticket;
	struct index_node by_peer_ticket;
	bool of_peer;
	struct vnoded *d;
	struct call_request q;
	uint64_t ticket;
	call_done_fn done;
	void *ctx;
	struct control_client *client;
	uint32_t seq;
	struct env_peer peer;
	uint64_t peer_ticket;
	struct order_op op;
	bool ordered;
	bool maybe;
	bool lost;
	uint64_t first;
	uint64_t term;
	bool read_only;
	bool by_log;
	struct xos_addr sent_to;
	bool sent;
	uint32_t tries;
	uint64_t since_ns;
	uint64_t started_ns;
	struct env_timer timer;
	bool relayed;
	bool expires;
	uint64_t search_ns;
	struct call_large large;
	uint8_t memory[];
};

static inline struct env *env_of(const struct call *c)
{
	return env_uv_env(c->d->agent.env);
}

static inline bool call_is_request(const struct call *c)
{
	return c->q.kind == CALL_REQUEST || c->q.kind == CALL_READ;
}

/* Does it do no harm to do it twice? */
static inline bool call_repeatable(const struct call *c)
{
	return c->q.session || c->q.chain.n || c->read_only || c->q.kind == CALL_CHANGE ||
	       c->q.kind == CALL_READ || c->q.kind == CALL_PROGRAM;
}

/* --- call.c ----------------------------------------------------------------------------- */

struct call *call_find(struct vnoded *d, uint64_t ticket);

/* The call of a peer that has this number there, while it is being done. */
struct call *call_of_peer(struct vnoded *d, const struct env_peer *from, uint64_t ticket);

void call_free(struct call *c);
void call_result(struct call *c, enum wire_vn_result result);

/* An attempt has ended: try again, or end the call. */
void call_settle(struct call *c, const struct wire_vn_answer *a);

void call_send(struct call *c, const struct xos_addr *to);
void call_ask_whether(struct call *c);
void call_answer_peer(struct vnoded *d, const struct env_peer *peer,
		      const struct wire_vn_answer *a);

/* --- call_large.c ----------------------------------------------------------------------- */

/* Continue a transfer between agents. Return: false if the call has none. */
bool call_transfer(struct call *c);

/* Keep a long reply until the peer has fetched it. Return: false if there is no memory. */
bool call_offer_reply(struct call *c, const struct wire_vn_answer *a);

/* The peer has missed the start of a long reply. */
void call_offer_again(struct call *c);

/* The start of a long reply has arrived. */
void call_fetch_reply(struct call *c, const struct wire_vn_answer *m);

void call_drop_reply(struct call *c);

/* Append the long arguments to the log. Return: ORDER_BUSY until all of them are appended. */
enum order_status call_upload(struct call *c, struct replica *r);

/* Try again soon. Return: false if the upload has stalled for too long. */
bool call_upload_waits(struct call *c);

/* --- call_remote.c ---------------------------------------------------------------------- */

/* Try a call whose virtual node has no replica here. */
void call_remote(struct call *c);

/* The vnoded that such a call was sent to has answered; may change @a. */
void call_remote_answered(struct call *c, struct wire_vn_answer *a);

#endif
