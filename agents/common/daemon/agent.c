// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/agent.h>

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/daemon/datadir.h>
#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <common/daemon/migrate/syntax1.h>
#include <common/daemon/notify.h>
#include <common/daemon/sandbox.h>
#include <common/secure/file.h>
#include <common/daemon/upgrade/releases.h>
#include <common/env/file_work.h>
#include <common/env/socket.h>
#include <common/net/listener_probe.h>
#include <common/secure/pki/lifetime.h>

#define EXPIRY_NS ENV_SEC
/* Descriptors for all peers and clients that a configuration allows. */
#define FILES_MAX (512 * 1024)

_Static_assert(SECURE_OPTION_MAX == CONFIG_TEXT_MAX,
	       "[tls] options are read into secure_server_config");

int agent_fail(const char *what, const char *why)
{
	log_say(ENV_ERR, "%s: %s", what, why);
	return -1;
}

int agent_fail_errno(const char *what, int err)
{
	return agent_fail(what, strerror(-err));
}

int agent_begin(struct agent *a, struct agent_config *config, const char *program)
{
	char reason[SANDBOX_REASON_MAX];

	*a = (struct agent){
		.config = config, .program = program, .started_s = time(NULL), .lock_fd = -1
	};
	signal(SIGPIPE, SIG_IGN);
	return sandbox_prepare(reason) ? agent_fail("sandbox", reason) : 0;
}

int agent_as_root(struct agent *a)
{
	const struct agent_config *c = a->config;
	char reason[SECURE_REASON_MAX];

	if (privs_find(c->user, &a->privs, reason))
		return agent_fail("user", reason);
	if (c->insecure && secure_key_load(c->group_key, &a->key, reason))
		return agent_fail("group key", reason);
	if (datadir_make(c->data_dir, 0700, &a->privs, reason) ||
	    datadir_make(c->run_dir, 0755, &a->privs, reason))
		return agent_fail("directory", reason);
	return 0;
}

int agent_become(struct agent *a, const int *caps)
{
	char reason[PRIVS_REASON_MAX];

	return privs_become(&a->privs, caps, reason) ? agent_fail("privileges", reason) : 0;
}

static int load_credentials(struct agent *a)
{
	struct cert_who *who = &a->credentials.who;
	struct agent_config *c = a->config;
	char reason[SECURE_REASON_MAX];

	if (credentials_load_node(c->credentials, time(NULL), &a->credentials, reason))
		return agent_fail("credentials", reason);
	if (*c->grid && strcmp(c->grid, who->vo))
		return agent_fail(
			"credentials",
			"their virtual organisation differs from [grid] name; correct or remove that option");
	strcpy(c->grid, who->vo);
	a->id = who->id;
	return 0;
}

/* xosctl reads it, so that its backups leave space on that file system. */
static void publish_data_dir(const struct agent_config *c)
{
	char dir[PATH_MAX], path[PATH_MAX], reason[SECURE_REASON_MAX] = "its path is unknown";

	snprintf(path, sizeof(path), "%s/%s" DATADIR_HINT_SUFFIX, c->run_dir,
		 program_invocation_short_name);
	if (!realpath(c->data_dir, dir) || secure_file_write(path, 0644, dir, strlen(dir), reason))
		log_say(ENV_WARN, "backups can fill the disk of the data directory: %s", reason);
}

int agent_identify(struct agent *a, const struct agent_service *service)
{
	const struct agent_config *c = a->config;
	char reason[DATADIR_REASON_MAX];

	if (!c->insecure && load_credentials(a))
		return -1;
	if (datadir_open(c->data_dir, c->grid, &a->id, &a->lock_fd, reason))
		return agent_fail("data-dir", reason);
	publish_data_dir(c);
	migrate_syntax1_end(c->data_dir);
	releases_checked(a);
	a->service = service;
	return service->open(a) ?: place_open(a);
}

/* The limit that a process begins with is for programs that use select(2). */
static void more_files(void)
{
	struct rlimit files;

	if (getrlimit(RLIMIT_NOFILE, &files) || files.rlim_cur >= FILES_MAX)
		return;
	files.rlim_cur = files.rlim_max < FILES_MAX ? files.rlim_max : FILES_MAX;
	if (setrlimit(RLIMIT_NOFILE, &files))
		log_say(ENV_WARN, "cannot raise the limit of open files: %s", strerror(errno));
}

static void before_wait(void *ctx)
{
	struct agent *a = ctx;

	if (a->store_ops)
		a->store_ops->flush(a);
}

