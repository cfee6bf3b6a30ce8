/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The members that hold the feature level back, for administrators. */
#ifndef _XOS_ROSTER_LEVEL_H
#define _XOS_ROSTER_LEVEL_H

#include <common/env/level.h>
#include <common/wire/generated/control.h>

#define LEVEL_HOLDERS_MAX WIRE_CTL_STATUS_ITEM_LEVEL_HOLDER_COUNT_MAX

struct roster;

/* Set the attributes of @out that concern the level. They borrow @holders and the roster's names. */
void roster_level_status(const struct roster *r,
			 struct wire_ctl_level_holder holders[LEVEL_HOLDERS_MAX],
			 struct wire_ctl_status_item *out);

#endif
