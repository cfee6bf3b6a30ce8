// SPDX-License-Identifier: GPL-2.0-or-later
#include "record.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

const char *operation_name(uint64_t id, char out[static OPERATION_NAME_SIZE])
{
	snprintf(out, OPERATION_NAME_SIZE, "%020" PRIu64, id);
	return out;
}

static uint64_t id_of(const struct desired_entry *e)
{
	return strtoull(e->name, nullptr, 10);
}

bool operation_decode(const struct desired_entry *e, struct operation *out)
{
	struct operation op = { .id = id_of(e), .version = e->version };

	if (!op.id || wire_set_decode(&wire_operation_record_set, e->value, &op.r))
		return false;
	*out = op;
	return true;
}

uint64_t operation_last_id(const struct desired_state *s)
{
	uint64_t id = 0;

	desired_for_each(e, s, OPERATION_KIND)
		id = id_of(e) > id ? id_of(e) : id;
	return id;
}

bool operation_find(const struct desired_state *s, uint64_t id, struct operation *out)
{
	char name[OPERATION_NAME_SIZE];
	const struct desired_entry *e = desired_find(s, OPERATION_KIND, operation_name(id, name));

	return e && operation_decode(e, out);
}

bool operation_is_active(const struct desired_state *s, uint64_t id)
{
	struct operation op;

	return operation_find(s, id, &op) && operation_excludes(op.r.state, op.r.duty);
}

bool operation_next(const struct desired_state *s, struct operation *op)
{
	desired_for_each(e, s, OPERATION_KIND) {
		if (id_of(e) > op->id && operation_decode(e, op))
			return true;
	}
	return false;
}

void operation_put(struct operation_update *u, const struct operation *op)
{
	struct buf b = buf_of(u->value, sizeof(u->value));

	xassert(op->id && !op->r.ended == !operation_has_ended(op->r.state));
	xassert(!wire_set_encode(&wire_operation_record_set, &op->r, &b));
	u->n = 0;
	u->v[u->n++] = (struct desired_change){ .kind = OPERATION_KIND,
						.name = operation_name(op->id, u->name),
						.value = buf_bytes(&b),
						.touch = true,
						.conditional = true,
						.expected = op->version };
	if (op->r.ended)
		u->v[u->n++] = (struct desired_change){ .kind = OPERATION_LEASE_KIND,
							.name = u->name,
							.remove = true };
}

void operation_end(struct operation_update *u, struct operation op, uint32_t state,
		   const char *failure, uint64_t now_s)
{
	xassert(!op.r.ended && operation_has_ended(state));
	op.r.state = state;
	op.r.ended = now_s ?: 1;
	op.r.failure = bytes_of(failure, strnlen(failure, WIRE_OPERATION_FAILURE_MAX));
	op.r.cancelling = false;
	/* Without a result from its job, the last update of the entry came with its last step. */
	if (op.r.stored && !op.r.version)
		op.r.version = op.version;
	operation_put(u, &op);
}

void operation_cancel(struct operation_update *u, struct operation op, uint64_t now_s)
{
	xassert(!op.r.ended);
	op.r.cancelling = true;
	if (op.r.state == WIRE_OPERATION_STATE_QUEUED)
		operation_end(u, op, WIRE_OPERATION_STATE_CANCELLED,
			      "it was cancelled before it began", now_s);
	else
		operation_put(u, &op);
}

enum operation_permit operation_permit(const struct desired_state *s, uint64_t id, uint32_t attempt,
				       struct operation *out)
{
	if (!operation_find(s, id, out) || out->r.ended ||
	    (out->r.attempts != attempt && !MUTANT(operation_unfenced)))
		return OPERATION_LOST;
	return out->r.cancelling ? OPERATION_CANCELLED : OPERATION_PROCEED;
}

struct wire_operation_item operation_item(const struct operation *op)
{
	const struct wire_operation_record *r = &op->r;

	return (struct wire_operation_item){
		.id = op->id,
		.command = r->command,
		.state = r->state,
		.machine = r->machine,
		.person = r->person,
		.submitted = r->submitted,
		.phase = r->phase,
		.has_phase = r->phase.len && r->state != WIRE_OPERATION_STATE_DONE,
		.duty = r->duty,
		.cancelling = r->cancelling,
		.ended = r->ended,
		.has_ended = r->ended,
		.version = r->version,
		.has_version = r->version,
		.status = r->status,
		.has_status = r->status,
		.failure = r->failure,
		.has_failure = r->failure.len,
	};
}
