// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests that renew, release and list claims. Each is a query to the machines. */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>

#include <common/wire/generated/sctl.h>
#include <common/wire/generated/select.h>
#include <select/routing/rank.h>

#include "claim_query.h"

#define TEXT_MAX (2 * CLAIM_QUOTED_MAX + 2 * QUERY_CURSOR_MAX + 64)

/* A listing asks QUERY_CLAIM_MAX machines at a time. */
struct list_request {
	struct request req;
	struct select_op op;
	uint32_t found;
	bool partial;
	uint8_t refused;
	char job[CLAIM_QUOTED_MAX];
};

static bool job_valid(struct control_client *client, uint32_t seq, struct bytes job)
{
	if (!job.len)
		control_done(client, seq, -EINVAL, "the name of a job has 1 to 63 bytes");
	return job.len;
}

void handle_claim_renew(struct requests *all, struct control_client *client,
			const struct wire_sctl_claim_renew *m)
{
	char text[TEXT_MAX], job[CLAIM_QUOTED_MAX];

	if (m->ttl_ms < QUERY_CLAIM_MIN_MS || m->ttl_ms > QUERY_CLAIM_MAX_MS ||
	    m->min > QUERY_CLAIM_MAX) {
		control_done(client, m->seq, -EINVAL,
			     "a claim lasts from 1 second to 1 day, and has at most 256 machines");
		return;
	}
	snprintf(text, sizeof(text), "true renew %ums as %s min %u", m->ttl_ms,
		 claim_quote(m->job, job), m->min ? m->min : 1);
	if (job_valid(client, m->seq, m->job))
		request_select(all, client, m->seq,
			       &(struct select_args){ .text = bytes_str(text), .owner = m->owner });
}

void handle_claim_release(struct requests *all, struct control_client *client,
			  const struct wire_sctl_claim_release *m)
{
	char text[TEXT_MAX], job[CLAIM_QUOTED_MAX], machine[CLAIM_QUOTED_MAX];

	snprintf(text, sizeof(text), "%s%s release %s min 1",
		 m->has_machine ? "machine == " : "true",
		 m->has_machine ? claim_quote(m->machine, machine) : "", claim_quote(m->job, job));
	if (job_valid(client, m->seq, m->job))
		request_select(all, client, m->seq,
			       &(struct select_args){ .text = bytes_str(text),
						      .owner = m->owner,
						      .one_machine = m->has_machine });
}

void request_say_claim(struct request *req, const struct found *f,
		       const struct wire_select_reservation *claim)
{
	struct wire_ctl_shown parts[QUERY_TAKES_MAX];
	char text[QUERY_TAKES_MAX][32];
	struct wire_select_part p;
	size_t pos = 0;
	uint32_t n = 0;

	for (; n < QUERY_TAKES_MAX && wire_select_part_list_next(&claim->parts, &pos, &p); n++) {
		const struct attr a = { .type = ATTR_INT,
					.unit = p.unit < ATTR_UNIT_COUNT ? p.unit : ATTR_COUNT,
					.num = (int64_t)p.amount };

		parts[n].name = p.name;
		parts[n].value = bytes_of(text[n], attr_format(&a, text[n], sizeof(text[n])));
	}
	REQUEST_SAY(req, sctl_claim, .job = claim->job, .machine = bytes_str(f->name),
		    .left_ms = claim->left_ms, .parts = { .v = parts, .n = n },
		    .owner = claim->owner, .has_owner = claim->has_owner);
}

static void cancel_list(struct request *req)
{
	select_cancel(req->all->select, &((struct list_request *)req)->op);
}

static void claim_listed(struct select_op *op, const struct found *f,
			 const struct wire_select_reservation *claim)
{
	struct list_request *r = op->ctx;

	r->found++;
	request_say_claim(&r->req, f, claim);
}

static void machine_listed(struct select_op *op, const struct found *f)
{
}

static void list_page(void *ctx)
{
	struct list_request *r = ctx;
	struct query_error why;
	char text[TEXT_MAX];
	int err;

	snprintf(text, sizeof(text), "true claims %s%s order by machine %s%s", *r->job ? "of " : "",
		 r->job, *r->op.cursor ? "after " : "", r->op.cursor);
	err = control_client_open(r->req.client) ?
		      select_start(r->req.all->select, &r->op, bytes_str(text), &why) :
		      -ECONNRESET;
	if (err)
		request_end(&r->req, err, NULL);
}

static void page_done(struct select_op *op)
{
	struct list_request *r = op->ctx;

	if (op->status) {
		request_end(&r->req, op->status, rank_error(op->status));
		return;
	}
	r->partial = r->partial || op->outcome == SELECT_PARTIAL;
	if (*op->cursor) {
		request_next_page(&r->req, QUEUE_SELECT, list_page);
		return;
	}
	REQUEST_SAY(&r->req, ctl_select_summary, .found = r->found,
		    .outcome = bytes_str(r->partial ? "partial" : "complete"));
	request_end_query(&r->req, r->refused & query_faults(r->partial, false), 0, NULL);
}

void handle_claim_list(struct requests *all, struct control_client *client,
		       const struct wire_sctl_claim_list *m)
{
	struct list_request *r;

	r = request_start(all, client, m->seq, sizeof(*r), cancel_list);
	if (!r)
		return;
	r->refused = FAULTS_REFUSED(m);
	if (m->job.len)
		claim_quote(m->job, r->job);
	r->op = (struct select_op){
		.found = machine_listed, .listed = claim_listed, .done = page_done, .ctx = r
	};
	list_page(r);
}
