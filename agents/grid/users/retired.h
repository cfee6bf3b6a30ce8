/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The update that revokes the nodes of a retired machine. */
#ifndef _XOS_USERS_RETIRED_H
#define _XOS_USERS_RETIRED_H

#include <grid/users/entries.h>

/* @n is 0 if all nodes are revoked. Otherwise the update fails if the retirement was cancelled. */
struct retired_update {
	struct desired_change changes[DESIRED_CHANGES_MAX];
	uint32_t n;
	char names[DESIRED_CHANGES_MAX][ID_TEXT_MAX];
};

/* @mark is of kind DESIRED_RETIRE. @out borrows @s, and has as many nodes as fit one update. */
void retired_update_make(const struct desired_state *s, const struct desired_entry *mark,
			 struct retired_update *out);

/* Are all nodes of @mark revoked? It may be NULL, and then they are not. */
bool retired_is_revoked(const struct desired_state *s, const struct desired_entry *mark);

/* Set @id to the node at index @i of @mark. Return: false after the last. */
static inline bool retired_node(const struct desired_entry *mark, size_t i, struct xos_id *id)
{
	if (i >= mark->value.len / sizeof(*id))
		return false;
	memcpy(id, mark->value.data + i * sizeof(*id), sizeof(*id));
	return true;
}

#endif
