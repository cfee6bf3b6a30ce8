// SPDX-License-Identifier: GPL-2.0-or-later
/* Whether this node may serve a key now, and the epochs that it reports with the result. */
#include <kv/replica/items.h>

void replica_span_add(struct replica_span *s, struct bytes key)
{
	if (!s->n++)
		s->low = s->high = key;
	else if (MUTANT(txn_round_any_key))
		return;
	else if (bytes_cmp(key, s->low) < 0)
		s->low = key;
	else if (bytes_cmp(key, s->high) > 0)
		s->high = key;
}

void replica_span_check(struct replica_span *s, const struct ring *ring, uint8_t class)
{
	struct bytes cut;

	s->class = class;
	s->uniform = s->n > 2 &&
		     ring_access(ring, class, s->high, true, &s->epoch) == RING_ACCESS_OK &&
		     ring_access_range(ring, class, s->low, s->high, &s->epoch) == RING_ACCESS_OK &&
		     (!ring_epochs_end(ring, s->low, &cut) || bytes_cmp(s->high, cut) < 0);
	if (s->uniform)
		ring_epochs(ring, s->low, &s->epochs);
}

enum ring_access replica_access(const struct replica_span *s, const struct ring *ring,
				uint8_t class, struct bytes key, bool write, uint64_t *epoch)
{
	if (!s->uniform || class != s->class)
		return ring_access(ring, class, key, write, epoch);
	*epoch = s->epoch;
	return RING_ACCESS_OK;
}

struct bytes replica_epochs(const struct replica_span *s, const struct ring *ring, struct bytes key,
			    uint8_t *mem)
{
	struct ring_epochs own;

	if (s->uniform)
		return ring_epochs_put(&s->epochs, mem);
	ring_epochs(ring, key, &own);
	return ring_epochs_put(&own, mem);
}

uint8_t replica_status(enum ring_access access, uint64_t wanted, uint64_t epoch)
{
	switch (access) {
	case RING_ACCESS_OK:
		return !wanted || wanted == epoch ? WIRE_DHT_STATUS_OK : WIRE_DHT_STATUS_STALE;
	case RING_ACCESS_INCOMPLETE:
		return WIRE_DHT_STATUS_INCOMPLETE;
	case RING_ACCESS_MOVING:
		return WIRE_DHT_STATUS_MOVING;
	case RING_ACCESS_NO_LEASE:
		return WIRE_DHT_STATUS_NO_LEASE;
	case RING_ACCESS_RECOVERING:
		return WIRE_DHT_STATUS_RECOVERING;
	default:
		return WIRE_DHT_STATUS_NOT_OWNER;
	}
}
