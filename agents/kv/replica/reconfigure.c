// SPDX-License-Identifier: GPL-2.0-or-later
/* The replica's part in a change of the replica count; see struct reconfigure_user. */
#include <kv/replica/owner.h>

#include <kv/api/snapshot.h>

bool replica_drained(struct replica *rp, uint64_t *recovered)
{
	bool drained;

	txn_held_sync(rp);
	drained = !rp->group_n && !rp->groups_full && !rp->held_full;
	for (const struct txn_held *h = rp->held; h < rp->held + rp->held_n; h++) {
		if (h->state == WIRE_DHT_VOTE_STATE_COMMITTED) {
			if (!h->managed && h->id.counter > *recovered)
				*recovered = h->id.counter;
		} else if (h->state != WIRE_DHT_VOTE_STATE_ABORTED) {
			txn_held_doubt(rp, ring_key_bytes(&h->key));
			drained = false;
		}
	}
	for (uint32_t i = 0; i < rp->group_n; i++)
		txn_groups_doubt(rp, ring_key_bytes(&rp->group[i].first));
	return drained;
}

/* Votes are not copied: all are decided before the change commits, and their requests are refused after it. */
int replica_item_merge(struct replica *rp, struct bytes key, struct bytes have, struct bytes other,
		       bool served, struct buf *out)
{
	struct wire_dht_stored own = { 0 }, theirs;
	struct dht_version version;

	if ((have.len && wire_set_decode(&wire_dht_stored_set, have, &own)) ||
	    wire_set_decode(&wire_dht_stored_set, other, &theirs))
		return -EBADMSG;
	version = (struct dht_version){ theirs.counter, theirs.writer };
	if (dht_version_cmp(&version, &(struct dht_version){ own.counter, own.writer }) <= 0)
		return 0;
	if (served)
		dht_pins_offer(rp->dht, key, &own, &version);
	own.counter = version.counter;
	own.writer = version.writer;
	own.tombstone = theirs.tombstone;
	own.has_value = theirs.has_value;
	own.value = theirs.value;
	return wire_set_encode(&wire_dht_stored_set, &own, out);
}
