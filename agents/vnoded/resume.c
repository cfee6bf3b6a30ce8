// SPDX-License-Identifier: GPL-2.0-or-later
/* What a leader does with calls while it is stopping, or while its replay differs from the log. */
#include "vnoded.h"

#include <errno.h>

#include <common/base/assert.h>
#include <vnode/lifecycle/lifecycle.h>
#include <vnode/order/replay.h>

void resume_from_client(struct replica *r, struct control_client *client, uint32_t seq)
{
	uint8_t memory[WIRE_VN_RESUME_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	int err = wire_vn_resume_encode(&(struct wire_vn_resume){ .unused = 0 }, &b);

	xassert(!err);
	call_from_client(r->d, client, seq,
			 &(struct call_request){
				 .kind = CALL_ENTRY, .group = r->id, .args = buf_bytes(&b) });
}

static bool is_resume(const struct call_request *q)
{
	struct wire_header h;

	return q->kind == CALL_ENTRY && !wire_header_decode(q->args, &h) &&
	       h.type == WIRE_VN_RESUME;
}

bool leader_refuses(struct replica *r, const struct call_request *q, struct wire_vn_answer *a)
{
	bool diverged = vnode_diverged(r->core);
	bool stuck = diverged && order_rebuild_stuck(r->group);

	if (program_answers(r, q, a))
		return true;
	*a = (struct wire_vn_answer){ .result = WIRE_VN_RESULT_BUSY };
	/* A replica that still has the right state must get the chance to rebuild the others. */
	if (is_resume(q)) {
		if (!diverged && !vnode_replaying(r->core))
			*a = (struct wire_vn_answer){ .error = EALREADY };
		return !stuck;
	}
	if (stuck) {
		a->error = ENOTRECOVERABLE;
		a->data = bytes_str(vnode_failure(r->core));
	}
	/* A running request may be waiting for a nested call. */
	return diverged || (r->d->stopping && !q->chain.n) || absence_holds(r);
}
