// SPDX-License-Identifier: GPL-2.0-or-later
#include "vnode_spec.h"

#include <common/base/assert.h>

bool vnode_entry_find(const struct desired_state *s, const char *name,
		      struct wire_deploy_entry *out)
{
	const struct desired_entry *e = desired_find(s, VNODE_KIND, name);

	return e && !wire_set_decode(&wire_deploy_entry_set, e->value, out);
}

bool vnode_spec_find(const struct desired_state *s, const char *name, struct vnode_spec *out)
{
	const struct desired_entry *wanted = desired_find(s, VNODE_SPEC_KIND, name);
	struct wire_deploy_spec m;

	if (!wanted || wire_set_decode(&wire_deploy_spec_set, wanted->value, &m))
		m = (struct wire_deploy_spec){ .replicas = 0 };
	*out = (struct vnode_spec){ .replicas = m.replicas };
	if (m.where.len)
		memcpy(out->where, m.where.data, m.where.len);
	return out->replicas;
}

struct desired_change vnode_spec_change(const struct desired_state *s, const char *name,
					const struct vnode_spec *spec,
					uint8_t memory[VNODE_SPEC_SIZE_MAX])
{
	const struct wire_deploy_spec m = { .replicas = spec->replicas,
					    .where = bytes_str(spec->where) };
	const struct desired_entry *old = desired_find(s, VNODE_SPEC_KIND, name);
	struct buf value = buf_of(memory, VNODE_SPEC_SIZE_MAX);
	int err = wire_set_encode(&wire_deploy_spec_set, &m, &value);

	xassert(!err && spec->replicas <= WIRE_VN_MEMBERS_MAX);
	return (struct desired_change){ .kind = VNODE_SPEC_KIND,
					.name = name,
					.value = buf_bytes(&value),
					.remove = !spec->replicas,
					.conditional = true,
					.expected = old ? old->version : 0 };
}
