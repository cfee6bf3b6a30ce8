// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vnoded: virtual nodes. It keeps a replica of the log of each virtual node that
 * this machine takes part in, and runs the service in a process of its own.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include <common/base/assert.h>
#include <common/daemon/conf/http.h>
#include <common/daemon/log.h>

#include <vnoded/http/http.h>

/* Of a reply that a session remembers; longer ones are given once and then forgotten. */
#define REPLY_REMEMBERED 8192
/* Half of a log has to hold the longest update (hot): there is no snapshot before its end. */
#define LOG_BYTES	 (2 * (WIRE_VH_UPDATE_MAX + VNODE_REPLIES_MAX) + 2 * 1024 * 1024)
/* Clients go on while a large state is written and sent: that takes its time. */
#define LOG_ENTRIES	 65536
/* Of all groups, on the disk. These three are multiplied by log-scale. */
#define LOG_FILES_BYTES	 (1024ULL * 1024 * 1024)
/* A host that begins anew does these again; more when the state is large. */
#define SNAPSHOT_ENTRIES 2048
/* For a member that is late by so many a large state would be worse. */
#define LOG_TRAILING	 (LOG_ENTRIES / 16)
/* Pieces of 64 KiB on their way to a new member, and twice as many to the disk: each turn waits for a sync. */
#define CHUNKS_INFLIGHT	 16
/* Huge pages cost an idle group some MiB: not where there are more than so many. */
#define HUGE_GROUPS_MAX	 32

_Static_assert(VNODE_BYTES_MAX / 4 * 3 > LOG_BYTES && VNODE_ENTRIES_MAX > LOG_ENTRIES,
	       "a container keeps what is in the log, and more");

/* Before all else: it inherits what there is. */
static int setup_keeper(struct vnoded *d)
{
	const struct keeper_config c = { .program = d->config.host,
					 .services = d->config.services,
					 .user = d->config.agent.user };
	char reason[KEEPER_REASON_MAX];
	int err = keeper_begin(&d->keeper, &c, reason);

	if (err)
		return agent_fail("service spawner", *reason ? reason : strerror(-err));
	if (*reason)
		log_say(ENV_WARN,
			"services are not confined and can read the files of this agent's user: %s",
			reason);
	return 0;
}

static int setup_identity(struct vnoded *d)
{
	const int caps[] = { -1 };
	struct agent *a = &d->agent;

	return agent_as_root(a) || agent_become(a, caps) || agent_identify(a) ? -1 : 0;
}

static void recv_message(void *ctx, const struct env_peer *from, enum env_channel channel,
			 struct bytes msg)
{
	union {
		struct wire_vn_call call;
		struct wire_vn_answer answer;
		struct wire_vn_check check;
	} m;
	struct wire_header h;
	struct vnoded *d = ctx;

	if (!d->detector || wire_header_decode(msg, &h) || detector_recv(d, from, &h) ||
	    order_recv(d->order, from, &h) || channel != ENV_STREAM || create_recv(d, from, &h) ||
	    member_recv(d, from, &h) || place_recv(d, from, &h) || delete_recv(d, from, &h) ||
	    revision_recv(d, from, &h) || call_part_recv(d, from, &h))
		return;
	if (h.type == WIRE_VN_CALL && !wire_vn_call_body_decode(&h, &m.call))
		call_from_peer(d, from, &m.call);
	else if (h.type == WIRE_VN_ANSWER && !wire_vn_answer_body_decode(&h, &m.answer) &&
		 !nested_denied(d, &m.answer))
		call_answered(d, &m.answer);
	else if (h.type == WIRE_VN_CHECK && !wire_vn_check_body_decode(&h, &m.check))
		call_check(d, from, &m.check);
}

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

static void storage_synced(void *ctx)
{
	struct vnoded *d = ctx;

	if (d->store)
		store_sqlite_poll(d->store);
	if (d->log)
		store_log_file_poll(d->log);
	if ((d->store && store_sqlite_failed(d->store)) ||
	    (d->log && store_log_file_failed(d->log)) || (d->order && order_failed(d->order)))
		vnoded_disk_failed(d);
}

static void disk_writable(void *ctx, bool writable)
{
	struct vnoded *d = ctx;

	if (d->order)
		order_read_only(d->order, !writable);
}

