// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * handoffd: the agent that may change the network. It programs xos_handoff.ko and
 * moves connections between members. When it dies the kernel goes on as it was.
 */
#include <errno.h>
#include <linux/capability.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/daemon/agent.h>
#include <common/daemon/fatal.h>
#include <common/daemon/log.h>
#include <grid/settings/settings.h>
#include <common/daemon/upgrade/releases.h>
#include <grid/agent/service.h>
#include <grid/users/users.h>

#include "apps.h"
#include "check.h"
#include "config.h"
#include "conns.h"
#include "echo.h"
#include "fin.h"
#include "hctl.h"
#include "kernel.h"
#include "mip.h"
#include "monitor.h"
#include "vips/vips.h"
#include "ways.h"

#define PROGRAM	   "handoffd " XOS_VERSION
#define SEED_LABEL "xos handoff seed v1"
#define LAN_LABEL  "xos handoff lan v1"

/**
 * struct handoffd - everything that the daemon has, in the order in which it is made
 */
struct handoffd {
	struct handoffd_config config;
	struct agent agent;
	struct kernel kernel;
	struct apps apps;
	void *memory;
	struct arena arena;
	struct dserver *core;
	struct mip mip;
	struct ways ways;
	struct echo echo;
	struct checks checks;
	struct vips vips;
	struct hctl hctl;
	struct monitor monitor;
	struct control_server *control;
	char control_path[AGENT_PATH_MAX];
	char apps_path[AGENT_PATH_MAX];
	struct env_uv_poll *events;
};

/* --- what the core asks for --------------------------------------------------------- */

static int op_gate_set(void *ctx, const struct dserver_conn *conn, enum dserver_gate in, bool pass,
		       uint32_t member)
{
	struct handoffd *h = ctx;

	if (in == DSERVER_DIVERT)
		mip_diverts(&h->mip, conn);
	return kernel_gate_set(&h->kernel, conn, in, pass, member);
}

static int op_gate_del(void *ctx, const struct dserver_conn *conn)
{
	return kernel_gate_del(&((struct handoffd *)ctx)->kernel, conn);
}

static int op_gates(void *ctx, dserver_gate_fn fn, void *arg)
{
	return kernel_gates(&((struct handoffd *)ctx)->kernel, fn, arg);
}

static int op_client_set(void *ctx, const struct dserver_conn *conn, uint32_t member)
{
	return kernel_client_set(&((struct handoffd *)ctx)->kernel, conn, member);
}

static int op_clients(void *ctx, const struct xos_addr *vip, dserver_client_fn fn, void *arg)
{
	return kernel_clients(&((struct handoffd *)ctx)->kernel, vip, fn, arg);
}

static void op_front(void *ctx, const struct xos_addr *vip, bool on)
{
	vips_front(&((struct handoffd *)ctx)->vips, vip, on);
}

static void op_beacon(void *ctx, const struct xos_addr *vip, struct bytes msg)
{
	vips_beacon(&((struct handoffd *)ctx)->vips, vip, msg);
}

static void op_locate(void *ctx, const struct xos_addr *vip)
{
	vips_locate(&((struct handoffd *)ctx)->vips, vip);
}

static void op_probe(void *ctx, const struct xos_addr *member)
{
	echo_ask(&((struct handoffd *)ctx)->echo, member);
}

static int op_conns(void *ctx, const struct xos_addr *vip, dserver_conn_fn fn, void *arg)
{
	return conns_list(vip, fn, arg);
}

static void op_relayed(void *ctx, const struct xos_addr *vip, bool close,
		       struct dserver_drain *drain)
{
	vips_relayed(&((struct handoffd *)ctx)->vips, vip, close, drain);
}

static bool op_serves(void *ctx, const struct xos_addr *server)
{
	return apps_serves(&((struct handoffd *)ctx)->apps, server);
}

