// SPDX-License-Identifier: GPL-2.0-or-later
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>

#include <common/daemon/agent.h>
#include <common/daemon/fatal.h>
#include <common/daemon/log.h>
#include <common/daemon/notify.h>
#include <common/env/file_work.h>
#include <common/env/socket.h>

#include "frontd.h"
#include "sites.h"

#define PROGRAM "frontd " XOS_VERSION

static int load_keys(struct frontd *f)
{
	char reason[CONFIG_REASON_MAX];
	struct front_keys *k;

	if (!f->config.tls_port)
		return 0;
	k = front_keys_load(&f->config, reason);
	if (!k)
		return agent_fail("TLS", reason);
	front_keys_put(f->keys);
	f->keys = k;
	return 0;
}

/* All members have the same options, so a wrong path must not stop the proxy. */
static void open_log(struct frontd *f)
{
	struct rotated_file file = { .size_max = f->config.access_log_size,
				     .keep = f->config.access_log_keep };
	int err;

	memcpy(file.path, f->config.access_log, sizeof(file.path));
	err = access_log_open(&f->log, env_uv_env(f->env), file);
	if (err)
		log_say(ENV_ERR,
			"cannot open the access log %s: %s; under systemd, only /var/log/xos is writable",
			f->config.access_log, strerror(-err));
}

static void log_totals(const struct frontd *f)
{
	const struct proxy_totals *t = &f->proxy.totals;

	log_say(ENV_INFO,
		"requests %" PRIu64 ", failed %" PRIu64 " (malformed %" PRIu64
		", timed out %" PRIu64 "), retried %" PRIu64 "; clients over the limit %" PRIu64,
		t->requests, t->failed, t->malformed, t->timeouts, t->retries, f->clients_full);
}

/* Requests in progress keep their server connections. Another port needs another process. */
static int load_sites(struct frontd *f)
{
	char reason[CONFIG_REASON_MAX];
	struct frontd_config next;

	if (!*f->config.site_dir)
		return 0;
	if (frontd_config_read(f->config.site_dir, &next, reason))
		return agent_fail("cannot read the configuration", reason);
	if (next.tls_port != f->config.tls_port)
		return 0;
	if (!routes_load(&f->routes, f->config.site_dir))
		return agent_fail(f->config.site_dir,
				  "cannot read the sites; see the log of handoffd");
	if (!*next.access_log)
		access_log_close(&f->log);
	f->config = next;
	frontd_configure(f);
	return 0;
}

static void reload(void *ctx)
{
	struct frontd *f = ctx;

	load_sites(f);
	open_log(f);
	log_totals(f);
	if (f->keys && !load_keys(f))
		log_say(ENV_INFO, "certificate read again");
}

static void agent_ready(void *ctx, int events)
{
	xos_service_dispatch(((struct front_port *)ctx)->service);
}

static int port_open(struct frontd *f, bool tls)
{
	struct front_port *p = &f->port[tls];
	const struct xos_service_config c = {
		.address = f->config.vip,
		.port = (uint16_t)(tls ? f->config.tls_port : f->config.port),
		.run_dir = f->config.run_dir,
		.name = "frontd",
		.ops = &move_ops,
		.ctx = p,
	};
	struct xos_addr vip = { .port = 0 };
	int err;

	if (!c.port)
		return 0;
	p->f = f;
	p->tls = tls;
	listener_init(&p->listener, f->env, front_accepted, p, &f->accept_failed);
	err = tls ? xos_service_listen_exclusive(&c, &p->service) :
		    xos_service_listen(&c, &p->service);
	if (!err)
		xos_service_set_move_ops(p->service, &move_checks);
	if (!err)
		err = env_uv_poll_add(f->env, xos_service_fd(p->service), ENV_UV_READ, agent_ready,
				      p, &p->poll);
	if (!err)
		err = listener_take(&p->listener, xos_service_listener(p->service));
	if (!err)
		return 0;
	xos_addr_parse(f->config.vip, 0, &vip);
	return agent_fail("cannot listen at the vip", socket_strerror(&vip, err));
}

static void port_close(struct front_port *p)
{
	if (!p->f)
		return;
	listener_close(&p->listener);
	env_uv_poll_del(p->poll);
	xos_service_close(p->service);
}

/* The keys are read and the ports bound before the privileges are dropped. */
static int setup(struct frontd *f, struct agent *a)
{
	const struct env_uv_config loop = { .log = log_write };
	static const int no_caps[] = { -1 };
	char reason[PRIVS_REASON_MAX];
	struct rlimit files;
	sigset_t none;
	int err;

	if (!getrlimit(RLIMIT_NOFILE, &files)) {
		files.rlim_cur = files.rlim_max;
		setrlimit(RLIMIT_NOFILE, &files);
	}
	if (privs_find(f->config.user, &a->privs, reason))
		return agent_fail("user", reason);
	err = env_uv_create(&loop, &a->env);
	if (err)
		return agent_fail_errno("event loop", err);
	f->env = a->env;
	frontd_init(f);
	if (f->configured.servers_n && socket_unusable(f->configured.servers))
		return agent_fail(f->config.server, SOCKET_NO_IPV6);
	if (load_sites(f) || load_keys(f) || port_open(f, false) || port_open(f, true) ||
	    agent_become(a, no_caps))
		return 1;
	sites_end_with_supervisor();
	open_log(f);
	/* The supervisor has blocked SIGHUP, so that an early change waits for the handler. */
	sigemptyset(&none);
	return agent_signals(a, reload, f) || sigprocmask(SIG_SETMASK, &none, NULL) ||
	       agent_sandbox();
}

int main(int argc, char **argv)
{
	static struct frontd f;
	struct agent a;
	int status;

	fatal_watch_agent("frontd");
	if (argc == 3 && !strcmp(argv[1], "--sites"))
		return sites_supervise(argv[2]);
	status = frontd_config_args(argc, argv, &f.config);
	if (status >= 0)
		return status;
	status = 1;
	if (!agent_begin(&a, NULL, PROGRAM) && !setup(&f, &a)) {
		log_say(ENV_INFO, PROGRAM ", forwarding from %s to %s", f.config.vip,
			f.config.server);
		notify_send("READY=1");
		status = file_work_run(f.env);
		if (!status)
			status = frontd_stop(&f);
		log_totals(&f);
	}
	if (f.env)
		frontd_exit(&f);
	access_log_close(&f.log);
	port_close(&f.port[0]);
	port_close(&f.port[1]);
	agent_end(&a);
	front_keys_put(f.keys);
	return status;
}