static int setup_storage(struct vnoded *d)
{
	struct store_sqlite_config store = { .env = env_uv_env(d->agent.env),
					     .wakeup = storage_wakeup,
					     .wakeup_ctx = d };
	struct store_log_file_config log = { .wakeup = storage_wakeup, .wakeup_ctx = d };
	char store_path[AGENT_PATH_MAX], log_path[AGENT_PATH_MAX], reason[STORE_REASON_MAX];
	int err;

	snprintf(store_path, sizeof(store_path), "%s/store.db", d->config.agent.data_dir);
	snprintf(log_path, sizeof(log_path), "%s/log", d->config.agent.data_dir);
	store.path = store_path;
	log.path = log_path;
	log.bytes_max = vnoded_scale(&d->config) * LOG_FILES_BYTES;
	err = env_uv_async_add(d->agent.env, storage_synced, d, &d->wake);
	if (err)
		return agent_fail_errno("event loop", err);
	if (store_sqlite_open(&store, &d->store, reason))
		return agent_fail("store", reason);
	if (store_log_file_open(&log, &d->log, reason))
		return agent_fail("log", reason);
	d->agent.watch = (struct disk_watch){
		.sqlite = d->store, .log = d->log, .polled = disk_writable, .ctx = d
	};
	disk_watch_start(&d->agent.watch, store.env, d->config.agent.data_dir);
	return 0;
}

static int setup_order(struct vnoded *d)
{
	struct order_config c = {
		.groups_max = (uint32_t)d->config.groups_max,
		.tick_ns = d->config.heartbeat_ms * ENV_MS,
		.sessions_max = (uint32_t)d->config.sessions_max,
		.keys_max = (uint32_t)d->config.keys_max,
		.reply_max = REPLY_REMEMBERED,
		.log_bytes = vnoded_scale(&d->config) * LOG_BYTES,
		.log_entries = vnoded_scale(&d->config) * LOG_ENTRIES,
		.snapshot_entries = SNAPSHOT_ENTRIES,
		.trailing = LOG_TRAILING,
		.chunks_inflight = CHUNKS_INFLIGHT,
		.ops_max = 2 * VNODED_CALLS_MAX,
	};
	size_t size = (order_arena_size(&c) + 4095) & ~(size_t)4095;
	uint64_t id = 0;
	int err;

	d->memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
			 MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (d->memory == MAP_FAILED)
		return agent_fail_errno("memory", -ENOMEM);
	/* the log runs through its memory; in a virtual machine a page may take longer than a request */
	if (c.groups_max <= HUGE_GROUPS_MAX)
		madvise(d->memory, size, MADV_HUGEPAGE);
	arena_init(&d->arena, d->memory, size);
	d->order = order_init(&d->arena, env_uv_env(d->agent.env), store_log_file_log(d->log),
			      store_sqlite_store(d->store), &d->agent.id, &c);
	env_uv_recv(d->agent.env, recv_message, d);
	err = order_start(d->order);
	if (err)
		return agent_fail_errno("log", err);
	while ((id = order_group_next(d->order, id)))
		replica_open(d, id);
	err = detector_begin(d);
	return err ? agent_fail_errno("failure detector", err) : 0;
}

static void control_request(void *ctx, struct control_client *client, uint16_t type,
			    struct bytes msg, int fd)
{
	rights_request(((struct vnoded *)ctx)->rights, client, type, msg, fd);
}

static int setup_control(struct vnoded *d)
{
	struct rights_config rights = { .env = d->agent.env,
					.run_dir = d->config.agent.run_dir,
					.need = vctl_need,
					.handle = vctl_handle,
					.ctx = d };
	struct control_config c = { .path = d->control_path,
				    .gid = privs_socket_group(d->config.agent.group),
				    .request = control_request,
				    .closed = vctl_closed,
				    .ctx = d };
	int err;

	d->rights = rights_create(&rights);
	if (!d->rights)
		return agent_fail_errno("rights", -ENOMEM);
	snprintf(d->control_path, sizeof(d->control_path), "%s/vnoded.sock",
		 d->config.agent.run_dir);
	err = control_server_create(d->agent.env, &c, &d->control);
	return err ? agent_fail_errno(d->control_path, err) : 0;
}

