/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Which requests a replica may have replied to before they were final.
 *
 * Only the replica that ordered a request knows that it has not replied, and so
 * that the request may be skipped (vnode/container/final.c). A shared mapping in
 * the run directory keeps this knowledge when vnoded is killed. It is never
 * synced, so it is discarded after a reboot. Without it nothing unsafe happens,
 * but the group may need the administrator to skip a request.
 */
#ifndef _XOS_VNODED_REPLIED_H
#define _XOS_VNODED_REPLIED_H

#include <stdbool.h>
#include <stdint.h>

struct replied_file;

/** struct replied - the record of one replica; @file is NULL if it cannot be kept */
struct replied {
	struct replied_file *file;
};

void replied_open(struct replied *r, const char *run_dir, uint64_t group);
void replied_close(struct replied *r);
void replied_delete(const char *run_dir, uint64_t group);

/* The replica leads in @term. */
void replied_leads(struct replied *r, uint64_t term);

/* Call this before an early reply is sent. */
void replied_early(struct replied *r, uint64_t index);

/* Did this replica order the entry, and certainly send no early reply to it? */
bool replied_never(const struct replied *r, uint64_t term, uint64_t index);

#endif
