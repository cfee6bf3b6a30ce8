// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/upgrade/releases.h>

#include <errno.h>
#include <linux/capability.h>
#include <signal.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/daemon/ask.h>
#include <common/daemon/datadir.h>
#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <common/env/level.h>
#include <common/env/socket.h>
#include <common/secure/pki/lifetime.h>
#include <common/secure/release.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/overlay.h>
#include <common/wire/generated/suspect.h>

#define MARKER	     "peers-" FEATURE_RELEASE_MIN
/* Longer than the backoff with which peers reconnect. */
#define LISTEN_NS    (5 * ENV_SEC)
/* After a supported peer has greeted. A rolling upgrade must not keep a node down for long. */
#define LINGER_NS    ENV_SEC
/* How long an agent with peers of FEATURE_RELEASE_MIN waits to learn the level of their grid. */
#define LEVEL_NS     (60 * ENV_SEC)
#define POLL_NS	     (100 * ENV_MS)
/* A refused peer is reported for this long. */
#define REPORT_NS    (30 * ENV_SEC)
/* The units do not restart after it: an attempt during a network outage would miss the old peers. */
#define EXIT_TOO_OLD 3

#define ADVICE_STOPPED "or stop the agents on all machines and then upgrade"
#define PEER_TEXT_MAX  (PLACE_TEXT_MAX + 32)

/**
 * struct check - the state of the child process
 * @agent: the agent
 * @seeds: see releases_check()
 * @seeds_n: their number
 * @heard: other peers that have sent something
 * @heard_n: their number
 * @started_ns: when it began to listen
 * @accepted_ns: since when nothing has spoken against a start beside running peers, or 0
 * @level: the highest feature level of the grid that an xosd has reported, or 0
 * @local_old: the last response of this machine's xosd had a lower level than FEATURE_LEVEL_MIN
 * @local_version: the version in that response
 * @timer: polls
 * @ask: the request to this machine's xosd
 */
struct check {
	struct agent *agent;
	const struct xos_addr *seeds;
	uint32_t seeds_n;
	struct xos_addr heard[8];
	uint32_t heard_n;
	uint64_t started_ns;
	uint64_t accepted_ns;
	uint8_t level;
	bool local_old;
	char local_version[16];
	struct env_timer timer;
	struct ask ask;
};

static bool is_xosd(const struct agent *a)
{
	return !strncmp(a->program, "xosd ", strlen("xosd "));
}

/*
 * Open a stream. An xosd also requests the peer's level: its own stored level is out of date if it was
 * down, or its disk was full, when the level rose.
 */
static void contact(struct agent *a, const struct xos_addr *addr)
{
	const struct wire_ring_describe describe = { .query_id = 1, .client = true };
	uint8_t mem[256];
	struct buf b = buf_of(mem, sizeof(mem));
	int err = is_xosd(a) ?
			  wire_ring_describe_encode(&describe, &b) :
			  wire_suspect_ping_encode(&(struct wire_suspect_ping){ .seq = 0 }, &b);

	if (!err && !xos_addr_eq(addr, &env_uv_self(a->env)->addr))
		env_send(env_uv_env(a->env), addr, ENV_STREAM, buf_bytes(&b));
}

static void peer_add(struct check *c, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < c->heard_n; i++) {
		if (xos_addr_eq(&c->heard[i], addr))
			return;
	}
	if (addr->port && c->heard_n < countof(c->heard))
		c->heard[c->heard_n++] = *addr;
}

static void peer_recv(void *ctx, const struct env_peer *from, enum env_channel channel,
		      struct bytes msg)
{
	struct wire_ring_describe_answer a;
	struct check *c = ctx;

	peer_add(c, &from->addr);
	/* A node without a grid reports its default. */
	if (!wire_ring_describe_answer_decode(msg, &a) && a.grid)
		c->level = (uint8_t)max_u64(c->level, a.level);
}

static void local_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_status_item m;
	struct check *c = ctx;

	if (wire_ctl_status_item_decode(msg, &m))
		return;
	snprintf(c->local_version, sizeof(c->local_version), "%.*s", (int)m.version.len,
		 m.version.data);
	c->local_old = m.feature_level < FEATURE_LEVEL_MIN &&
		       strcmp(c->local_version, XOS_VERSION) != 0;
	if (!c->local_old)
		c->level = (uint8_t)max_u64(c->level, m.feature_level);
}

static void local_done(void *ctx, int err, struct bytes text)
{
	struct check *c = ctx;

	c->local_old &= !err;
}

/* Only xosd knows the level. It leaves the marker long before it has read its store and responds. */
static void local_poll(struct check *c)
{
	const char *run_dir = c->agent->config->run_dir;
	uint8_t mem[WIRE_CTL_STATUS_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));

	if (datadir_has(run_dir, MARKER))
		c->level = (uint8_t)max_u64(c->level, FEATURE_LEVEL_MIN);
	if (c->ask.poll)
		return;
	c->ask.env = c->agent->env;
	c->ask.item = local_item;
	c->ask.done = local_done;
	c->ask.ctx = c;
	if (wire_ctl_status_encode(&(struct wire_ctl_status){ .seq = 1 }, &b) ||
	    ask_begin(&c->ask, run_dir, buf_bytes(&b)))
		c->local_old = false;
}

/* Agents that have never had an xosd have no level, and only the releases of their peers matter. */
static bool level_missing(const struct check *c)
{
	const struct agent *a = c->agent;

	return c->level < FEATURE_LEVEL_MIN &&
	       secure_releases(a->secure)->previous.peer.addr.port &&
	       (is_xosd(a) || datadir_has(a->config->data_dir, DATADIR_DESIRED));
}

