/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Can the virtual nodes with a replica here execute calls? A probe cannot call an operation of an
 * unknown service, so it tests each stage of a call: the stream to the leader (peers.c), a
 * linearisable read of the log (health.c), and the leader's commits and service (service.c).
 */
#ifndef _XOS_VNODED_HEALTH_H
#define _XOS_VNODED_HEALTH_H

#include <stdio.h>

#include <common/wire/generated/health.h>
#include <vnode/order/order.h>

#define VNODE_PROBE_NS	  (2 * ENV_SEC)
#define VNODE_REASON_SIZE (WIRE_HEALTH_REASON_MAX + 1)

struct replica;
struct vnoded;

/* Counters of a replica at the previous round. */
struct service_sample {
	uint64_t commit;
	uint64_t last;
	uint64_t completed;
	uint64_t crashes;
};

/**
 * struct replica_health - what the probes know of one replica
 * @read: the read of the log
 * @reading: @read is in flight
 * @read_ok: one has succeeded since the previous round
 * @applied: last entry applied at the previous round
 * @sample: see service_fault()
 * @responding: voters that respond, this one included
 * @failed_rounds: consecutive rounds in which calls could not succeed
 * @degraded_rounds: consecutive rounds in which a replica was unusable
 * @reason: why the last round failed
 * @leader_reason: the fault that a leader reported last
 * @leader_rounds: rounds for which that report remains valid
 */
struct replica_health {
	struct order_op read;
	bool reading;
	bool read_ok;
	uint64_t applied;
	struct service_sample sample;
	uint32_t responding;
	uint32_t failed_rounds;
	uint32_t degraded_rounds;
	char reason[VNODE_REASON_SIZE];
	char leader_reason[VNODE_REASON_SIZE];
	uint32_t leader_rounds;
};

/* @peers: the machines that share a virtual node with this one. */
struct vnode_health {
	struct env_timer timer;
	struct cds_list_head peers;
};

void vnode_health_start(struct vnoded *d);
void vnode_health_stop(struct vnoded *d);

/* Return: false if the message belongs to no probe. */
bool vnode_health_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

/* Why calls of the virtual node fail; NULL if they succeed. */
const char *replica_outage(const struct replica *r);

void vnode_health_metrics(FILE *f, struct vnoded *d);

/* peers.c. A peer is probed for as long as peer_responds() is called for it in each round. */
bool peer_responds(struct vnoded *d, const struct order_member *m);
void peers_probe(struct vnoded *d);
bool peers_recv(struct vnoded *d, const struct wire_header *h);
void peers_free(struct vnoded *d);

/* service.c. Call it once in a round. Return: true if this replica could not execute a call. */
bool service_fault(struct replica *r, const struct order_info *info, char why[VNODE_REASON_SIZE]);

#endif
