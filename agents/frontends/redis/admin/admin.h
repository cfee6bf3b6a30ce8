/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the commands about connections and the server share. */
#ifndef _XOS_REDIS_ADMIN_ADMIN_H
#define _XOS_REDIS_ADMIN_ADMIN_H

#include <frontends/redis/call.h>

/* Longest text of one call of text_add(). */
#define TEXT_PIECE_MAX 1024

/* Append to a text in a buffer that grows; set @text->grow to reply_grow() and free @text->data. */
__attribute__((format(printf, 2, 3))) void text_add(struct resp_reply *text, const char *fmt, ...);
/* Reply with such a text, and free it. */
enum call_result text_reply(struct call *c, struct resp_reply *text);

static inline enum call_result admin_ok(struct call *c)
{
	resp_simple(c->reply, "OK");
	return CALL_DONE;
}

/* A subcommand; @arity counts all arguments, and is a minimum if negative. Tables end with {}. */
struct subcommand {
	const char *name;
	enum call_result (*exec)(struct call *c);
	int arity;
	const char *usage;
};

/* Run the subcommand that argument 1 names, or HELP. @command is in capitals. */
enum call_result subcommand_run(struct call *c, const char *command,
				const struct subcommand *table);

/* The reply is written if the name is refused. */
enum call_result client_name_set(struct call *c, struct bytes name);
/* Reply to INFO, with the last census as its Keyspace section. */
enum call_result info_reply(struct call *c);
/* Does this INFO command request the section Memory? */
bool info_shows_memory(const struct cmd *cmd);
void info_commandstats(struct resp_reply *text, struct redis *r);
void info_errorstats(struct resp_reply *text, struct redis *r);
#define RUN_ID_TEXT_MAX 33
void run_id_text(const struct redis *r, char text[static RUN_ID_TEXT_MAX]);
struct redis_node_state node_state(const struct redis *r);

#endif
