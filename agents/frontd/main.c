// SPDX-License-Identifier: GPL-2.0-or-later
#include <stdlib.h>
#include <sys/resource.h>

#include <common/base/assert.h>
#include <common/daemon/agent.h>
#include <common/daemon/log.h>
#include <common/daemon/notify.h>

#include "frontd.h"

#define PROGRAM	 "frontd " XOS_VERSION
#define PRIORITY "NORMAL:-VERS-ALL:+VERS-TLS1.3"

static const struct conn_limits limits = { .buffer_min = FRONT_PIECE,
					   .buffer_keep = FRONT_PIECE,
					   .in_max = HEAD_MAX + 2 * FRONT_PIECE,
					   .out_max = 16 * FRONT_PIECE,
					   .half_close = true };

static int load_keys(struct frontd *f)
{
	const char *reason;
	struct front_keys *k;

	if (!f->config.tls_port)
		return 0;
	k = front_keys_load(&f->config, &reason);
	if (!k)
		return agent_fail(f->config.certificate, reason);
	front_keys_put(f->keys);
	f->keys = k;
	return 0;
}

static void reload(void *ctx)
{
	if (!load_keys(ctx))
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
	int err;

	if (!c.port)
		return 0;
	p->f = f;
	p->tls = tls;
	listener_init(&p->listener, f->env, front_accepted, p, &f->accept_failed);
	err = tls ? xos_service_listen_exclusive(&c, &p->service) :
		    xos_service_listen(&c, &p->service);
	if (!err)
		err = env_uv_poll_add(f->env, xos_service_fd(p->service), ENV_UV_READ, agent_ready,
				      p, &p->poll);
	if (!err)
		err = listener_take(&p->listener, xos_service_listener(p->service));
	return err ? agent_fail_errno("cannot listen at the vip", err) : 0;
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
	int err;

	if (!getrlimit(RLIMIT_NOFILE, &files)) {
		files.rlim_cur = files.rlim_max;
		setrlimit(RLIMIT_NOFILE, &files);
	}
	if (privs_find(f->config.user, &a->privs, reason))
		return agent_fail("user", reason);
	if (gnutls_priority_init(&f->priority, PRIORITY, NULL))
		return agent_fail("TLS", "GnuTLS does not offer TLS 1.3");
	err = env_uv_create(&loop, &a->env);
	if (err)
		return agent_fail_errno("event loop", err);
	f->env = a->env;
	f->pool = (struct conn_pool){ .env = f->env, .limits = &limits };
	front_slots_init(f);
	xassert(!xos_addr_parse(f->config.server, 0, &f->server));
	return load_keys(f) || port_open(f, false) || port_open(f, true) ||
	       agent_become(a, no_caps) || agent_signals(a, reload, f) || agent_sandbox();
}

int main(int argc, char **argv)
{
	static struct frontd f;
	struct client *c, *next;
	struct agent a;
	int status = frontd_config_args(argc, argv, &f.config);

	if (status >= 0)
		return status;
	status = 1;
	CDS_INIT_LIST_HEAD(&f.clients);
	agent_begin(&a, NULL, PROGRAM);
	if (!setup(&f, &a)) {
		log_say(ENV_INFO, PROGRAM ", forwarding from %s to %s", f.config.vip,
			f.config.server);
		notify_send("READY=1");
		status = env_uv_run(f.env);
	}
	cds_list_for_each_entry_safe(c, next, &f.clients, node)
		front_close(c);
	port_close(&f.port[0]);
	port_close(&f.port[1]);
	agent_end(&a);
	front_keys_put(f.keys);
	if (f.priority)
		gnutls_priority_deinit(f.priority);
	return status;
}
