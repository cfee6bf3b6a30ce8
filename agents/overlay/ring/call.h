/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A question to another node that ends with its answer or with time. */
#ifndef _XOS_OVERLAY_CALL_H
#define _XOS_OVERLAY_CALL_H

#include <common/base/list.h>
#include <common/env/env.h>

struct ring;
struct rtt_table;

/**
 * struct ring_call - one question; embedded where the answer is awaited
 * @ended: called once with the decoded answer, or with NULL when the time is over;
 *	may start the call again
 * @ctx: of the owner
 * @ring: the ring
 * @node: in the list of calls
 * @timer: end of the time
 * @id: number in question and answer
 * @sent_ns: when ring_call_to() began it; 0 if its response is no round-trip sample
 * @expect: type of the answer
 * @active: waits
 */
struct ring_call {
	void (*ended)(struct ring_call *call, const struct env_peer *from, const void *answer);
	void *ctx;
	struct ring *ring;
	struct cds_list_head node;
	struct env_timer timer;
	uint64_t id;
	uint64_t sent_ns;
	uint16_t expect;
	bool active;
};

#define RING_LATE_MAX 64

/* The latest calls that ended without a response. A late one still yields a round-trip sample. */
struct ring_late {
	uint32_t next;
	struct {
		uint64_t id;
		uint64_t sent_ns;
	} call[RING_LATE_MAX];
};

/* The estimates of this node, for services beside the ring. */
const struct rtt_table *ring_rtts(const struct ring *ring);

/* The round-trip time to @peer. If it is NULL or not measured yet: to the farthest recent peer. */
uint64_t ring_rtt_ns(const struct ring *ring, const struct xos_addr *peer);

/* The timeout of a short request to @peer (NULL: to any node); at least &ring_config.hop_ns. */
uint64_t ring_timeout_ns(const struct ring *ring, const struct xos_addr *peer);

/* ring_call_start() with ring_timeout_ns(), for a request that @peer responds to without delay. */
uint64_t ring_call_to(struct ring_call *call, uint16_t expect, const struct xos_addr *peer);

/**
 * ring_call_init() - set up, once
 * @call: call
 * @ring: the ring
 * @ended: its end
 * @ctx: for @ended
 */
void ring_call_init(struct ring_call *call, struct ring *ring,
		    void (*ended)(struct ring_call *call, const struct env_peer *from,
				  const void *answer),
		    void *ctx);

/**
 * ring_call_start() - begin to wait
 * @call: call; one that waits is stopped first
 * @expect: type of the answer
 * @timeout_ns: time allowed on a LAN; two round trips to the farthest peer are added
 *
 * Return: number to put into the question.
 */
uint64_t ring_call_start(struct ring_call *call, uint16_t expect, uint64_t timeout_ns);

/**
 * ring_call_stop() - no longer wait; harmless when it does not
 * @call: call
 */
void ring_call_stop(struct ring_call *call);

/**
 * ring_call_answer() - hand an answer to the call that waits for it
 * @ring: the ring
 * @id: number in the answer
 * @type: type of the answer
 * @from: sender
 * @answer: decoded
 */
void ring_call_answer(struct ring *ring, uint64_t id, uint16_t type, const struct env_peer *from,
		      const void *answer);

#endif
