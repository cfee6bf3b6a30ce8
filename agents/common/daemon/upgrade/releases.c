// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/upgrade/releases.h>

#include <errno.h>
#include <linux/capability.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/daemon/datadir.h>
#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <common/env/level.h>
#include <common/env/socket.h>
#include <common/secure/pki/lifetime.h>
#include <common/secure/release.h>
#include <common/wire/generated/suspect.h>

#define MARKER	     "peers-" FEATURE_RELEASE_MIN
/* Longer than the backoff with which peers reconnect. */
#define LISTEN_NS    (5 * ENV_SEC)
/* After a supported peer has greeted. A rolling upgrade must not keep a node down for long. */
#define LINGER_NS    ENV_SEC
#define POLL_NS	     (20 * ENV_MS)
/* A refused peer is reported for this long. */
#define REPORT_NS    (30 * ENV_SEC)
/* The units do not restart after it: an attempt during a network outage would miss the old peers. */
#define EXIT_TOO_OLD 3

struct check {
	struct agent *agent;
	const struct xos_addr *seeds;
	uint32_t seeds_n;
	uint64_t until_ns;
	struct env_timer timer;
};

/* The message only opens a stream. */
static void contact(struct agent *a, const struct xos_addr *addr)
{
	uint8_t mem[WIRE_SUSPECT_PING_SIZE_MAX];
	struct buf ping = buf_of(mem, sizeof(mem));

	if (!xos_addr_eq(addr, &env_uv_self(a->env)->addr) &&
	    !wire_suspect_ping_encode(&(struct wire_suspect_ping){ .seq = 0 }, &ping))
		env_send(env_uv_env(a->env), addr, ENV_STREAM, buf_bytes(&ping));
}

static void datagram_recv(void *ctx, const struct env_peer *from, enum env_channel channel,
			  struct bytes msg)
{
	contact(ctx, &from->addr);
}

static void check_poll(void *ctx)
{
	struct check *c = ctx;
	struct env *env = env_uv_env(c->agent->env);
	const struct peer_releases *r = secure_releases(c->agent->secure);

	if (r->supported)
		c->until_ns = min_u64(c->until_ns, env_now(env) + LINGER_NS);
	if (r->refused_n || env_now(env) >= c->until_ns) {
		env_uv_stop(c->agent->env, 0);
		return;
	}
	for (uint32_t i = 0; i < c->seeds_n; i++)
		contact(c->agent, &c->seeds[i]);
	env_timer_set(env, &c->timer, POLL_NS);
}

/* As the steps up to agent_identify(), without their writes. */
static bool identity_read(struct agent *a)
{
	const int caps[] = { CAP_NET_BIND_SERVICE, -1 };
	char reason[SECURE_REASON_MAX + DATADIR_REASON_MAX];
	const struct agent_config *c = a->config;

	if (privs_find(c->user, &a->privs, reason) ||
	    (c->insecure && secure_key_load(c->group_key, &a->key, reason)) ||
	    privs_become(&a->privs, caps, reason))
		return false;
	if (c->insecure)
		return !datadir_identity(c->data_dir, c->grid, &a->id, reason);
	if (credentials_load_node(c->credentials, time(NULL), &a->credentials, reason))
		return false;
	a->id = a->credentials.who.id;
	return true;
}

/* Without the option, xosd listens on the address that leads to its first seed. */
static int listen_address(const struct check *check, struct xos_addr *out)
{
	const struct agent_config *c = check->agent->config;
	int err;

	if (*c->listen || !check->seeds_n)
		return xos_addr_parse(*c->listen ? c->listen : socket_loopback(), (uint16_t)c->port,
				      out);
	err = env_uv_source(check->seeds, out);
	out->port = (uint16_t)c->port;
	return err;
}

