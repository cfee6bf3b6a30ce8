// SPDX-License-Identifier: GPL-2.0-or-later
/* Queries for machines, and claims, of libxos. */
#include <errno.h>
#include <stdio.h>

#include <common/wire/generated/dctl.h>
#include <common/wire/generated/sctl.h>

#include "xos_impl.h"

_Static_assert(XOS_SHOWN_MAX == WIRE_CTL_SHOWN_MAX, "what the agent may show fits");

/* A query: what sees the machines; @stopped keeps the caller's verdict apart. */
struct select_op {
	struct xos_op op;
	xos_machine_fn machine;
	xos_claim_fn claim;
	void *ctx;
	struct xos_answer *answer;
	int stopped;
	struct xos *x;
	struct xos_select_report report;
};

static int machine_seen(struct select_op *s, struct bytes msg)
{
	uint8_t texts[WIRE_CTL_SELECT_ITEM_SIZE_MAX];
	struct buf mem = buf_of(texts, sizeof(texts));
	struct xos_machine m = { .shown_n = 0 };
	struct wire_ctl_select_item item;
	struct wire_ctl_shown shown;
	char addr[XOS_ADDR_STR_MAX];
	size_t pos = 0;

	if (wire_ctl_select_item_decode(msg, &item))
		return -EPROTO;
	if (!s->machine)
		return 0;
	m.name = text_in(&mem, item.machine);
	m.addr = xos_addr_format(&item.addr, addr);
	while (m.shown_n < XOS_SHOWN_MAX && wire_ctl_shown_list_next(&item.shown, &pos, &shown))
		m.shown[m.shown_n++] = text_in(&mem, shown.value);
	s->stopped = s->machine(s->ctx, &m);
	return s->stopped ? -ECANCELED : 0;
}

/* struct xos_claim is part of the ABI and cannot grow. */
struct owned_claim {
	struct xos_claim claim;
	const char *owner;
};

const char *xos_claim_owner(const struct xos_claim *c)
{
	return ((const struct owned_claim *)c)->owner;
}

static int claim_seen(struct select_op *s, struct bytes msg)
{
	uint8_t texts[(XOS_PARTS_MAX + 1) * 2 * (CLIENT_TEXT_MAX + 1)];
	struct buf mem = buf_of(texts, sizeof(texts));
	struct owned_claim owned = { .owner = "" };
	struct xos_claim *c = &owned.claim;
	struct wire_ctl_shown part;
	struct wire_sctl_claim m;
	size_t pos = 0;

	if (wire_sctl_claim_decode(msg, &m))
		return -EPROTO;
	c->job = text_in(&mem, m.job);
	c->machine = text_in(&mem, m.machine);
	owned.owner = text_in(&mem, m.owner);
	c->left_ms = m.left_ms;
	while (c->parts_n < XOS_PARTS_MAX && wire_ctl_shown_list_next(&m.parts, &pos, &part)) {
		c->parts[c->parts_n].name = text_in(&mem, part.name);
		c->parts[c->parts_n++].amount = text_in(&mem, part.value);
	}
	s->stopped = s->claim(s->ctx, c);
	return s->stopped ? -ECANCELED : 0;
}

static int item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_select_summary sum;
	struct select_op *s = ctx;

	if (type == WIRE_CTL_SELECT_ITEM)
		return machine_seen(s, msg);
	if (type == WIRE_SCTL_CLAIM)
		return s->claim ? claim_seen(s, msg) : 0;
	/* What "explain" says is for people. */
	if (type == WIRE_CTL_SELECT_CLAUSE)
		return 0;
	if (type != WIRE_CTL_SELECT_SUMMARY || wire_ctl_select_summary_decode(msg, &sum))
		return -EPROTO;
	s->report.partial = bytes_eq(sum.outcome, bytes_str("partial"));
	if (sum.warnings.len)
		snprintf(s->report.warnings, sizeof(s->report.warnings), "%.*s",
			 (int)sum.warnings.len, (const char *)sum.warnings.data);
	if (!s->answer)
		return 0;
	s->answer->complete = bytes_eq(sum.outcome, bytes_str("complete"));
	s->answer->found = sum.found;
	if (sum.has_cursor)
		snprintf(s->answer->cursor, sizeof(s->answer->cursor), "%.*s", (int)sum.cursor.len,
			 (const char *)sum.cursor.data);
	return 0;
}

static int select_verdict(const struct xos_op *op, int err)
{
	const struct select_op *s = (const struct select_op *)op;

	/* Not earlier: the summaries of asynchronous queries may come before either has ended. */
	s->x->report = s->report;
	return s->stopped ? s->stopped : err;
}

void xos_accept_partial(struct xos *x, int accept)
{
	x->partial = accept;
}

const struct xos_select_report *xos_select_report(const struct xos *x)
{
	return &x->report;
}

