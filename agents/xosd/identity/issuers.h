/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps the issuer key on enough running machines, and reports when it is not. */
#ifndef _XOS_XOSD_ISSUERS_H
#define _XOS_XOSD_ISSUERS_H

#include <common/daemon/agent.h>
#include <grid/desired/desired.h>
#include <grid/roster/roster.h>

/**
 * struct issuers - zeroed, it does nothing
 * @agent: xosd, with certificates
 * @roster: the members
 * @timer: polls
 * @short_ns: since when too few machines have held the key; 0 if enough do
 * @able_ns: since when this node could have appointed a further one; 0 if it cannot
 * @appointed_ns: when it last could
 * @watch: delays the retirement of this machine
 * @obstacle: why that would cost the grid a holder, or NULL
 * @left: the last poll saw that this node has left the ring
 * @dropped: it has tried to delete its key
 * @dropping: that has not ended yet
 */
struct issuers {
	struct agent *agent;
	const struct roster *roster;
	struct env_timer timer;
	uint64_t short_ns;
	uint64_t able_ns;
	uint64_t appointed_ns;
	struct desired_watch watch;
	const char *obstacle;
	bool left;
	bool dropped;
	bool dropping;
};

/* @accepts: this machine may be given the key. */
void issuers_start(struct issuers *i, struct agent *agent, const struct roster *roster,
		   bool accepts);
void issuers_stop(struct issuers *i);

/* Another running holder; port 0 if none is known. */
struct xos_addr issuers_other(struct issuers *i);

#endif
