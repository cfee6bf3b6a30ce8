// SPDX-License-Identifier: GPL-2.0-or-later
/* INFO and TIME. The keyspace and its size are those of the grid; the rest is about this node. */
#include <frontends/redis/admin/admin.h>

#include <inttypes.h>
#include <stdio.h>

#define SINCE_RESET(r, field) ((r)->counters.field - (r)->counters_reset.field)

void run_id_text(const struct redis *r, char text[static RUN_ID_TEXT_MAX])
{
	snprintf(text, RUN_ID_TEXT_MAX, "%016" PRIx64 "%016" PRIx64, r->run_id[0], r->run_id[1]);
}

static struct redis_process process_of(const struct redis *r)
{
	struct redis_process p = { 0 };

	if (r->config.process)
		r->config.process(&p);
	return p;
}

static void info_server(struct resp_reply *text, struct redis *r)
{
	uint64_t up = (env_now(r->config.env) - r->started_ns) / ENV_SEC;
	char run_id[RUN_ID_TEXT_MAX];

	run_id_text(r, run_id);
	text_add(text,
		 "redis_version:%s\r\nredis_mode:standalone\r\nxos_version:%s\r\nos:Linux\r\n"
		 "arch_bits:%zu\r\nrun_id:%s\r\nuptime_in_seconds:%" PRIu64
		 "\r\nuptime_in_days:%" PRIu64 "\r\n",
		 REDIS_VERSION, r->config.version, 8 * sizeof(void *), run_id, up, up / 86400);
	text_add(text, "process_id:%" PRIu64 "\r\n", process_of(r).pid);
}

static void info_clients(struct resp_reply *text, struct redis *r)
{
	const struct redis_client *c;
	uint32_t blocked = 0;

	cds_list_for_each_entry(c, &r->clients, node)
		blocked += c->blocked_cmd && !c->closing;
	text_add(text, "connected_clients:%u\r\nmaxclients:%u\r\nblocked_clients:%u\r\n",
		 r->clients_n, r->config.limits.clients_max, blocked);
}

static void size_add(struct resp_reply *text, const char *name, uint64_t bytes)
{
	const char *unit = "BKMGTPE";
	double scaled = (double)bytes;

	for (uint64_t rest = bytes; rest >= 1024; rest /= 1024, unit++)
		scaled /= 1024;
	text_add(text, "%s:%" PRIu64 "\r\n%s_human:%.*f%c\r\n", name, bytes, name,
		 bytes < 1024 ? 0 : 2, scaled, *unit);
}

static void info_memory(struct resp_reply *text, struct redis *r)
{
	size_add(text, "used_memory", cache_used(r));
	size_add(text, "used_memory_rss", process_of(r).rss_bytes);
	size_add(text, "used_memory_peak", cache_peak(r));
	size_add(text, "maxmemory", r->maxmemory);
	text_add(text,
		 "maxmemory_policy:%s\r\nused_memory_dataset:%" PRIu64
		 "\r\nmem_clients_normal:%zu\r\n",
		 r->policy->name, cache_used(r), memory_used(r));
}

static void info_cpu(struct resp_reply *text, struct redis *r)
{
	struct redis_process p = process_of(r);

	text_add(text, "used_cpu_sys:%.6f\r\nused_cpu_user:%.6f\r\n", p.system_s, p.user_s);
}

static void info_persistence(struct resp_reply *text, struct redis *r)
{
	text_add(text, "loading:0\r\nrdb_bgsave_in_progress:0\r\naof_enabled:1\r\n"
		       "aof_rewrite_in_progress:0\r\n");
}

static void info_stats(struct resp_reply *text, struct redis *r)
{
	text_add(text,
		 "total_connections_received:%" PRIu64 "\r\ntotal_commands_processed:%" PRIu64
		 "\r\nrejected_connections:%" PRIu64 "\r\nexpired_keys:%" PRIu64
		 "\r\nevicted_keys:%" PRIu64 "\r\ntotal_error_replies:%" PRIu64 "\r\n",
		 SINCE_RESET(r, clients), SINCE_RESET(r, commands), SINCE_RESET(r, clients_refused),
		 SINCE_RESET(r, expired), SINCE_RESET(r, evicted), r->stats.error_replies);
	text_add(text,
		 "keyspace_hits:%" PRIu64 "\r\nkeyspace_misses:%" PRIu64
		 "\r\ntotal_net_input_bytes:%" PRIu64 "\r\ntotal_net_output_bytes:%" PRIu64 "\r\n",
		 SINCE_RESET(r, hits), SINCE_RESET(r, misses), r->stats.input_bytes,
		 r->stats.output_bytes);
}

