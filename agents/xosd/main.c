// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xosd: one ring node with its services. Here everything is put together and
 * taken apart; what happens in between happens in the event loop.
 */
#include <cap-ng.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/daemon/agent.h>
#include <common/daemon/control.h>
#include <common/daemon/fatal.h>
#include <common/daemon/log.h>
#include <common/daemon/probe/padding.h>
#include <common/daemon/recovery.h>
#include <common/daemon/upgrade/releases.h>
#include <common/env/io/threads.h>
#include <common/env/socket.h>
#include <common/secure/pki/join.h>
#include <common/secure/proof.h>
#include <common/secure/release.h>
#include <grid/hub/backups.h>
#include <grid/desired/claims.h>
#include <grid/agent/service.h>
#include <grid/users/users.h>
#include <overlay/ring/call.h>
#include <overlay/ring/members/records.h>

#include "attr_machine.h"
#include "claim_file.h"
#include "claim_poll.h"
#include "claims.h"
#include "clients.h"
#include "config.h"
#include "damage.h"
#include "duties.h"
#include "identity/identity.h"
#include "membership.h"
#include "migrate/open_access.h"
#include <node/kernel_lookup.h>
#include <node/kernel_reads.h>
#include <node/node.h>
#include <node/node_lookup.h>
#include "publish.h"
#include "replica_count.h"
#include "tls_names.h"
#include "site_certificates.h"
#include "syskeys_file.h"
#include "trim.h"
#include "tuning.h"
#include <frontends/redis/server/redis_server.h>
#include <frontends/control/requests.h>
#include <frontends/control/worker/operations.h>
#include <grid/hub/hub.h>
#include <validate/update.h>
#include <grid/machines/departure.h>
#include <grid/health/node_health.h>

/* The attributes of the machine are read again so often. */
#define ATTRIBUTES_PERIOD_NS (10 * ENV_SEC)
#define PROGRAM		     "xosd " XOS_VERSION

/**
 * struct xosd - everything that the daemon has, in the order in which it is made
 */
struct xosd {
	struct xosd_config config;
	struct worker worker;
	struct agent agent;
	struct secure_blob token;
	struct kernel_lookup kernel;
	struct kernel_reads reads;
	struct damage damage;
	void *memory;
	size_t memory_size;
	struct arena arena;
	struct node_config node_config;
	struct node *node;
	struct membership membership;
	struct desired_hub hub;
	struct open_access open_access;
	struct syskeys_file syskeys;
	struct roster *roster;
	struct departure departure;
	struct claims claims;
	struct lookup_service lookup;
	struct select *select;
	struct select_config select_config;
	struct claim_file claim_file;
	struct claim_poll claim_poll;
	struct env_timer attributes;
	struct attr_packages packages;
	struct directory *directory;
	struct directory_config directory_config;
	struct publish publish;
	struct trim trim;
	struct node_health *health;
	struct site_certificates site_certificates;
	struct operations operations;
	struct duties duties;
	struct replica_count replica_count;
	struct requests requests;
	struct identity identity;
	gid_t socket_group;
	struct control_server *control;
	struct tuning tuning;
	bool settings_applied;
	struct clients clients;
	char control_path[AGENT_PATH_MAX];
};

/* A new node: ask those that it joins through for credentials. */
static int join_with_token(struct xosd *x)
{
	struct xos_addr addrs[CONFIG_LIST_MAX];
	char reason[SECURE_REASON_MAX];
	const struct config_list *l = &x->config.join;
	char identity[SECURE_PATH_MAX];

	/* The token would be spent on a new identity, which the data directory then refuses. */
	if (!access(secure_path(identity, x->config.agent.data_dir, "identity"), F_OK)) {
		log_say(ENV_ERR,
			"the data directory belongs to a node whose credentials are missing, and a token "
			"cannot restore them; run 'xosctl vo issue node NAME id ID out %s' with the ID "
			"in %s",
			x->config.agent.credentials, identity);
		return -1;
	}
	for (uint32_t i = 0; i < l->n; i++)
		xassert(!xos_addr_parse(l->v[i], XOSD_PORT, &addrs[i]));
	if (join_grid(&x->token, addrs, l->n, x->config.machine, x->config.agent.credentials,
		      time(NULL), reason))
		return agent_fail("token", reason);
	log_say(ENV_INFO, "exchanged the token for credentials");
	return 0;
}