static int op_release(void *ctx, const struct xos_id *tx, const struct dserver_conn *conn,
		      const struct xos_addr *peer)
{
	struct handoffd *h = ctx;

	return kernel_tied(&h->kernel, conn) ? -EXDEV : apps_release(&h->apps, tx, conn, peer);
}

static int op_dump(void *ctx, const struct xos_id *tx, struct buf *out, struct dserver_why *why)
{
	return apps_dump(&((struct handoffd *)ctx)->apps, tx, out, why);
}

static void op_undo(void *ctx, const struct xos_id *tx)
{
	apps_undo(&((struct handoffd *)ctx)->apps, tx);
}

static int op_restore(void *ctx, const struct xos_id *tx, struct bytes record,
		      struct dserver_why *why)
{
	return apps_restore(&((struct handoffd *)ctx)->apps, tx, record, why);
}

static int op_park(void *ctx, const struct xos_id *tx, const struct dserver_conn *conn,
		   const struct xos_addr *peer, struct bytes app)
{
	return apps_park(&((struct handoffd *)ctx)->apps, tx, conn, peer, app);
}

static int op_thaw(void *ctx, const struct xos_id *tx, struct bytes record, struct dserver_why *why)
{
	return apps_thaw(&((struct handoffd *)ctx)->apps, tx, record, why);
}

static bool op_frozen(void *ctx, const struct xos_id *tx)
{
	return apps_frozen(&((struct handoffd *)ctx)->apps, tx);
}

static void op_go(void *ctx, const struct xos_id *tx, uint32_t term)
{
	struct handoffd *h = ctx;

	apps_go(&h->apps, tx, term);
	mip_scan_soon(&h->mip);
}

static void op_drop(void *ctx, const struct xos_id *tx)
{
	struct handoffd *h = ctx;

	apps_drop(&h->apps, tx);
	mip_scan_soon(&h->mip);
}

static void op_tune(void *ctx, const struct dserver_conn *conn, struct bytes record)
{
	kernel_tune(&((struct handoffd *)ctx)->kernel, conn, record);
}

static void op_group_changed(void *ctx, const struct group *group)
{
	struct handoffd *h = ctx;

	kernel_group(&h->kernel, group, ways_tunnel(&h->ways, &group->vip));
	mip_group_changed(&h->mip, group);
}

static void op_moved(void *ctx, const struct xos_id *tx, int err, const char *text)
{
	hctl_moved(&((struct handoffd *)ctx)->hctl, tx, err, text);
}

static void op_copied(void *ctx, const struct dserver_conn *conn, uint64_t number, int err,
		      const struct dserver_kept *kept)
{
	apps_copied(&((struct handoffd *)ctx)->apps, conn, number, err, kept);
}

static bool op_exclusive(void *ctx, const struct xos_addr *server)
{
	return apps_exclusive(&((struct handoffd *)ctx)->apps, server);
}

static bool op_rescues(void *ctx, const struct xos_addr *server)
{
	return apps_rescues(&((struct handoffd *)ctx)->apps, server);
}

static int op_revive(void *ctx, const struct xos_id *tx, struct bytes record, uint64_t age_ns,
		     struct dserver_why *why)
{
	return apps_revive(&((struct handoffd *)ctx)->apps, tx, record, age_ns, why);
}

static int op_where(void *ctx, const struct xos_id *tx, bool ask, struct dserver_where *out)
{
	return apps_where(&((struct handoffd *)ctx)->apps, tx, ask, out);
}

static int op_remake(void *ctx, const struct xos_id *tx, uint32_t missing, struct buf *out,
		     struct dserver_why *why)
{
	return apps_remake(&((struct handoffd *)ctx)->apps, tx, missing, out, why);
}

static int op_rescue(void *ctx, const struct xos_id *tx, const struct dserver_conn *conn,
		     const struct xos_addr *peer, struct bytes app, uint32_t missing)
{
	return apps_rescue(&((struct handoffd *)ctx)->apps, tx, conn, peer, app, missing);
}

