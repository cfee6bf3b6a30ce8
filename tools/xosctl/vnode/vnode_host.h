/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A host of a service that xosctl drives itself, one request at a time, for "vnode check". */
#ifndef _XOS_XOSCTL_VNODE_HOST_H
#define _XOS_XOSCTL_VNODE_HOST_H

#include <common/wire/generated/vnhost.h>
#include <vnoded/process.h>

#define LOCAL_MSG_MAX (256 * 1024)

/**
 * struct local_service - what all hosts of one check have in common
 * @program: path of xos-vnhost
 * @path: path of the service
 * @config: its configuration text
 * @secret: of the imagined group
 */
struct local_service {
	const char *program;
	const char *path;
	const char *config;
	uint8_t secret[WIRE_VH_SECRET_LEN];
};

/**
 * struct local_host - a host
 * @process: its process
 * @follower: it follows the decisions of another host, and its output is discarded
 * @other_machine: it pretends to run on other hardware
 * @start_draws: the service drew random bytes while it started
 * @operations: what the service declares
 * @read_only: for each of them
 * @operation_count: how many
 * @error: why a function has failed
 * @message: the last one received
 */
struct local_host {
	struct process process;
	bool follower;
	bool other_machine;
	bool start_draws;
	char operations[WIRE_VH_OPERATIONS_MAX][WIRE_VH_OP_MAX + 1];
	bool read_only[WIRE_VH_OPERATIONS_MAX];
	uint32_t operation_count;
	char error[300];
	uint8_t message[LOCAL_MSG_MAX];
};

/**
 * struct local_result - hashes of what a request did
 * @error: of the service
 * @reply: its reply
 * @effect: its lock order and digests
 */
struct local_result {
	uint32_t error;
	uint32_t reply;
	uint64_t effect;
};

/* These return false on failure, with a text in @h->error. */

bool local_start(struct local_host *h, const struct local_service *s);

/* Replace the host by a new one that restores its snapshot. */
bool local_restart(struct local_host *h, const struct local_service *s);

/* The leader writes its vh-decisions messages to @decisions, and a follower reads them. */
bool local_request(struct local_host *h, const struct wire_vh_request *m, struct buf *decisions,
		   struct local_result *out);
bool local_state(struct local_host *h, struct wire_vh_state *out);

void local_stop(struct local_host *h);

#endif
