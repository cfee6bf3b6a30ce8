/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What xosd does when it is asked over its control socket
 * (Documentation/wire/control.rst). A request lives from its message to its
 * ctl-done; those in flight are bounded, and given up when the daemon ends.
 */
#ifndef _XOS_XOSD_REQUESTS_H
#define _XOS_XOSD_REQUESTS_H

#include <common/base/counter.h>
#include <common/daemon/dispatch.h>
#include <common/net/dismissal.h>
#include <common/net/pages.h>
#include <directory/directory.h>
#include <common/env/budget.h>
#include <common/env/env_uv.h>
#include <common/secure/file.h>
#include <common/secure/secure.h>
#include <select/routing/select.h>
#include <common/store/store_disk.h>
#include <common/wire/generated/control.h>

#include <common/secure/secure.h>
#include <grid/health/counters.h>
#include <grid/roster/roster.h>
#include <kv/runner/queues.h>
#include <kv/runner/session.h>
#include <node/kernel_lookup.h>
#include <node/node.h>
#include <node/node_lookup.h>

/* Requests without a queue, such as subscriptions, in flight; further ones are refused and counted. */
#define REQUESTS_MAX	   4096
/* Entries of struct requests.key_users. */
#define REQUEST_KEY_HASHES 4096

#define API_COUNTERS(X)                                                                \
	X(requests, "api_requests", "Requests to the HTTP API.");                      \
	X(failed, "api_failed", "Requests to the HTTP API that ended with an error."); \
	X(denied, "api_denied",                                                        \
	  "Requests to the HTTP API that the user's permissions did not allow.");      \
	X(throttled, "api_throttled",                                                  \
	  "Requests to the HTTP API refused because of the user's quota.");            \
	X(json_waits, "api_json_waits",                                                \
	  "Large requests and responses of the HTTP API that waited for their conversion.")

struct api_counters {
	API_COUNTERS(COUNTER_FIELD);
};

#define REQUESTS_COUNTERS(X)                                                                      \
	X(refused, "requests_refused",                                                            \
	  "Control requests refused because too many were in flight.");                           \
	X(queued, "requests_queued", "Control and HTTP API requests that waited for admission."); \
	X(contended, "requests_contended",                                                        \
	  "Transactions that were queued separately because many others used one of their keys.")

/**
 * struct requests - what requests need, filled by main
 * @env: event loop
 * @node: ring node
 * @roster: members of the grid
 * @departure: takes this node out of the ring
 * @hub: the desired state
 * @lookup: lookups over the network
 * @select: selection of machines
 * @directory: directory
 * @kernel: the kernel's table
 * @secure: authentication of peers, for its counters
 * @store: store of the node
 * @redis: server of the Redis protocol; NULL: none
 * @redis_start: creates that server, which collects the elements of collections; may be NULL
 * @pages: status pages; NULL: none
 * @dns: counters of the DNS server; NULL if there is none
 * @reports: the members' reports on their settings
 * @certificates: those of the sites and vips, or NULL
 * @api: counters of the HTTP API
 * @acl: the permissions of users
 * @access: owner of @acl
 * @health: counters of the health probes
 * @dismissal: whether clients are being sent away
 * @control: control socket, for its counters; set after it was made
 * @config: configuration of the node
 * @attributes: folder of attributes that were given to the node
 * @attributes_changed: reads them again
 * @ctx: its argument
 * @started_ns: env_now() at start
 * @in_flight: private: list of requests
 * @count: private: those of them that REQUESTS_MAX applies to
 * @queue: private: admission, by enum request_queue
 * @admitted: private: the claim of the request whose handler is running
 * @key_users: private: steps of the transactions in QUEUE_WRITE, by the hash of their key
 * @sessions: private: the order of the writes of each connection
 * @codec: private: the format of values
 * @releases_unlogged: releases of claims that missed a machine and could not be logged
 * @denied: requests refused because the caller lacks permission, besides those that
 *	@dispatcher counts
 * @dispatcher: for requests_table
 * @operations: those of this node, with its worker
 */
struct requests {
	struct env_uv *env;
	struct node *node;
	struct roster *roster;
	struct departure *departure;
	struct desired_hub *hub;
	struct lookup_service *lookup;
	struct select *select;
	struct directory *directory;
	struct kernel_lookup *kernel;
	struct secure *secure;
	struct store_disk *store;
	struct control_server *control;
	struct redis_server *redis;
	struct env_timer *redis_start;
	struct pages *pages;
	const struct dns_counters *dns;
	struct settings_reports *reports;
	struct certificates *certificates;
	struct api_counters api;
	struct health_counters health;
	enum dismissal dismissal;
	const struct acl *acl;
	struct access *access;
	const struct node_config *config;
	char attributes[SECURE_PATH_MAX];
	void (*attributes_changed)(void *ctx);
	void *ctx;
	uint64_t started_ns;
	struct cds_list_head in_flight;
	uint32_t count;
	struct budget queue[REQUEST_QUEUES];
	struct budget_claim admitted;
	uint32_t key_users[REQUEST_KEY_HASHES];
	struct kv_sessions sessions;
	struct txn_codec codec;
	REQUESTS_COUNTERS(COUNTER_FIELD);
	uint64_t releases_unlogged;
	uint64_t denied;
	struct dispatcher dispatcher;
	struct operations *operations;
};

/**
 * requests_init() - begin
 * @r: requests, the fields for main filled
 */
void requests_init(struct requests *r);

extern const struct dispatch_table requests_table;

/* Report all counters of the agent, in a fixed order. */
void requests_counters(const struct requests *r, const struct counter_sink *to);

/**
 * requests_status() - how the agent and its grid are
 * @r: requests
 * @walk: a walk of the ring that has come to its end
 * @out: result, but for its number; its texts are as long as @r
 */
void requests_status(const struct requests *r, const struct ring_walk *walk,
		     struct wire_ctl_status_item *out);

/* Describe a node; @listed is its entry in the roster, or NULL. The result borrows from both. */
struct wire_ctl_ring_node requests_ring_node(const struct requests *all,
					     const struct ring_member *m,
					     const struct roster_member *listed);

/* Return: true if too many walks are in flight for another request. @retry has then been set. */
bool requests_walk_waits(const struct requests *all, struct env_timer *retry);

#define WHERE_TEXT_MAX (2 * QUERY_TEXT_MAX + 8)
struct wire_dctl_select;

/* Both steps of a dctl-select as one query, in @out. */
struct bytes request_where_text(const struct wire_dctl_select *m, uint8_t out[WHERE_TEXT_MAX]);

#define REQUESTS_DISMISSED "this node is out of service; use another node"

/* End the waiting requests that @how applies to. Repeat the call for as long as it holds. */
void requests_dismiss(struct requests *r, enum dismissal how);

/**
 * requests_exit() - give all requests up, before the node and the control socket go
 * @r: requests
 */
void requests_exit(struct requests *r);

#endif