static void op_notify(void *ctx, const struct dserver_conn *conn)
{
	int err = fin_challenge(&conn->server, &conn->client);

	if (err)
		log_say(ENV_DEBUG, "cannot notify a client of a failed member: %s", strerror(-err));
}

static int op_close(void *ctx, const struct dserver_conn *conn)
{
	return conns_close(conn);
}

static const struct dserver_ops core_ops = {
	.gate_set = op_gate_set,
	.gate_del = op_gate_del,
	.gates = op_gates,
	.client_set = op_client_set,
	.clients = op_clients,
	.front = op_front,
	.probe = op_probe,
	.beacon = op_beacon,
	.locate = op_locate,
	.conns = op_conns,
	.relayed = op_relayed,
	.serves = op_serves,
	.release = op_release,
	.dump = op_dump,
	.undo = op_undo,
	.restore = op_restore,
	.park = op_park,
	.thaw = op_thaw,
	.frozen = op_frozen,
	.go = op_go,
	.drop = op_drop,
	.tune = op_tune,
	.group_changed = op_group_changed,
	.moved = op_moved,
	.copied = op_copied,
	.rescues = op_rescues,
	.exclusive = op_exclusive,
	.revive = op_revive,
	.where = op_where,
	.remake = op_remake,
	.rescue = op_rescue,
	.notify = op_notify,
	.close = op_close,
};

/* --- setting up ------------------------------------------------------------------- */

static int check_releases(struct handoffd *h)
{
	struct xos_addr contacts[CONFIG_LIST_MAX];
	struct file_vip f;
	uint32_t n = 0;

	for (uint32_t i = 0; i < h->config.vip.n; i++) {
		if (!file_vip_parse(h->config.vip.v[i], &f))
			contacts[n++] = f.contact;
	}
	return releases_check(&h->agent, contacts, n);
}

static int setup_identity(struct handoffd *h)
{
	const int caps[] = { CAP_NET_ADMIN, CAP_NET_RAW, CAP_NET_BIND_SERVICE, -1 };
	struct agent *a = &h->agent;
	uint8_t lan[sizeof(h->vips.lan_key)] = { 0 };
	int err;

	if (check_releases(h) || agent_as_root(a) || agent_become(a, caps) ||
	    agent_identify(a, &grid_follower))
		return -1;
	err = secure_key_derive(h->config.agent.insecure ? &a->key : &a->credentials.seed,
				SEED_LABEL, h->kernel.seed, KERNEL_SEED_LEN);
	if (!err)
		err = secure_key_derive(h->config.agent.insecure ? &a->key : &a->credentials.seed,
					LAN_LABEL, lan, sizeof(lan));
	h->vips.lan_key[0] = be64_load(lan);
	h->vips.lan_key[1] = be64_load(lan + sizeof(uint64_t));
	return err ? agent_fail_errno("authentication", err) : 0;
}

static void recv_message(void *ctx, const struct env_peer *from, enum env_channel channel,
			 struct bytes msg)
{
	struct handoffd *h = ctx;

	if (channel == ENV_STREAM && !mip_recv(&h->mip, from, msg) &&
	    !vips_probe_recv(&h->vips, from, msg))
		dserver_recv(h->core, from, msg);
}

static void host_answers(void *ctx, const uint8_t *ip)
{
	dserver_host_answers(((struct handoffd *)ctx)->core, ip);
}

static void routers_changed(void *ctx)
{
	dserver_routers_changed(((struct handoffd *)ctx)->core);
}

static int setup_echo(struct handoffd *h)
{
	int err;

	h->echo.env = h->agent.env;
	h->echo.answered = host_answers;
	h->echo.routers_changed = routers_changed;
	h->echo.ctx = h;
	err = echo_open(&h->echo);
	return err ? agent_fail_errno("echo requests", err) : 0;
}

static void setup_vips(struct handoffd *h)
{
	h->vips.agent = &h->agent;
	h->vips.config = &h->config;
	h->vips.core = h->core;
	h->vips.kernel = &h->kernel;
	h->vips.apps = &h->apps;
	h->vips.ways = &h->ways;
	h->vips.checks = &h->checks;
	vips_open(&h->vips);
}

