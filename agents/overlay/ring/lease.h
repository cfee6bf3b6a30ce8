/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of both sides of leases. Private to the ring. */
#ifndef _XOS_RING_LEASE_H
#define _XOS_RING_LEASE_H

#include <overlay/ring/drift.h>
#include <overlay/ring/save.h>
#include <overlay/ring/transfer/overdue.h>
#include <overlay/ring/transfer/pass.h>

/* Leases given to others, and held from others, that are remembered. */
#define RING_LEASES_MAX 128
/* Epochs that wait for the store before they are granted. */
#define RING_NOTES_MAX	16

/**
 * struct ring_lease - a lease given or held
 * @claim: for keys that are being taken over
 * @partial: for one of several ranges that a takeover has left of the common keys
 * @stalled: given: the disk of its holder hangs
 * @class: held: class of who gave it; given: class of who holds it
 * @peer: who holds it, or who gave it
 * @arc: which keys, and for which epoch
 * @until_ns: its end
 * @map_ver: held: state of the map that its giver agreed with, 0: none
 * @drift: held: the clock of its giver
 */
struct ring_lease {
	bool claim;
	bool partial;
	bool stalled;
	uint8_t class;
	struct env_peer peer;
	struct ring_arc arc;
	uint64_t until_ns;
	uint64_t map_ver;
	struct drift drift;
};

/**
 * struct ring_leases - a table of them
 * @n: entries
 * @v: entries
 */
struct ring_leases {
	uint32_t n;
	struct ring_lease *v;
};

/**
 * struct ring_note - a lease that is granted when an epoch is durable
 * @used: the slot is taken
 * @save: write under way
 * @from: who asked
 * @query_id: its question
 * @arc: what it asked for
 * @at: key that it asked at
 * @claim: it takes the arc over
 * @stalled: its disk hangs
 * @step: with @claim: enum wire_ring_step
 * @base: the second epoch of @step
 * @has_was: @was holds, see struct ring_hard
 * @was: part of @arc that had a lower epoch
 */
struct ring_note {
	bool used;
	struct ring_save save;
	struct env_peer from;
	uint64_t query_id;
	struct ring_arc arc;
	struct ring_key at;
	bool claim;
	bool stalled;
	uint8_t step;
	uint64_t base;
	bool has_was;
	struct ring_arc was;
};

/**
 * struct ring_holder - the leases of this node's arc (lease.c)
 * @held: by grantor
 * @renew: the round of renewals
 * @timer: starts the next one
 * @retry: starts one early while a change has left the arc without a lease
 * @retry_ns: its pause
 * @overdue: renewals that cannot wait for the round
 * @passed_ns: when a grantor last reported that this node is superseded
 * @drift_quiet_ns: no further warning about clock rates until then
 * @was_leased: the node has received a lease since its start, so it may have served
 */
struct ring_holder {
	struct ring_leases held;
	struct ring_cover renew;
	struct env_timer timer;
	struct env_timer retry;
	uint64_t retry_ns;
	struct ring_overdue overdue;
	uint64_t passed_ns;
	uint64_t drift_quiet_ns;
	bool was_leased;
};

/**
 * struct ring_grantor - this node's promises to other classes (grant.c)
 * @given: by holder
 * @claims_ns: until then, promises of an earlier owner or run may rule out a takeover
 * @life: incarnation, which differs after each start
 * @note: requests that wait for the store
 */
struct ring_grantor {
	struct ring_leases given;
	uint64_t claims_ns;
	uint64_t life;
	struct ring_note note[RING_NOTES_MAX];
};

#endif
