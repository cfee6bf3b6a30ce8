// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/admin/admin.h>

#include <stdarg.h>
#include <stdio.h>

void text_add(struct resp_reply *text, const char *fmt, ...)
{
	va_list args;
	int n;

	text->grow(text, text->len + TEXT_PIECE_MAX);
	if (text->cap - text->len < TEXT_PIECE_MAX) {
		text->full = true;
		return;
	}
	va_start(args, fmt);
	n = vsnprintf((char *)text->data + text->len, TEXT_PIECE_MAX, fmt, args);
	va_end(args);
	text->len += n < TEXT_PIECE_MAX ? (size_t)n : TEXT_PIECE_MAX - 1;
}

enum call_result text_reply(struct call *c, struct resp_reply *text)
{
	if (!text->full)
		resp_bulk(c->reply, bytes_of(text->data, text->len));
	free(text->data);
	return text->full ? call_refuse(c, "ERR out of memory") : CALL_DONE;
}

static enum call_result subcommand_help(struct call *c, const char *command,
					const struct subcommand *table)
{
	char line[128];
	size_t n = 0;

	while (table[n].name)
		n++;
	resp_array(c->reply, n + 1);
	snprintf(line, sizeof(line),
		 "%s <subcommand> [<arg> [value] [opt] ...]. Subcommands are:", command);
	resp_simple(c->reply, line);
	for (size_t i = 0; i < n; i++)
		resp_simple(c->reply, table[i].usage);
	return CALL_DONE;
}

enum call_result subcommand_run(struct call *c, const char *command, const struct subcommand *table)
{
	const struct subcommand *sub = table;
	int argc = (int)c->argc;

	if (argc == 2 && arg_is(c->argv[1], "help"))
		return subcommand_help(c, command, table);
	while (sub->name && !arg_is(c->argv[1], sub->name))
		sub++;
	if (sub->name && (sub->arity > 0 ? argc == sub->arity : argc >= -sub->arity))
		return sub->exec(c);
	if (c->nested)
		return call_subcommand(c, command);
	if (sub->name)
		resp_error(c->reply, "ERR wrong number of arguments for '%s|%s' command",
			   c->cmd->def->name, sub->name);
	else
		resp_error(c->reply, "ERR unknown subcommand '%.*s'. Try %s HELP.",
			   c->argv[1].len < 128 ? (int)c->argv[1].len : 128, c->argv[1].data,
			   command);
	return CALL_FAILED;
}

struct redis_node_state node_state(const struct redis *r)
{
	struct redis_node_state state = { .serving = true, .replicas = 1 };

	if (r->config.node_state)
		r->config.node_state(r->config.node_ctx, &state);
	return state;
}
