/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Polls some vnodeds for their deploy-status until the owner has seen enough. */
#ifndef _XOS_VNODED_SURVEY_H
#define _XOS_VNODED_SURVEY_H

#include "lifecycle.h"

/* A peer that has not replied for this long is down or cut off. */
#define SURVEY_SILENCE_NS (2 * ENV_SEC)

/* @heard_ns is 0 and @status is zeroed until the first reply. */
struct survey_peer {
	struct xos_addr addr;
	uint64_t heard_ns;
	struct wire_deploy_status status;
	char failure[WIRE_DEPLOY_TEXT_MAX + 1];
};

/**
 * struct survey - zeroed before the first use
 * @query: set by the caller, except for the ticket; its texts are borrowed
 * @poll: called after replies and each round of queries; may stop or restart the survey, or be NULL
 * @ctx: its argument
 * @peers: the latest replies; NULL while the survey is stopped
 * @n: their number
 * @hints: how many of them other peers have suggested, in a survey about a name
 * @d: private
 * @node: private
 * @retry: repeats the query
 * @timer: defers @poll after a reply
 */
struct survey {
	struct wire_deploy_query query;
	void (*poll)(void *ctx);
	void *ctx;
	struct survey_peer *peers;
	uint32_t n;
	uint32_t hints;
	struct vnoded *d;
	struct cds_list_head node;
	struct retry retry;
	struct env_timer timer;
};

/* Start or restart it. @peers may include this vnoded. */
void survey_start(struct vnoded *d, struct survey *s, const struct xos_addr *peers, uint32_t n);
/* The same for the voters of @r, about its group. */
void survey_voters(struct replica *r, struct survey *s);
void survey_stop(struct survey *s);

bool survey_silent(const struct survey *s, const struct survey_peer *p);
/* Has every peer replied, or had the time to? */
bool survey_complete(const struct survey *s);
const struct survey_peer *survey_find(const struct survey *s, const struct xos_addr *addr);

bool survey_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

#endif