/* Clients of HTTP, when the configuration wants them. */
static int setup_http(struct vnoded *d)
{
	const struct vnoded_config *config = &d->config;
	struct http_server_config c = {
		.d = d,
		.vip = config->http_vip,
		.vip_port = (uint16_t)config->http_vip_port,
		.clients_max = (uint32_t)config->http_clients,
		.quota = { .connections = (uint32_t)config->user_connections,
			   .requests = config->user_requests,
			   .bytes = config->user_bytes },
	};
	char reason[HTTP_REASON_MAX];

	if (!conf_http_addresses(&config->agent, &c.addr, &c.tls_addr) && !*c.vip)
		return 0;
	if (*c.vip)
		log_say(ENV_INFO, "serving HTTP at the distributed server %s, port %u", c.vip,
			c.vip_port);
	return http_server_create(&c, &d->http, reason) ? agent_fail("http", reason) : 0;
}

/* Without the keeper there are no hosts any more: begin anew. */
static void keeper_ready(void *ctx, int events)
{
	struct vnoded *d = ctx;

	if (!keeper_gone(&d->keeper))
		return;
	log_say(ENV_ERR, "the process that starts services (vnoded-keeper) died; stopping");
	env_uv_poll_del(d->keeper_watch);
	d->keeper_watch = NULL;
	env_uv_stop(d->agent.env, 1);
}

static int setup_keeper_watch(struct vnoded *d)
{
	int err = env_uv_poll_add(d->agent.env, d->keeper.fd, ENV_UV_READ, keeper_ready, d,
				  &d->keeper_watch);

	return err ? agent_fail_errno("service spawner", err) : 0;
}

static int setup_spares(struct vnoded *d)
{
	int err = spares_begin(d);

	return err ? agent_fail_errno("spares", err) : 0;
}

static void read_again(void *ctx)
{
	struct vnoded_config fresh = { .groups_max = 0 };
	struct vnoded *d = ctx;

	agent_read_again(&d->agent, vnoded_options, d->config_path, &fresh, &fresh.agent);
}

static void teardown(struct vnoded *d)
{
	struct replica *r, *next;

	http_server_destroy(d->http);
	spares_end(d);
	detector_end(d);
	nested_end_all(d);
	calls_end(d, 0);
	places_end(d);
	creates_end(d);
	cds_list_for_each_entry_safe(r, next, &d->replicas, node)
		replica_close(r, false);
	if (d->order)
		order_stop(d->order);
	rights_destroy(d->rights);
	control_server_destroy(d->control);
	disk_watch_stop(&d->agent.watch);
	store_log_file_close(d->log);
	store_sqlite_close(d->store);
	if (d->keeper_watch)
		env_uv_poll_del(d->keeper_watch);
	if (d->agent.env)
		env_uv_async_del(d->wake);
	agent_end(&d->agent);
	keeper_end(&d->keeper);
}

int main(int argc, char **argv)
{
	struct vnoded *d = calloc(1, sizeof(*d));
	int status;

	if (!d)
		return 1;
	CDS_INIT_LIST_HEAD(&d->replicas);
	CDS_INIT_LIST_HEAD(&d->nested);
	CDS_INIT_LIST_HEAD(&d->places);
	CDS_INIT_LIST_HEAD(&d->calls);
	for (int i = 0; i < VNODED_BUCKETS; i++) {
		CDS_INIT_LIST_HEAD(&d->buckets[i]);
		CDS_INIT_LIST_HEAD(&d->peer_buckets[i]);
	}
	CDS_INIT_LIST_HEAD(&d->creates);
	status = vnoded_config_args(argc, argv, &d->config, &d->config_path);
	if (status >= 0) {
		free(d);
		return status;
	}
	status = 1;
	agent_begin(&d->agent, &d->config.agent, VNODED_PROGRAM);
	if (!setup_keeper(d) && !setup_identity(d) && !agent_network(&d->agent, 0) &&
	    !setup_keeper_watch(d) && !setup_storage(d) && !setup_order(d) && !setup_control(d) &&
	    !setup_http(d) && !setup_spares(d) && !agent_signals(&d->agent, read_again, d) &&
	    !agent_sandbox()) {
		log_say(ENV_INFO, VNODED_PROGRAM ", grid %s", d->config.agent.grid);
		status = agent_run(&d->agent);
	}
	teardown(d);
	free(d);
	return status;
}
