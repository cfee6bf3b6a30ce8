/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The basis: items that a node keeps outside of its arc, so that a later copy of their range
 * transfers only what differs. They are never served. Private to the ring.
 */
#ifndef _XOS_OVERLAY_BASIS_H
#define _XOS_OVERLAY_BASIS_H

#include <overlay/ring/ring.h>

/**
 * struct ring_basis - the state of the basis
 * @kept: there is one; durable, with @range
 * @range: its keys
 * @until_ns: when an owner deletes what its arc does not include; 0: not set yet
 * @source: of the members surveyed for a join, the one that owns the most of @range
 * @shared: the size of the basis within its arc; 0: there is no such member
 */
struct ring_basis {
	bool kept;
	struct ring_arc range;
	uint64_t until_ns;
	struct env_peer source;
	uint64_t shared;
};

/* Return: the range of the basis, or NULL. */
const struct ring_arc *ring_basis(const struct ring *ring);

/* The node loses @range, or has copied a part of it. A basis elsewhere is given up. */
void ring_basis_keep(struct ring *ring, const struct ring_arc *range);

/* Get the range of all items that must not be deleted. Return: false if there is none. */
bool ring_basis_spared(const struct ring *ring, struct ring_arc *out);

/* The size of the items that an owner keeps outside its arc. */
uint64_t ring_basis_size(struct ring *ring);

/* In each round of an owner's maintenance. */
void ring_basis_tick(struct ring *ring);

/* A survey for a join has found @m. */
void ring_basis_consider(struct ring *ring, const struct ring_member *m);

/* Replace @source, which was chosen for a join of @class, if another one saves traffic. */
void ring_basis_source(const struct ring *ring, uint8_t class, struct env_peer *source);

/* Choose the end of this node's arc for a node with @basis. Return: false if any will do. */
bool ring_basis_part(struct ring *ring, const struct ring_arc *basis, struct ring_arc *out);

#endif
