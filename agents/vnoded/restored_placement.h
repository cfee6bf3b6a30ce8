/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The placement of a restored service. The grid may be unable to store it for a long time, so a file
 * in the data directory keeps it across restarts. The file is a deploy-place message.
 */
#ifndef _XOS_VNODED_RESTORED_PLACEMENT_H
#define _XOS_VNODED_RESTORED_PLACEMENT_H

#include "vnoded.h"

/* Write @r->grid.restored. Return: 0 or a negative errno. */
[[nodiscard]] int restored_placement_save(const struct replica *r);
void restored_placement_load(struct replica *r);
void restored_placement_remove(const struct replica *r);

#endif
