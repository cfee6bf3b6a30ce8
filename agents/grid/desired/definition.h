/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The entries that define virtual nodes (Documentation/design/desired-state.rst). An entry has the
 * definition that is in force in the group's log, or the one that a running operation will put there.
 */
#ifndef _XOS_DESIRED_DEFINITION_H
#define _XOS_DESIRED_DEFINITION_H

#include <common/wire/generated/program.h>
#include <grid/desired/kinds.h>
#include <grid/desired/vnode_spec.h>

/* A command records its own change, under the name of its user. The agents leave it this much time. */
constexpr unsigned int DEFINITION_GRACE_S = 5;
constexpr size_t DEFINITION_SIZE_MAX = WIRE_VOL_META_MAX + VNODE_SPEC_SIZE_MAX + 256;

/* The value of an entry, in @memory. Equal definitions have equal bytes. Empty if it is too large. */
struct bytes definition_of_program(const struct wire_prog_spec *spec, uint64_t size,
				   const struct vnode_spec *placement,
				   uint8_t memory[DEFINITION_SIZE_MAX]);
struct bytes definition_of_service(const struct wire_vn_about *about,
				   const struct vnode_spec *placement,
				   uint8_t memory[DEFINITION_SIZE_MAX]);
/* @value with another operation, or with 0 without one. */
struct bytes definition_for_operation(struct bytes value, uint64_t id,
				      uint8_t memory[DEFINITION_SIZE_MAX]);

/* Return: the entry of either kind, or NULL. */
const struct desired_entry *definition_find(const struct desired_state *s, const char *name);
/* Return: the operation that has stored @e, which may be NULL; or 0. */
uint64_t definition_operation(const struct desired_entry *e);

/*
 * The conditional changes that make @value the only definition of @name; with a NULL @kind, that leave
 * it none. They borrow both. Return: their number, which is 0 if @s agrees already.
 */
uint32_t definition_changes(const struct desired_state *s, const char *name, const char *kind,
			    struct bytes value, struct desired_change out[static 2]);

/* How long an entry has differed from what is in force. Zeroed at first, and when they agree. */
struct definition_drift {
	uint64_t difference;
	uint64_t since_ns;
};

/* Has the same @difference, which is any number that identifies it, lasted for DEFINITION_GRACE_S? */
bool definition_drift_lasts(struct definition_drift *d, uint64_t difference, uint64_t now_ns);

#endif
