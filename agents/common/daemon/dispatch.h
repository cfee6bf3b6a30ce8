/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Authorises and routes control requests. An agent lists them in a macro LIST(ROW, RAW), each as
 *
 *	ROW(message, permission, queue, handler, fields of struct dispatch_target...)
 *
 * The fields may use the decoded message m. The handler is called as handler(ctx, client, m); that
 * of a RAW row gets the encoded message instead. DISPATCH_ROWS() turns the list into an array.
 */
#ifndef _XOS_DAEMON_DISPATCH_H
#define _XOS_DAEMON_DISPATCH_H

#include <common/daemon/ask.h>
#include <common/daemon/control.h>
#include <common/env/ratelimit.h>

/* Bytes of the largest decoded request. */
#define DISPATCH_DECODED_MAX 1024

/*
 * Administrators (root and the agent's own user) may send every request. Operators are members of
 * the agents' group. Users are mapped accounts. The dispatcher treats clients of the HTTP API as
 * administrators; only permit_check() in frontends/http/api/api.c restricts them.
 */
enum dispatch_permission {
	ALLOW_ADMINS, /* the default: others are refused before the request is decoded */
	ALLOW_ADMINS_AUDITED, /* each attempt is logged, and refusals are counted */
	ALLOW_BY_HANDLER, /* operators reach the handler, which must check them */
	ALLOW_BY_RULE, /* operators, if the rules give them the table's permission for the target */
	ALLOW_OPERATORS,
	ALLOW_USERS, /* operators, and users with a permission for the target */
	ALLOW_ALL, /* every client of the socket, even while the rules cannot be read */
};

struct permit;

/**
 * struct dispatch_target - what a request acts on
 * @name: the key, topic, job, virtual node or address
 * @check: xosd's check for ALLOW_USERS; without one, users are refused
 * @exempt: ALLOW_BY_RULE does not restrict this request
 * @audit: the action, logged for ALLOW_ADMINS_AUDITED and when vnoded forwards the request
 * @here: vnoded does not forward this request
 * @at: the vnoded that the client has chosen
 */
struct dispatch_target {
	struct bytes name;
	int (*check)(struct permit *p);
	bool exempt;
	const char *audit;
	bool here;
	struct xos_addr at;
};

/* Each agent defines its queues; 0 is none. @handle returns false if it cannot decode @msg. */
struct dispatch_row {
	const struct wire_msg *msg;
	enum dispatch_permission permission;
	int queue;
	bool (*handle)(void *ctx, struct control_client *client, struct bytes msg);
	struct dispatch_target (*target)(const void *m);
};

/**
 * struct dispatch_table - the requests of an agent
 * @agent: its name, for error messages
 * @rows: the last one is zero
 * @right: for ALLOW_BY_RULE, as named in the rules
 * @ebadmsg: a malformed request fails with EBADMSG instead of EOPNOTSUPP
 * @check_user: takes a request of a mapped account, and calls dispatch_admit() if it is permitted.
 *	If NULL, the target must be a virtual node that the user may call
 * @enqueue: takes a permitted request that has a queue, and calls dispatch_run() to run it here
 */
struct dispatch_table {
	const char *agent;
	const struct dispatch_row *rows;
	const char *right;
	bool ebadmsg;
	void (*check_user)(void *ctx, struct control_client *client, uint16_t type,
			   struct bytes msg);
	void (*enqueue)(void *ctx, struct control_client *client, const struct dispatch_row *row,
			struct bytes msg);
};

/* @denied counts the refusals of ALLOW_ADMINS_AUDITED. The other fields are private. */
struct dispatcher {
	uint64_t denied;
	const struct dispatch_table *table;
	struct env *env;
	const char *run_dir;
	void *ctx;
	struct ratelimit refusals;
	struct cds_list_head waiting;
	uint32_t count;
	struct ask ask;
};

/* @d is zeroed. @run_dir has xosd's socket, for ALLOW_BY_RULE. @ctx is passed to all callbacks. */
void dispatcher_init(struct dispatcher *d, const struct dispatch_table *table, struct env_uv *env,
		     const char *run_dir, void *ctx);
/* Drop the requests that wait for xosd, before the socket is closed. Harmless for a zeroed @d. */
void dispatcher_exit(struct dispatcher *d);

/* A control_request_fn: check the permission, then call dispatch_admit(). Closes @fd. */
void dispatch_request(void *dispatcher, struct control_client *client, uint16_t type,
		      struct bytes msg, int fd);
/* Queue or run a permitted request. */
void dispatch_admit(struct dispatcher *d, struct control_client *client,
		    const struct dispatch_row *row, struct bytes msg);
void dispatch_run(struct dispatcher *d, struct control_client *client,
		  const struct dispatch_row *row, struct bytes msg);
void dispatch_unsupported(struct dispatcher *d, struct control_client *client, struct bytes msg);

/* Return: the row, or NULL. */
const struct dispatch_row *dispatch_find(const struct dispatch_table *table, uint16_t type);
/* @out may point into @msg. Return: false if @msg is malformed. */
bool dispatch_target(const struct dispatch_row *row, struct bytes msg, struct dispatch_target *out);

/* clang-format off */
#define DISPATCH_TARGET(message, ...)								\
	static struct dispatch_target target_##message(const void *decoded)			\
	{											\
		const struct wire_##message *m = decoded;					\
												\
		_Static_assert(sizeof(*m) <= DISPATCH_DECODED_MAX, "raise the limit");		\
		return (struct dispatch_target){ __VA_ARGS__ };					\
	}

#define DISPATCH_DECODED(message, permission, queue, handler, ...)				\
	DISPATCH_TARGET(message, __VA_ARGS__)							\
	static bool run_##message(void *ctx, struct control_client *client, struct bytes msg)	\
	{											\
		struct wire_##message m;							\
												\
		if (wire_##message##_decode(msg, &m))						\
			return false;								\
		handler(ctx, client, &m);							\
		return true;									\
	}

#define DISPATCH_RAW(message, permission, queue, handler, ...)					\
	DISPATCH_TARGET(message, __VA_ARGS__)							\
	static bool run_##message(void *ctx, struct control_client *client, struct bytes msg)	\
	{											\
		handler(ctx, client, msg);							\
		return true;									\
	}

#define DISPATCH_ROW(message, permission, queue, ...)						\
	{ &wire_##message##_msg, permission, queue, run_##message, target_##message },

#define DISPATCH_ROWS(name, LIST)								\
	LIST(DISPATCH_DECODED, DISPATCH_RAW)							\
	static const struct dispatch_row name[] = { LIST(DISPATCH_ROW, DISPATCH_ROW) { 0 } }
/* clang-format on */

#endif
