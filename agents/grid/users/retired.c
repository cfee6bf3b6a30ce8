// SPDX-License-Identifier: GPL-2.0-or-later
#include <grid/users/retired.h>

#include <common/base/hex.h>

void retired_update_make(const struct desired_state *s, const struct desired_entry *mark,
			 struct retired_update *out)
{
	struct xos_id id;

	out->n = 0;
	for (size_t i = 0; out->n < DESIRED_CHANGES_MAX - 1 && retired_node(mark, i, &id); i++) {
		const char *name = hex_format(id.b, XOS_ID_LEN, out->names[out->n]);

		if (!desired_find(s, DESIRED_REVOKED, name))
			out->changes[out->n++] =
				(struct desired_change){ .kind = DESIRED_REVOKED, .name = name };
	}
	if (out->n)
		out->changes[out->n++] = (struct desired_change){ .kind = mark->kind,
								  .name = mark->name,
								  .value = mark->value,
								  .conditional = true,
								  .expected = mark->version };
}

bool retired_is_revoked(const struct desired_state *s, const struct desired_entry *mark)
{
	struct retired_update update;

	if (!mark)
		return false;
	retired_update_make(s, mark, &update);
	return !update.n;
}