/* Who has credentials keeps them, and needs no token any more. */
static bool needs_token(const struct xosd *x)
{
	char path[SECURE_PATH_MAX];

	secure_path(path, x->config.agent.credentials, CREDENTIALS_CERTIFICATE);
	return *x->config.token_file && access(path, F_OK);
}

/* For the item table, which xos_lookup pins. Root may lack it in a container: then -1. */
static int pin_capability(void)
{
	bool held = !capng_get_caps_process() &&
		    capng_have_capability(CAPNG_PERMITTED, CAP_IPC_LOCK);

	return held ? CAP_IPC_LOCK : -1;
}

static int setup_identity(struct xosd *x)
{
	const int caps[] = { CAP_NET_ADMIN, CAP_NET_BIND_SERVICE, pin_capability(), -1 };
	char reason[SECURE_REASON_MAX];
	bool join;
	int err;

	if (agent_as_root(&x->agent))
		return -1;
	snprintf(x->agent.place.machine, PLACE_MACHINE_MAX, "%.63s", x->config.machine);
	join = needs_token(x);
	if (join && secure_text_read(x->config.token_file, true, &x->token, reason))
		return agent_fail("token", reason);
	err = agent_become(&x->agent, caps) || (join && join_with_token(x));
	secure_blob_wipe(&x->token);
	return err || agent_identify(&x->agent, &grid_source) ? -1 : 0;
}

/* The kernel answers lookups with the keys that this agent has. */
static void tell_kernel_keys(void *ctx)
{
	struct secure_dgram_key keys[SECURE_DGRAM_KEYS_MAX];
	struct xosd *x = ctx;
	uint32_t n = secure_dgram_keys(x->agent.secure, keys);

	kernel_lookup_keys(&x->kernel, keys, n);
	explicit_bzero(keys, sizeof(keys));
}

/* A new machine needs to know no more than whom it joins. */
static int find_address(struct xosd *x)
{
	char *listen = x->config.agent.listen;
	const struct config_list *join = &x->config.join;
	struct xos_addr to, self;
	int err;

	if (*listen)
		return 0;
	xassert(!xos_addr_parse(join->n ? join->v[0] : socket_loopback(), XOSD_PORT, &to));
	/* The name of the seed node may be gone. */
	if (!join->n && x->agent.place.was.port)
		to = x->agent.place.was;
	err = env_uv_source(&to, &self);
	if (err)
		return agent_fail("listen: no local address has a route to the seed node",
				  socket_strerror(&to, err));
	xos_addr_format(&self, listen);
	return 0;
}

static void setup_seeds(struct xosd *x)
{
	struct secure_renewal_config *c = &x->agent.renewal;
	const struct config_list *join = &x->config.join;

	for (; c->seeds_n < join->n && c->seeds_n < SECURE_SEEDS_MAX; c->seeds_n++)
		xassert(!xos_addr_parse(join->v[c->seeds_n], XOSD_PORT, &c->seeds[c->seeds_n]));
}

/* The network, with everything that needs CAP_NET_ADMIN or CAP_IPC_LOCK, which are dropped here. */
static int setup_network(struct xosd *x)
{
	struct agent *a = &x->agent;
	int err;

	/* Only now does the configuration include the grid's settings. */
	a->renewal.node_days = (uint32_t)x->config.certificate_days;
	a->renewal.grace_days = (uint32_t)x->config.renew_expired_days;
	if (find_address(x))
		return -1;
	tls_names_add_machine(&x->config, &a->credentials);
	if (agent_network(a, (uint32_t)x->config.conns_max, (uint32_t)x->config.lease_ms))
		return -1;
	if (x->config.create)
		secure_hear_older(a->secure);
	if (x->config.kernel_lookup) {
		err = kernel_lookup_attach(&x->kernel, env_uv_env(a->env), &a->id,
					   env_uv_dgram_fd(a->env));
		log_say(ENV_INFO, "lookups are answered by the %s", err ? "agent" : "kernel");
		secure_on_keys(a->secure, tell_kernel_keys, x);
		tell_kernel_keys(x);
	}
	kernel_reads_init(&x->reads, a->env, &x->kernel, (uint32_t)x->config.kernel_items);
	err = privs_keep_only(CAP_NET_BIND_SERVICE);
	return err ? agent_fail_errno("privileges", err) : 0;
}

