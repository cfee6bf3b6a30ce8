// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The append log and the snapshot store that all replicas share, and the order core on top of them.
 *
 * If either is damaged, vnoded runs without replicas and leaves the files as they are. It sets them
 * aside only for a leader that has a majority without this machine (repair.c), or for a restore.
 */
#include "vnoded.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <common/env/file_work.h>

/* How long a restarted replica waits for members that may know that it was rolled back. */
#define CHECK_NS      (3 * ENV_SEC)
/* Directory that collects damaged files until it gets its final name, "damaged.N". */
#define SETTING_ASIDE "damaged.new"
#define SET_ASIDE_MAX 1000

/* Of a reply that a session remembers; longer ones are given once and then forgotten. */
#define REPLY_REMEMBERED 8192
#define KEY_PAGE_BYTES	 (256 * 1024)
/* Half of a log has to hold the longest update (hot): there is no snapshot before its end. */
#define LOG_BYTES	 (2 * (WIRE_VH_UPDATE_MAX + VNODE_REPLIES_MAX) + 2 * 1024 * 1024)
/* Clients go on while a large state is written and sent: that takes its time. */
#define LOG_ENTRIES	 65536
_Static_assert(VNODE_FULL_BYTES + 2 * 1024 * 1024 <= LOG_BYTES &&
		       VNODE_FULL_ENTRIES + 4096 <= LOG_ENTRIES,
	       "a nearly full log takes the decisions of skipped requests");
/* Of all groups, on the disk. These three are multiplied by log-scale. */
#define LOG_FILES_BYTES	 (1024ULL * 1024 * 1024)
/* A host that begins anew does these again; more when the state is large. */
#define SNAPSHOT_ENTRIES 2048
/* For a member that is late by so many a large state would be worse. */
#define LOG_TRAILING	 (LOG_ENTRIES / 16)
/* Pieces of 64 KiB on their way to a new member, and twice as many to the disk: each turn waits for a sync. */
#define CHUNKS_INFLIGHT	 16
/* Huge pages cost an idle group some MiB, so only the first ones get them. */
#define HUGE_GROUPS_MAX	 16
#define GROUPS_FALLBACK	 16

_Static_assert(VNODE_BYTES_MAX / 4 * 3 > LOG_BYTES && VNODE_ENTRIES_MAX > LOG_ENTRIES,
	       "a container keeps what is in the log, and more");

static void storage_wakeup(void *ctx)
{
	struct vnoded *d = ctx;

	env_uv_async_send(d->wake);
}

void vnoded_disk_failed(struct vnoded *d)
{
	if (!d->disk_failed)
		log_say(ENV_ERR, "the disk failed; stopping");
	d->disk_failed = true;
	env_uv_stop(d->agent.env, 1);
}

static void disk_writable(void *ctx, bool writable)
{
	struct vnoded *d = ctx;

	order_read_only(d->order, !writable);
}

static const char *path_of(const struct vnoded *d, const char *name, char *out)
{
	snprintf(out, AGENT_PATH_MAX, "%s/%s", d->config.agent.data_dir, name);
	return out;
}

static bool exists(const struct vnoded *d, const char *name)
{
	char path[AGENT_PATH_MAX];

	return !access(path_of(d, name, path), F_OK);
}

