/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Each node's copies of the system keys: the few keys that requests for other keys depend on. They stand
 * in for a range that is lost, and only they are refreshed by polling. See
 * Documentation/design/outage.rst.
 */
#ifndef _XOS_SYSKEYS_H
#define _XOS_SYSKEYS_H

#include <node/node.h>

/* The numbers are those on the wire and in the file. */
enum syskey {
	SYSKEY_ACL,
	SYSKEY_DESIRED,
	SYSKEY_SPACES,
	SYSKEY_EVENTS,
	SYSKEY_FLUSH,
	SYSKEY_OBSERVED,
	SYSKEYS
};

/**
 * struct syskeys_config - what the copies depend on
 * @node: the node
 * @keys: the name of each enum syskey; borrowed
 * @polled_max: in a grid of more members, readers use the copies even while the replicas respond
 * @changed: syskeys_image() has changed
 * @ctx: its argument
 */
struct syskeys_config {
	struct node *node;
	const struct bytes *keys;
	uint32_t polled_max;
	void (*changed)(void *ctx);
	void *ctx;
};

#define SYSKEYS_POLLED_MAX 16

struct syskeys;
struct wire_header;

/* @image: an earlier syskeys_image(), or empty. Damaged copies are ignored. Return: NULL without memory. */
struct syskeys *syskeys_create(const struct syskeys_config *config, struct bytes image);
/* Once the node may send. */
void syskeys_start(struct syskeys *s);
/* NULL is ignored. */
void syskeys_destroy(struct syskeys *s);

/**
 * enum syskey_event - what a subscriber is told
 * @SYSKEY_CHANGED: the copy has a new value from the store
 * @SYSKEY_PULLED: it has a new value from another node's copy
 * @SYSKEY_READ: this node has just found it equal to the store's
 * @SYSKEY_VOUCHED: in a large grid, another node has done so recently
 * @SYSKEY_FAILED: the key could not be read
 */
enum syskey_event { SYSKEY_CHANGED, SYSKEY_PULLED, SYSKEY_READ, SYSKEY_VOUCHED, SYSKEY_FAILED };

static inline bool syskey_event_is_change(enum syskey_event event)
{
	return event == SYSKEY_CHANGED || event == SYSKEY_PULLED;
}

/* With @eager, the key is checked every second even while no request uses it. */
struct syskey_subscriber {
	void (*notify)(void *ctx, enum syskey_event event, const struct dht_version *version);
	void *ctx;
	bool eager;
};

/* A key has one subscriber. A zeroed one ends the subscription. */
void syskeys_subscribe(struct syskeys *s, enum syskey key, struct syskey_subscriber subscriber);

/* Return: whether the message is about the copies. */
bool syskeys_recv(struct syskeys *s, const struct env_peer *from, const struct wire_header *h);

/* All copies, encoded. Its @data is for free(), and NULL without memory. */
struct buf syskeys_image(const struct syskeys *s);

struct bytes syskeys_key(const struct syskeys *s, enum syskey key);

/* The value of a copy, however old; empty if there is none. Valid until the next event. */
struct bytes syskeys_value(const struct syskeys *s, enum syskey key);

/* Is the grid large, and the copy recent enough to replace a periodic read? */
bool syskeys_replace_poll(const struct syskeys *s, enum syskey key);

/* Is the node in contact with at least half of the grid, which knows of no later version? */
bool syskeys_informed(const struct syskeys *s, enum syskey key);

/* This node has committed a value. It spreads even if the key's range is lost right now. */
void syskeys_written(struct syskeys *s, enum syskey key, const struct dht_version *version,
		     struct bytes value);

/* Could the members that are down be serving a range among themselves, with their older copies? */
bool syskeys_outnumbered(const struct syskeys *s);

#endif
