// SPDX-License-Identifier: GPL-2.0-or-later
#include "entry.h"

const char *vip_entry_name(const struct xos_addr *vip, char out[XOS_ADDR_STR_MAX])
{
	struct xos_addr ip = *vip;

	ip.port = 0;
	return xos_addr_format(&ip, out);
}

bool vip_address_usable(const struct xos_addr *vip)
{
	static const uint8_t mapped[12] = { [10] = 0xff, [11] = 0xff };
	const uint8_t *ip = vip->ip;

	if (memcmp(ip, mapped, sizeof(mapped)))
		return ip[0] && ip[0] < 0xfe;
	return ip[12] && ip[12] != 127 && ip[12] < 224 && !(ip[12] == 169 && ip[13] == 254);
}

int vip_spec_encode(const struct vip_spec *s, struct buf *out)
{
	const struct wire_vip_spec m = {
		.ports = { .v = s->ports, .n = s->ports_n },
		.query = s->query,
		.machines = s->machines,
		.members = s->members,
		.via = s->via,
		.has_via = !xos_addr_is_zero(&s->via),
		.dev = s->dev,
		.check = s->check,
		.deadline_s = s->deadline_s,
		.owner = s->owner,
		.overrides = { .v = s->overrides, .n = s->overrides_n },
		.all_ports = s->all_ports,
	};

	return wire_vip_spec_encode(&m, out);
}

int vip_spec_decode(struct bytes value, struct vip_spec *out)
{
	struct wire_vip_spec m;
	int err = wire_vip_spec_decode(value, &m);

	if (err)
		return err;
	*out = (struct vip_spec){ .ports_n = m.ports.n,
				  .query = m.query,
				  .machines = m.machines,
				  .members = m.members,
				  .via = m.via,
				  .dev = m.dev,
				  .check = m.check,
				  .deadline_s = m.deadline_s,
				  .owner = m.owner,
				  .overrides_n = m.overrides.n,
				  .all_ports = m.all_ports };
	for (size_t i = 0, pos = 0; i < out->ports_n; i++)
		wire_vip_port_list_next(&m.ports, &pos, &out->ports[i]);
	for (size_t i = 0, pos = 0; i < out->overrides_n; i++)
		wire_vip_override_list_next(&m.overrides, &pos, &out->overrides[i]);
	return 0;
}

int vip_placement_encode(const struct vip_placement *p, struct buf *out)
{
	const struct wire_vip_placement m = {
		.generation = p->generation,
		.contact = p->contact,
		.standby = p->standby,
		.has_standby = p->standby.port,
		.applied = p->applied,
		.announced = p->announced,
		.members = { .v = p->members, .n = p->n },
		.had_ports = p->had_ports,
	};

	return wire_vip_placement_encode(&m, out);
}

int vip_placement_decode(struct bytes value, struct vip_placement *out)
{
	struct wire_vip_placement m;
	int err = wire_vip_placement_decode(value, &m);

	if (err)
		return err;
	*out = (struct vip_placement){ .generation = m.generation,
				       .contact = m.contact,
				       .standby = m.standby,
				       .applied = m.applied,
				       .announced = m.announced,
				       .n = m.members.n,
				       .had_ports = m.had_ports };
	for (size_t i = 0, pos = 0; i < out->n; i++)
		wire_vip_member_list_next(&m.members, &pos, &out->members[i]);
	return 0;
}

struct wire_vip_override vip_spec_override(const struct vip_spec *s, struct bytes name)
{
	for (uint32_t i = 0; i < s->overrides_n; i++) {
		if (bytes_eq(s->overrides[i].name, name))
			return s->overrides[i];
	}
	return (struct wire_vip_override){ .name = name, .weight = 1 };
}

bool vip_opens_all_ports(const struct vip_spec *s, const struct vip_placement *p)
{
	return s->all_ports || (!s->ports_n && !p->had_ports);
}

bool vip_spec_allows(const struct vip_spec *s, struct bytes name, const struct xos_addr *addr)
{
	char text[XOS_ADDR_STR_MAX];
	struct bytes ip = bytes_str(vip_entry_name(addr, text));

	for (size_t at = 0; at < s->machines.len;) {
		const uint8_t *from = s->machines.data + at;
		const uint8_t *comma = memchr(from, ',', s->machines.len - at);
		struct bytes item =
			bytes_of(from, comma ? (size_t)(comma - from) : s->machines.len - at);

		if (bytes_eq(item, name) || bytes_eq(item, ip))
			return true;
		at += item.len + 1;
	}
	return !s->machines.len;
}

bool vip_spec_available(const struct vip_spec *s, struct bytes owner, uint16_t port)
{
	if (s->owner.len)
		return bytes_eq(s->owner, owner);
	return !s->ports_n || (s->ports_n == 1 && s->ports[0].port == port &&
			       !s->ports[0].has_server && !s->ports[0].sites);
}

const struct wire_vip_member *vip_placement_find(const struct vip_placement *p,
						 const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < p->n; i++) {
		if (xos_addr_eq(&p->members[i].addr, addr))
			return &p->members[i];
	}
	return NULL;
}
