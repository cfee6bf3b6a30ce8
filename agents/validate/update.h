/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What xosd checks before it commits an update of the desired state. */
#ifndef _XOS_VALIDATE_UPDATE_H
#define _XOS_VALIDATE_UPDATE_H

#include <grid/desired/state.h>

/*
 * Check the @n @changes that turn @before into @after. A fault that @before has already is accepted,
 * so what an earlier release has stored blocks no other change.
 *
 * Return: 0; -EINVAL or -EDOM (refusal.h) with a message of up to @size bytes in @why; -ENOMEM.
 */
int validate_update(const struct desired_state *before, const struct desired_state *after,
		    const struct desired_change *changes, uint32_t n, char *why, size_t size);

#endif
