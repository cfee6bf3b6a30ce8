/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cores that make up a node. */
#ifndef _XOS_NODE_PRIV_H
#define _XOS_NODE_PRIV_H

#include <node/node.h>

struct node {
	struct env *env;
	struct suspect suspect;
	struct ring_link link;
	struct ring *ring;
	struct witness *witness;
	struct dht *dht;
	struct hot *hot;
	struct txns *txns;
	struct gc *gc;
	struct pubsub *pubsub;
	node_recv_fn frontend;
	void *frontend_ctx;
	uint64_t received;
	uint64_t refused;
	uint64_t unknown;
};

#endif
