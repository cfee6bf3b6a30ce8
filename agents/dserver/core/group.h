/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Who serves a vip. The contact node owns the group and changes it; members
 * have a copy, known by its version.
 */
#ifndef _XOS_DSERVER_GROUP_H
#define _XOS_DSERVER_GROUP_H

#include <common/base/addr.h>
#include <common/base/buf.h>
#include <common/wire/generated/dserver.h>

#define GROUP_NAME_MAX	 WIRE_DS_NAME_MAX
#define GROUP_MEMBER_MAX WIRE_DS_MEMBER_MAX

/* What group_member_set() changes. */
#define GROUP_SET_ADDR	   0x1
#define GROUP_SET_WEIGHT   0x2
#define GROUP_SET_STATE	   0x4
#define GROUP_SET_DEADLINE 0x8

#define GROUP_LISTENING_MAX (WIRE_DS_LISTENING_MAX / 2)
#define GROUP_SERVED_MAX    (WIRE_DS_SERVED_MAX / 2)

/**
 * struct group_health - what a member reports about its servers; unused ports are 0
 * @known: @listening is complete
 * @failing: a configured health check fails
 * @drain: it requests to be drained
 * @program: the vip serves only programs; not reported
 * @leaderless: the member cannot reach their leaders
 * @no_quorum: it cannot reach the grid's store; not reported
 * @fitness: enum wire_ds_fitness
 * @listening: ports of the vip that have a listener
 * @served: ports of the vip on which it has accepted connections
 * @down: ports whose server fails its check
 */
struct group_health {
	bool known;
	bool failing;
	bool drain;
	bool program;
	bool leaderless;
	bool no_quorum;
	uint32_t fitness;
	uint16_t listening[GROUP_LISTENING_MAX];
	uint16_t served[GROUP_SERVED_MAX];
	uint16_t down[GROUP_SERVED_MAX];
};

bool group_health_listens(const struct group_health *h, uint16_t port);

/* Lists of at most GROUP_SERVED_MAX ports, or @max; the unused entries at the end are 0. */
bool group_ports_have(const uint16_t *ports, uint16_t port);
struct bytes group_ports_encode(const uint16_t *ports, uint32_t max, uint8_t *out);
void group_ports_decode(struct bytes in, uint16_t *ports);

/**
 * struct group_probes - what the fast failure detector knows of a member
 * @answers: its host has answered a probe, so that silence means something
 * @unanswered: probes since it was last heard
 * @fired: its epoch has been raised because of this silence
 * @raised: its epoch has risen in the change of the group that is being applied
 * @retain_epoch: it may keep unclaimed connections of this epoch and later ones ...
 * @retain_until_ns: ... until then
 */
struct group_probes {
	bool answers;
	uint32_t unanswered;
	bool fired;
	bool raised;
	uint32_t retain_epoch;
	uint64_t retain_until_ns;
};

/**
 * struct group_member - a member
 * @number: its number in the kernel's tables, never given away again
 * @name: not terminated
 * @name_len: bytes of @name
 * @contact: it is the contact node
 * @addr: care-of address, and port of its agent
 * @weight: share of new clients; 0: none
 * @state: enum wire_ds_member_state
 * @has_left: (contact node) it drains and has said what it has left
 * @left: connections that it still has, as it said last; not part of the group
 * @moved: connections that it has moved away since it drains, as it said last; not part of the group
 * @rate: of these in a second
 * @life: enum wire_ds_member_life; the contact node's word
 * @heard_ns: (contact node) when its agent was heard last; not part of the group
 * @host_ns: (contact node) when its host was heard last; not part of the group
 * @epoch: how often backups were allowed to take over its connections
 * @copies: (contact node) copies that it keeps for others; not part of the group
 * @since: version in which it was last found alive, and given clients: it may lack copies made before
 * @boot: life of its agent, 0 when not known
 * @grace_ns: (contact node) until then others take over what it had; not part of the group
 * @unhealthy: its server is down, as the contact node judges
 * @closed: if not empty, it is @unhealthy only for these ports
 * @self_drained: @state is "draining" at its own request
 * @deadline_s: time after which its drain closes the connections that cannot move; 0: never
 * @unreachable: (contact node) connections through the tunnel fail; not part of the group
 * @blocked: (contact node) as @unreachable, for single ports
 * @reported: (contact node) @health has been received; not part of the group
 * @health: (contact node) its last report; not part of the group
 * @probes: (contact node) state of the fast failure detector; not part of the group
 */
