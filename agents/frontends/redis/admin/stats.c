// SPDX-License-Identifier: GPL-2.0-or-later
/* This node's commands and error replies, for INFO commandstats and errorstats. */
#include <frontends/redis/admin/admin.h>

#include <inttypes.h>

static void error_count(struct redis *r, struct bytes reply)
{
	struct redis_stats *s = &r->stats;
	struct error_stat *e = s->error;
	size_t len = 0;

	s->error_replies++;
	while (len + 1 < reply.len && len < sizeof(e->code) - 1 && reply.data[len + 1] > ' ' &&
	       reply.data[len + 1] != ':')
		len++;
	reply = bytes_of(reply.data + 1, len);
	while (e < s->error + s->errors_n && !bytes_eq(reply, bytes_str(e->code)))
		e++;
	/* Scripts can invent codes without end. */
	if (e == s->error + ERROR_CODES_MAX) {
		r->counters.error_codes_full++;
		return;
	}
	if (e == s->error + s->errors_n)
		memcpy(s->error[s->errors_n++].code, reply.data, len);
	e->count++;
}

static struct command_stat *stat_of(const struct cmd *cmd)
{
	return &cmd->r->stats.command[cmd->number];
}

/* As in Redis, the keys that a command writes are neither hits nor misses. */
static bool is_read(const struct call *c, struct bytes key)
{
	uint32_t flags = c->cmd->def->flags, i = 0;
	struct bytes target = { 0 };

	if (!(flags & (CMD_TO_FIRST | CMD_TO_LAST)))
		return !(flags & CMD_WRITE) || flags & CMD_GETS;
	while (cmd_key(c->cmd, i++, &target) && flags & CMD_TO_LAST)
		;
	/* SORT without STORE has only one key. */
	return key.data != target.data || i == 2;
}

void stats_lookup(struct call *c, struct bytes key, struct item *item)
{
	struct work_effects *e = &c->work->effects;
	uint32_t flags = c->cmd->def->flags;

	/* WATCH, scans, flushes and the commands of the node do not count. */
	if (flags & CMD_NOQUEUE || (!c->cmd->def->first && !c->cmd->def->more_keys))
		return;
	item->touched |= item->exists && !(flags & CMD_PEEKS);
	e->lookups[item->exists] += key.data != e->looked_up && is_read(c, key);
	e->looked_up = key.data;
}

/* The clock stands still during an event, so the CPU time of scripts is a lower bound. */
void stats_stop_clock(struct cmd *cmd)
{
	uint64_t ns = env_now(cmd->r->config.env) - cmd->started_ns;

	if (!cmd->block && ns > cmd->took_ns)
		cmd->took_ns = ns;
}

void stats_count(const struct cmd *cmd)
{
	bool failed = cmd->reply.len && cmd->reply.data[0] == '-';
	struct command_stat *stat;
	const struct cmd *sub;

	cmd->r->stats.output_bytes += cmd->sent;
	if (failed)
		error_count(cmd->r, bytes_of(cmd->reply.data, cmd->reply.len));
	if (!cmd->def || (!cmd->ran && !failed))
		return;
	stat = stat_of(cmd);
	stat->rejected += !cmd->ran;
	stat->calls += cmd->ran;
	stat->failed += cmd->ran && failed;
	stat->ns += cmd->ran ? cmd->took_ns : 0;
	if (cmd->ran && cmd->took_ns / 1000 >= (uint64_t)cmd->r->slowlog.slower_than_us)
		slowlog_add(cmd);
	/* An EXEC that replies with an error or with null has not run its commands. */
	if (cmd->reply.len < 2 || cmd->reply.data[0] != '*' || cmd->reply.data[1] == '-')
		return;
	cds_list_for_each_entry(sub, &cmd->queue, node)
		stat_of(sub)->calls++;
}

void info_commandstats(struct resp_reply *text, struct redis *r)
{
	const struct command *def;

	for (uint32_t i = 0; (def = command_at(i)); i++) {
		const struct command_stat *s = &r->stats.command[command_number(def)];

		if (!s->calls && !s->rejected)
			continue;
		text_add(text,
			 "cmdstat_%s:calls=%" PRIu64 ",usec=%" PRIu64
			 ",usec_per_call=%.2f,rejected_calls=%" PRIu64 ",failed_calls=%" PRIu64
			 "\r\n",
			 def->name, s->calls, s->ns / 1000,
			 s->calls ? (double)s->ns / 1000 / (double)s->calls : 0, s->rejected,
			 s->failed);
	}
}

void info_errorstats(struct resp_reply *text, struct redis *r)
{
	for (uint32_t i = 0; i < r->stats.errors_n; i++)
		text_add(text, "errorstat_%s:count=%" PRIu64 "\r\n", r->stats.error[i].code,
			 r->stats.error[i].count);
}
