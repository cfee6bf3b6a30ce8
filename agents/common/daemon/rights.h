/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Operators are users of a machine who are in the group of the agents. What they may
 * change is in the rules of the grid (acl/acl.h); root and the agent's own user may do
 * everything, also when the grid does not answer.
 *
 * This stands between a control socket and what handles its requests: a request of an
 * operator that changes something waits here until xosd has said that the rules allow it.
 */
#ifndef _XOS_DAEMON_RIGHTS_H
#define _XOS_DAEMON_RIGHTS_H

#include <common/daemon/control.h>

/* Requests that wait for xosd; further ones are refused. */
#define RIGHTS_WAITING_MAX 64
/* Longest name of an object, in bytes. */
#define RIGHTS_OBJECT_MAX  128

/**
 * struct rights_need - what a request needs
 * @seq: number of the request
 * @right: as in the rules: "place", "handoff"
 * @object: with what; in the message or in @text
 * @text: room for @object
 */
struct rights_need {
	uint32_t seq;
	const char *right;
	struct bytes object;
	char text[RIGHTS_OBJECT_MAX];
};

/**
 * struct rights_config - what it stands between
 * @env: event loop
 * @run_dir: folder of xosd's socket; must live as long
 * @need: what does this request need? false: nothing, or it cannot be decoded
 * @handle: handles what may be done
 * @ctx: argument of @handle
 */
struct rights_config {
	struct env_uv *env;
	const char *run_dir;
	bool (*need)(uint16_t type, struct bytes msg, struct rights_need *need);
	control_request_fn handle;
	void *ctx;
};

struct rights;

/**
 * rights_create() - begin
 * @config: copied
 *
 * Return: NULL without memory.
 */
struct rights *rights_create(const struct rights_config *config);

/**
 * rights_destroy() - forget who waits, before the control server goes
 * @r: rights; NULL is ignored
 */
void rights_destroy(struct rights *r);

/**
 * rights_request() - control_request_fn: pass a request on, now, later or never
 * @ctx: struct rights
 * @client: who asks
 * @type: message type
 * @msg: message
 * @fd: passed on with requests that need no right, closed with others
 */
void rights_request(void *ctx, struct control_client *client, uint16_t type, struct bytes msg,
		    int fd);

#endif
