// SPDX-License-Identifier: GPL-2.0-or-later
#include "agent.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/env/level.h>
#include <common/wire/generated/hctl.h>

#include "failure.h"

/* An agent that does not report its release in this time is left to the command's own request. */
#define RELEASE_MS 2000

struct buf agent_buffer(void)
{
	return buf_of(LARGE_STATIC(WIRE_CTL_MESSAGE_MAX), WIRE_CTL_MESSAGE_MAX);
}

static struct agent {
	const char *name;
	struct client client;
	bool open;
	unsigned int level;
	bool warned;
} agents[] = {
	{ .name = AGENT_XOSD },
	{ .name = AGENT_HANDOFFD },
	{ .name = AGENT_VNODED },
};

int agent_connect(const char *name, uint32_t timeout_ms, struct client *client)
{
	char path[256];

	snprintf(path, sizeof(path), "%s/%s.sock", xosctl.run_dir, name);
	return client_open(client, path, timeout_ms);
}

static struct agent *agent_named(const char *name)
{
	struct agent *a = agents;

	while (strcmp(a->name, name))
		a++;
	return a;
}

bool agent_is_open(const char *name)
{
	return agent_named(name)->open;
}

/* @version is empty if the agent does not report it. */
struct release {
	char version[CLIENT_TEXT_MAX];
	uint8_t level;
};

static int release_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_hctl_status_item handoffd;
	struct wire_ctl_status_item xosd;
	struct wire_ctl_release_item m;
	struct release *r = ctx;

	if (!wire_ctl_status_item_decode(msg, &xosd))
		m = (struct wire_ctl_release_item){ .version = xosd.version };
	else if (!wire_hctl_status_item_decode(msg, &handoffd))
		m = (struct wire_ctl_release_item){ .version = handoffd.version };
	else if (wire_ctl_release_item_decode(msg, &m))
		return -EPROTO;
	snprintf(r->version, sizeof(r->version), "%.*s", (int)m.version.len, m.version.data);
	r->level = m.level ?: feature_level_by_version(m.version);
	return 0;
}

#define RELEASE_REQUEST(c, msg, r)                                                             \
	({                                                                                     \
		uint8_t _mem[64];                                                              \
		struct buf _b = buf_of(_mem, sizeof(_mem));                                    \
                                                                                               \
		wire_##msg##_encode(&(struct wire_##msg){ .seq = client_next_seq(c) }, &_b) ?: \
			client_call(c, buf_bytes(&_b), release_item, r);                       \
	})

/* Agents before 0.5.0 have their version only in their status, and vnoded has none. */
static int release_read(struct agent *a, struct release *r)
{
	int err = RELEASE_REQUEST(&a->client, ctl_release, r);

	if (err != -EOPNOTSUPP)
		return err;
	*r = (struct release){ .level = FEATURE_LEVEL_MIN };
	if (!strcmp(a->name, AGENT_XOSD))
		return RELEASE_REQUEST(&a->client, ctl_status, r);
	return strcmp(a->name, AGENT_HANDOFFD) ? 0 : RELEASE_REQUEST(&a->client, hctl_status, r);
}

/* A package replaces xosctl before it restarts the agents, so the previous release only gets a warning. */
static int release_judge(struct agent *a, const struct release *r)
{
	const char *release = *r->version ? "release " : "an earlier release";

	if (r->level < FEATURE_LEVEL_MIN || r->level > FEATURE_LEVEL_MAX)
		return fail(EXIT_UNREACHABLE,
			    "%s runs release %s, and this xosctl belongs to " XOS_VERSION
			    "; use the xosctl of the agent's release",
			    a->name, r->version);
	if (!strcmp(r->version, XOS_VERSION) || a->warned || failure_options.quiet)
		return EXIT_OK;
	a->warned = true;
	fprintf(stderr,
		"Warning: %s runs %s%s, and this xosctl belongs to " XOS_VERSION
		"; restart %s to complete the upgrade.\n",
		a->name, release, r->version, a->name);
	return EXIT_OK;
}