/* After setup_network(), because a thread keeps the capabilities that it starts with. */
static int setup_io_threads(struct xosd *x)
{
	int n = io_threads_parse(x->config.io_threads);
	int err = n < 0 ? n : io_threads_start(x->agent.env, (uint32_t)n);

	if (err)
		return agent_fail_errno("cannot start the threads of limits.io-threads", err);
	if (n)
		log_say(ENV_INFO, "I/O threads: %d", n);
	return 0;
}

static bool is_for_service(uint16_t type)
{
	return lookup_service_takes(type) || select_takes(type) || directory_takes(type) ||
	       type == WIRE_HEALTH_PADDING;
}

static void recv_message(void *ctx, const struct env_peer *from, enum env_channel channel,
			 struct bytes msg)
{
	struct wire_header h;
	struct xosd *x = ctx;

	/* Who gets it checks it. */
	h.type = msg.len < WIRE_HEADER_LEN ? 0 : be16_load(msg.data + WIRE_OFF_TYPE);
	/* After a restart, peers send these before their receivers exist, and repeat them. */
	if (!x->membership.running && is_for_service(h.type))
		return;
	if (lookup_service_takes(h.type))
		lookup_service_recv(&x->lookup, from, msg);
	else if (select_takes(h.type))
		select_recv(x->select, from, msg);
	else if (directory_takes(h.type))
		directory_recv(x->directory, from, msg);
	else if (h.type == WIRE_HEALTH_PADDING && !wire_header_decode(msg, &h))
		padding_recv(env_uv_env(x->agent.env), from, &h);
	else
		node_recv(x->node, from, channel, msg);
}

/* What changes about the machine is read again; a query is answered by what is read last. */
static void read_attributes(void *ctx)
{
	struct xosd *x = ctx;

	attr_machine_read(select_attributes(x->select), &x->packages, &x->config);
	hub_attributes(&x->hub, select_attributes(x->select));
	select_changed(x->select);
	claim_file_check(&x->claim_file);
	env_timer_set_aligned(env_uv_env(x->agent.env), &x->attributes, ATTRIBUTES_PERIOD_NS);
}

/* For a query that wants them fresh. It is under way, so the node moves only after it. */
static void refresh_attributes(void *ctx)
{
	struct xosd *x = ctx;

	attr_machine_read(select_attributes(x->select), &x->packages, &x->config);
	hub_attributes(&x->hub, select_attributes(x->select));
	env_timer_set(env_uv_env(x->agent.env), &x->attributes, 0);
}

/* After "attr set": the machine's record in the directory repeats some attributes. */
static void attributes_changed(void *ctx)
{
	struct xosd *x = ctx;

	refresh_attributes(x);
	publish_changed(&x->publish);
}

static const struct attr_set *dynamic_attributes(void *ctx)
{
	struct xosd *x = ctx;

	return publish_dynamic(&x->publish);
}

static void count_programs(void *ctx, bool placing, struct usage *out)
{
	struct xosd *x = ctx;

	claims_usage(desired_current(x->agent.desired), x->config.machine, placing, out);
}

static void save_claims(void *ctx, struct bytes claims)
{
	struct xosd *x = ctx;

	claim_file_save(&x->claim_file, claims);
}

/* Somebody to ask for a place: whom the ring knows, else a seed. A founder has nobody yet. */
static bool bootstrap(void *ctx, struct env_peer *out)
{
	struct xosd *x = ctx;
	const struct node_config *c = &x->node_config;

	if (node_known_pick(x->node, out))
		return true;
	if (!c->seeds_n)
		return false;
	*out = (struct env_peer){
		.addr = c->seeds[env_random_below(env_uv_env(x->agent.env), c->seeds_n)]
	};
	return true;
}

static bool select_bootstrap(void *ctx, struct env_peer *out)
{
	struct xosd *x = ctx;

	if (bootstrap(ctx, out))
		return true;
	if (node_serves_alone(x->node))
		select_alone(x->select);
	return false;
}