/* A machine that does not overcommit memory may lack the address space for all groups. */
static void *map_arena(struct order_config *c, size_t *size)
{
	for (;;) {
		void *memory;

		*size = (order_arena_size(c) + 4095) & ~(size_t)4095;
		memory = mmap(NULL, *size, PROT_READ | PROT_WRITE,
			      MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
		if (memory != MAP_FAILED || c->groups_max <= GROUPS_FALLBACK)
			return memory;
		log_say(ENV_WARN,
			"cannot reserve %zu MiB of address space, so only %d virtual nodes fit; lower groups-max or allow overcommit",
			*size >> 20, GROUPS_FALLBACK);
		c->groups_max = GROUPS_FALLBACK;
	}
}

/* Without files the core is never started, and refuses to create a group. */
static int create_order(struct vnoded *d)
{
	struct order_config c = {
		.groups_max = (uint32_t)d->config.groups_max,
		.tick_ns = d->config.heartbeat_ms * ENV_MS,
		.check_ns = CHECK_NS,
		.sessions_max = (uint32_t)d->config.sessions_max,
		.keys_max = (uint32_t)d->config.keys_max,
		.keytab = { .capacity = VNODED_KEYS_MAX,
			    .reply_bytes = VNODED_KEY_REPLIES_MAX,
			    .page_bytes = KEY_PAGE_BYTES,
			    .alloc = calloc,
			    .free = free },
		.reply_max = REPLY_REMEMBERED,
		.log_bytes = vnoded_scale(&d->config) * LOG_BYTES,
		.log_entries = vnoded_scale(&d->config) * LOG_ENTRIES,
		.snapshot_entries = SNAPSHOT_ENTRIES,
		.trailing = LOG_TRAILING,
		.chunks_inflight = CHUNKS_INFLIGHT,
		.ops_max = 2 * VNODED_CALLS_MAX,
	};
	size_t size;
	void *memory = map_arena(&c, &size);

	if (memory == MAP_FAILED)
		return agent_fail_errno("memory", -ENOMEM);
	if (d->memory)
		munmap(d->memory, d->arena.size);
	d->memory = memory;
	d->groups_max = c.groups_max;
	/* In a virtual machine a page fault may take longer than a request. */
	madvise(memory,
		c.groups_max <= HUGE_GROUPS_MAX ? size : size / c.groups_max * HUGE_GROUPS_MAX,
		MADV_HUGEPAGE);
	arena_init(&d->arena, memory, size);
	d->order = order_init(&d->arena, env_uv_env(d->agent.env),
			      d->log ? store_log_file_log(d->log) : NULL,
			      d->store ? store_sqlite_store(d->store) : NULL, &d->agent.id, &c);
	return 0;
}

void storage_close(struct vnoded *d)
{
	struct replica *r, *next;

	cds_list_for_each_entry_safe(r, next, &d->replicas, node)
		replica_close(r, false);
	if (d->order)
		order_stop(d->order);
	disk_watch_stop(&d->agent.watch);
	store_log_file_close(d->log);
	store_sqlite_close(d->store);
	d->log = NULL;
	d->store = NULL;
}

static int run_without_files(struct vnoded *d, const char *reason)
{
	health_report(
		HEALTH_vnode_storage, HEALTH_CRITICAL,
		"the data directory is damaged, so no replica runs here: %s; virtual nodes with"
		" a healthy majority repair it, otherwise use 'xosctl vnode restore'",
		reason);
	storage_close(d);
	return create_order(d);
}

static void storage_synced(void *ctx)
{
	struct vnoded *d = ctx;

	if (!d->store)
		return;
	store_sqlite_poll(d->store);
	store_log_file_poll(d->log);
	if (!store_sqlite_failed(d->store) && !store_log_file_failed(d->log) &&
	    !order_failed(d->order))
		return;
	if (!store_sqlite_damaged(d->store) || run_without_files(d, "store.db has a corrupt page"))
		vnoded_disk_failed(d);
}

static int open_files(struct vnoded *d, char *reason)
{
	char store_path[AGENT_PATH_MAX], log_path[AGENT_PATH_MAX], second[STORE_REASON_MAX];
	struct store_sqlite_config store = { .path = path_of(d, "store.db", store_path),
					     .env = env_uv_env(d->agent.env),
					     .wakeup = storage_wakeup,
					     .wakeup_ctx = d };
	struct store_log_file_config log = { .path = path_of(d, "log", log_path),
					     .bytes_max =
						     vnoded_scale(&d->config) * LOG_FILES_BYTES,
					     .wakeup = storage_wakeup,
					     .wakeup_ctx = d };
	bool has_store = exists(d, "store.db");
	int err = -EBADMSG;

	/* The log is created first. */
	if (has_store && !exists(d, "log"))
		snprintf(reason, STORE_REASON_MAX, "%.200s is missing", log_path);
	else
		err = store_log_file_open(&log, &d->log, reason);
	if (!err)
		return store_sqlite_open(&store, &d->store, reason);
	/* A later release may keep its log in another way. */
	if (!has_store || store_sqlite_open(&store, &d->store, second) != -EPROTO)
		return err;
	memcpy(reason, second, sizeof(second));
	return -EPROTO;
}

static int storage_open(struct vnoded *d)
{
	char reason[STORE_REASON_MAX];
	int err = open_files(d, reason);

	if (err)
		return err == -EBADMSG ? run_without_files(d, reason) : agent_fail("store", reason);
	if (create_order(d))
		return -1;
	err = order_start(d->order);
	if (err == -EBADMSG)
		return run_without_files(d, "a synced record of the log is corrupt or missing");
	if (err == -EPROTO)
		return agent_fail(
			"log",
			"a record is invalid or was written by a later release; install that release, or restore a backup");
	if (err)
		return agent_fail_errno("log", err);
	d->agent.watch = (struct disk_watch){
		.sqlite = d->store, .log = d->log, .polled = disk_writable, .ctx = d
	};
	disk_watch_start(&d->agent.watch, env_uv_env(d->agent.env), d->config.agent.data_dir);
	return 0;
}

/* Can be repeated after a crash. Return: N of the directory "damaged.N", or a negative errno. */
static int move_files(int dir)
{
	static const char *const names[] = { "log", "store.db", "store.db-wal", "store.db-shm",
					     ("store.db" STORE_SQLITE_DURABLE) };
	char to[64];

	if ((mkdirat(dir, SETTING_ASIDE, 0700) && errno != EEXIST) || fsync(dir))
		return -errno;
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
		snprintf(to, sizeof(to), SETTING_ASIDE "/%s", names[i]);
		if (renameat(dir, names[i], dir, to) && errno != ENOENT)
			return -errno;
	}
	for (int n = 1; n <= SET_ASIDE_MAX; n++) {
		snprintf(to, sizeof(to), "damaged.%d", n);
		if (faccessat(dir, to, F_OK, 0))
			return fsync(dir) || renameat(dir, SETTING_ASIDE, dir, to) || fsync(dir) ?
				       -errno :
				       n;
	}
	return -EEXIST;
}