static int agent_meet(struct agent *a)
{
	int err = agent_connect(a->name, xosctl.timeout_ms, &a->client);
	struct release r = { .version = XOS_VERSION, .level = FEATURE_LEVEL_MAX };
	int status;

	a->client.timeout_ms = (uint32_t)min_u64(xosctl.timeout_ms, RELEASE_MS);
	/* The command's request meets the same failure on a new connection, and reports it. */
	if (!err && release_read(a, &r)) {
		client_close(&a->client);
		err = agent_connect(a->name, xosctl.timeout_ms, &a->client);
	}
	if (err)
		return fail(EXIT_UNREACHABLE, "%s is not reachable at %s/%s.sock: %s", a->name,
			    xosctl.run_dir, a->name, strerror(-err));
	a->client.timeout_ms = xosctl.timeout_ms;
	a->level = r.level;
	status = release_judge(a, &r);
	if (status != EXIT_OK)
		client_close(&a->client);
	return status;
}

int agent_open(const char *name, struct client **out)
{
	struct agent *a = agent_named(name);
	int status = a->open ? EXIT_OK : agent_meet(a);

	if (status != EXIT_OK)
		return status;
	a->open = true;
	*out = &a->client;
	return EXIT_OK;
}

unsigned int agent_level(const char *name)
{
	return agent_named(name)->level;
}

static void agent_forget(struct client *c)
{
	for (size_t i = 0; i < sizeof(agents) / sizeof(*agents); i++) {
		if (&agents[i].client != c)
			continue;
		client_close(c);
		agents[i].open = false;
	}
}

void agent_disconnect_all(void)
{
	for (size_t i = 0; i < sizeof(agents) / sizeof(*agents); i++) {
		if (agents[i].open)
			agent_forget(&agents[i].client);
	}
}

void agent_set_timeout(unsigned int timeout_ms)
{
	xosctl.timeout_ms = timeout_ms;
	for (size_t i = 0; i < sizeof(agents) / sizeof(*agents); i++) {
		agents[i].client.timeout_ms = timeout_ms;
		agents[i].client.alive = NULL;
	}
}

struct agent_probe agent_probe_begin(unsigned int max_ms)
{
	const struct agent_probe before = { xosctl.timeout_ms, failure_options.quiet };

	failure_options.quiet = true;
	agent_set_timeout(before.timeout_ms < max_ms ? before.timeout_ms : max_ms);
	return before;
}

void agent_probe_end(struct agent_probe before)
{
	agent_set_timeout(before.timeout_ms);
	failure_options.quiet = before.quiet;
}

int agent_need_admin(void)
{
	struct ucred agent;
	socklen_t len = sizeof(agent);
	struct client *c = NULL;
	int status = agent_open(AGENT_XOSD, &c);

	if (!c || !geteuid() ||
	    (!getsockopt(c->fd, SOL_SOCKET, SO_PEERCRED, &agent, &len) && agent.uid == geteuid()))
		return status;
	return fail(EXIT_REFUSED, "only root and the agent's own user may do this");
}

int agent_call(struct client *c, struct bytes request, client_item_fn item, void *ctx)
{
	return agent_verdict(c, client_call(c, request, item, ctx));
}

int agent_verdict(struct client *c, int err)
{
	if (!err)
		return EXIT_OK;
	/* The agent's own words come with its verdict; without words the connection is at fault. */
	if (c->text[0])
		return fail(err == -ETIMEDOUT ? EXIT_TIMEOUT : EXIT_REFUSED, "%s", c->text);
	if (err == -ETIMEDOUT) {
		uint32_t waited_ms = c->timeout_ms;

		agent_forget(c);
		return fail(EXIT_TIMEOUT, "no response in %u ms", waited_ms);
	}
	if (err == -ECONNRESET || err == -EPIPE || err == -EPROTO) {
		agent_forget(c);
		return fail(
			EXIT_UNREACHABLE, "%s",
			err == -EPROTO ?
				"cannot decode the agent's response; check that the versions match" :
				"the agent closed the connection; check its log");
	}
	return fail(EXIT_REFUSED, "%s", strerror(-err));
}
