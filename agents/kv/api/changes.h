/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Change streams: the owners of a range report every committed version of its keys, whichever node
 * or interface wrote it. Unlike a watch (watch.h), a stream costs nothing for an idle key, and its
 * user learns when a report may have been lost.
 */
#ifndef _XOS_KV_API_CHANGES_H
#define _XOS_KV_API_CHANGES_H

#include <kv/api/watch.h>

/* The interval of heartbeats, and how many of them an owner may miss. */
#define DHT_CHANGES_TICK_NS (500 * ENV_MS)
#define DHT_CHANGES_MISSES  6

/**
 * struct dht_changes - a stream; in memory of the caller. A callback must not close it
 * @changed: a key was written. Each replica reports that, so versions repeat and are not in order
 * @lost: any key may have changed without a report. It is called when the stream becomes @ready or
 *	@complete, and about once a second while it is not @complete
 * @ctx: argument of both
 * @from: first key, 1 to 32 bytes. Reserved keys are reported only if this is one
 * @to: first key after the range, 1 to 32 bytes
 * @ready: result: the first search for the owners has ended
 * @complete: result: a majority of the owners of every key reports
 * @state: private; NULL while it is closed
 */
struct dht_changes {
	dht_changed_fn changed;
	void (*lost)(void *ctx);
	void *ctx;
	struct bytes from;
	struct bytes to;
	bool ready;
	bool complete;
	struct change_stream *state;
};

/* Streams that a node may have open. */
#define DHT_CHANGES_MAX 4

/* Neither calls a callback, and both may be repeated. */
void dht_changes_open(struct dht *dht, struct dht_changes *changes);
void dht_changes_close(struct dht_changes *changes);
/* Return: true if it was a valid request or report. */
bool dht_changes_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

#endif