/* A provider replaces a silent holder of its records well within this time. */
#define HOLDER_REPLACED_S 300

static bool next_member(void *ctx, uint32_t *pos, struct env_peer *out)
{
	struct xosd *x = ctx;
	const struct ring *ring = node_ring(x->node);
	uint64_t now_s = env_wall(env_uv_env(x->agent.env)) / ENV_SEC;

	while (*pos < members_known(ring)) {
		const struct member_record *r = members_record_at(ring, (*pos)++);

		*out = r->peer;
		if (r->presence != PRESENCE_RETIRED &&
		    (!r->missing_s || now_s < r->missing_s + HOLDER_REPLACED_S))
			return true;
	}
	return false;
}

static bool serves(void *ctx, struct bytes key)
{
	struct xosd *x = ctx;

	return node_serves(x->node, 0, key);
}

static void setup_select(struct xosd *x)
{
	struct query_error err;
	uint32_t refused;

	x->select_config.rtts = ring_rtts(node_ring(x->node));
	x->select = select_init(&x->arena, env_uv_env(x->agent.env), env_uv_self(x->agent.env),
				&x->select_config);
	/* It is an expression: config.c has seen it. */
	xassert(!select_accept(x->select, bytes_str(x->config.accept), &err));
	x->attributes = (struct env_timer){ .fire = read_attributes, .ctx = x };
	refused = attr_machine_read(select_attributes(x->select), &x->packages, &x->config);
	if (refused)
		log_say(ENV_WARN,
			"%u attributes of configuration and files have a bad name or value",
			refused);
}

static int sign_record(void *ctx, struct bytes record, struct buf *proof)
{
	const struct xosd *x = ctx;

	return secure_prove(x->agent.secure, record, proof);
}

static int verify_record(void *ctx, const struct xos_id *provider, struct bytes record,
			 struct bytes proof)
{
	const struct xosd *x = ctx;

	return secure_verify(x->agent.secure, provider, record, proof);
}

static void setup_directory(struct xosd *x)
{
	x->directory_config.next_member = next_member;
	x->directory_config.sign = sign_record;
	x->directory_config.verify = verify_record;
	x->directory_config.rtts = ring_rtts(node_ring(x->node));
	x->directory_config.store = store_disk_store(x->agent.disk);
	x->directory_config.dht = node_dht(x->node);
	x->directory_config.txns = node_txns(x->node);
	x->directory = directory_init(&x->arena, env_uv_env(x->agent.env),
				      env_uv_self(x->agent.env), &x->directory_config);
}

/* Not earlier: a node that may be a copy must send no datagram. */
static void services_run(void *ctx)
{
	struct xosd *x = ctx;

	env_timer_set(env_uv_env(x->agent.env), &x->attributes, ATTRIBUTES_PERIOD_NS);
	select_run(x->select);
	claim_poll_start(&x->claim_poll, env_uv_env(x->agent.env), node_dht(x->node), x->select);
	directory_run(x->directory);
	publish_start(&x->publish, env_uv_env(x->agent.env), x->directory, &x->config, x->select);
	kernel_lookup_start(&x->kernel, x->node);
	roster_start(x->roster);
	desired_sync_start(x->hub.sync);
	if (!x->config.agent.insecure && !x->config.client)
		open_access_start(&x->open_access, &x->hub, x->node);
	syskeys_start(x->hub.syskeys);
	trim_start(&x->trim, env_uv_env(x->agent.env));
}

