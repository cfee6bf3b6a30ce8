// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The records of the member table in the node's own store, so they need no quorum. One batch writes
 * two keys: the addresses of all nodes, and the present and former members.
 */
#include <overlay/ring/members/members_priv.h>

#define ADDRESSES_KEY bytes_str("r/known")
#define MEMBERS_KEY   bytes_str("r/roster")
#define ADDRESSES_MAX 512
/* Times the number of records: the pause between two writes. */
#define PAUSE_EACH_NS (100 * ENV_MS)

/* Other nodes supply the records that cannot be read. */
static bool read_key(struct ring *ring, struct bytes key, const struct wire_set *set, void *out)
{
	struct member_image *image = ring->members->records.image;
	struct buf b = buf_of(image->encoded, sizeof(image->encoded));

	return !store_get(ring->store, key, &b) && !wire_set_decode(set, buf_bytes(&b), out);
}

void members_load(struct ring *ring)
{
	struct wire_roster_record members;
	struct wire_ring_known addresses;
	struct wire_roster_entry e;
	struct wire_node node;

	xassert(ring->state == RING_IDLE);
	if (read_key(ring, MEMBERS_KEY, &wire_roster_record_set, &members)) {
		for (size_t pos = 0; wire_roster_entry_list_next(&members.entries, &pos, &e);)
			member_record_import(ring, &e);
	}
	if (read_key(ring, ADDRESSES_KEY, &wire_ring_known_set, &addresses)) {
		for (size_t pos = 0; wire_node_list_next(&addresses.nodes, &pos, &node);)
			members_heard(ring, &node.id, &node.addr);
	}
	ring->members->records.dirty = false;
}

static struct bytes encode(const struct wire_set *set, const void *value, struct buf b)
{
	int err = wire_set_encode(set, value, &b);

	xassert(!err);
	return buf_bytes(&b);
}

static struct bytes encode_addresses(struct ring *ring)
{
	struct wire_node nodes[ADDRESSES_MAX];
	struct wire_ring_known out = { .nodes.v = nodes };

	for (uint32_t i = 0; i < members_known(ring) && out.nodes.n < ADDRESSES_MAX; i++) {
		const struct member_record *r = members_record_at(ring, i);

		if (r->presence != PRESENCE_RETIRED)
			nodes[out.nodes.n++] =
				(struct wire_node){ .id = r->peer.id, .addr = r->peer.addr };
	}
	return encode(&wire_ring_known_set, &out, buf_of(ring->record, RING_RECORD_MAX));
}

/* Members that are up come last: gossip supplies those that do not fit. */
static struct bytes encode_members(struct ring *ring)
{
	const struct member_records *t = &ring->members->records;
	struct wire_roster_record out = { .entries.v = t->image->entries };

	for (int up = 0; up <= 1; up++) {
		for (uint32_t i = 0; i < t->n && out.entries.n < MEMBERS_STORED_MAX; i++) {
			const struct member_record *r = members_record_at(ring, i);

			if (r->presence != PRESENCE_CONTACT && (r->missing_s == 0) == up)
				t->image->entries[out.entries.n++] = member_record_wire(r);
		}
	}
	return encode(&wire_roster_record_set, &out,
		      buf_of(t->image->encoded, sizeof(t->image->encoded)));
}

static void saved(void *ctx, int status)
{
	struct ring *ring = ctx;

	xassert(ring->members->records.saving);
	ring->members->records.saving = false;
	if (status)
		ring_fail(ring, "the list of members could not be stored");
}

/* If the store has no space, a later call tries again. */
void members_save(struct ring *ring, bool urgent)
{
	struct store_op ops[] = { { .key = ADDRESSES_KEY }, { .key = MEMBERS_KEY } };
	struct member_records *t = &ring->members->records;

	if (urgent)
		t->save_ns = 0;
	if (!t->dirty || t->saving || env_now(ring->env) < t->save_ns)
		return;
	ops[0].value = encode_addresses(ring);
	ops[1].value = encode_members(ring);
	t->ticket = (struct store_ticket){ .done = saved, .ctx = ring };
	t->saving = !store_submit(ring->store, ops, 2, &t->ticket);
	t->dirty = !t->saving;
	t->save_ns = env_now(ring->env) + t->n * PAUSE_EACH_NS;
}