static void info_replication(struct resp_reply *text, struct redis *r)
{
	text_add(text, "role:master\r\nconnected_slaves:0\r\n");
}

static void info_cluster(struct resp_reply *text, struct redis *r)
{
	text_add(text, "cluster_enabled:0\r\n");
}

static bool is_requested(const struct call *c, const char *section)
{
	bool by_default = strcmp(section, "Commandstats");

	for (uint32_t i = 1; i < c->argc; i++) {
		if (arg_is(c->argv[i], section) || (by_default && arg_is(c->argv[i], "default")) ||
		    arg_is(c->argv[i], "all") || arg_is(c->argv[i], "everything"))
			return true;
	}
	return c->argc == 1 && by_default;
}

bool info_shows_memory(const struct cmd *cmd)
{
	return is_requested(&(struct call){ .argc = cmd->argc, .argv = cmd->argv }, "Memory");
}

static void node_sections(struct call *c, struct resp_reply *text)
{
	static const struct {
		const char *name;
		void (*write)(struct resp_reply *text, struct redis *r);
	} sections[] = {
		{ "Server", info_server },
		{ "Clients", info_clients },
		{ "Memory", info_memory },
		{ "Persistence", info_persistence },
		{ "Stats", info_stats },
		{ "Replication", info_replication },
		{ "CPU", info_cpu },
		{ "Commandstats", info_commandstats },
		{ "Errorstats", info_errorstats },
		{ "Cluster", info_cluster },
	};

	for (size_t i = 0; i < sizeof(sections) / sizeof(*sections); i++) {
		if (!is_requested(c, sections[i].name))
			continue;
		text_add(text, "%s# %s\r\n", text->len ? "\r\n" : "", sections[i].name);
		sections[i].write(text, c->r);
	}
}

/* @count is NULL for an empty section. */
static void keyspace_section(struct resp_reply *text, const struct db_count *count)
{
	text_add(text, "%s# Keyspace\r\n", text->len ? "\r\n" : "");
	for (uint32_t db = 0; count && db < REDIS_DATABASES; db++, count++) {
		if (count->keys)
			text_add(text, "db%u:keys=%" PRIu64 ",expires=%" PRIu64 ",avg_ttl=%.0f\r\n",
				 db, count->keys, count->expires,
				 count->expires ? count->ttl_ms / (double)count->expires : 0);
	}
}

/* A user who may not count all keys gets an empty section. */
static bool may_count(const struct call *c)
{
	const struct redis_client *client = c->cmd->client;

	return client && (client->admin || acl_state(c->r->config.acl) == ACL_READY) &&
	       client_may_range(client, db_start(0), db_end(0));
}

enum call_result info_reply(struct call *c)
{
	struct resp_reply text = { .grow = reply_grow };
	const struct redis_census *census = &c->r->census;

	node_sections(c, &text);
	if (census->known && is_requested(c, "Keyspace"))
		keyspace_section(&text, may_count(c) ? census->count : NULL);
	return text_reply(c, &text);
}

static enum call_result cmd_info(struct call *c)
{
	if (c->work || !is_requested(c, "Keyspace"))
		return info_reply(c);
	/* Permissions that are not cached are read meanwhile. */
	acl_state(c->r->config.acl);
	return census_wait(c->cmd) ? CALL_WAIT : info_reply(c);
}

enum call_result cmd_info_keyspace(struct call *c)
{
	struct resp_reply text = { .grow = reply_grow };
	const struct db_count *count = NULL;

	if (may_count(c) && census_now(c, &count))
		return CALL_WAIT;
	node_sections(c, &text);
	keyspace_section(&text, count);
	return text_reply(c, &text);
}

/* Inside a transaction, the time by which it judges expiry. */
static enum call_result cmd_time(struct call *c)
{
	uint64_t now_us = c->work ? c->work->now_us : txn_now(c->r->config.txns);
	char text[24];

	resp_array(c->reply, 2);
	snprintf(text, sizeof(text), "%" PRIu64, now_us / 1000000);
	resp_text(c->reply, text);
	snprintf(text, sizeof(text), "%" PRIu64, now_us % 1000000);
	resp_text(c->reply, text);
	return CALL_DONE;
}

static const struct command commands[] = {
	COMMAND(info, -1, CMD_LOCAL | CMD_BEHIND | CMD_USAGE, 0, 0, 0),
	COMMAND(time, 1, CMD_LOCAL, 0, 0, 0),
};
COMMAND_GROUP(info, commands);
