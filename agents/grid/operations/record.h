/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Operations as entries of the desired state (Documentation/design/operations.rst). Every change of an
 * entry is conditional on the version that was read. These functions are pure.
 */
#ifndef _XOS_OPERATIONS_RECORD_H
#define _XOS_OPERATIONS_RECORD_H

#include <common/wire/generated/operation.h>
#include <grid/desired/state.h>

#define OPERATION_KIND	     "operation"
/* Has the name of an operation that has not ended. Its owner renews the version. */
#define OPERATION_LEASE_KIND "operation-lease"

constexpr size_t OPERATION_NAME_SIZE = 21;
constexpr size_t OPERATION_RECORD_SIZE =
	768 + WIRE_OPERATION_PHASE_MAX + WIRE_OPERATION_FAILURE_MAX;

/* @version is that of the entry, or 0 before it is stored. @r borrows from the state. */
struct operation {
	uint64_t id;
	uint64_t version;
	struct wire_operation_record r;
};

/* The changes of one transaction, which point into @name and @value. */
struct operation_update {
	struct desired_change v[4];
	uint32_t n;
	char name[OPERATION_NAME_SIZE];
	uint8_t value[OPERATION_RECORD_SIZE];
};

static inline bool operation_has_ended(uint32_t state)
{
	return state >= WIRE_OPERATION_STATE_DONE;
}

/* Must later operations wait? */
static inline bool operation_excludes(uint32_t state, bool duty)
{
	return state <= WIRE_OPERATION_STATE_RUNNING && !duty;
}

/* Return: @out. */
const char *operation_name(uint64_t id, char out[static OPERATION_NAME_SIZE]);
/* The number of the latest operation, or 0. */
uint64_t operation_last_id(const struct desired_state *s);
[[nodiscard]] bool operation_decode(const struct desired_entry *e, struct operation *out);
[[nodiscard]] bool operation_find(const struct desired_state *s, uint64_t id,
				  struct operation *out);
/* May the operation @id still change the grid? */
bool operation_is_active(const struct desired_state *s, uint64_t id);
/* Advance @op, which is zeroed at first, to the next operation. Return: false after the last. */
[[nodiscard]] bool operation_next(const struct desired_state *s, struct operation *op);

#define operation_for_each(op, s) for (struct operation op = {}; operation_next(s, &(op));)

/* Make @u store @op. An operation that has ended loses its lease. */
void operation_put(struct operation_update *u, const struct operation *op);
/* The same after giving it a final @state. */
void operation_end(struct operation_update *u, struct operation op, uint32_t state,
		   const char *failure, uint64_t now_s);
/* Make @u cancel @op, which has not ended. */
void operation_cancel(struct operation_update *u, struct operation op, uint64_t now_s);

/**
 * enum operation_permit - may a job begin its next step?
 * @OPERATION_PROCEED: yes, in a transaction that also stores the entry
 * @OPERATION_CANCELLED: no; it reports that it was cancelled
 * @OPERATION_LOST: no; the operation has ended without it, or has a later job
 */
enum operation_permit { OPERATION_PROCEED, OPERATION_CANCELLED, OPERATION_LOST };

enum operation_permit operation_permit(const struct desired_state *s, uint64_t id, uint32_t attempt,
				       struct operation *out);

/* @op as a message, without its number. */
struct wire_operation_item operation_item(const struct operation *op);

#endif
