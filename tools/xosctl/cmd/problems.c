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
	void (*visit)(void *ctx, const struct problem *p);
	void *ctx;
};

void problem_print(struct problem_list *list, const struct problem *p)
{
	char text[CLIENT_TEXT_MAX + 1];
	struct bytes value;

	if (list->after_line || list->count)
		print_break();
	if (!list->count++)
		print_open_array("problems");
	print_color_string(PRINT_TEXT, p->critical ? COLOR_BAD : COLOR_WARN, NULL, "%s",
			   problem_label(p));
	print_string(PRINT_TEXT, NULL, " %s", text_of(p->agent, text, sizeof(text)));
	print_string(PRINT_TEXT, NULL, ": %s", text_of(p->text, text, sizeof(text)));
	print_open_object(NULL);
	for (int i = 0; i < PROBLEM_FIELDS; i++) {
		const char *key = problem_field(p, i, &value);

		print_string(PRINT_JSON, key, NULL, text_of(value, text, sizeof(text)));
	}
	print_bool(PRINT_JSON, PROBLEM_KEY_CRITICAL, NULL, p->critical);
	print_close_object();
}

void problem_list_end(const struct problem_list *list)
{
	if (list->count)
		print_close_array();
}

static int problem_item(void *ctx, uint16_t type, struct bytes msg)
{
	const struct problems *p = ctx;
	struct wire_ctl_problem m;

	if (type != WIRE_CTL_PROBLEM || wire_ctl_problem_decode(msg, &m))
		return -EPROTO;
	p->visit(p->ctx, &(struct problem){ bytes_str(p->agent), m.name, m.text, m.critical });
	return 0;
}

/* An agent that was stopped, or whose release does not know the request, has none to show. */
static void query_agent(struct problems *p, const char *agent)
{
	struct buf request = agent_buffer();
	const struct problem silent = {
		bytes_str(agent), bytes_str("not_responding"),
		bytes_str("the agent does not respond on its control socket; check its log"), true
	};
	const struct problem dead = { bytes_str(agent), bytes_str("not_running"),
				      bytes_str("the agent has died; check its log and restart it"),
				      true };
	struct wire_ctl_problems m;
	struct client client;
	int err = agent_connect(agent, PROBLEMS_TIMEOUT_MS, &client);

	p->agent = agent;
	/* The callers report a missing xosd themselves. */
	if (err == -ECONNREFUSED && strcmp(agent, AGENT_XOSD))
		p->visit(p->ctx, &dead);
	if (err)
		return;
	m = (struct wire_ctl_problems){ .seq = client_next_seq(&client) };
	if (!wire_ctl_problems_encode(&m, &request) &&
	    client_call(&client, buf_bytes(&request), problem_item, p) == -ETIMEDOUT)
		p->visit(p->ctx, &silent);
	client_close(&client);
}

void problems_visit(bool with_xosd, void (*visit)(void *ctx, const struct problem *p), void *ctx)
{
	struct problems p = { .visit = visit, .ctx = ctx };

	if (with_xosd)
		query_agent(&p, AGENT_XOSD);
	query_agent(&p, AGENT_VNODED);
	query_agent(&p, AGENT_HANDOFFD);
}

static void print_one(void *ctx, const struct problem *p)
{
	problem_print(ctx, p);
}

unsigned int problems_show(bool with_xosd)
{
	struct problem_list list = { .count = 0 };

	problems_visit(with_xosd, print_one, &list);
	problem_list_end(&list);
	return list.count;
}
