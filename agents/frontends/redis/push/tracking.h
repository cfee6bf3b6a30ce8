/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inside of CLIENT TRACKING (Documentation/design/redis.rst). */
#ifndef _XOS_REDIS_PUSH_TRACKING_H
#define _XOS_REDIS_PUSH_TRACKING_H

#include <common/wire/generated/changes.h>
#include <frontends/redis/push/push.h>
#include <kv/api/changes.h>

enum tracking_flag {
	TRACK_ON = 1 << 0,
	TRACK_BCAST = 1 << 1,
	TRACK_OPTIN = 1 << 2,
	TRACK_OPTOUT = 1 << 3,
	TRACK_NOLOOP = 1 << 4,
};

/**
 * struct redirect - another client receives the invalidations
 * @id: that client; 0: none
 * @found: it has been found
 * @broken: it has disconnected since
 * @local: it, if it is a client of this node
 * @source: else the random number of this redirection
 * @node: its node
 * @asked: responses that are outstanding while that is not known
 * @sequence: of the last message
 * @misses: heartbeats without a response
 */
struct redirect {
	uint64_t id;
	bool found;
	bool broken;
	struct tracker *local;
	uint64_t source;
	struct env_peer node;
	uint32_t asked;
	uint64_t sequence;
	uint32_t misses;
};

/**
 * struct tracker - a client that is tracked, or receives the invalidations of another
 * @node: in struct tracking.trackers
 * @bcast: in struct tracking.bcast
 * @unsent: in struct tracking.unsent
 * @client: the client
 * @flags: enum tracking_flag
 * @caching: CLIENT CACHING applies to its next command
 * @starting: its CLIENT TRACKING ON, until that replies
 * @redirect: see struct redirect
 * @keys: those that it has read
 * @prefixes: for TRACK_BCAST; a list of names
 * @prefixes_n: their number
 * @names: invalidated keys that have not been sent; a list of names
 * @group: the prefix of the last of them
 * @all: instead, all its keys are invalid
 */
struct tracker {
	struct cds_list_head node;
	struct cds_list_head bcast;
	struct cds_list_head unsent;
	struct redis_client *client;
	uint32_t flags;
	bool caching;
	struct cmd *starting;
	struct redirect redirect;
	struct cds_list_head keys;
	struct resp_reply prefixes;
	uint32_t prefixes_n;
	struct resp_reply names;
	size_t group;
	bool all;
};

/**
 * struct tracking - the state of a node, from its first CLIENT TRACKING on
 * @trackers: all
 * @bcast: those with TRACK_BCAST
 * @unsent: those with new invalidations
 * @sources: redirections from other nodes (redirect.c)
 * @table: the tracked keys (keys.c)
 * @changes: open while clients are tracked
 * @idle_ticks: since the last one was
 * @tick: heartbeats
 * @send: for @unsent
 * @start: for struct tracker.starting
 */
struct tracking {
	struct cds_list_head trackers;
	struct cds_list_head bcast;
	struct cds_list_head unsent;
	struct cds_list_head sources;
	struct key_table *table;
	struct dht_changes changes;
	uint32_t idle_ticks;
	struct env_timer tick;
	struct env_timer send;
	struct env_timer start;
};

/* An entry of a list of names, whose format is that of changes-invalidate. */
struct listed_name {
	struct bytes name;
	bool continues;
};

static inline struct bytes names_of(const struct resp_reply *list)
{
	return bytes_of(list->data, list->len);
}

/* invalidate.c */
bool names_add(struct resp_reply *list, struct bytes name, bool continues);
/* Remove the first entry. Return: false if there is none. */
bool names_next(struct bytes *list, struct listed_name *out);
void invalidate_name(struct tracker *t, struct bytes name, bool continues);
void invalidate_all(struct tracker *t);
/* Add the invalidations of another client. */
void invalidate_forwarded(struct tracker *t, struct bytes names, bool all);
void invalidations_send(void *r);

/* tracker.c. Return: NULL without memory. */
struct tracker *tracker_get(struct redis_client *c);

/* options.c: reply to the CLIENT TRACKING commands that no longer have to wait */
void trackers_start(void *r);

/* keys.c */
struct key_table *key_table_new(void);
void key_table_free(struct key_table *table);
void keys_track(struct tracker *t, const struct cmd *cmd);
void keys_forget(struct tracker *t);
/* The callback of the change stream. */
void key_reported(void *r, struct bytes key, const struct dht_version *version);
/* Any key may have changed. Notify the clients that have cached one, or with @always all. */
void keys_lost(struct redis *r, bool always);

/* redirect.c */
/* Return: false if no such client can exist. Otherwise @t->redirect.found is set now or later. */
bool redirect_begin(struct tracker *t, uint64_t id);
void redirect_end(struct tracker *t);
void redirect_send(struct tracker *t, struct bytes names, bool all);
void redirects_tick(struct redis *r);
/* The client, which may be a target, has disconnected. */
void redirects_drop(struct tracker *t);
bool redirect_recv(struct redis *r, const struct env_peer *from, const struct wire_header *h);

#endif
