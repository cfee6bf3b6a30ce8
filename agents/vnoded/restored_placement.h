/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The placement of a restored service. The grid may be unable to store it for a long time, so a file
 * in the data directory keeps it across restarts. The file is a deploy-place message.
 */
#ifndef _XOS_VNODED_RESTORED_PLACEMENT_H
#define _XOS_VNODED_RESTORED_PLACEMENT_H

#include <common/secure/file_batch.h>
#include <vnode/lifecycle/core/listing.h>

#include "vnoded.h"

/* Write the placement of @l, before its replica exists. */
void restored_placement_save(const struct vnoded *d, const struct listing *l, file_batch_fn done,
			     void *ctx);
void restored_placement_load(struct replica *r);
void restored_placement_remove(const struct vnoded *d, uint64_t group);

#endif
