// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about the daemon itself: log levels, counters. */
#include <frontends/redis/server/redis_server.h>
#include "requests_impl.h"

#include <errno.h>

#include <common/daemon/log_ctl.h>
#include <grid/desired/retention.h>
#include <grid/hub/hub.h>
#include <common/net/dns/answer.h>

#include "worker/operations.h"

void handle_log_set(struct requests *all, struct control_client *client,
		    const struct wire_ctl_log_set *m)
{
	log_ctl_set(env_uv_env(all->env), client, m);
}

void handle_log_show(struct requests *all, struct control_client *client,
		     const struct wire_ctl_log_show *m)
{
	log_ctl_show(env_uv_env(all->env), client, m->seq);
}

static void report_store(const struct store_disk *store, const struct counter_sink *to)
{
	struct store_cache_counters cache = store_disk_cache_counters(store);
	struct store_journal_stats writes = store_disk_stats(store);
	struct store_sqlite_space space = store_disk_space(store);

	COUNTERS_REPORT(to, STORE_SQLITE_SPACE_COUNTERS, &space);
	COUNTERS_REPORT(to, STORE_JOURNAL_COUNTERS, &writes);
	counter_report(to, "store_scrub_passes",
		       "Background reads of the whole database that found no damage.",
		       store_disk_scrub(store)->passes);
	COUNTERS_REPORT(to, STORE_CACHE_COUNTERS, &cache);
}

static void report_redis(const struct redis_server *s, const struct counter_sink *to)
{
	COUNTERS_REPORT(to, REDIS_SERVER_COUNTERS, redis_server_counters(s));
	COUNTERS_REPORT(to, REDIS_COUNTERS, redis_counters(redis_server_redis(s)));
	COUNTERS_REPORT(to, ACL_COUNTERS, acl_counters(redis_server_acl(s)));
}

void requests_counters(const struct requests *all, const struct counter_sink *to)
{
	node_counters(all->node, to);
	COUNTERS_REPORT(to, ROSTER_COUNTERS, &all->roster->count);
	COUNTERS_REPORT(to, HEALTH_COUNTERS, &all->health);
	COUNTERS_REPORT(to, DESIRED_COUNTERS, desired_counters(all->hub->desired));
	COUNTERS_REPORT(to, HISTORY_COUNTERS, desired_sync_history(all->hub->sync));
	COUNTERS_REPORT(to, OPERATIONS_COUNTERS, &all->operations->count);
	counter_report(to, "worker_starts",
		       "Starts of xos-worker. More than one means that it has died.",
		       all->operations->worker->starts);
	COUNTERS_REPORT(to, API_COUNTERS, &all->api);
	COUNTERS_REPORT(to, LOOKUP_SERVICE_COUNTERS, all->lookup);
	counter_report(to, "lookup_refused", "Lookups dropped because too many were in flight.",
		       all->lookup->served.refused);
	COUNTERS_REPORT(to, SELECT_COUNTERS, select_counters(all->select));
	counter_report(to, "select_releases_unlogged",
		       "Releases of claims that failed because they missed a machine and could "
		       "not be logged.",
		       all->releases_unlogged);
	COUNTERS_REPORT(to, FORWARD_COUNTERS, &select_forward(all->select)->count);
	COUNTERS_REPORT(to, GOSSIP_COUNTERS, &select_atlas(all->select)->gossip);
	COUNTERS_REPORT(to, ATLAS_COUNTERS, &select_atlas(all->select)->count);
	COUNTERS_REPORT(to, DIRECTORY_COUNTERS, directory_counters(all->directory));
	COUNTERS_REPORT(to, KAD_COUNTERS, &directory_kad(all->directory)->count);
	COUNTERS_REPORT(to, KERNEL_LOOKUP_COUNTERS, all->kernel);
	report_store(all->store, to);
	COUNTERS_REPORT(to, ENV_UV_COUNTERS, env_uv_counters(all->env));
	COUNTERS_REPORT(to, SECURE_COUNTERS, secure_counters(all->secure));
	counter_report(to, "control_denied",
		       "Control requests refused because the caller lacks permission.",
		       all->denied + all->dispatcher.denied);
	if (all->redis)
		report_redis(all->redis, to);
	if (all->pages)
		COUNTERS_REPORT(to, PAGES_COUNTERS, pages_counters(all->pages));
	COUNTERS_REPORT(to, CONTROL_COUNTERS, control_counters(all->control));
	COUNTERS_REPORT(to, CLIENT_MEMORY_COUNTERS, env_uv_client_memory(all->env));
	COUNTERS_REPORT(to, REQUESTS_COUNTERS, all);
	COUNTERS_REPORT(to, KV_SESSIONS_COUNTERS, &all->sessions);
	if (all->dns)
		COUNTERS_REPORT(to, DNS_COUNTERS, all->dns);
}

static void counter_seen(void *ctx, const char *name, const char *help, uint64_t value)
{
	struct request *req = ctx;

	REQUEST_SAY(req, ctl_counter, .name = bytes_str(name), .value = value);
}

void handle_counters(struct requests *all, struct control_client *client,
		     const struct wire_ctl_counters *m)
{
	struct request req = { .client = client };

	req.seq = m->seq;
	requests_counters(all, &(struct counter_sink){ counter_seen, &req });
	control_done(client, m->seq, 0, NULL);
}
