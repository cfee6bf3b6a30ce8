/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the clients of pubwork.h did and saw. */
#ifndef _XOS_SIM_PUBLOG_H
#define _XOS_SIM_PUBLOG_H

#include <pubsub/pubsub.h>

#include "sim.h"

#define PUBWORK_TOPICS	   3
#define PUBWORK_PUBLISHERS 3
#define PUBWORK_LISTENERS  3
#define PUBWORK_READERS	   2
#define PUBWORK_CLIENTS	   (PUBWORK_PUBLISHERS + PUBWORK_LISTENERS + PUBWORK_READERS)
#define PUBWORK_MSGS_MAX   4096

/**
 * struct pubwork_msg - a message
 * @topic: which
 * @outcome: how publishing it ended
 * @number: what it was told, when that is HISTORY_OK
 * @time_us: its time, if any client has received it
 * @earliest_us: the lowest hybrid time of any running node when it began or ended
 * @invoked_ns: when it began
 * @returned_ns: when it ended
 */
struct pubwork_msg {
	uint32_t topic;
	enum history_outcome outcome;
	uint64_t number;
	uint64_t time_us;
	uint64_t earliest_us;
	uint64_t invoked_ns;
	uint64_t returned_ns;
};

/**
 * struct pubwork_got - a message that somebody got
 * @topic: of which topic
 * @number: number in it
 * @msg: index in pubwork.msg
 */
struct pubwork_got {
	uint32_t topic;
	uint64_t number;
	uint64_t msg;
};

/**
 * struct pubwork_session - what somebody got as long as it listened
 * @next: another one
 * @machine: where; of a reader, nowhere
 * @topic: what it wanted
 * @begun_ns: when it was told that it had begun; 0: never
 * @begun_us: of a pattern: the hybrid time then; only later messages are due
 * @ended_ns: when it or its machine went; 0: it is there
 * @lost: the topic did not keep something until it could be read
 * @n: messages
 * @cap: room
 * @got: they, in order
 */
struct pubwork_session {
	struct pubwork_session *next;
	uint32_t machine;
	uint32_t topic;
	uint64_t begun_ns;
	uint64_t begun_us;
	uint64_t ended_ns;
	bool lost;
	size_t n;
	size_t cap;
	struct pubwork_got *got;
};

enum pubwork_kind { PUBWORK_PUBLISHER, PUBWORK_LISTENER, PUBWORK_READER };

/**
 * struct pubwork_client - a client
 * @sim: run
 * @index: which one
 * @kind: what it does
 * @rng: its choices
 * @machine: node that it uses
 * @busy: something is under way there
 * @calls: counts what ended; events of before are void
 * @think_ns: mean pause
 * @msg: publisher: index of the message
 * @data: ... it
 * @post: ... and its way
 * @sub: listener: subscription
 * @read: reader: question
 * @next: ... number of the message after the last one
 * @session: what it gets
 */
struct pubwork_client {
	struct sim *sim;
	uint32_t index;
	enum pubwork_kind kind;
	struct rng rng;
	struct machine *machine;
	bool busy;
	uint64_t calls;
	uint64_t think_ns;
	size_t msg;
	uint8_t data[8];
	struct pubsub_post post;
	struct pubsub_sub sub;
	struct pubsub_read read;
	uint64_t next;
	struct pubwork_session *session;
};

/**
 * struct pubwork - everything
 * @client: clients, by kind
 * @msg_n: messages
 * @msg: they
 * @sessions: all
 */
struct pubwork {
	struct pubwork_client client[PUBWORK_CLIENTS];
	size_t msg_n;
	struct pubwork_msg msg[PUBWORK_MSGS_MAX];
	struct pubwork_session *sessions;
};

/* A pattern starts at a hybrid time. That of a message is unknown if no client has received it. */
static inline bool pubwork_is_due(const struct pubwork_session *session,
				  const struct pubwork_msg *m)
{
	return m->invoked_ns > session->begun_ns &&
	       (m->time_us ?: m->earliest_us) >= session->begun_us;
}

#endif
