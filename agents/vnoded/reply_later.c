// SPDX-License-Identifier: GPL-2.0-or-later
#include "reply_later.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <common/secure/file_batch.h>

struct waiter {
	struct vnoded *d;
	struct control_client *client;
	uint32_t seq;
	reply_later_fn reply;
	size_t name_len;
	uint8_t name[];
};

static void work_ended(void *ctx, int err, const char *reason)
{
	struct waiter *w = ctx;

	if (w->reply)
		w->reply(w->d, w->client, w->seq, bytes_of(w->name, w->name_len));
	else
		control_done(w->client, w->seq, 0, NULL);
	control_client_put(w->client);
	free(w);
}

void reply_later(struct vnoded *d, struct control_client *client, uint32_t seq, struct bytes name,
		 reply_later_fn reply)
{
	struct waiter *w = malloc(sizeof(*w) + name.len);

	xassert(w);
	*w = (struct waiter){ d, control_client_get(client), seq, reply, name.len };
	if (name.len)
		memcpy(w->name, name.data, name.len);
	file_batch_submit(file_batch_new(), work_ended, w);
}
