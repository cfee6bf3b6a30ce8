// SPDX-License-Identifier: GPL-2.0-or-later
/* The store of an agent. A program that opens none does not link the storage engines. */
#include <common/daemon/agent.h>

#include <stdio.h>

#include <common/daemon/log.h>

static void store_wakeup(void *ctx)
{
	struct agent *a = ctx;

	env_uv_async_send(a->store_wake);
}

static void store_synced(void *ctx)
{
	struct agent *a = ctx;
	bool failed;

	if (a->disk) {
		failed = store_disk_failed(a->disk);
		store_disk_poll(a->disk);
	} else {
		failed = store_sqlite_failed(a->store);
		store_sqlite_poll(a->store);
	}
	if (failed) {
		disk_watch_log_error(&a->watch);
		log_say(ENV_ERR, "the store failed; stopping");
		env_uv_stop(a->env, 1);
	}
}

/* All that the loop has done since it waited shares a sync. */
static void flush(struct agent *a)
{
	if (a->disk)
		store_disk_flush(a->disk);
}

static void close_store(struct agent *a)
{
	disk_watch_stop(&a->watch);
	store_sqlite_close(a->store);
	store_disk_close(a->disk);
	/* The loop turns once more when it is taken down. */
	a->disk = NULL;
}

static int store_attach(struct agent *a)
{
	static const struct agent_store_ops ops = { .flush = flush, .close = close_store };
	int err = env_uv_async_add(a->env, store_synced, a, &a->store_wake);

	a->store_ops = &ops;
	return err ? agent_fail_errno("event loop", err) : 0;
}

int agent_store(struct agent *a)
{
	struct store_sqlite_config c = { .env = env_uv_env(a->env),
					 .wakeup = store_wakeup,
					 .wakeup_ctx = a };
	char path[AGENT_PATH_MAX], reason[STORE_REASON_MAX];

	snprintf(path, sizeof(path), "%s/store.db", a->config->data_dir);
	c.path = path;
	if (store_attach(a))
		return -1;
	if (store_sqlite_open(&c, &a->store, reason))
		return agent_fail("store", reason);
	a->watch.sqlite = a->store;
	disk_watch_start(&a->watch, c.env, a->config->data_dir);
	return 0;
}

int agent_disk(struct agent *a, uint64_t table_max, uint64_t sqlite_max)
{
	struct store_disk_config c = { .folder = a->config->data_dir,
				       .table_max = table_max,
				       .sqlite_max = sqlite_max,
				       .env = env_uv_env(a->env),
				       .flushed = true,
				       .wakeup = store_wakeup,
				       .wakeup_ctx = a };
	char reason[STORE_REASON_MAX];
	int err;

	if (store_attach(a))
		return -1;
	err = store_disk_open(&c, &a->disk, reason);
	if (err) {
		agent_fail("store", reason);
		return err;
	}
	a->watch.disk = a->disk;
	disk_watch_start(&a->watch, c.env, a->config->data_dir);
	return 0;
}