int agent_network(struct agent *a, uint32_t conns_max, uint32_t lease_ms)
{
	const struct agent_config *c = a->config;
	struct env_uv_config env_config = { .conns_max = conns_max,
					    .connect_timeout_ms =
						    max_u64(lease_ms, ENV_UV_CONNECT_MS),
					    .log = log_write,
					    .before_wait = before_wait,
					    .before_ctx = a };
	struct secure_config secure_config = {
		.credentials = c->insecure ? NULL : &a->credentials,
		.peers = c->peers,
		.key = &a->key,
		.id = a->id,
		.grid = c->grid,
		.program = a->program,
		.renewal = a->renewal,
		.machine = a->place.machine,
		.counter_min = a->place.counter_limit,
	};
	char reason[SECURE_REASON_MAX];
	int err;

	/* Only xosd is configured as an issuer; no other agent may be a way around its limits. */
	if (!a->renewal.node_days) {
		secure_config.renewal.node_days = LIFETIME_CLIENT_DAYS;
		secure_config.renewal.keeps_remaining = true;
	}
	more_files();
	xassert(!xos_addr_parse(c->listen, (uint16_t)c->port, &env_config.listen));
	if (*c->advertise)
		xassert(!xos_addr_parse(c->advertise, 0, &env_config.advertise));
	err = env_uv_create(&env_config, &a->env);
	if (err)
		return agent_fail_errno("event loop", err);
	log_pairs_apply(env_uv_env(a->env), &c->log);
	err = secure_create(env_uv_env(a->env), &secure_config, &a->secure);
	secure_key_wipe(&a->key);
	if (err)
		return agent_fail_errno("authentication", err);
	if (a->service->attach(a))
		return -1;
	if (c->insecure)
		log_say(ENV_WARN,
			"INSECURE: anyone who has the group key is a member of this grid");
	err = env_uv_listen(a->env, secure_guard(a->secure), &a->id);
	if (err)
		return agent_fail(c->listen, socket_strerror(&env_config.listen, err));
	if (place_check(a))
		return -1;
	return secure_serve(a->secure, &c->tls, reason) ? agent_fail("[tls]", reason) : 0;
}

static void caught_signal(void *ctx, int signo)
{
	struct agent *a = ctx;

	if (signo == SIGHUP) {
		if (a->reload)
			a->reload(a->ctx);
		return;
	}
	log_say(ENV_INFO, "stopping");
	notify_send("STOPPING=1");
	env_uv_stop(a->env, 0);
}

int agent_signals(struct agent *a, void (*reload)(void *ctx), void *ctx)
{
	static const int signos[AGENT_SIGNALS] = { SIGTERM, SIGINT, SIGHUP };
	int err;

	a->reload = reload;
	a->ctx = ctx;
	for (int i = 0; i < AGENT_SIGNALS; i++) {
		err = env_uv_signal_add(a->env, signos[i], caught_signal, a, &a->signals[i]);
		if (err)
			return agent_fail_errno("signals", err);
	}
	return 0;
}

void agent_reload(void *ctx)
{
	struct agent *a = ctx;

	if (!a->service->reload(a))
		return;
	secure_reload(a->secure);
	log_pairs_apply(env_uv_env(a->env), &a->config->log);
	log_say(ENV_INFO, "configuration and log levels reloaded");
}

int agent_sandbox(void)
{
	char reason[SANDBOX_REASON_MAX];

	return sandbox_enter(SANDBOX_AGENT, reason) ? agent_fail("sandbox", reason) : 0;
}

static void feed_watchdog(void *ctx)
{
	struct agent *a = ctx;

	notify_send("WATCHDOG=1");
	env_timer_set(env_uv_env(a->env), &a->watchdog, notify_watchdog_ns());
}

static void publish_notice(enum health_id id, const struct secure_notice *notice, const char *over)
{
	if (*notice->text)
		health_report(id, notice->critical ? HEALTH_CRITICAL : HEALTH_WARNING, "%s",
			      notice->text);
	else
		health_clear(id, over);
}

static void check_expiry(void *ctx)
{
	struct agent *a = ctx;
	struct secure_expiry e;

	secure_expiry(a->secure, &e);
	publish_notice(HEALTH_certificate, &e.node, "this node's certificate chain is valid");
	publish_notice(HEALTH_issuer_certificate, &e.issuer, "the issuer's certificate is valid");
	publish_notice(HEALTH_client_certificate, &e.user,
		       "no client with an expiring certificate is known");
	publish_notice(HEALTH_server_certificate, &e.server,
		       "the certificate of the client ports is valid");
	releases_report(a);
	env_timer_set_aligned(env_uv_env(a->env), &a->expiry, EXPIRY_NS);
}

static void check_listeners(void *ctx)
{
	const struct xos_addr *failing = listener_probe_all();
	char addr[XOS_ADDR_STR_MAX];
	struct agent *a = ctx;

	if (failing)
		health_report(HEALTH_listener_failing, HEALTH_WARNING,
			      "the listener at %s accepts no connections; check the firewall, the "
			      "machine's addresses and the limit on open files",
			      xos_addr_format(failing, addr));
	else
		health_clear(HEALTH_listener_failing, "all listeners accept connections again");
	env_timer_set_aligned(env_uv_env(a->env), &a->listeners, LISTENER_PROBE_NS);
}

int agent_run(struct agent *a)
{
	if (a->service->run && a->service->run(a))
		return 1;
	a->expiry = (struct env_timer){ .fire = check_expiry, .ctx = a };
	check_expiry(a);
	a->listeners = (struct env_timer){ .fire = check_listeners, .ctx = a };
	env_timer_set(env_uv_env(a->env), &a->listeners, LISTENER_PROBE_NS);
	a->watchdog = (struct env_timer){ .fire = feed_watchdog, .ctx = a };
	if (notify_watchdog_ns())
		feed_watchdog(a);
	notify_send("READY=1");
	return file_work_run(a->env);
}

void agent_end(struct agent *a)
{
	if (a->store_ops)
		a->store_ops->close(a);
	if (a->env) {
		for (int i = 0; i < AGENT_SIGNALS; i++)
			env_uv_signal_del(a->signals[i]);
		env_uv_async_del(a->store_wake);
	}
	if (a->host)
		a->service->detach(a);
	secure_stop(a->secure);
	env_uv_destroy(a->env);
	secure_destroy(a->secure);
	if (a->host)
		a->service->close(a);
	credentials_exit(&a->credentials);
	secure_key_wipe(&a->key);
	if (a->lock_fd >= 0)
		close(a->lock_fd);
}
