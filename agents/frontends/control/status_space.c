// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/control/status_space.h>

#include <common/wire/generated/control.h>
#include <overlay/ring/space/classes.h>

void status_space(const struct ring *ring, struct wire_ctl_status_item *out)
{
	const struct class_space space = class_space_get(ring);

	if (!space.known || !members_ready(ring))
		return;
	out->space_class = space.limit->class;
	out->space_machine = member_bytes(space.limit, MEMBER_MACHINE);
	out->space_usable = space.capacity[space.limit->class];
	out->space_used = space.data;
	out->has_space_class = out->has_space_machine = true;
	out->has_space_usable = out->has_space_used = true;
}