/* The job of the worker, or "xosctl init resume", locks the directory while it runs. */
static enum local_restore restore_state(void *ctx)
{
	const struct xosd *x = ctx;
	char path[SECURE_PATH_MAX];
	int dir = open(secure_path(path, x->config.agent.data_dir, REBUILD_DIR),
		       O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	bool stopped, pending;

	if (dir < 0)
		return LOCAL_RESTORE_NONE;
	/* The state comes last, because a restore removes it before the marker and the lock. */
	stopped = !flock(dir, LOCK_SH | LOCK_NB);
	pending = (stopped || faccessat(dir, REBUILD_DONE, F_OK, 0)) &&
		  !faccessat(dir, REBUILD_STATE, F_OK, 0);
	close(dir);
	if (!pending)
		return LOCAL_RESTORE_NONE;
	return stopped ? LOCAL_RESTORE_STOPPED : LOCAL_RESTORE_RUNNING;
}

static int setup_hub(struct xosd *x)
{
	int err;

	x->hub = (struct desired_hub){ .desired = x->agent.desired,
				       .select = x->select,
				       .attributes_changed = attributes_changed,
				       .restore = restore_state,
				       .validate = validate_update,
				       .ctx = x };
	x->requests.hub = &x->hub;
	err = syskeys_file_open(&x->syskeys, &x->agent, &x->requests, x->node);
	if (!err)
		err = hub_open(&x->hub, x->node, x->config.machine);
	return err ? agent_fail_errno("desired state", err) : 0;
}

static void save_departure(void *ctx)
{
	struct xosd *x = ctx;
	char path[SECURE_PATH_MAX];
	FILE *f;

	secure_path(path, x->config.agent.data_dir, DEPARTURE_HOSTS_FILE);
	f = fopen(path, "we");
	if (!f || fclose(f) || (!x->departure.hosts && unlink(path)))
		log_say(ENV_WARN, "cannot update %s: %s", path, strerror(errno));
}

static int setup_roster(struct xosd *x)
{
	const struct roster_config c = { .host = x->agent.host,
					 .node = x->node,
					 .node_config = &x->node_config,
					 .hub = &x->hub };
	char path[SECURE_PATH_MAX];

	secure_path(path, x->config.agent.data_dir, DEPARTURE_HOSTS_FILE);
	x->departure = (struct departure){ .hosts = !access(path, F_OK),
					   .save = save_departure,
					   .ctx = x };
	x->roster = roster_create(&c);
	x->requests.roster = x->roster;
	x->requests.departure = &x->departure;
	if (x->roster)
		departure_start(&x->departure, x->roster);
	return x->roster ? 0 : agent_fail_errno("memory", -ENOMEM);
}

static void discard(void *mem, size_t len)
{
	madvise(mem, len, MADV_DONTNEED);
}

static void configure_node(struct xosd *x)
{
	struct node_config *c = &x->node_config;

	*c = (struct node_config){
		.id = x->agent.id,
		.addr = env_uv_self(x->agent.env)->addr,
		.replicas = (uint8_t)x->config.replicas,
		.create = x->config.create && !x->damage.rejoins,
		.client = x->config.client,
		.expiry = redis_expiry,
		.lease_ns = x->config.lease_ms * ENV_MS,
		.ping_ns = x->config.heartbeat_ms * ENV_MS,
		.stabilize_ns = 2 * x->config.heartbeat_ms * ENV_MS,
		.drift_ppm = (uint32_t)x->config.drift_ppm,
		.ops_max = (uint32_t)x->config.ops_max,
		.large_bytes = x->config.large_mib << 20,
		.discard = discard,
		.hot = x->reads.host,
		.known_max = (uint32_t)x->config.known_max,
	};
	tuning_fill(&x->config, c);
	snprintf(c->grid, sizeof(c->grid), "%.63s", x->config.agent.grid);
	snprintf(c->machine, sizeof(c->machine), "%.63s", x->config.machine);
	snprintf(c->rack, sizeof(c->rack), "%.63s", x->config.rack);
	snprintf(c->site, sizeof(c->site), "%.63s", x->config.dc);
	for (uint32_t i = 0; i < x->config.join.n; i++)
		xassert(!xos_addr_parse(x->config.join.v[i], XOSD_PORT, &c->seeds[c->seeds_n++]));
}

static int setup_node(struct xosd *x)
{
	struct node_config *c = &x->node_config;
	struct env *env = env_uv_env(x->agent.env);
	size_t size;
	int err;

	configure_node(x);
	x->membership = (struct membership){
		.agent = &x->agent, .config = &x->config, .admitted = services_run, .ctx = x
	};
	membership_configure(&x->membership, c);
	x->select_config = (struct select_config){ .bootstrap = select_bootstrap,
						   .refresh = refresh_attributes,
						   .dynamic = dynamic_attributes,
						   .programs = count_programs,
						   .save = save_claims,
						   .ctx = x };
	x->directory_config =
		(struct directory_config){ .held_max = (uint32_t)x->config.directory_records,
					   .own_max = (uint32_t)x->config.directory_records,
					   .bootstrap = bootstrap,
					   .serves = serves,
					   .ctx = x };
	size = (node_arena_size(c) + lookup_service_size() + select_arena_size(&x->select_config) +
		directory_arena_size(&x->directory_config) + 63) &
	       ~(size_t)63;
	/* Zero, and taken from the system only where it is touched: most of it is for the worst case. */
	x->memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
			 MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (x->memory == MAP_FAILED) {
		x->memory = NULL;
		return agent_fail_errno("memory", -errno);
	}
	x->memory_size = size;
	arena_init(&x->arena, x->memory, size);
	err = node_init(&x->arena, env, store_disk_store(x->agent.disk), c, &x->node);
	if (err)
		return agent_fail_errno("node", err);
	kernel_reads_start(&x->reads, x->node);
	lookup_service_init(&x->lookup, &x->arena, env, x->node);
	setup_select(x);
	setup_directory(x);
	env_uv_recv(x->agent.env, recv_message, x);
	x->membership.node = x->node;
	claims_init(&x->claims, x->node, x->agent.secure);
	return 0;
}

/* The dispatcher takes no descriptors. */
static void control_request(void *ctx, struct control_client *client, uint16_t type,
			    struct bytes msg, int fd)
{
	struct xosd *x = ctx;