static int setup_core(struct handoffd *h)
{
	struct dserver_config c = { .ops = &core_ops, .ops_ctx = h, .name = h->config.name };
	int err;

	h->memory = calloc(1, DSERVER_ARENA_LEN);
	if (!h->memory)
		return agent_fail_errno("memory", -ENOMEM);
	arena_init(&h->arena, h->memory, DSERVER_ARENA_LEN);
	h->ways.env = h->agent.env;
	h->ways.kernel = &h->kernel;
	xassert(!ways_rule_parse(h->config.replies, &h->ways.rule));
	c.env = env_uv_env(h->agent.env);
	c.store = store_sqlite_store(h->agent.store);
	c.arena = &h->arena;
	c.probe_ns = h->config.probe_ms * ENV_MS;
	c.self = env_uv_self(h->agent.env)->addr;
	h->core = dserver_init(&c);
	env_uv_recv(h->agent.env, recv_message, h);
	h->apps.core = h->core;
	setup_vips(h);
	h->ways.groups = h->core;
	h->ways.mip = &h->mip;
	ways_open(&h->ways);
	err = dserver_recover(h->core);
	return err ? agent_fail_errno("moves in the store", err) : 0;
}

static int setup_kernel(struct handoffd *h)
{
	int err;

	h->kernel.env = env_uv_env(h->agent.env);
	h->kernel.self = env_uv_self(h->agent.env)->addr;
	h->kernel.udp = h->config.udp_tunnel;
	h->kernel.per_client = h->config.client_affinity;
	err = kernel_open(&h->kernel);
	if (err == -ENOENT)
		return agent_fail(
			"xos_handoff",
			"the module is not loaded; install xos-dkms and the kernel headers");
	if (err == -EPROTONOSUPPORT)
		return agent_fail(
			"xos_handoff",
			"the loaded module is older than release 0.4.0; upgrade xos-dkms, "
			"then reboot, or run \"rmmod xos_handoff\" and start handoffd again");
	return err ? agent_fail_errno("xos_handoff", err) : 0;
}

static int setup_sockets(struct handoffd *h)
{
	struct control_config c = { .path = h->control_path,
				    .gid = privs_socket_group(h->config.agent.group),
				    .accounts = users_accounts(h->agent.users),
				    .request = dispatch_request,
				    .ctx = &h->hctl.dispatcher };
	int err;

	dispatcher_init(&h->hctl.dispatcher, &hctl_table, h->agent.env, h->config.agent.run_dir,
			&h->hctl);
	snprintf(h->control_path, sizeof(h->control_path), "%s/handoffd.sock",
		 h->config.agent.run_dir);
	snprintf(h->apps_path, sizeof(h->apps_path), "%s/handoff-app.sock",
		 h->config.agent.run_dir);
	h->hctl.env = h->agent.env;
	h->hctl.core = h->core;
	h->hctl.kernel = &h->kernel;
	h->hctl.apps = &h->apps;
	h->hctl.mip = &h->mip;
	h->hctl.ways = &h->ways;
	h->hctl.vips = &h->vips;
	h->hctl.name = h->config.name;
	hctl_init(&h->hctl);
	h->apps.env = h->agent.env;
	h->apps.name = h->config.name;
	err = apps_open(&h->apps, h->apps_path, c.gid);
	if (err)
		return agent_fail_errno(h->apps_path, err);
	err = control_server_create(h->agent.env, &c, &h->control);
	return err ? agent_fail_errno(h->control_path, err) : 0;
}

static void client_event(void *ctx, const struct dserver_conn *conn, uint32_t member)
{
	struct handoffd *h = ctx;

	if (conn)
		dserver_client_seen(h->core, conn, member);
	else
		dserver_clients_missed(h->core);
}

static void events_ready(void *ctx, int events)
{
	struct handoffd *h = ctx;

	kernel_events(&h->kernel, client_event, h);
}

