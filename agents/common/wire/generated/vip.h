/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/vip.yaml
 * by scripts/gen.
 *
 * The values of a distributed server in the grid's desired state. They are stored, not
 * sent.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_VIP_H
#define _XOS_COMMON_WIRE_GENERATED_VIP_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Ports of one vip. */
#define WIRE_VIP_PORTS_MAX 16

/* Members of one vip. */
#define WIRE_VIP_MEMBERS_MAX 64

/* Longest name of a machine, in bytes. */
#define WIRE_VIP_NAME_MAX 63

/**
 * enum wire_vip_state - The state of a member, as its contact node sees it
 * @WIRE_VIP_STATE_STARTING: It has not reported yet.
 * @WIRE_VIP_STATE_SERVING: It gets new clients.
 * @WIRE_VIP_STATE_UNHEALTHY: Its server or the path to it fails.
 * @WIRE_VIP_STATE_DOWN: Its agent does not respond.
 * @WIRE_VIP_STATE_DRAINING: It gets no new clients and still has connections.
 * @WIRE_VIP_STATE_DRAINED: It gets no new clients and has no connections.
 */
enum wire_vip_state {
	WIRE_VIP_STATE_STARTING = 0,
	WIRE_VIP_STATE_SERVING = 1,
	WIRE_VIP_STATE_UNHEALTHY = 2,
	WIRE_VIP_STATE_DOWN = 3,
	WIRE_VIP_STATE_DRAINING = 4,
	WIRE_VIP_STATE_DRAINED = 5,
};

/**
 * wire_vip_state_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_vip_state_name(uint64_t value);

#define WIRE_VIP_PORT_OPTIONS_LEN_MAX 1024

/**
 * struct wire_vip_port - A TCP port of a vip
 * @port: Its number
 * @server: The HTTP server to which frontd forwards the port's requests
 * @tls: frontd accepts HTTPS, with the certificates in the entry secret-vip ADDRESS:PORT
 * @options: Further lines for the section [front] of frontd.conf (at most 1024 bytes)
 * @has_server: is @server there?
 * @has_options: is @options there?
 */
struct wire_vip_port {
	uint16_t port;
	struct xos_addr server;
	bool tls;
	struct bytes options;
	bool has_server;
	bool has_options;
};

extern const struct wire_set wire_vip_port_set;

/**
 * struct wire_vip_port_list - list of struct wire_vip_port
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_vip_port_list {
	const struct wire_vip_port *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_vip_port_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_vip_port_list_next(const struct wire_vip_port_list *l, size_t *pos,
					   struct wire_vip_port *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_vip_port_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_VIP_OVERRIDE_NAME_LEN_MAX 63

/**
 * struct wire_vip_override - What an administrator has set for one member
 * @name: Name of the machine (1 to 63 bytes, UTF-8)
 * @weight: Its share of new clients (0 to 1000)
 * @drain: It is drained
 * @deadline_s: Replaces the vip's drain deadline
 * @has_deadline_s: is @deadline_s there?
 */
struct wire_vip_override {
	struct bytes name;
	uint32_t weight;
	bool drain;
	uint32_t deadline_s;
	bool has_deadline_s;
};

extern const struct wire_set wire_vip_override_set;

/**
 * struct wire_vip_override_list - list of struct wire_vip_override
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_vip_override_list {
	const struct wire_vip_override *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_vip_override_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_vip_override_list_next(const struct wire_vip_override_list *l, size_t *pos,
					       struct wire_vip_override *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_vip_override_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_VIP_MEMBER_NAME_LEN_MAX 63

/**
 * struct wire_vip_member - A machine that the grid has picked
 * @name: Name of the machine (1 to 63 bytes, UTF-8)
 * @addr: Where its handoffd listens
 * @state: Its last known state (enum wire_vip_state)
 * @leaving: It is removed when it has drained
 */
struct wire_vip_member {
	struct bytes name;
	struct xos_addr addr;
	uint32_t state;
	bool leaving;
};

extern const struct wire_set wire_vip_member_set;