	if (type == WIRE_OPERATION_UPLOAD && fd >= 0)
		operations_upload(&x->operations, client, fd);
	else
		identity_request(&x->identity, client, type, msg, fd);
}

static int setup_operations(struct xosd *x)
{
	int err = worker_attach(&x->worker, x->agent.env);

	operations_start(&x->operations, env_uv_env(x->agent.env), &x->hub, &x->worker,
			 &x->agent.id);
	x->requests.operations = &x->operations;
	x->duties = (struct duties){ .env = env_uv_env(x->agent.env),
				     .desired = x->agent.desired,
				     .operations = &x->operations,
				     .data_dir = x->config.agent.data_dir };
	duties_start(&x->duties);
	replica_count_start(&x->replica_count, env_uv_env(x->agent.env), x->agent.desired,
			    node_ring(x->node));
	return err ? agent_fail_errno(WORKER_PROGRAM, err) : 0;
}

static int setup_control(struct xosd *x)
{
	struct control_config c = { .path = x->control_path,
				    .gid = x->socket_group,
				    .accounts = users_accounts(x->agent.users),
				    .request = control_request,
				    .ctx = x };
	int err;

	snprintf(x->control_path, sizeof(x->control_path), "%s/xosd.sock", x->config.agent.run_dir);
	x->requests.env = x->agent.env;
	x->requests.node = x->node;
	x->requests.lookup = &x->lookup;
	x->requests.kernel = &x->kernel;
	x->requests.select = x->select;
	x->requests.directory = x->directory;
	x->requests.secure = x->agent.secure;
	x->requests.store = x->agent.disk;
	x->requests.config = &x->node_config;
	secure_path(x->requests.attributes, x->config.agent.data_dir, ATTR_KEPT_DIR);
	x->requests.attributes_changed = attributes_changed;
	x->requests.ctx = x;
	x->requests.started_ns = env_now(env_uv_env(x->agent.env));
	requests_init(&x->requests);
	err = identity_start(&x->identity, &x->agent, &x->config, &x->requests) ?:
		      control_server_create(x->agent.env, &c, &x->control);
	if (err)
		return agent_fail_errno(x->control_path, err);
	x->requests.control = x->control;
	return 0;
}

static void apply_settings(void *ctx)
{
	struct query_error err;
	struct xosd *x = ctx;

	tuning_apply(&x->tuning);
	clients_configure(&x->clients);
	xassert(!select_accept(x->select, bytes_str(x->config.accept), &err));
	x->packages = (struct attr_packages){ 0 };
	if (x->settings_applied && x->membership.running)
		attributes_changed(x);
	x->settings_applied = true;
}

static int setup_settings(struct xosd *x)
{
	x->requests.reports = &x->tuning.reports;
	clients_init(&x->clients, &x->agent, &x->config, &x->requests);
	return settings_start(x->agent.settings, apply_settings, x);
}

static int setup_health(struct xosd *x)
{
	const struct probe_targets targets = { .env = x->agent.env,
					       .node = x->node,
					       .config = &x->node_config,
					       .roster = x->roster,
					       .select = x->select,
					       .directory = x->directory,
					       .count = &x->requests.health,
					       .dismiss = clients_dismiss,
					       .ctx = &x->clients };

	x->site_certificates = (struct site_certificates){ .config = &x->config,
							   .desired = x->agent.desired,
							   .requests = &x->requests };
	site_certificates_start(&x->site_certificates);
	x->health = node_health_create(&targets, x->agent.desired);
	return x->health ? 0 : agent_fail_errno("memory", -ENOMEM);
}

static void teardown(struct xosd *x)
{
	node_health_destroy(x->health);
	site_certificates_stop(&x->site_certificates);
	clients_stop(&x->clients);
	if (x->control)
		requests_exit(&x->requests);
	duties_stop(&x->duties);
	replica_count_stop(&x->replica_count);
	operations_stop(&x->operations);
	worker_close(&x->worker);
	control_server_destroy(x->control);
	tuning_exit(&x->tuning);
	identity_stop(&x->identity);
	kernel_lookup_detach(&x->kernel);
	claims_exit(&x->claims);
	claim_poll_stop(&x->claim_poll);
	claim_file_close(&x->claim_file);
	departure_stop(&x->departure);
	roster_stop(x->roster);
	open_access_stop(&x->open_access);
	hub_close(&x->hub);
	syskeys_file_close(&x->syskeys);
	agent_end(&x->agent);
	roster_destroy(x->roster);
	kernel_reads_exit(&x->reads);
	secure_blob_wipe(&x->token);
	if (x->memory)
		munmap(x->memory, x->memory_size);
}

/* Return: the exit status. */
static int run(struct xosd *x)
{
	char text[XOS_ADDR_STR_MAX];
	int status;

	/* The worker runs other programs, so it must not inherit a system call filter. */
	worker_spawn(&x->worker, x->config.agent.user, x->config.agent.run_dir);
	if (agent_begin(&x->agent, &x->config.agent, PROGRAM))
		return 1;
	setup_seeds(x);
	if (releases_check(&x->agent, x->agent.renewal.seeds, x->agent.renewal.seeds_n) ||
	    setup_identity(x) ||
	    recovery_check(&x->agent, x->config.recover_revoke || x->config.recover_fill) ||
	    setup_network(x) || setup_io_threads(x) ||
	    damage_open(&x->damage, &x->agent, x->config.pending_mib * 1024 * 1024,
			x->config.sqlite_mib * 1024 * 1024) ||
	    setup_node(x) || setup_hub(x) || setup_roster(x) ||
	    claim_file_open(&x->claim_file, x->config.agent.data_dir, x->select))
		return 1;
	if (x->config.recover_revoke)
		return identity_revoke_others(&x->agent, x->roster) ? 1 : 0;
	tuning_init(&x->tuning, &x->agent, &x->config, x->roster);
	x->socket_group = privs_socket_group(x->config.agent.group);
	if (agent_signals(&x->agent, agent_reload, &x->agent) || agent_sandbox())
		return 1;
	/* Clients are let in when the node can serve them. */
	status = membership_wait(&x->membership);
	if (status >= 0)
		return status;
	if (setup_operations(x) || setup_control(x) || setup_settings(x))
		return 1;
	if (setup_health(x))
		return 1;
	log_say(ENV_INFO, PROGRAM ", grid %s, machine %s, listens on %s", x->config.agent.grid,
		x->config.machine, xos_addr_format(&x->node_config.addr, text));
	damage_watch(&x->damage, x->node);
	return agent_run(&x->agent);
}

int main(int argc, char **argv)
{
	struct xosd *x = calloc(1, sizeof(*x));
	int status;

	fatal_watch_agent("xosd");
	if (!x)
		return 1;
	status = xosd_config_args(argc, argv, &x->config);
	if (status >= 0) {
		free(x);
		return status;
	}
	status = run(x);
	damage_record(&x->damage);
	teardown(x);
	free(x);
	return status;
}