/* Any member can become a contact node, which passes these events on to its standby. */
static int setup_events(struct handoffd *h)
{
	int err = kernel_events_open(&h->kernel);

	if (!err)
		err = env_uv_poll_add(h->agent.env, kernel_events_fd(&h->kernel), ENV_UV_READ,
				      events_ready, h, &h->events);
	return err ? agent_fail_errno("events of xos_handoff", err) : 0;
}

static int setup_mip(struct handoffd *h)
{
	int err;

	if (!h->config.optimise)
		return 0;
	h->mip.env = h->agent.env;
	h->mip.kernel = &h->kernel;
	h->mip.groups = h->core;
	err = mip_open(&h->mip);
	/* Route optimisation is a part of IPv6, which the kernel may lack. */
	if (err == -EAFNOSUPPORT) {
		mip_close(&h->mip);
		return 0;
	}
	return err ? agent_fail_errno("route optimisation", err) : 0;
}

static void configure_checks(void *ctx)
{
	struct handoffd *h = ctx;
	struct checks *c = &h->checks;

	c->interval_ns = h->config.check_interval_ms * ENV_MS;
	c->timeout_ns = h->config.check_timeout_ms * ENV_MS;
	c->fall = (uint32_t)h->config.check_fall;
}

static int setup_health(struct handoffd *h)
{
	struct checks *c = &h->checks;

	c->env = h->agent.env;
	configure_checks(h);
	for (uint32_t i = 0; i < h->config.check.n; i++) {
		const char *why = checks_add(c, h->config.check.v[i]);

		if (why)
			return agent_fail(h->config.check.v[i], why);
	}
	return 0;
}

static void apply_settings(void *ctx)
{
	struct handoffd *h = ctx;

	configure_checks(h);
	kernel_configure(&h->kernel, &h->config.kernel);
}

static int setup_settings(struct handoffd *h)
{
	monitor_init(&h->monitor);
	return settings_start(h->agent.settings, apply_settings, h);
}

static void teardown(struct handoffd *h)
{
	pages_destroy(h->monitor.pages);
	dispatcher_exit(&h->hctl.dispatcher);
	control_server_destroy(h->control);
	if (h->control)
		hctl_exit(&h->hctl);
	vips_close(&h->vips);
	checks_close(&h->checks);
	ways_close(&h->ways);
	mip_close(&h->mip);
	echo_close(&h->echo);
	apps_close(&h->apps);
	env_uv_poll_del(h->events);
	kernel_close(&h->kernel);
	agent_end(&h->agent);
	free(h->mip.memory);
	free(h->memory);
}

int main(int argc, char **argv)
{
	struct handoffd *h = calloc(1, sizeof(*h));
	struct agent *a;
	int status;

	fatal_watch_agent("handoffd");
	if (!h)
		return 1;
	a = &h->agent;
	status = handoffd_config_args(argc, argv, &h->config);
	if (status >= 0) {
		free(h);
		return status;
	}
	status = 1;
	h->monitor = (struct monitor){ .agent = a, .hctl = &h->hctl };
	if (!agent_begin(a, &h->config.agent, PROGRAM) && !setup_identity(h) &&
	    !agent_network(a, 0, 0) && !setup_kernel(h) && !agent_store(a) && !setup_sockets(h) &&
	    !setup_echo(h) && !setup_core(h) && !setup_events(h) && !setup_mip(h) &&
	    !setup_health(h) && !setup_settings(h) && !agent_signals(a, agent_reload, a) &&
	    !agent_sandbox()) {
		h->hctl.core = h->core;
		log_say(ENV_INFO, PROGRAM ", grid %s, node %s, writer generation %llu",
			h->config.agent.grid, h->config.name,
			(unsigned long long)h->kernel.generation);
		status = agent_run(a);
		if (!status)
			vips_hand_over(&h->vips);
	}
	teardown(h);
	free(h);
	return status;
}
