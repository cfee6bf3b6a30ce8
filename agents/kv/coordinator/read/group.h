/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Grouped reads: the fast path of a busy coordinator.
 *
 * The plain reads of one event-loop iteration share one dht-versions request to each of as many
 * other replicas as complete a majority. When these have responded, the coordinator reads each key
 * from its own replica; if it is not a replica, one of the responses has the values. If all have the
 * same settled version and agree on the epochs, that is the result of a quorum read that needs no
 * write-back. Any other key is read in the ordinary way.
 */
#ifndef _XOS_KV_COORDINATOR_READ_GROUP_H
#define _XOS_KV_COORDINATOR_READ_GROUP_H

#include <kv/coordinator/read/dht_priv.h>

/* Keys of a group; each has a bit in a word. */
#define GROUP_KEYS     64
/* In a response, the length that stands for no value. */
#define GROUP_NO_VALUE UINT32_MAX

/* group.c: the coordinator's side */
size_t groups_size(const struct dht_config *cfg);
void groups_init(struct dht *dht, struct arena *arena);

/* Return: true if @op has joined a group, and will end like any other operation. */
bool group_join(struct dht *dht, struct dht_op *op);

/* Return: true if @op was in a group. */
bool group_leave(struct dht *dht, struct dht_op *op);

bool group_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

/* group_owner.c */
/* Prefetch the records of as many of the first keys as the store takes at once. */
void group_prefetch(struct dht *dht, uint8_t class, const struct bytes *keys, size_t n);
void group_serve(struct dht *dht, const struct env_peer *from, const struct wire_dht_versions *q);

#endif