static int set_aside(const struct vnoded *d)
{
	int dir = open(d->config.agent.data_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int n = dir < 0 ? -errno : move_files(dir);

	if (dir >= 0)
		close(dir);
	if (n < 0)
		return agent_fail_errno("cannot set the damaged files aside", n);
	log_say(ENV_WARN,
		"the damaged files are in %s/damaged.%d; remove that directory when 'xosctl vnode"
		" show' lists all virtual nodes of this machine again",
		d->config.agent.data_dir, n);
	return 0;
}

bool storage_renew(struct vnoded *d)
{
	bool failed;

	if (d->disk_failed)
		return false;
	/* A store with a bad page stays in use for the replicas that it does not affect. */
	if (d->store && (!store_sqlite_damaged(d->store) || !cds_list_empty(&d->replicas)))
		return true;
	/* No replica is open, so this is like a start of the agent. */
	file_work_allow_blocking(true);
	storage_close(d);
	failed = create_order(d) || set_aside(d) || storage_open(d) || !d->store;
	file_work_allow_blocking(false);
	if (failed) {
		storage_close(d);
		vnoded_disk_failed(d);
		return false;
	}
	health_clear(HEALTH_vnode_storage, "the data directory accepts replicas again");
	return true;
}

int storage_begin(struct vnoded *d)
{
	int err = env_uv_async_add(d->agent.env, storage_synced, d, &d->wake);

	if (err)
		return agent_fail_errno("event loop", err);
	return exists(d, SETTING_ASIDE) && set_aside(d) ? -1 : storage_open(d);
}
