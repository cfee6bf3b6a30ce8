/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Revocation in the grid and at its authority. Each function returns an exit status. */
#ifndef _XOS_XOSCTL_REVOKE_H
#define _XOS_XOSCTL_REVOKE_H

#include "local.h"

struct id_list {
	uint32_t n;
	struct xos_id v[WIRE_IDENTITY_IDS_MAX];
};

int id_list_add(struct id_list *list, const struct xos_id *id);

/*
 * Revoke at the node, unless @l is zeroed, and at the authority, unless @a is NULL. Warnings name
 * the machines that do not enforce it yet.
 */
[[nodiscard]] int revoke_ids(struct local_node *l, struct authority *a, const struct id_list *ids);

/* The same for a user, a machine or an identity. */
int revoke_name(struct local_node *l, struct authority *a, const char *name);

/* Wait until the desired state has the revocations that were made without a quorum. */
int revoke_await_stored(void);

/* As desired_read_latest(), after revoke_await_stored(). */
int revoke_read_latest(const struct desired_state **out);

/*
 * Add the revocations in @records to a copy of @s. @out is NULL if @s has them all.
 * Return: 0, or an error of desired_state_apply(), which is not reported.
 */
int revoke_in_state(const struct desired_state *s, const struct records *records,
		    struct desired_state **out);

#endif