struct group_member {
	uint32_t number;
	uint8_t name[GROUP_NAME_MAX];
	uint8_t name_len;
	bool contact;
	struct xos_addr addr;
	uint32_t weight;
	uint32_t state;
	bool has_left;
	uint32_t left;
	uint64_t moved;
	uint32_t rate;
	uint32_t life;
	uint64_t heard_ns;
	uint64_t host_ns;
	uint32_t epoch;
	uint32_t copies;
	uint64_t since;
	uint64_t boot;
	uint64_t grace_ns;
	bool unhealthy;
	uint16_t closed[GROUP_SERVED_MAX];
	bool self_drained;
	uint32_t deadline_s;
	bool unreachable;
	uint16_t blocked[GROUP_SERVED_MAX];
	bool reported;
	struct group_health health;
	struct group_probes probes;
};

/**
 * struct group - a vip and who serves it
 * @vip: address and port
 * @contact: where the contact node's agent listens
 * @self_contact: this node is the contact node
 * @version: 0 until a group is known
 * @generation: of the pair that issued this version; 0 if release 0.4.0 did, for a vip of its file
 * @next_number: number of the next new member
 * @n: members
 * @member: ordered by number
 */
struct group {
	struct xos_addr vip;
	struct xos_addr contact;
	bool self_contact;
	uint64_t version;
	uint64_t generation;
	uint32_t next_number;
	uint32_t n;
	struct group_member member[GROUP_MEMBER_MAX];
};

static inline struct bytes group_member_name(const struct group_member *m)
{
	return bytes_of(m->name, m->name_len);
}

/**
 * group_given() - what a member is given
 * @g: group
 * @m: member of it
 *
 * What an administrator wants, and not more than a silent member can take. New clients
 * go to one that is suspected or unhealthy when there is nobody else.
 *
 * Return: enum wire_ds_member_state.
 */
uint32_t group_given(const struct group *g, const struct group_member *m);

/**
 * group_find_number() - member by number
 * @g: group
 * @number: number
 *
 * Return: the member or NULL.
 */
const struct group_member *group_find_number(const struct group *g, uint32_t number);

/* Is it to get new clients while it is alive? So has whoever looks after the group decided. */
static inline bool group_gets_clients(const struct group_member *m)
{
	return m->weight && m->state == WIRE_DS_MEMBER_STATE_ACTIVE;
}

/* May it be a backup? When it becomes one again, its @since rises. */
static inline bool group_can_keep(const struct group_member *m)
{
	return group_gets_clients(m) && m->life == WIRE_DS_MEMBER_LIFE_ALIVE && !m->unhealthy;
}

/**
 * group_find() - member by name
 * @g: group
 * @name: name
 *
 * Return: the member or NULL.
 */
const struct group_member *group_find(const struct group *g, struct bytes name);

/**
 * group_find_addr() - member by the address of its agent
 * @g: group
 * @addr: address and port
 *
 * Return: the member or NULL.
 */
const struct group_member *group_find_addr(const struct group *g, const struct xos_addr *addr);

/**
 * group_member_set() - add or change a member
 * @g: group; a new version when something changed
 * @m: the member, known by its name
 * @fields: GROUP_SET_ bits; all count for a new member
 *
 * Return: 1 when something changed, 0; -ENOENT when it is new and GROUP_SET_ADDR
 * is missing; -EEXIST when another member has the address; -ENOSPC; -EINVAL.
 */
int group_member_set(struct group *g, const struct group_member *m, unsigned int fields);

/**
 * group_member_del() - remove a member
 * @g: group; a new version
 * @name: its name
 *
 * Return: 0, -ENOENT, -EBUSY for the contact node.
 */
int group_member_del(struct group *g, struct bytes name);

/**
 * group_booted() - (contact node) the agent of a member says which life it is in
 * @g: group; a new version when that is another one
 * @number: number of the member
 * @boot: its life
 *
 * Copies that it kept in a former life are lost.
 *
 * Return: whether it is another one.
 */
bool group_booted(struct group *g, uint32_t number, uint64_t boot);

/**
 * group_encode() - append a ds-group message
 * @g: group
 * @out: where to
 *
 * Return: 0 or -EMSGSIZE.
 */
[[nodiscard]] int group_encode(const struct group *g, struct buf *out);

/**
 * group_apply() - take over a newer group
 * @g: group; unchanged when @m is not newer or makes no sense
 * @m: decoded message for this vip
 *
 * Return: 1 when it was newer, 0 when not, -EBADMSG when two members share a number,
 * a name or an address.
 */
int group_apply(struct group *g, const struct wire_ds_group *m);

#endif
