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

int xos_vnode_reply(const void *data, size_t len)
{
	struct vn_request *rq = vn_self ? vn_self->request : NULL;

	if (!rq || (vn_self->solo && !rq->read))
		return -EINVAL;
	if (len > WIRE_VH_REPLY_MAX - rq->reply_len)
		return -EMSGSIZE;
	if (!reply_room(rq, len))
		runtime_die("no memory for a reply");
	if (len)
		memcpy(rq->reply + rq->reply_len, data, len);
	rq->reply_len += (uint32_t)len;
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
