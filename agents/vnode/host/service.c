// SPDX-License-Identifier: GPL-2.0-or-later
/* What a service says about the request that it works on: the functions of xos_vnode.h. */
#include "runtime.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/siphash.h>

/* Room of a reply at first. */
#define REPLY_LEN 256

/* Room for @len more bytes of reply; not counted as the request's memory. */
static bool reply_room(struct vn_request *rq, size_t len)
{
	size_t need = rq->reply_len + len, cap = rq->reply_cap ? rq->reply_cap : REPLY_LEN;
	uint8_t *mem;

	if (need <= rq->reply_cap)
		return true;
	while (cap < need)
		cap *= 2;
	vn_inside++;
	mem = realloc(rq->reply, cap);
	vn_inside--;
	if (!mem)
		return false;
	rq->reply = mem;
	rq->reply_cap = (uint32_t)cap;
	return true;
}

struct vn_request *replying(void)
{
	return vn_self && (!vn_self->solo || vn_self->request->read) ? vn_self->request : NULL;
}

void reply_insert(struct vn_request *rq, size_t at, struct bytes data)
{
	if (!data.len)
		return;
	if (!reply_room(rq, data.len))
		runtime_die("no memory for a reply");
	memmove(rq->reply + at + data.len, rq->reply + at, rq->reply_len - at);
	memcpy(rq->reply + at, data.data, data.len);
	rq->reply_len += (uint32_t)data.len;
}

int xos_vnode_reply(const void *data, size_t len)
{
	struct vn_request *rq = replying();

	if (!rq)
		return -EINVAL;
	if (!http_fits(rq, len, 0))
		return -EMSGSIZE;
	reply_insert(rq, rq->reply_len, bytes_of(data, len));
	return 0;
}

void xos_vnode_no_more_locks(void)
{
	struct vn_thread *self = scheduled();

	if (self)
		runtime_op(self, VOP_RELAX, NULL, NULL);
}

void xos_vnode_digest(const void *data, size_t len)
{
	struct vn_thread *self = scheduled();

	if (self && len)
		atomic_fetch_add(&self->request->effect,
				 siphash((const uint64_t[2]){ self->t.name }, data, len));
}