/**
 * struct wire_vip_member_list - list of struct wire_vip_member
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_vip_member_list {
	const struct wire_vip_member *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_vip_member_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_vip_member_list_next(const struct wire_vip_member_list *l, size_t *pos,
					     struct wire_vip_member *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_vip_member_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_VIP_SPEC_PORTS_COUNT_MAX	  16
#define WIRE_VIP_SPEC_QUERY_LEN_MAX	  2048
#define WIRE_VIP_SPEC_MACHINES_LEN_MAX	  4096
#define WIRE_VIP_SPEC_DEV_LEN_MAX	  15
#define WIRE_VIP_SPEC_CHECK_LEN_MAX	  255
#define WIRE_VIP_SPEC_OWNER_LEN_MAX	  255
#define WIRE_VIP_SPEC_OVERRIDES_COUNT_MAX 64

/**
 * struct wire_vip_spec - The entry "vip ADDRESS", which says what the administrator wants
 * @ports: Ports that the members serve (at most 16 elements)
 * @query: Selects the members; empty for all machines (at most 2048 bytes, UTF-8)
 * @machines: If not empty, the only eligible machines: names or IP addresses, separated
 *   by commas (at most 4096 bytes, UTF-8)
 * @members: Number of members; 0 for all eligible machines (0 to 64)
 * @via: The router's next hop for a routed vip
 * @dev: The interface towards the clients; if empty, the one in whose subnet the address
 *   is (at most 15 bytes, UTF-8)
 * @check: URL of a health check, or empty (at most 255 bytes, UTF-8)
 * @deadline_s: Time after which a drain closes the connections that cannot move; 0 for
 *   never
 * @owner: The virtual node that maintains this entry, or empty (at most 255 bytes, UTF-8)
 * @overrides: Settings of single members (at most 64 elements)
 * @has_via: is @via there?
 */
struct wire_vip_spec {
	struct wire_vip_port_list ports;
	struct bytes query;
	struct bytes machines;
	uint32_t members;
	struct xos_addr via;
	struct bytes dev;
	struct bytes check;
	uint32_t deadline_s;
	struct bytes owner;
	struct wire_vip_override_list overrides;
	bool has_via;
};

extern const struct wire_set wire_vip_spec_set;

#define WIRE_VIP_PLACEMENT_MEMBERS_COUNT_MAX 64

/**
 * struct wire_vip_placement - The entry "vip-placement ADDRESS", which handoffd maintains
 * @generation: Rises when the pair of contact node and standby changes
 * @contact: The agent that was the contact node when this was written
 * @standby: The other one of the pair
 * @applied: Version of the vip-spec that the states refer to
 * @announced: The contact node has the address on a working link
 * @members: The members (at most 64 elements)
 * @has_standby: is @standby there?
 */
struct wire_vip_placement {
	uint64_t generation;
	struct xos_addr contact;
	struct xos_addr standby;
	uint64_t applied;
	bool announced;
	struct wire_vip_member_list members;
	bool has_standby;
};

extern const struct wire_set wire_vip_placement_set;

/* A whole vip-spec message is never longer. */
#define WIRE_VIP_SPEC_SIZE_MAX 30407

extern const struct wire_msg wire_vip_spec_msg;

/**
 * wire_vip_spec_encode() - append a whole message: The entry "vip ADDRESS", which says
 *   what the administrator wants
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vip_spec_encode(const struct wire_vip_spec *m, struct buf *out)
{
	return wire_encode(&wire_vip_spec_msg, m, out);
}

/**
 * wire_vip_spec_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vip_spec_decode(struct bytes in, struct wire_vip_spec *m)
{
	return wire_decode(&wire_vip_spec_msg, in, m);
}

/**
 * wire_vip_spec_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vip_spec_body_decode(const struct wire_header *h, struct wire_vip_spec *m)
{
	return wire_body_decode(&wire_vip_spec_msg, h, m);
}

/* A whole vip-placement message is never longer. */
#define WIRE_VIP_PLACEMENT_SIZE_MAX 7458

extern const struct wire_msg wire_vip_placement_msg;

/**
 * wire_vip_placement_encode() - append a whole message: The entry "vip-placement
 *   ADDRESS", which handoffd maintains
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vip_placement_encode(const struct wire_vip_placement *m, struct buf *out)
{
	return wire_encode(&wire_vip_placement_msg, m, out);
}

/**
 * wire_vip_placement_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vip_placement_decode(struct bytes in, struct wire_vip_placement *m)
{
	return wire_decode(&wire_vip_placement_msg, in, m);
}

/**
 * wire_vip_placement_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vip_placement_body_decode(const struct wire_header *h,
						 struct wire_vip_placement *m)
{
	return wire_body_decode(&wire_vip_placement_msg, h, m);
}

#endif
