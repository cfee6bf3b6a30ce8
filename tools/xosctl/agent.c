// SPDX-License-Identifier: GPL-2.0-or-later
#include "agent.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "failure.h"

struct buf agent_buffer(void)
{
	return buf_of(LARGE_STATIC(WIRE_CTL_MESSAGE_MAX), WIRE_CTL_MESSAGE_MAX);
}

static struct agent {
	const char *name;
	struct client client;
	bool open;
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

int agent_open(const char *name, struct client **out)
{
	struct agent *a = agent_named(name);
	int err;

	if (!a->open) {
		err = agent_connect(name, xosctl.timeout_ms, &a->client);
		if (err)
			return fail(EXIT_UNREACHABLE, "%s is not reachable at %s/%s.sock: %s", name,
				    xosctl.run_dir, name, strerror(-err));
		a->open = true;
	}
	*out = &a->client;
	return EXIT_OK;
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