static bool listen_start(const struct check *check)
{
	struct agent *a = check->agent;
	const struct agent_config *c = a->config;
	const struct secure_config guard = {
		.credentials = c->insecure ? NULL : &a->credentials,
		.peers = c->peers,
		.key = &a->key,
		.id = a->id,
		.grid = c->insecure ? c->grid : a->credentials.who.vo,
		.program = a->program,
		/* Without a grace period, it renews no expired certificate. */
		.renewal.node_days = LIFETIME_CLIENT_DAYS,
	};
	struct env_uv_config net = { .log = log_write };

	if (listen_address(check, &net.listen) ||
	    (*c->advertise && xos_addr_parse(c->advertise, 0, &net.advertise)) ||
	    env_uv_create(&net, &a->env))
		return false;
	memset(env_uv_env(a->env)->log_level, ENV_ERR, ENV_SUB_COUNT);
	if (secure_create(env_uv_env(a->env), &guard, &a->secure))
		return false;
	secure_check_only(a->secure);
	env_uv_recv(a->env, datagram_recv, a);
	return !env_uv_listen(a->env, secure_guard(a->secure), &a->id);
}

static const char *last_refused(const struct peer_releases *r, char text[XOS_ADDR_STR_MAX])
{
	return xos_addr_format(&r->refused[r->refused_n - 1].addr, text);
}

/* Return: the exit status. The agent's own start reports any error of the set-up. */
static int check_run(struct check *c)
{
	struct agent *a = c->agent;
	const struct peer_releases *r;
	char addr[XOS_ADDR_STR_MAX];

	if (!identity_read(a) || prctl(PR_SET_PDEATHSIG, SIGKILL) || !listen_start(c)) {
		log_say(ENV_WARN,
			"cannot check the releases of the peers; starting without the check");
		return 0;
	}
	log_say(ENV_INFO, "first start of %s on this data; checking the releases of its peers",
		a->program);
	c->until_ns = env_now(env_uv_env(a->env)) + LISTEN_NS;
	c->timer = (struct env_timer){ .fire = check_poll, .ctx = c };
	env_timer_set(env_uv_env(a->env), &c->timer, 0);
	env_uv_run(a->env);
	r = secure_releases(a->secure);
	if (!r->refused_n)
		return 0;
	log_say(ENV_ERR,
		"cannot start: the peer at %s runs release 0.1.0 or 0.2.0. Install release " FEATURE_RELEASE_MIN
		" on all machines first, or stop the agents on all of them and then upgrade. %s is unchanged",
		last_refused(r, addr), a->config->data_dir);
	return EXIT_TOO_OLD;
}

/* A child process does it, because it drops the privileges that the agent still needs. */
int releases_check(struct agent *a, const struct xos_addr *seeds, uint32_t n)
{
	struct check c = { .agent = a, .seeds = seeds, .seeds_n = n };
	int status = 0;
	pid_t pid;

	if (!datadir_has(a->config->data_dir, "identity") ||
	    datadir_has(a->config->data_dir, MARKER))
		return 0;
	pid = fork();
	if (!pid)
		_exit(check_run(&c));
	if (pid < 0 || TEMP_FAILURE_RETRY(waitpid(pid, &status, 0)) < 0)
		return agent_fail_errno("cannot check the releases of the peers", -errno);
	if (WIFSIGNALED(status))
		return agent_fail("cannot check the releases of the peers",
				  strsignal(WTERMSIG(status)));
	if (WEXITSTATUS(status) == EXIT_TOO_OLD)
		exit(EXIT_TOO_OLD);
	return status ? -1 : 0;
}

void releases_checked(const char *data_dir)
{
	/* Without the file, the next start checks again. */
	datadir_mark(data_dir, MARKER);
}

void releases_report(const struct agent *a)
{
	const struct peer_releases *r = secure_releases(a->secure);
	char addr[XOS_ADDR_STR_MAX];

	if (!r->refused_n || env_now(env_uv_env(a->env)) - r->refused_ns >= REPORT_NS)
		health_clear(HEALTH_old_release,
			     "no peer with a release that is too old is in contact");
	else
		health_report(
			HEALTH_old_release, HEALTH_WARNING,
			"the peer at %s runs release 0.1.0 or 0.2.0 and is refused; %s",
			last_refused(r, addr),
			r->supported ?
				"upgrade it or stop it" :
				"install release " FEATURE_RELEASE_MIN
				" on all machines first, or stop all old agents and upgrade them");
}
