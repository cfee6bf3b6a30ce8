/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Replies to commands that have begun background file work. */
#ifndef _XOS_VNODED_REPLY_LATER_H
#define _XOS_VNODED_REPLY_LATER_H

#include "vnoded.h"

/* @name is the copy of the one that reply_later() was given. */
typedef void (*reply_later_fn)(struct vnoded *d, struct control_client *client, uint32_t seq,
			       struct bytes name);

/* Call @reply when the file work so far has ended. NULL reports success. */
void reply_later(struct vnoded *d, struct control_client *client, uint32_t seq, struct bytes name,
		 reply_later_fn reply);

#endif
