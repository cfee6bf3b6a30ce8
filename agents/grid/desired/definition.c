// SPDX-License-Identifier: GPL-2.0-or-later
#include "definition.h"

#include <common/env/env.h>

static struct bytes encode(const struct wire_deploy_definition *m, uint8_t *memory)
{
	struct buf b = buf_of(memory, DEFINITION_SIZE_MAX);

	return wire_set_encode(&wire_deploy_definition_set, m, &b) ? bytes_str("") : buf_bytes(&b);
}

static struct wire_deploy_definition placed(const struct vnode_spec *placement)
{
	return (struct wire_deploy_definition){ .placement = { placement->replicas,
							       bytes_str(placement->where) } };
}

struct bytes definition_of_program(const struct wire_prog_spec *spec, uint64_t size,
				   const struct vnode_spec *placement,
				   uint8_t memory[DEFINITION_SIZE_MAX])
{
	struct wire_deploy_definition m = placed(placement);
	struct wire_prog_spec lasting = *spec;
	uint8_t encoded[WIRE_VOL_META_MAX];
	struct buf b = buf_of(encoded, sizeof(encoded));

	lasting.has_fallback = lasting.has_confirms = lasting.has_undone = lasting.has_tried =
		false;
	lasting.has_image_place = lasting.shares_ports = false;
	if (wire_prog_spec_encode(&lasting, &b))
		return bytes_str("");
	m.program = buf_bytes(&b);
	m.size = size;
	m.has_program = m.has_size = true;
	return encode(&m, memory);
}

struct bytes definition_of_service(const struct wire_vn_about *about,
				   const struct vnode_spec *placement,
				   uint8_t memory[DEFINITION_SIZE_MAX])
{
	struct wire_deploy_definition m = placed(placement);

	m.service = *about;
	m.has_service = true;
	return encode(&m, memory);
}

struct bytes definition_for_operation(struct bytes value, uint64_t id,
				      uint8_t memory[DEFINITION_SIZE_MAX])
{
	struct wire_deploy_definition m;

	if (wire_set_decode(&wire_deploy_definition_set, value, &m))
		return value;
	m.operation = id;
	m.has_operation = id;
	return encode(&m, memory);
}

const struct desired_entry *definition_find(const struct desired_state *s, const char *name)
{
	return desired_find(s, DESIRED_PROGRAM, name) ?: desired_find(s, DESIRED_SERVICE, name);
}

uint64_t definition_operation(const struct desired_entry *e)
{
	struct wire_deploy_definition m;

	return e && !wire_set_decode(&wire_deploy_definition_set, e->value, &m) ? m.operation : 0;
}

uint32_t definition_changes(const struct desired_state *s, const char *name, const char *kind,
			    struct bytes value, struct desired_change out[static 2])
{
	static const char *const kinds[] = { DESIRED_PROGRAM, DESIRED_SERVICE };
	uint8_t memory[DEFINITION_SIZE_MAX];
	uint32_t n = 0;

	for (int i = 0; i < 2; i++) {
		const struct desired_entry *e = desired_find(s, kinds[i], name);
		bool wanted = kind && !strcmp(kind, kinds[i]);

		if (e ? wanted && bytes_eq(value, definition_for_operation(e->value, 0, memory)) :
			!wanted)
			continue;
		out[n++] = (struct desired_change){ .kind = kinds[i],
						    .name = name,
						    .value = wanted ? value : bytes_str(""),
						    .remove = !wanted,
						    .conditional = true,
						    .expected = e ? e->version : 0 };
	}
	return n;
}

bool definition_drift_lasts(struct definition_drift *d, uint64_t difference, uint64_t now_ns)
{
	if (!d->since_ns || d->difference != difference)
		*d = (struct definition_drift){ difference, now_ns };
	return now_ns - d->since_ns >= DEFINITION_GRACE_S * ENV_SEC;
}
