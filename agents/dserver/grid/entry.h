/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A vip in the grid's desired state (Documentation/wire/vip.yaml has the meaning of the fields).
 * To create, change or delete a vip, write or remove the entry (VIP_KIND, vip_entry_name()).
 * handoffd does the rest, and reports in the entry of VIP_PLACEMENT_KIND with the same name.
 * A vip of one port, which only the import from handoffd.conf creates, is named ADDRESS:PORT.
 * Decoded strings borrow the entry's value.
 */
#ifndef _XOS_DSERVER_GRID_ENTRY_H
#define _XOS_DSERVER_GRID_ENTRY_H

#include <common/base/addr.h>
#include <common/base/buf.h>
#include <common/wire/generated/vip.h>

#define VIP_KIND	   "vip"
#define VIP_PLACEMENT_KIND "vip-placement"
/* Named ADDRESS:PORT. PEM texts, each a certificate chain and its key, and each ended by a NUL. */
#define VIP_SECRET_KIND	   "secret-vip"

#define VIP_PORTS_MAX	WIRE_VIP_PORTS_MAX
#define VIP_MEMBERS_MAX WIRE_VIP_MEMBERS_MAX

/* Zero is the default of every field. Encoded, it has at most WIRE_VIP_SPEC_SIZE_MAX bytes. */
struct vip_spec {
	uint32_t ports_n;
	struct wire_vip_port ports[VIP_PORTS_MAX];
	struct bytes query;
	struct bytes machines;
	uint32_t members;
	struct xos_addr via;
	struct bytes dev;
	struct bytes check;
	uint32_t deadline_s;
	struct bytes owner;
	uint32_t overrides_n;
	struct wire_vip_override overrides[VIP_MEMBERS_MAX];
	bool all_ports;
};

/* @standby is zero if there is none. */
struct vip_placement {
	uint64_t generation;
	struct xos_addr contact;
	struct xos_addr standby;
	uint64_t applied;
	bool announced;
	uint32_t n;
	struct wire_vip_member members[VIP_MEMBERS_MAX];
	bool had_ports;
};

/* The address without its port. Return: @out. */
const char *vip_entry_name(const struct xos_addr *vip, char out[XOS_ADDR_STR_MAX]);

/* Is it a unicast address that other machines could reach? */
bool vip_address_usable(const struct xos_addr *vip);

/* These four return 0 or a negative errno. */
[[nodiscard]] int vip_spec_encode(const struct vip_spec *s, struct buf *out);
[[nodiscard]] int vip_spec_decode(struct bytes value, struct vip_spec *out);
[[nodiscard]] int vip_placement_encode(const struct vip_placement *p, struct buf *out);
[[nodiscard]] int vip_placement_decode(struct bytes value, struct vip_placement *out);

/* The settings of a member, or the defaults. */
struct wire_vip_override vip_spec_override(const struct vip_spec *s, struct bytes name);

/* Are ports open that @s does not list? @s includes the ports of the vip's sites. */
bool vip_opens_all_ports(const struct vip_spec *s, const struct vip_placement *p);

/* Does the list of machines allow this one? */
bool vip_spec_allows(const struct vip_spec *s, struct bytes name, const struct xos_addr *addr);

/* May the virtual node @owner maintain it? It may take over one that has only its @port. */
bool vip_spec_available(const struct vip_spec *s, struct bytes owner, uint16_t port);

/* Return: the member whose agent listens at @addr, or NULL. */
const struct wire_vip_member *vip_placement_find(const struct vip_placement *p,
						 const struct xos_addr *addr);

static inline struct bytes vip_member_machine(const struct wire_vip_member *m)
{
	return m->has_machine ? m->machine : m->name;
}

#endif
