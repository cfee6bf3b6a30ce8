/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Between CLIENT (clients.c) and its requests to the other nodes (remote.c). */
#ifndef _XOS_REDIS_ADMIN_REMOTE_H
#define _XOS_REDIS_ADMIN_REMOTE_H

#include <common/wire/generated/redis.h>
#include <frontends/redis/admin/admin.h>

/**
 * struct clients_result - what an action has found so far
 * @count: clients that it was applied to
 * @text: their lines, see text_add()
 * @after: the last client in @text if there are more, else 0
 */
struct clients_result {
	uint32_t count;
	struct resp_reply text;
	uint64_t after;
};

/*
 * Apply a request to this node's clients. @caller is the client that sent the command; if it is
 * NULL, the lines end at WIRE_REDIS_TEXT_LEN bytes.
 */
void clients_apply(struct redis *r, const struct wire_redis_clients *request,
		   const struct redis_client *caller, bool skip_caller, struct clients_result *out);

/* Write the reply to a CLIENT command, and free @result->text. */
void clients_reply(struct cmd *cmd, struct resp_reply *reply, uint8_t action,
		   struct clients_result *result);

/*
 * Send a request to all other nodes and add their responses to @result. Its filters other than the
 * IDs must lie in the arguments of @cmd. Return: true if @cmd now waits, and will get its reply;
 * false if there is no node to wait for.
 */
bool remote_start(struct cmd *cmd, const struct wire_redis_clients *request,
		  const struct clients_result *result);

#endif
