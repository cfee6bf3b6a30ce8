/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Polls the release log for the jobs that hold this machine. A machine cannot know that it has
 * missed a release, so it polls for as long as it has claims.
 */
#ifndef _XOS_XOSD_CLAIM_POLL_H
#define _XOS_XOSD_CLAIM_POLL_H

#include <frontends/control/claim_query.h>

/* @op reads the bucket @key of the job before @pos. */
struct claim_poll {
	struct env *env;
	struct dht *dht;
	struct select *select;
	struct env_timer timer;
	struct dht_op op;
	uint32_t pos;
	uint8_t key[CLAIM_LOG_KEY_LEN];
};

void claim_poll_start(struct claim_poll *p, struct env *env, struct dht *dht,
		      struct select *select);

/* Harmless without claim_poll_start(). */
void claim_poll_stop(struct claim_poll *p);

#endif
