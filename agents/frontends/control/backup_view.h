/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_CONTROL_BACKUP_VIEW_H
#define _XOS_CONTROL_BACKUP_VIEW_H

#include "requests_impl.h"

/* Only a restore limits the bytes. It gets the stored keys, because it deletes them. */
static inline bool backup_view_needed(const struct wire_ctl_key_range *m)
{
	return m->system && !m->subkeys && !m->has_bytes;
}

void backup_view_start(struct requests *all, struct control_client *client,
		       const struct wire_ctl_key_range *m);

#endif