/* @how has the callbacks and the answer. */
static int begin(struct xos *x, const struct wire_msg *type, const void *m, struct select_op how,
		 xos_done_fn done, void *ctx)
{
	struct select_op *s = xos_op_new(sizeof(*s), item, done, ctx);
	struct buf b = buf_of(x->request, sizeof(x->request));

	if (!s)
		return -ENOMEM;
	how.op = s->op;
	*s = how;
	s->x = x;
	s->op.verdict = select_verdict;
	if (s->answer)
		*s->answer = (struct xos_answer){ .found = 0 };
	return xos_op_begin(x, &s->op, wire_encode(type, m, &b), &b);
}

static int select_begin(struct xos *x, const char *query, xos_machine_fn machine, void *machine_ctx,
			struct xos_answer *answer, xos_done_fn done, void *ctx)
{
	const struct select_op how = { .machine = machine, .ctx = machine_ctx, .answer = answer };
	const struct wire_ctl_select m = { .seq = client_next_seq(&x->client),
					   .query = bytes_str(query),
					   .strict = true,
					   .partial = x->partial };

	return begin(x, &wire_ctl_select_msg, &m, how, done, ctx);
}

int xos_select_async(struct xos *x, const char *query, xos_machine_fn machine,
		     struct xos_answer *answer, xos_done_fn done, void *ctx)
{
	return select_begin(x, query, machine, ctx, answer, done, ctx);
}

int xos_select(struct xos *x, const char *query, xos_machine_fn machine, void *ctx,
	       struct xos_answer *answer)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, select_begin(x, query, machine, ctx, answer, xos_waited_done, &w), &w);
}

int xos_select_from(struct xos *x, const char *query, const char *space, const char *where,
		    xos_machine_fn machine, void *ctx, struct xos_answer *answer)
{
	const struct select_op how = { .machine = machine, .ctx = ctx, .answer = answer };
	const struct wire_dctl_select m = { .seq = client_next_seq(&x->client),
					    .query = bytes_str(query),
					    .space = bytes_str(space),
					    .where = bytes_str(where),
					    .strict = true,
					    .partial = x->partial };
	struct xos_waited w = { 0 };

	return xos_wait(x, begin(x, &wire_dctl_select_msg, &m, how, xos_waited_done, &w), &w);
}

static struct wire_sctl_claim_renew renewal_of(struct xos *x, const char *job, uint32_t ttl_ms,
					       uint32_t min)
{
	return (struct wire_sctl_claim_renew){ .seq = client_next_seq(&x->client),
					       .job = bytes_str(job),
					       .ttl_ms = ttl_ms,
					       .min = min,
					       .has_min = true };
}

int xos_claim_renew_async(struct xos *x, const char *job, uint32_t ttl_ms, uint32_t min,
			  xos_machine_fn machine, struct xos_answer *answer, xos_done_fn done,
			  void *ctx)
{
	const struct select_op how = { .machine = machine, .ctx = ctx, .answer = answer };
	const struct wire_sctl_claim_renew m = renewal_of(x, job, ttl_ms, min);

	return begin(x, &wire_sctl_claim_renew_msg, &m, how, done, ctx);
}

int xos_claim_renew(struct xos *x, const char *job, uint32_t ttl_ms, uint32_t min,
		    xos_machine_fn machine, void *ctx, struct xos_answer *answer)
{
	const struct select_op how = { .machine = machine, .ctx = ctx, .answer = answer };
	const struct wire_sctl_claim_renew m = renewal_of(x, job, ttl_ms, min);
	struct xos_waited w = { 0 };

	return xos_wait(x, begin(x, &wire_sctl_claim_renew_msg, &m, how, xos_waited_done, &w), &w);
}

int xos_claim_release_async(struct xos *x, const char *job, const char *machine, xos_done_fn done,
			    void *ctx)
{
	const struct wire_sctl_claim_release m = { .seq = client_next_seq(&x->client),
						   .job = bytes_str(job),
						   .machine = bytes_str(machine ? machine : ""),
						   .has_machine = machine };

	return begin(x, &wire_sctl_claim_release_msg, &m, (struct select_op){ .ctx = NULL }, done,
		     ctx);
}

int xos_claim_release(struct xos *x, const char *job, const char *machine)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, xos_claim_release_async(x, job, machine, xos_waited_done, &w), &w);
}

int xos_claim_list(struct xos *x, const char *job, xos_claim_fn claim, void *ctx,
		   struct xos_answer *answer)
{
	const struct select_op how = { .claim = claim, .ctx = ctx, .answer = answer };
	const struct wire_sctl_claim_list m = { .seq = client_next_seq(&x->client),
						.job = bytes_str(job ? job : ""),
						.has_job = job,
						.strict = true,
						.partial = x->partial };
	struct xos_waited w = { 0 };

	return xos_wait(x, begin(x, &wire_sctl_claim_list_msg, &m, how, xos_waited_done, &w), &w);
}
