// SPDX-License-Identifier: GPL-2.0-or-later
#include "problems.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/wire/generated/control.h>

#include "admin/members.h"
#include "agent.h"
#include "cmd.h"
#include "print_json.h"
#include "text.h"
#include "vip/grid.h"

/* One agent that hangs must not delay the status of the others for long. */
#define PROBLEMS_TIMEOUT_MS 3000

struct problems {
	const char *agent;
	void (*visit)(void *ctx, const struct problem *p);
	void *ctx;
};

static void print_severity(const struct problem *p)
{
	print_color_string(PRINT_TEXT, problem_is_outage(p) ? COLOR_BAD : COLOR_WARN, NULL, "%s",
			   problem_severity(p));
}

void problem_print(struct problem_list *list, const struct problem *p)
{
	char text[CLIENT_TEXT_MAX + 1];

	if (list->after_line || list->count)
		print_break();
	if (!list->count++)
		print_open_array("problems");
	print_severity(p);
	print_string(PRINT_TEXT, NULL, " %s", text_of(p->agent, text, sizeof(text)));
	print_string(PRINT_TEXT, NULL, ": %s", text_of(p->text, text, sizeof(text)));
	print_open_object(NULL);
	if (print_json())
		status_json_problem(print_json(), p);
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

static void add_local(void *ctx, const struct problem *p)
{
	diagnosis_add(ctx, THIS_MACHINE, p, 0);
}

static struct diagnosis local_problems(bool with_xosd)
{
	struct diagnosis local = { 0 };

	problems_visit(with_xosd, add_local, &local);
	return local;
}

/* Return: the name under which the @local problems were added. */
static const char *merge(struct diagnosis *d, const struct diagnosis *local,
			 const struct grid_members *members)
{
	const char *self = THIS_MACHINE;
	struct problem p;

	for (uint32_t i = 0; i < members->n; i++) {
		const struct grid_member *m = &members->v[i];

		diagnosis_add_member(d, m->machine, m->node.class,
				     m->node.level && !m->node.joining);
		if (m->node.self)
			self = m->machine;
	}
	for (const struct finding *f = local->first; f; f = f->next)
		diagnosis_add(d, self, &f->problem, PROBLEM_LOCAL);
	for (uint32_t i = 0; i < members->n; i++) {
		const struct grid_member *m = &members->v[i];
		size_t pos = 0;

		while (m->has_detail && !m->node.self && detail_problem_next(&m->detail, &pos, &p))
			diagnosis_add(d, m->machine, &p, 0);
	}
	return self;
}

void problems_collect(struct diagnosis *d, const struct grid_members *members)
{
	struct diagnosis local = local_problems(true);

	merge(d, &local, members);
	diagnosis_free(&local);
}

static bool is_repeated(const struct finding *f)
{
	const struct finding *other = f->next;

	while (other && other->original != f)
		other = other->next;
	return other;
}

static void print_finding(const struct finding *f, struct bytes self)
{
	char text[CLIENT_TEXT_MAX + 1], who[DIAGNOSIS_WHO_SIZE];

	print_severity(&f->problem);
	print_string(PRINT_TEXT, NULL, " %s",
		     text_of(bytes_eq(f->machine, self) ? f->problem.agent :
							  bytes_str(finding_reporters(f, who)),
			     text, sizeof(text)));
	print_string(PRINT_TEXT, NULL, ": %s", text_of(f->shown, text, sizeof(text)));
	if (f->failure && bytes_eq(f->machine, self) && is_repeated(f))
		print_string(PRINT_TEXT, NULL, " (reported by %s)",
			     text_of(bytes_str(finding_reporters(f, who)), text, sizeof(text)));
}

/* A vip belongs to the whole grid, although only one machine may see its fault. */
static bool concerns(const struct finding *f, struct bytes self)
{
	return bytes_eq(f->machine, self) || bytes_eq(f->problem.name, bytes_str("vip_degraded"));
}

static bool grid_has_vips(void)
{
	struct desired_state *s = grid_vip_state();
	bool found = s && desired_next(s, VIP_KIND, NULL);

	free(s);
	return found;
}

static unsigned int print_causes(const struct diagnosis *d, struct bytes self)
{
	unsigned int n = 0;

	diagnosis_for_each(cause, d, NULL) {
		bool relevant = cause->failure || concerns(cause, self);

		diagnosis_for_each(f, d, cause)
			relevant |= concerns(f, self);
		if (!relevant)
			continue;
		if (n++)
			print_text("%s", print_options.oneline ? "\\" : "\n");
		print_finding(cause, self);
		if (diagnosis_next(d->first, cause) && !print_options.oneline)
			print_text("\n  as a result:");
		diagnosis_for_each(f, d, cause) {
			print_break();
			print_finding(f, self);
		}
	}
	return n;
}

unsigned int problems_show(bool with_xosd, bool with_grid)
{
	struct diagnosis local = local_problems(with_xosd), all = { 0 };
	struct problem_list list = { .count = 0 };
	struct grid_members members = { 0 };

	if (print_options.json) {
		for (const struct finding *f = local.first; f; f = f->next)
			problem_print(&list, &f->problem);
		problem_list_end(&list);
	} else if (local.n || (with_grid && grid_has_vips())) {
		const char *self;

		if (with_grid)
			members_get(&members);
		self = merge(&all, &local, &members);
		diagnosis_finish(&all);
		list.count = print_causes(&all, bytes_str(self));
	}
	members_free(&members);
	diagnosis_free(&local);
	diagnosis_free(&all);
	return list.count;
}
