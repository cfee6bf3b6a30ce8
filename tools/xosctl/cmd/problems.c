// SPDX-License-Identifier: GPL-2.0-or-later
#include "problems.h"

#include <errno.h>
#include <stdio.h>

#include <common/wire/generated/control.h>

#include "agent.h"
#include "cmd.h"
#include "text.h"

/* One agent that hangs must not delay the status of the others for long. */
#define PROBLEMS_TIMEOUT_MS 3000

struct problems {
	const char *agent;
	bool after_status;
	unsigned int count;
};

static void print_problem(struct problems *p, const char *name, const char *text, bool critical)
{
	if (p->after_status || p->count)
		print_break();
	if (!p->count++)
		print_open_array("problems");
	print_open_object(NULL);
	print_color_string(PRINT_TEXT, critical ? COLOR_BAD : COLOR_WARN, NULL, "%s",
			   critical ? "CRITICAL" : "WARNING");
	print_string(PRINT_ANY, "agent", " %s", p->agent);
	print_string(PRINT_JSON, "name", NULL, name);
	print_string(PRINT_ANY, "text", ": %s", text);
	print_bool(PRINT_JSON, "critical", NULL, critical);
	print_close_object();
}

static int problem_item(void *ctx, uint16_t type, struct bytes msg)
{
	char name[CLIENT_TEXT_MAX], text[CLIENT_TEXT_MAX];
	struct wire_ctl_problem m;

	if (type != WIRE_CTL_PROBLEM || wire_ctl_problem_decode(msg, &m))
		return -EPROTO;
	print_problem(ctx, text_of(m.name, name, sizeof(name)), text_of(m.text, text, sizeof(text)),
		      m.critical);
	return 0;
}

/* An agent that does not run, or whose release does not know the request, has none to show. */
static void query_agent(struct problems *p, const char *agent)
{
	struct buf request = buf_of(agent_request, sizeof(agent_request));
	struct wire_ctl_problems m;
	struct client client;

	p->agent = agent;
	if (agent_connect(agent, PROBLEMS_TIMEOUT_MS, &client))
		return;
	m = (struct wire_ctl_problems){ .seq = client_next_seq(&client) };
	if (!wire_ctl_problems_encode(&m, &request) &&
	    client_call(&client, buf_bytes(&request), problem_item, p) == -ETIMEDOUT)
		print_problem(p, "not_responding",
			      "the agent does not respond on its control socket; check its log",
			      true);
	client_close(&client);
}

unsigned int problems_show(bool with_xosd)
{
	struct problems p = { .after_status = with_xosd };

	if (with_xosd)
		query_agent(&p, AGENT_XOSD);
	query_agent(&p, AGENT_VNODED);
	query_agent(&p, AGENT_HANDOFFD);
	if (p.count)
		print_close_array();
	return p.count;
}