static bool check_is_over(struct check *c, const struct peer_releases *r, uint64_t now)
{
	bool objection = level_missing(c) || c->local_old;

	if (r->refused_n)
		return true;
	c->accepted_ns = r->supported && !objection ? c->accepted_ns ?: now : 0;
	if (c->accepted_ns && now - c->accepted_ns >= LINGER_NS)
		return true;
	return now - c->started_ns >=
	       (level_missing(c) && !c->level && !c->local_old ? LEVEL_NS : LISTEN_NS);
}

static void check_poll(void *ctx)
{
	struct check *c = ctx;
	struct env *env = env_uv_env(c->agent->env);
	const struct peer_releases *r = secure_releases(c->agent->secure);

	c->level = (uint8_t)max_u64(c->level, r->grid_level);
	if (!is_xosd(c->agent))
		local_poll(c);
	if (check_is_over(c, r, env_now(env))) {
		env_uv_stop(c->agent->env, 0);
		return;
	}
	peer_add(c, &r->previous.peer.addr);
	for (uint32_t i = 0; i < c->seeds_n; i++)
		contact(c->agent, &c->seeds[i]);
	for (uint32_t i = 0; i < c->heard_n; i++)
		contact(c->agent, &c->heard[i]);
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

static bool listen_start(struct check *check)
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
	env_uv_recv(a->env, peer_recv, check);
	return !env_uv_listen(a->env, secure_guard(a->secure), &a->id);
}

static const char *peer_text(const struct release_peer *p, char out[static PEER_TEXT_MAX])
{
	char place[PLACE_TEXT_MAX];

	snprintf(out, PEER_TEXT_MAX, "%s runs release %s",
		 place_text(p->machine, &p->peer.addr, place), p->version);
	return out;
}

/* Return: the exit status. */
static int check_verdict(const struct check *c)
{
	const struct peer_releases *r = secure_releases(c->agent->secure);
	const char *data_dir = c->agent->config->data_dir;
	bool too_old = r->refused_n ||
		       (c->local_old && !feature_level_by_version(bytes_str(c->local_version)));
	char peer[PEER_TEXT_MAX];

	if (r->refused_n)
		peer_text(&r->refused[r->refused_n - 1], peer);
	else if (c->local_old)
		snprintf(peer, sizeof(peer), "this machine's xosd runs release %s",
			 c->local_version);
	else if (level_missing(c))
		peer_text(&r->previous, peer);
	else
		return 0;
	if (too_old) {
		log_say(ENV_ERR,
			"cannot start: %s. Upgrade all machines, one release at a time, to " FEATURE_RELEASE_MIN
			" first, " ADVICE_STOPPED ". %s is unchanged",
			peer, data_dir);
		return EXIT_TOO_OLD;
	}
	if (c->level || c->local_old) {
		log_say(ENV_ERR,
			"cannot start: %s, but its grid has not reached feature level %u. Run " FEATURE_RELEASE_MIN
			" here and upgrade or remove the machines that \"xosctl status\" names, " ADVICE_STOPPED
			". %s is unchanged",
			peer, FEATURE_LEVEL_MIN, data_dir);
		return EXIT_TOO_OLD;
	}
	log_say(ENV_ERR,
		"cannot start: %s, and the feature level of its grid is unknown. %s. %s is unchanged",
		peer,
		is_xosd(c->agent) ?
			"Check \"xosctl status\" there, and that UDP from there arrives" :
			"Start xosd on this machine first",
		data_dir);
	return 1;
}

/* Return: the exit status. The agent's own start reports any error of the set-up. */
static int check_run(struct check *c)
{
	struct agent *a = c->agent;

	if (!identity_read(a) || prctl(PR_SET_PDEATHSIG, SIGKILL) || !listen_start(c)) {
		log_say(ENV_WARN,
			"cannot check the releases of the peers; starting without the check");
		return 0;
	}
	log_say(ENV_INFO, "first start of %s on this data; checking the releases of its peers",
		a->program);
	c->started_ns = env_now(env_uv_env(a->env));
	c->timer = (struct env_timer){ .fire = check_poll, .ctx = c };
	env_timer_set(env_uv_env(a->env), &c->timer, 0);
	env_uv_run(a->env);
	return check_verdict(c);
}

bool releases_older_data(const struct agent *a)
{
	return datadir_has(a->config->data_dir, "identity") &&
	       !datadir_has(a->config->data_dir, MARKER);
}

/* A child process does it, because it drops the privileges that the agent still needs. */
int releases_check(struct agent *a, const struct xos_addr *seeds, uint32_t n)
{
	struct check c = { .agent = a, .seeds = seeds, .seeds_n = n };
	int status = 0;
	pid_t pid;

	if (!releases_older_data(a))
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

void releases_checked(const struct agent *a)
{
	/* Without the file, the next start checks again. */
	datadir_mark(a->config->data_dir, MARKER);
	if (is_xosd(a))
		datadir_mark(a->config->run_dir, MARKER);
}

void releases_report(const struct agent *a)
{
	const struct peer_releases *r = secure_releases(a->secure);
	struct env *env = env_uv_env(a->env);
	char peer[PEER_TEXT_MAX];

	if (!r->refused_n || env_now(env) - r->refused_ns >= REPORT_NS)
		health_clear(HEALTH_old_release,
			     "no peer with a release that is too old is in contact");
	else
		health_report(HEALTH_old_release, HEALTH_WARNING, "%s and is refused; %s",
			      peer_text(&r->refused[r->refused_n - 1], peer),
			      r->supported || feature_level(env) > FEATURE_LEVEL_MIN ?
				      "upgrade it or stop it" :
				      "upgrade all machines to release " FEATURE_RELEASE_MIN
				      " first, " ADVICE_STOPPED);
}
