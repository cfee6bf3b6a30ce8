/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Disk space in the text output of "status" and "ring show". */
#ifndef _XOS_XOSCTL_CMD_SPACE_H
#define _XOS_XOSCTL_CMD_SPACE_H

#include <common/wire/generated/control.h>

/* Both print nothing if the space is unknown. */
void space_show_grid(const struct wire_ctl_status_item *m);
void space_show_node(const struct wire_ctl_ring_node *m);

#endif
