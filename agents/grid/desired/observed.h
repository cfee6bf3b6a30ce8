/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An update that changes only observed entries stores a *supplement* instead of the whole state: all
 * observed entries. They replace those of any earlier version that has the same other entries.
 */
#ifndef _XOS_DESIRED_OBSERVED_H
#define _XOS_DESIRED_OBSERVED_H

#include <common/base/buf.h>
#include <grid/desired/state.h>

/* Return: the supplement that turns @s into @next, for free(); without data if the whole state must be stored. */
struct buf supplement_make(const struct desired_state *s, const struct desired_state *next);

/* Return: 0; -ESTALE if @supplement is empty or does not belong to @s; -ENOMEM. */
[[nodiscard]] int supplement_apply(const struct desired_state *s, struct bytes supplement,
				   struct desired_state **out);

/* Is @s the latest version that these values of the two keys describe? */
bool supplement_agrees(const struct desired_state *s, struct bytes whole, struct bytes supplement);

#endif
