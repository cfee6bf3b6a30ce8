/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The disk space of the grid in the status of a node. */
#ifndef _XOS_CONTROL_STATUS_SPACE_H
#define _XOS_CONTROL_STATUS_SPACE_H

struct ring;
struct wire_ctl_status_item;

/* Fill in the space-* attributes, if known. They borrow the memory of the member table. */
void status_space(const struct ring *ring, struct wire_ctl_status_item *out);

#endif
