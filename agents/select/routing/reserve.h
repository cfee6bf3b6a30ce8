/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The claims on this machine. The machine is the only authority for them: it grants a claim
 * if it fits, and replies only when the table is durable, so no restart can make it grant
 * the same resources twice.
 */
#ifndef _XOS_SELECT_RESERVE_H
#define _XOS_SELECT_RESERVE_H

#include <common/base/buf.h>
#include <select/routing/select.h>

/* Withdrawn requests that are remembered, in case they arrive after their withdrawal. */
#define RESERVE_ENDED_MAX 32

struct reserved_part {
	uint64_t amount;
	uint8_t unit;
	uint8_t name_len;
	uint8_t name[ATTR_NAME_MAX];
};

/**
 * struct reservation - the claim of one job
 * @until_ns: when it expires
 * @attempt: the client query that last requested it
 * @ask: the request of that query
 * @version: of the table, when this entry last changed
 * @asker: sender of @ask
 * @waiting: the reply to @ask is sent when @version is durable
 * @renewed: the job held the machine before @attempt, so a failure of @attempt keeps it
 * @job_len: bytes of @job
 * @parts_n: 0 for the whole machine
 * @job: name
 * @part: reserved amounts
 */
struct reservation {
	uint64_t until_ns;
	uint64_t attempt;
	uint64_t ask;
	uint64_t version;
	struct env_peer asker;
	bool waiting;
	bool renewed;
	uint8_t job_len;
	uint8_t parts_n;
	uint8_t job[QUERY_JOB_MAX];
	struct reserved_part part[QUERY_TAKES_MAX];
};

/**
 * struct reservations - the table
 * @version: counts changes
 * @saving: version that is being written, 0 if none is
 * @saved: version that is durable
 * @ended: withdrawn requests
 * @ended_n: how many there have been
 * @n: entries that were ever used
 * @v: entries; an expired one is free
 */
struct reservations {
	uint64_t version;
	uint64_t saving;
	uint64_t saved;
	uint64_t ended[RESERVE_ENDED_MAX];
	uint32_t ended_n;
	uint32_t n;
	struct reservation v[SELECT_RESERVED_MAX];
};

/* A select-claim message. */
struct reserve_request {
	const struct env_peer *from;
	struct bytes text;
	uint64_t ask;
	uint64_t attempt;
	bool withdraw;
};

/* RESERVE_LATER: select_claim_reply() follows when the table is durable. */
enum reserve_result { RESERVE_REFUSED, RESERVE_GIVEN, RESERVE_LATER };

/* Does the job of the query hold this machine, or a part of it? */
bool reserve_holds(struct select *s, const struct query *q);

/* Can this machine grant the claim, renewal, release or listing of the query? */
bool reserve_possible(struct select *s, const struct query *q);

/* Handle a request. @list: result of a listing, valid until the next call. */
enum reserve_result reserve_handle(struct select *s, const struct reserve_request *r,
				   struct bytes *list);

#endif
