/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Operations, through xosd. Functions that return int report their error and return an exit status. */
#ifndef _XOS_XOSCTL_CMD_OPERATION_H
#define _XOS_XOSCTL_CMD_OPERATION_H

#include <grid/operations/record.h>

/* In scratch memory. */
struct operation_list {
	struct wire_operation_item *v;
	uint32_t n;
};

/* All that this machine knows of, the oldest first. */
int operations_get(struct operation_list *out);
/* For "status": print those that have not ended. A user who may not see them gets nothing. */
void operations_show_pending(void);

#endif
