/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Selects the machines of a virtual node for a command, and checks that each can take a replica. */
#ifndef _XOS_VNODED_SELECTION_H
#define _XOS_VNODED_SELECTION_H

#include "registry.h"
#include "survey.h"

#define SELECTION_REPLICAS 3

/**
 * struct selection - zeroed before use
 * @listing: set by the caller: name, query and number of replicas, and the group and members if it
 *	exists. 0 replicas become SELECTION_REPLICAS, and then one machine is enough for a start.
 *	The selected machines replace the members
 * @file: set by the caller: a service file that is copied to the machines, or empty; borrowed
 * @claim: set by the caller: the prog-claim of a new program, or empty; borrowed
 * @done: called once, possibly at once, with 0 or a negative errno and a message for the user
 * @ctx: its argument
 * @d: private
 * @node: private
 * @needed: private
 * @used: private
 * @placement: private
 * @survey: private
 * @retry: private
 * @since_ns: private
 * @rejection: private: why the last machine was passed over
 */
struct selection {
	struct listing listing;
	struct bytes file;
	struct bytes claim;
	void (*done)(void *ctx, int err, const char *why);
	void *ctx;
	struct vnoded *d;
	struct cds_list_head node;
	uint32_t needed;
	struct xos_addr used[WIRE_VN_MEMBERS_MAX];
	struct placement placement;
	struct survey survey;
	struct env_timer retry;
	uint64_t since_ns;
	char rejection[300];
};

void selection_start(struct vnoded *d, struct selection *s);
/* After a success: check the machines again, replace those that are unfit, and call @done again. */
void selection_resume(struct selection *s);
/* Selections in progress end with -ESHUTDOWN. */
void selections_end(struct vnoded *d);

#endif
