/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A query that changes claims, with the steps around it: reading the release log before a claim or
 * a renewal, finding the owner that an administrator means, and logging a release that may have
 * missed a machine.
 */
#ifndef _XOS_CONTROL_CLAIM_QUERY_H
#define _XOS_CONTROL_CLAIM_QUERY_H

#include <common/wire/generated/control.h>
#include <kv/api/txn.h>
#include <select/routing/releases.h>

#include "requests.h"

#define CLAIM_LOG_PREFIX  DHT_RESERVED "release/"
#define CLAIM_LOG_KEY_LEN (sizeof(CLAIM_LOG_PREFIX) - 1 + sizeof(uint16_t))
/* A name in quotes, with every byte escaped, and a NUL. */
#define CLAIM_QUOTED_MAX  (2 * WIRE_CTL_NAME_MAX + 3)

/**
 * struct claim_query - zeroed memory of the caller, who sets the fields up to @one_machine
 * @all: requests
 * @op: the query. Its done() must call claim_query_ran()
 * @text: its text, borrowed
 * @done: called once, with the result in @op; possibly from inside claim_query_start()
 * @one_machine: a release that names its machine
 * @error: result: explains the status of @op
 * @q: @text, parsed
 * @owner: the user of the job
 * @any_owner: an administrator has named no owner
 * @listing: finds the users who have a job of this name
 * @other: one of them
 * @ambiguous: there are several
 * @tries: attempts to write the log
 * @read: reads the job's bucket of the log
 * @run: writes it
 * @step: of @run
 * @key: of the bucket
 * @bucket: the job's entries, or the bucket to write
 */
struct claim_query {
	struct requests *all;
	struct select_op *op;
	struct bytes text;
	void (*done)(struct select_op *op);
	bool one_machine;
	char error[CONTROL_TEXT_MAX];

	struct query q;
	char owner[USER_NAME_MAX + 1];
	bool any_owner;
	struct select_op listing;
	char other[USER_NAME_MAX + 1];
	bool ambiguous;
	uint32_t tries;
	struct dht_op read;
	struct txn_run run;
	struct txn_step step[2];
	uint8_t key[CLAIM_LOG_KEY_LEN];
	uint8_t bucket[WIRE_SELECT_RELEASES_BYTES];
};

/* Run @q for @user, on the job of @owner if that is not empty. */
void claim_query_start(struct claim_query *c, const struct query *q, const struct xos_user *user,
		       struct bytes owner);
void claim_query_ran(struct claim_query *c);

/* Abandon the steps other than @c->op. */
void claim_query_stop(struct claim_query *c);

/* The key of a job's bucket of the release log. */
struct bytes claim_log_key(struct bytes job, uint8_t out[CLAIM_LOG_KEY_LEN]);

/* A name as a value of the query language. */
const char *claim_quote(struct bytes name, char out[CLAIM_QUOTED_MAX]);

#endif
