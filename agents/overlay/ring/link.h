/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * How the cores of a ring node send: a message that fits goes as a datagram,
 * a longer one on the stream, and one to the node itself through a bounded
 * queue, so that a request takes the same way whoever answers it.
 *
 * The stream messages of one event-loop iteration to a node are sent as one
 * ring-batch, if that node accepts batches.
 */
#ifndef _XOS_OVERLAY_LINK_H
#define _XOS_OVERLAY_LINK_H

#include <urcu/list.h>

#include <common/base/arena.h>
#include <common/base/counter.h>
#include <common/env/env.h>
#include <common/wire/wire.h>
#include <overlay/ring/reconfigure/record.h>
#include <overlay/ring/witness/progress.h>

/* Longest message that a ring node sends. */
#define RING_LINK_MSG_MAX   (256 * 1024)
/* Messages to itself that wait, in bytes. */
#define RING_LINK_LOOP_MAX  (4 * 1024 * 1024)
/* Longest batch. Longer messages are sent singly. */
#define RING_LINK_BATCH_MAX (32 * 1024)
/* Slots of the cache of nodes that accept batches, and those that one node may take. */
#define RING_LINK_PEERS	    256
#define RING_LINK_PROBES    32

/**
 * struct ring_link_peer - a node that accepts batches
 * @id: the node
 * @until_ns: when this expires
 * @outbox: its waiting messages, or NULL
 */
struct ring_link_peer {
	struct xos_id id;
	uint64_t until_ns;
	struct ring_outbox *outbox;
};

/**
 * struct ring_outbox - messages that wait for the end of the event-loop iteration
 * @node: in one of the lists of the link
 * @peer: the entry of @to
 * @to: their destination
 * @until_ns: until when they are kept if the send queue is full
 * @n: their number
 * @front: its memory, which begins with space for the headers
 * @messages: the messages
 */
struct ring_outbox {
	struct cds_list_head node;
	struct ring_link_peer *peer;
	struct env_peer to;
	uint64_t until_ns;
	uint32_t n;
	uint8_t *front;
	struct buf messages;
};

#define RING_LINK_COUNTERS(X)                                                                  \
	X(sent, "link_sent", "Messages sent to other nodes.");                                 \
	X(batches, "link_batches", "Batches of several messages sent to other nodes.");        \
	X(looped, "link_looped", "Messages that the node sent to itself.");                    \
	X(peers_full, "link_peers_full",                                                       \
	  "Messages from nodes that get no batches because too many other nodes are active."); \
	X(refused, "link_refused",                                                             \
	  "Messages not sent because a queue was full or there was no route.")

/**
 * struct ring_link - sending side of a node
 * @env: environment
 * @self: this node
 * @deliver: takes the messages to the node itself; see ring_batch_next()
 * @on_unreachable: queued messages to a node were lost for lack of a connection; must not send; may be NULL
 * @ctx: argument of both
 * @out: room for one message
 * @loop: messages to the node itself: one half fills while the other is delivered
 * @fill: which half fills
 * @timer: delivers @loop and sends the outboxes
 * @retry: sends outboxes that found the send queue full
 * @flags: header flags of all messages; without WIRE_FLAG_BATCHES no batches are exchanged
 * @filling: outboxes for @timer
 * @spare: unused outboxes, last used first, so that a small grid touches little memory
 * @outbox: one for each slot of @peer
 * @peer: nodes that accept batches
 * @progress: supplies the stamps, once it has been loaded
 * @record: the grid record
 */
struct ring_link {
	struct env *env;
	struct env_peer self;
	void (*deliver)(void *ctx, const struct env_peer *from, struct bytes messages);
	void (*on_unreachable)(void *ctx, const struct env_peer *to);
	void *ctx;
	uint8_t *out;
	struct buf loop[2];
	uint32_t fill;
	struct env_timer timer;
	struct env_timer retry;
	uint8_t flags;
	struct cds_list_head filling;
	struct cds_list_head spare;
	struct ring_outbox outbox[RING_LINK_PEERS];
	struct ring_link_peer peer[RING_LINK_PEERS];
	RING_LINK_COUNTERS(COUNTER_FIELD);
	struct ring_progress progress;
	struct grid_record record;
};

/* Memory that ring_link_init() takes. */
#define RING_LINK_ARENA_SIZE \
	(RING_LINK_MSG_MAX + 2 * RING_LINK_LOOP_MAX + RING_LINK_PEERS * RING_LINK_BATCH_MAX + 64)

/**
 * ring_link_init() - make ready to send
 * @l: link; @deliver and @ctx are set by the caller afterwards
 * @arena: memory, RING_LINK_ARENA_SIZE
 * @env: environment
 * @self: this node
 */
void ring_link_init(struct ring_link *l, struct arena *arena, struct env *env,
		    const struct env_peer *self);

/**
 * ring_link_send() - encode and send a message
 * @l: link
 * @msg: which
 * @m: its struct
 * @to: who shall get it and nobody else; a zero identity: whoever is at that address
 * @stream: send it on the stream even when it is short
 *
 * Return: 0 when it was queued; as env_send_peer(), as wire_encode().
 */
int ring_link_send(struct ring_link *l, const struct wire_msg *msg, const void *m,
		   const struct env_peer *to, bool stream);

/**
 * ring_link_heard() - learn from a received message whether its sender accepts batches
 * @l: link
 * @from: sender
 * @h: header
 */
void ring_link_heard(struct ring_link *l, const struct env_peer *from, const struct wire_header *h);

/* Remove the stamp from a received message. Return: false if it proves a rollback of this node. */
bool ring_link_stamp_take(struct ring_link *l, const struct env_peer *from,
			  enum env_channel channel, struct wire_header *h);

/* Remove the grid record from a received message, after its stamp. Return: zero if it has none. */
struct grid_record ring_link_record_take(struct wire_header *h);

/* Send or discard all queued messages, because the grid record is about to change. */
void ring_link_drain(struct ring_link *l);

/**
 * ring_link_accepts() - has a node shown within the last second that it accepts batches?
 * @l: link
 * @id: the node
 *
 * Return: true if it has.
 */
bool ring_link_accepts(struct ring_link *l, const struct xos_id *id);

/**
 * ring_batch_next() - read the next message of a batch
 * @messages: contents of the batch
 * @pos: 0 at first, then as the call left it
 * @h: gets type and body
 *
 * Return: false at the end, or if the rest is malformed; *@pos is then below the length.
 */
bool ring_batch_next(struct bytes messages, size_t *pos, struct wire_header *h);

#endif
